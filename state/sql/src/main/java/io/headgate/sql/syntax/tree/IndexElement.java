package io.headgate.sql.syntax.tree;

import org.jspecify.annotations.Nullable;

/**
 * A key of an index or of {@code ON CONFLICT}. A plain column is a column reference.
 *
 * @param nullsFirst equal to {@code descending} unless the statement has a {@code NULLS} clause
 * @param explicitOrder whether {@code ASC}, {@code DESC} or {@code NULLS} is written
 */
public record IndexElement(
        SourceExpression key,
        @Nullable QualifiedName collation,
        @Nullable QualifiedName operatorClass,
        boolean descending,
        boolean nullsFirst,
        boolean explicitOrder) {}
