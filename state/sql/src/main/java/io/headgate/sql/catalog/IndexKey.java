package io.headgate.sql.catalog;

import io.headgate.sql.type.DataType;
import org.jspecify.annotations.Nullable;

/**
 * A key of an index.
 *
 * @param column the column's number, or 0 for an expression
 * @param operatorClass as declared, such as {@code text_pattern_ops}; it orders like the default one
 */
public record IndexKey(
        int column,
        @Nullable String expressionSql,
        DataType type,
        boolean isDescending,
        boolean nullsFirst,
        @Nullable String operatorClass) {
    /** Returns an ascending key on a column. */
    public static IndexKey of(ColumnDefinition column) {
        return new IndexKey(column.number(), null, column.type(), false, false, null);
    }

    public IndexKey with(@Nullable String expressionSql, DataType type) {
        return new IndexKey(column, expressionSql, type, isDescending, nullsFirst, operatorClass);
    }
}
