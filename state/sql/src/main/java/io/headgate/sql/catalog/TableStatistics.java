package io.headgate.sql.catalog;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The findings of {@code ANALYZE} for a table.
 *
 * @param distinctByColumn the estimated number of distinct values, by column number
 */
public record TableStatistics(long rows, Map<Integer, Long> distinctByColumn) {
    public TableStatistics {
        distinctByColumn = Collections.unmodifiableMap(new TreeMap<>(distinctByColumn));
    }

    /** Returns the estimated number of distinct values, at least 1. It is 1 for a column that was added since. */
    public long distinct(int columnNumber) {
        return Math.max(1, distinctByColumn.getOrDefault(columnNumber, 1L));
    }
}
