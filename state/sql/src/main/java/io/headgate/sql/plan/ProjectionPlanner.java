package io.headgate.sql.plan;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.execute.operator.BasicOperators;
import io.headgate.sql.execute.operator.ProjectSetOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.plan.rewrite.Substitution;
import java.util.ArrayList;
import java.util.List;

/** Plans the nodes that compute columns. */
final class ProjectionPlanner {
    private final PathFinder finder;

    ProjectionPlanner(PathFinder finder) {
        this.finder = finder;
    }

    PlanPath values(LogicalPlan.Values values) {
        return PlanPath.leaf(
                values.rows().size(),
                node -> node.finish(
                        values.outputs().isEmpty() ? "Result" : "Values Scan",
                        BasicOperators.values(values.rows().stream()
                                .map(row -> node.compile(row, RowLayout.EMPTY))
                                .toList()),
                        RowLayout.of(values.outputs())));
    }

    PlanPath project(LogicalPlan.Project project, PathDemand demand) {
        List<Assignment> used = project.assignments().stream()
                .filter(each -> demand.needed().contains(each.variable())
                        || finder.facts().isVolatile(each.value()))
                .toList();
        for (Assignment each : used) {
            SqlException failure = finder.facts().failure(each.variable());
            if (failure != null) {
                throw failure;
            }
        }
        List<Expr> values = used.stream().map(Assignment::value).toList();
        PathDemand ofInput = demand.only(finder.facts().variables(values));
        List<SortKey> order = orderOfInput(demand.order(), project);
        PlanPath input = finder.path(
                project.input(),
                order.size() == demand.order().size() ? ofInput.ordered(order).limited(demand.limit()) : ofInput);
        finder.estimator().visit(used);
        return input.then(input.rows(), Costs.OPERATOR_ROW, (node, rows) -> {
            if (rows.layout().hasValuesOf(used)) {
                return new CompiledPlan(rows.node(), rows.layout().renamed(used));
            }
            return node.finishHidden(
                    BasicOperators.project(rows.node(), node.compile(values, rows.layout())),
                    RowLayout.of(used.stream().map(Assignment::variable).toList()));
        });
    }

    /** Returns as many leading keys as can be expressed on the input, where an index may have them. */
    private List<SortKey> orderOfInput(List<SortKey> order, LogicalPlan.Project project) {
        var keys = new ArrayList<SortKey>();
        var substitution = Substitution.of(order.isEmpty() ? List.of() : project.assignments());
        for (SortKey key : order) {
            if (!(KeyCondition.withoutRelabel(key.value()) instanceof PlanVariable variable)) {
                break;
            }
            Expr value = substitution.apply(variable);
            if (finder.facts().isVolatile(value)) {
                break;
            }
            keys.add(new SortKey(value, key.isDescending(), key.nullsFirst()));
        }
        return keys;
    }

    PlanPath projectSet(LogicalPlan.ProjectSet set, PathDemand demand) {
        PlanPath input =
                finder.path(set.input(), demand.whole().plus(finder.facts().variables(Plans.expressions(set))));
        List<PlanVariable> added = set.outputs()
                .subList(set.input().outputs().size(), set.outputs().size());
        return input.then(input.rows() * RowEstimator.COMPUTED_ROWS, RowEstimator.COMPUTED_ROWS, (node, rows) -> {
            List<ProjectSetOperator.SetSource> sources = set.calls().stream()
                    .map(call -> compile(node, call, rows.layout()))
                    .toList();
            var operator = new ProjectSetOperator(rows.node(), sources, set.ordinality() != null);
            return node.finish("ProjectSet", operator, rows.layout().append(added));
        });
    }

    private static ProjectSetOperator.SetSource compile(NodeBuilder node, LogicalPlan.SetCall call, RowLayout layout) {
        ProjectSetOperator.SetEvaluator evaluator = call.value() instanceof Expr.Call function
                        && function.body() instanceof FunctionBody.SetReturning body
                ? ProjectSetOperator.SetEvaluator.ofCall(function, body, node.compile(function.arguments(), layout))
                : ProjectSetOperator.SetEvaluator.ofValue(node.compile(call.value(), layout));
        return new ProjectSetOperator.SetSource(
                evaluator, call.outputs().stream().map(PlanVariable::type).toList(), call.expandsRow());
    }
}
