package io.headgate.sql.logical;

import io.headgate.sql.catalog.IndexDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change that a {@link LogicalPlan.Modify} makes. A row is one expression for each of the table's columns, with
 * defaults, casts and modifiers applied. A generated column's expression is ignored.
 */
public sealed interface RowChange {
    /** {@code INSERT}. */
    record Insert(List<Expr> row, @Nullable OnConflict onConflict) implements RowChange {}

    /** {@code UPDATE}. */
    record Update(PlanVariable rowId, List<PlanVariable> oldRow, List<Expr> newRow) implements RowChange {}

    /** {@code DELETE}. */
    record Delete(PlanVariable rowId, List<PlanVariable> oldRow) implements RowChange {}

    /** {@code MERGE}, which applies the first action that fits a row. The id is null in a row without a match. */
    record Merge(PlanVariable rowId, List<MergeAction> actions) implements RowChange {}

    /**
     * {@code WHEN [NOT] MATCHED}. Without {@code change} it is {@code DO NOTHING}.
     *
     * @param shared values that several expressions of the change use, evaluated once if the action applies
     */
    record MergeAction(
            boolean isMatched,
            Expr condition,
            List<Assignment> shared,
            @Nullable RowChange change) {}

    /** {@code ON CONFLICT} on some unique indexes. Without {@code update} it is {@code DO NOTHING}. */
    record OnConflict(
            List<IndexDefinition> arbiters, @Nullable ConflictUpdate update) {}

    /**
     * {@code DO UPDATE}. The expressions use {@code existing} and {@code excluded}, which have a variable per column.
     *
     * @param shared values that several expressions of {@code newRow} use, evaluated once if the condition holds
     */
    record ConflictUpdate(
            List<PlanVariable> existing,
            List<PlanVariable> excluded,
            Expr condition,
            List<Assignment> shared,
            List<Expr> newRow) {}
}
