package io.headgate.telemetry;

import java.util.Set;

/**
 * Selects the rows of a relation by the value of one text column, such as the listeners whose protocol is tcp or udp.
 *
 * @param column the column's name
 * @param words what stands there in rows of this kind
 */
public record RowFilter(String column, Set<String> words) {
    public RowFilter {
        words = Set.copyOf(words);
    }

    /** The rows that have one of {@code words} in {@code column}. */
    public static RowFilter where(String column, String... words) {
        return new RowFilter(column, Set.of(words));
    }

    /** Whether a row is of this kind. */
    public boolean has(RowCells row) {
        return words.contains(row.text(column));
    }
}
