package io.headgate.telemetry;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Typed access by column name to a status row in its JSON form. A column that a node of another release omits reads as
 * 0, an empty string or null. Immutable, provided that the underlying map is.
 */
public final class RowCells {
    private final Relation<?> relation;
    private final @Nullable RowCells parent;
    private final Map<?, ?> json;

    private RowCells(Relation<?> relation, @Nullable RowCells parent, Map<?, ?> json) {
        this.relation = relation;
        this.parent = parent;
        this.json = json;
    }

    /** A row of {@code relation}, as {@link Relation#json} gives it or a JSON reader has brought it. */
    public static RowCells of(Relation<?> relation, Map<?, ?> json) {
        return new RowCells(relation, null, json);
    }

    /** What it was made of. */
    public Map<?, ?> json() {
        return json;
    }

    Relation<?> relation() {
        return relation;
    }

    /** The row that this one is inside of. */
    public RowCells parent() {
        if (parent == null) {
            throw new IllegalStateException("a row of " + relation.name() + " is in no other row");
        }
        return parent;
    }

    public String text(String column) {
        String text = cell(column, String.class);
        return text == null ? "" : text;
    }

    /** Null where there is none. */
    public @Nullable String optionalText(String column) {
        return cell(column, String.class);
    }

    /** Whether there is something, be it 0. */
    public boolean has(String column) {
        return cell(column, Object.class) != null;
    }

    public boolean flag(String column) {
        return Boolean.TRUE.equals(cell(column, Boolean.class));
    }

    public long count(String column) {
        Number count = cell(column, Number.class);
        return count == null ? 0 : count.longValue();
    }

    public double decimal(String column) {
        Number number = cell(column, Number.class);
        return number == null ? 0 : number.doubleValue();
    }

    /**
     * A moment.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Instant time(String column) {
        Object time = cell(column, Object.class);
        try {
            return time instanceof Instant instant ? instant : Instant.parse(String.valueOf(time));
        } catch (DateTimeParseException _) {
            throw new IllegalArgumentException(relation.name() + "." + column + ": " + time + " (expected: a time)");
        }
    }

    public List<String> texts(String column) {
        List<?> texts = cell(column, List.class);
        return texts == null ? List.of() : texts.stream().map(String::valueOf).toList();
    }

    /** Counts by what they count. */
    public SequencedMap<String, Long> counts(String column) {
        SequencedMap<String, Long> counts = new LinkedHashMap<>();
        Map<?, ?> json = cell(column, Map.class);
        if (json != null) {
            json.forEach((word, count) ->
                    counts.put(String.valueOf(word), count instanceof Number number ? number.longValue() : 0L));
        }
        return counts;
    }

    /** The sum of {@link #counts}. */
    public long total(String column) {
        return counts(column).values().stream().mapToLong(Long::longValue).sum();
    }

    /** The object inside this row; null if there is none. */
    public @Nullable RowCells part(String column) {
        Map<?, ?> json = cell(column, Map.class);
        return json == null ? null : new RowCells(relation.inside(column), this, json);
    }

    /** The rows inside this one. */
    public List<RowCells> rows(String column) {
        Relation<?> inside = relation.inside(column);
        List<?> rows = cell(column, List.class);
        return rows == null
                ? List.of()
                : rows.stream()
                        .map(row -> new RowCells(inside, this, checked(column, row, Map.class)))
                        .toList();
    }

    private <T> @Nullable T cell(String column, Class<T> type) {
        relation.column(column);
        Object value = json.get(column);
        return value == null ? null : checked(column, value, type);
    }

    private <T> T checked(String column, @Nullable Object value, Class<T> type) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(relation.name() + "." + column + ": " + value + " (expected: a "
                    + type.getSimpleName().toLowerCase(Locale.ROOT) + ")");
        }
        return type.cast(value);
    }

    @Override
    public String toString() {
        return relation.name() + json;
    }
}
