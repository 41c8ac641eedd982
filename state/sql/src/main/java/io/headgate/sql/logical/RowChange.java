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
