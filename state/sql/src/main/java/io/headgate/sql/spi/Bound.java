package io.headgate.sql.spi;

import org.jspecify.annotations.Nullable;

/**
 * The inclusive range of a column's values that a query needs, in the column's Java type.
 *
 * @param least null if there is no lower bound
 * @param most null if there is no upper bound
 */
public record Bound(
        String column, @Nullable Object least, @Nullable Object most) {}
