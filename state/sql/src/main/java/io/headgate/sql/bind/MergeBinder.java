package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RowChange;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Binds {@code MERGE} as a join of its source with the table, and an action for each {@code WHEN} clause. */
final class MergeBinder {
    private final QueryLevel level;
    private final SqlQuery.Merge merge;
    private final ModificationBinder target;
    private final LogicalPlan.Scan scan;
    private final PlanVariable rowId;

    MergeBinder(QueryLevel level, SqlQuery.Merge merge) {
        this.level = level;
        this.merge = merge;
        checkReachable(merge.clauses());
        target = new ModificationBinder(level, merge.table());
        if (target.target().isView()) {
            throw SqlException.unsupported("MERGE into a view");
        }
        scan = target.scan();
        rowId = Objects.requireNonNull(scan.rowId());
    }

    BoundQuery bind() {
        FromSource source = new FromBinder(level, RowLocks.NONE).bind(merge.source());
        FromSource table = FromSource.of(target.entry(scan.columns()), scan);
        FromScope.checkDistinctNames(source.items(), table.items());
        List<FromScope.Item> both =
                Stream.concat(table.items().stream(), source.items().stream()).toList();
        level.scope().replace(both);
        Expr on = level.condition(merge.on(), Clause.JOIN_CONDITION);

        var actions = new ArrayList<RowChange.MergeAction>();
        for (SqlQuery.MergeClause clause : merge.clauses()) {
            level.scope().replace(clause.matched() ? both : source.items());
            actions.add(action(clause));
        }
        boolean inserts = actions.stream().anyMatch(action -> action.change() instanceof RowChange.Insert);
        var join = new LogicalPlan.Join(
                inserts ? LogicalPlan.Join.Kind.LEFT : LogicalPlan.Join.Kind.INNER,
                source.plan().get(),
                table.plan().get(),
                on);
        return target.returning(List.of())
                .above(
                        RowLocks.forChange(join, scan, RowLockMode.WRITE, /* isOptional= */ inserts),
                        new RowChange.Merge(rowId, actions));
    }

    private RowChange.MergeAction action(SqlQuery.MergeClause clause) {
        Expr condition = level.condition(clause.condition(), Clause.MERGE_WHEN);
        List<Assignment> shared = List.of();
        RowChange change = switch (clause.action()) {
            case null -> null;
            case SqlQuery.Insert insert -> new RowChange.Insert(new InsertBinder(level, insert).mergedRow(), null);
            case SqlQuery.Update update -> {
                SetClause set = SetClause.bind(update.assignments(), target.table(), scan.columns(), level);
                shared = set.shared();
                yield new RowChange.Update(rowId, scan.columns(), set.newRow());
            }
            case SqlQuery.Delete _ -> new RowChange.Delete(rowId, scan.columns());
            default -> throw new IllegalArgumentException("not an action of MERGE: " + clause.action());
        };
        return new RowChange.MergeAction(clause.matched(), condition, shared, change);
    }

    private static void checkReachable(List<SqlQuery.MergeClause> clauses) {
        var exhausted = new HashSet<Boolean>();
        for (SqlQuery.MergeClause clause : clauses) {
            if (exhausted.contains(clause.matched())) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR, "unreachable WHEN clause specified after unconditional WHEN clause");
            }
            if (clause.condition() == null) {
                exhausted.add(clause.matched());
            }
        }
    }
}
