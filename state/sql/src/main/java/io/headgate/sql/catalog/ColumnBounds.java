package io.headgate.sql.catalog;

import org.jspecify.annotations.Nullable;

/** A hint that a query wants only rows whose value in a column is within inclusive bounds. Null is no bound. */
public record ColumnBounds(
        String column, @Nullable Object lowest, @Nullable Object highest) {}
