package io.headgate.sql.plan;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.bind.BoundTableExpression;
import io.headgate.sql.execute.ExecutablePlan;
import io.headgate.sql.execute.PlanNode;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.CommonTableInliner;
import io.headgate.sql.storage.RowExpression;
import java.util.List;

/** The entry points of the planner. */
public final class QueryPlanner {
    private QueryPlanner() {}

    public static ExecutablePlan plan(BoundStatement statement, BindContext context) {
        var finder = new PathFinder(context);
        List<PlanVariable> columns =
                statement.plan().outputs().subList(0, statement.columns().size());
        LogicalPlan plan = finder.fold(CommonTableInliner.apply(statement.plan(), finder.facts()));
        PlanScope scope = PlanScope.root(finder);
        CompiledPlan root = finder.arranged(finder.rewrite(plan), columns, PathDemand.of(columns))
                .build(scope);
        PlanNode node = statement.returnsRows() ? root.node() : root.node().withoutRows();
        return new ExecutablePlan(
                node, root.layout().shape(), scope.slotCount(), statement.writes() || statement.locks());
    }

    /** Compiles an expression over the columns of a table. */
    public static RowExpression compile(BoundTableExpression bound, BindContext context) {
        var finder = new PathFinder(context);
        PlanScope scope = PlanScope.root(finder);
        Evaluator evaluator = new ExpressionCompiler(scope, RowLayout.of(bound.columns()), _ -> {})
                .compile(finder.fold(bound.expression()));
        int slotCount = scope.slotCount();
        return (row, query) -> evaluator.evaluate(row, Execution.ofExpression(query, slotCount));
    }
}
