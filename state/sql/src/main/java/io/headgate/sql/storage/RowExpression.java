package io.headgate.sql.storage;

import org.jspecify.annotations.Nullable;

/** A compiled expression over the columns of one table. */
@FunctionalInterface
public interface RowExpression {
    /** Evaluates the expression for a row with all columns, in the order of the table's definition. */
    @Nullable
    Object evaluate(@Nullable Object[] row, QueryContext context);
}
