package io.headgate.sql.syntax.tree;

/**
 * An item of {@code ORDER BY}. {@code USING <} and {@code USING >} are ascending and descending.
 *
 * @param nullsFirst equal to {@code descending} unless the statement has a {@code NULLS} clause
 */
public record SortItem(SqlExpression expression, boolean descending, boolean nullsFirst) {}
