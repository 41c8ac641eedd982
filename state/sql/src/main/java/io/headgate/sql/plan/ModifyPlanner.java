package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.MergeWrite;
import io.headgate.sql.execute.operator.ModifyOperator;
import io.headgate.sql.execute.operator.RowWrite;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.plan.rewrite.Conjuncts;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Plans changes of rows. */
final class ModifyPlanner {
    private final PathFinder finder;

    ModifyPlanner(PathFinder finder) {
        this.finder = finder;
    }

    PlanPath modify(LogicalPlan.Modify modify, PathDemand demand) {
        Set<PlanVariable> used = finder.facts().variables(Plans.expressions(modify));
        addStoredRow(modify.change(), used);
        String verb = switch (modify.change()) {
            case RowChange.Insert _ -> "Insert";
            case RowChange.Update _ -> "Update";
            case RowChange.Delete _ -> "Delete";
            case RowChange.Merge _ -> "Merge";
        };
        PlanPath input = finder.path(modify.input(), demand.whole().plus(used));
        return input.then(input.rows(), Costs.SEEK, (node, rows) -> {
            RowWrite write = write(node, modify.change(), rows.layout());
            var operator = new ModifyOperator(
                    rows.node(), modify.table(), write, !node.scope().isInCommonTable());
            return node.finish(
                    verb + " on " + modify.table().name(),
                    operator,
                    rows.layout().append(modify.stored()));
        });
    }

    /** Adds the variables of the row that a change replaces or deletes. */
    private static void addStoredRow(@Nullable RowChange change, Set<PlanVariable> used) {
        switch (change) {
            case null -> {}
            case RowChange.Insert _ -> {}
            case RowChange.Update update -> {
                used.add(update.rowId());
                used.addAll(update.oldRow());
            }
            case RowChange.Delete delete -> {
                used.add(delete.rowId());
                used.addAll(delete.oldRow());
            }
            case RowChange.Merge merge -> {
                used.add(merge.rowId());
                merge.actions().forEach(action -> addStoredRow(action.change(), used));
            }
        }
    }

    private static RowWrite write(NodeBuilder node, RowChange change, RowLayout layout) {
        return switch (change) {
            case RowChange.Insert(var row, var onConflict) ->
                onConflict == null
                        ? RowWrite.insert(node.compile(row, layout))
                        : RowWrite.upsert(
                                node.compile(row, layout), onConflict.arbiters(), action(node, onConflict.update()));
            case RowChange.Update(var rowId, var oldRow, var newRow) ->
                RowWrite.update(
                        node.compile(rowId, layout), node.compile(oldRow, layout), node.compile(newRow, layout));
            case RowChange.Delete(var rowId, var oldRow) ->
                RowWrite.delete(node.compile(rowId, layout), node.compile(oldRow, layout));
            case RowChange.Merge(var rowId, var actions) ->
                new MergeWrite(
                        node.compile(rowId, layout),
                        actions.stream()
                                .map(action -> mergeAction(node, action, layout))
                                .toList());
        };
    }

    private static MergeWrite.Action mergeAction(NodeBuilder node, RowChange.MergeAction action, RowLayout layout) {
        RowLayout withShared =
                layout.append(action.shared().stream().map(Assignment::variable).toList());
        return new MergeWrite.Action(
                action.isMatched(),
                node.compile(action.condition(), layout),
                List.of(node.compile(
                        action.shared().stream().map(Assignment::value).toList(), layout)),
                action.change() == null ? null : write(node, action.change(), withShared));
    }

    private static RowWrite.@Nullable ConflictAction action(
            NodeBuilder node, RowChange.@Nullable ConflictUpdate update) {
        if (update == null) {
            return null;
        }
        RowLayout both = RowLayout.of(update.existing()).append(update.excluded());
        RowLayout withShared =
                both.append(update.shared().stream().map(Assignment::variable).toList());
        return new RowWrite.ConflictAction(
                node.condition("Conflict Filter", Conjuncts.of(update.condition()), both),
                List.of(node.compile(
                        update.shared().stream().map(Assignment::value).toList(), both)),
                List.of(node.compile(update.newRow(), withShared)));
    }
}
