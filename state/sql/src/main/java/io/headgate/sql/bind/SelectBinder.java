package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.algebra.PlanSteps;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.function.Supplier;

/** Binds one {@code SELECT}. The clauses are bound in PostgreSQL's order, which decides the types of parameters. */
final class SelectBinder {
    private final QueryLevel level;
    private final SqlQuery.Select select;
    private final RowLocks locks;

    SelectBinder(QueryLevel level, SqlQuery.Select select, RowLocks locks) {
        this.level = level;
        this.select = select;
        this.locks = locks;
    }

    BoundQuery bind(boolean leavesLiteralsUntyped) {
        var from = new FromBinder(level, locks);
        Supplier<LogicalPlan> source = from.bind(null, select.from());
        level.windows().declare(select.windows());
        var list = new SelectList(level);
        list.bind(select.targets(), Clause.SELECT_LIST);
        Expr where = level.condition(select.where(), Clause.WHERE);
        Expr having = level.condition(select.having(), Clause.HAVING);
        var tail = new QueryTail(level, list, select.tail());
        GroupingSets groups = GroupingSets.bind(select, list, level);
        tail.bindDistinct(select);
        tail.bindLimit();
        level.windows().complete(list);
        if (!leavesLiteralsUntyped) {
            list.typeLiterals();
        }
        level.statement().note(notes -> notes.selectLists.put(select, list.outputs()));
        boolean isGrouped = !select.groupBy().isEmpty()
                || select.having() != null
                || level.aggregation().hasCalls();
        checkLocks(isGrouped);
        from.checkLocks();

        LogicalPlan plan = PlanSteps.filter(source.get(), where);
        if (isGrouped) {
            var grouped = new GroupedValues(level, groups);
            list.entries().forEach(grouped::rewrite);
            level.windows().rewrite(grouped::rewrite);
            Expr groupCondition = grouped.rewrite(
                    having, select.having() == null ? 0 : select.having().position());
            plan = PlanSteps.filter(grouped.aggregate(plan), groupCondition);
        }
        return tail.finish(level.windows().above(plan), from::lock);
    }

    /** A row can be locked only if each result row comes from one. */
    private void checkLocks(boolean isGrouped) {
        if (select.distinct() || !select.distinctOn().isEmpty()) {
            locks.reject("DISTINCT");
        }
        if (isGrouped) {
            locks.reject("GROUP BY, HAVING or aggregate functions");
        }
        if (level.windows().hasCalls()) {
            locks.reject("window functions");
        }
        if (level.setReturningCalls() > 0) {
            locks.reject("set-returning functions in the select list");
        }
    }
}
