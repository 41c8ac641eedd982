package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.CommonTables;
import io.headgate.sql.execute.operator.RecursiveUnionOperator;
import io.headgate.sql.execute.operator.SetDifferenceOperator;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.CommonTableInliner;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Plans the nodes that combine whole queries: set operations, and common table expressions with their recursion. */
final class CompoundPlanner {
    private final PathFinder finder;

    CompoundPlanner(PathFinder finder) {
        this.finder = finder;
    }

    PlanPath setOperation(LogicalPlan.SetOperation operation, PathDemand demand) {
        boolean isUnion = operation.kind() == LogicalPlan.SetOperation.Kind.UNION;
        List<Integer> positions = IntStream.range(0, operation.outputs().size())
                .filter(i -> !isUnion
                        || !operation.isAll()
                        || demand.needed().contains(operation.outputs().get(i)))
                .boxed()
                .toList();
        List<PlanVariable> outputs =
                positions.stream().map(operation.outputs()::get).toList();
        var inputs = new ArrayList<PlanPath>();
        for (LogicalPlan input : operation.inputs()) {
            List<PlanVariable> columns =
                    positions.stream().map(input.outputs()::get).toList();
            inputs.add(finder.arranged(input, columns, demand.only(columns)));
        }
        if (isUnion) {
            PlanPath all = finder.append(inputs, outputs);
            return operation.isAll() ? all : finder.distinct(all, outputs);
        }
        boolean isIntersection = operation.kind() == LogicalPlan.SetOperation.Kind.INTERSECT;
        double cost = inputs.stream()
                .mapToDouble(input -> input.cost() + input.rows() * Costs.HASH_INSERT)
                .sum();
        return new PlanPath(
                inputs.getFirst().rows(),
                cost,
                cost,
                /* isOrdered= */ false,
                node -> {
                    RowLayout layout = RowLayout.of(outputs);
                    var operator = new SetDifferenceOperator(
                            node.input(inputs.getFirst()).node(),
                            node.input(inputs.getLast()).node(),
                            layout.shape(),
                            isIntersection,
                            operation.isAll());
                    return node.finish(isIntersection ? "HashSetOp Intersect" : "HashSetOp Except", operator, layout);
                });
    }

    PlanPath with(LogicalPlan.With with, PathDemand demand) {
        List<PlanPath> tables =
                with.tables().stream().map(table -> whole(table.plan(), demand)).toList();
        PlanPath body = finder.path(with.input(), demand);
        double cost = tables.stream().mapToDouble(PlanPath::cost).sum();
        return new PlanPath(body.rows(), body.startupCost(), body.cost() + cost, body.isOrdered(), node -> {
            PlanScope scope = node.scope();
            for (LogicalPlan.CommonTable table : with.tables()) {
                scope = scope.with(table.handle());
            }
            CompiledPlan input = node.input(body, scope);
            var definitions = new ArrayList<CommonTables.Definition>();
            for (int i = 0; i < tables.size(); i++) {
                LogicalPlan.CommonTable table = with.tables().get(i);
                boolean writes = CommonTableInliner.writes(table.plan());
                CompiledPlan rows = node.input(tables.get(i), scope.inCommonTable());
                definitions.add(new CommonTables.Definition(
                        scope.slot(table.handle()), rows.node(), rows.layout().shape(), writes));
            }
            return node.finishHidden(CommonTables.with(definitions, input.node()), input.layout());
        });
    }

    PlanPath scan(LogicalPlan.CommonTableScan scan) {
        return PlanPath.leaf(
                RowEstimator.COMPUTED_ROWS,
                node -> node.finish(
                        "CTE Scan on " + scan.handle().name(),
                        CommonTables.scan(node.scope().slot(scan.handle())),
                        RowLayout.of(scan.outputs())));
    }

    PlanPath recursion(LogicalPlan.RecursiveUnion union, PathDemand demand) {
        PlanPath initial = whole(union.initial(), demand);
        PlanPath step = whole(union.step(), demand);
        return new PlanPath(
                RowEstimator.COMPUTED_ROWS,
                0,
                initial.cost() + step.cost(),
                /* isOrdered= */ false,
                node -> {
                    PlanScope scope = node.scope()
                            .forEachRow(RowLayout.EMPTY, List.of())
                            .scope()
                            .with(union.workingTable());
                    RowLayout layout = RowLayout.of(union.outputs());
                    var operator = new RecursiveUnionOperator(
                            node.input(initial).node(),
                            node.input(step, scope).node(),
                            scope.slot(union.workingTable()),
                            layout.shape(),
                            union.isAll());
                    // An iteration that is computed ahead of a LIMIT could fail, for example by an overflow.
                    return new CompiledPlan(
                            node.finish("Recursive Union", operator, layout)
                                    .node()
                                    .rowByRow(),
                            layout);
                });
    }

    private PlanPath whole(LogicalPlan plan, PathDemand demand) {
        return finder.arranged(plan, plan.outputs(), demand.only(plan.outputs()));
    }
}
