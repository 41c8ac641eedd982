package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.storage.format.IndexLayout;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes the entries of an index for rows, or under a primary key their own keys. Confined to one thread. */
final class IndexEntries {
    private final TableDefinition table;
    private final IndexDefinition index;
    private final IndexLayout layout;
    private final List<Function<@Nullable Object[], @Nullable Object>> keys = new ArrayList<>();
    private final @Nullable Function<@Nullable Object[], @Nullable Object> predicate;
    private @Nullable WholeRows rows;

    /** An index entry. If it {@code isWholeKey}, another row with the same values has the same key. */
    record Entry(List<@Nullable Object> values, Bytes key, Bytes value, boolean isWholeKey) {}

    /** Compiles an index's expressions. An index without any needs no context. */
    IndexEntries(TableDefinition table, IndexDefinition index, @Nullable QueryContext context) {
        this.table = table;
        this.index = index;
        layout = new IndexLayout(table, index);
        for (IndexKey key : index.keys()) {
            String sql = key.expressionSql();
            if (sql == null) {
                int position = table.position(key.column());
                keys.add(row -> row[position]);
            } else {
                keys.add(compile(table, sql, key.type(), Objects.requireNonNull(context)));
            }
        }
        String condition = index.predicateSql();
        predicate = condition == null ? null : compile(table, condition, Types.BOOL, Objects.requireNonNull(context));
    }

    private static Function<@Nullable Object[], @Nullable Object> compile(
            TableDefinition table, String sql, DataType type, QueryContext context) {
        RowExpression expression = context.expressions().compile(table, sql, type, ValueCodec.NO_MODIFIER);
        return row -> expression.evaluate(row, context);
    }

    static boolean hasExpressions(IndexDefinition index) {
        return index.predicateSql() != null || index.columnNumbers().contains(0);
    }

    TableDefinition table() {
        return table;
    }

    IndexDefinition index() {
        return index;
    }

    IndexLayout layout() {
        return layout;
    }

    /** Returns the values of the keys, or null if a partial index does not cover the row. */
    @Nullable
    List<@Nullable Object> values(@Nullable Object[] row) {
        if (predicate != null && !Objects.equals(predicate.apply(row), true)) {
            return null;
        }
        var values = new ArrayList<@Nullable Object>(keys.size());
        for (var key : keys) {
            values.add(key.apply(row));
        }
        return values;
    }

    @Nullable
    Entry of(Bytes rowKey, @Nullable Object[] row) {
        List<@Nullable Object> values = values(row);
        return values == null
                ? null
                : new Entry(
                        values,
                        layout.entryKey(values, rowKey),
                        layout.entryValue(values, rowKey),
                        layout.isWholeKey(values));
    }

    /** Returns the entry for an encoded row, with the nanoseconds that it may have. */
    @Nullable
    Entry ofStored(Bytes rowKey, Bytes row) {
        if (rows == null) {
            rows = new WholeRows(table);
        }
        return of(rowKey, rows.decode(row, !layout.isExact() && !hasExpressions(index)));
    }
}
