package io.headgate.telemetry;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Presents a live status row as maps and lists, which any JSON writer can serialize. Each cell is computed on demand
 * and not cached, so a hundred thousand rows take no more memory than their underlying objects.
 */
final class JsonRow<R> extends AbstractMap<String, @Nullable Object> {
    private final Relation<R> relation;
    private final R row;

    JsonRow(Relation<R> relation, R row) {
        this.relation = relation;
        this.row = row;
    }

    @Override
    public Set<Map.Entry<String, @Nullable Object>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, @Nullable Object>> iterator() {
                Iterator<StatusColumn<R>> columns = relation.inJson().iterator();
                return new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return columns.hasNext();
                    }

                    @Override
                    public Map.Entry<String, @Nullable Object> next() {
                        StatusColumn<R> column = columns.next();
                        return new SimpleImmutableEntry<>(column.name(), json(column.value()));
                    }
                };
            }

            @Override
            public int size() {
                return relation.inJson().size();
            }
        };
    }

    private @Nullable Object json(ColumnValue<R> value) {
        return switch (value) {
            case ColumnValue.Text<R>(var of, var _, var _) -> of.apply(row);
            case ColumnValue.Flag<R>(var of) -> of.test(row);
            case ColumnValue.Count<R>(var of, var _) -> of.applyAsLong(row);
            case ColumnValue.OptionalCount<R>(var of, var _) -> of.apply(row);
            case ColumnValue.Decimal<R>(var of, var _) -> of.applyAsDouble(row);
            case ColumnValue.Time<R>(var of) -> of.apply(row);
            case ColumnValue.Counts<R>(var of, var isSparse) -> isSparse ? withoutZeros(of.apply(row)) : of.apply(row);
            case ColumnValue.Part<R, ?> part -> part(part);
            case ColumnValue.Rows<R, ?> rows -> rows(rows);
            case ColumnValue.Items<R, ?>(var _, var of, var _) -> of.apply(row);
            case ColumnValue.Fields<R>(var of) -> of.apply(row);
            case ColumnValue.Distribution<R> _, ColumnValue.Words<R> _ ->
                throw new IllegalArgumentException(value + " (expected: a column that JSON has)");
        };
    }

    private <P> @Nullable Object part(ColumnValue.Part<R, P> part) {
        P inside = part.of().apply(row);
        return inside == null ? null : new JsonRow<>(part.relation(), inside);
    }

    private <P> Object rows(ColumnValue.Rows<R, P> rows) {
        return rows.of().apply(row).stream()
                .map(inside -> new JsonRow<>(rows.relation(), inside))
                .toList();
    }

    private static Map<String, Long> withoutZeros(Map<String, Long> counts) {
        var happened = new LinkedHashMap<>(counts);
        happened.values().removeIf(count -> count == 0);
        return happened;
    }
}
