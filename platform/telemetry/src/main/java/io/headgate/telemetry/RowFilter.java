package io.headgate.telemetry;

import java.util.Set;

/**
 * Some of a relation's rows, by what stands in one of its columns of text: listeners whose protocol is tcp or udp, say.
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
