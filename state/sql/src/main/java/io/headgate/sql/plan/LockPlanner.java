package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.LockOperator;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.RecheckStep;
import io.headgate.sql.plan.rewrite.Rechecks;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/** Plans the locking of rows, and their evaluation after a concurrent update. */
final class LockPlanner {
    private final PathFinder finder;

    LockPlanner(PathFinder finder) {
        this.finder = finder;
    }

    PlanPath lock(LogicalPlan.Lock lock, PathDemand demand) {
        var needed = new HashSet<>(demand.needed());
        for (LogicalPlan.LockTarget target : lock.targets()) {
            needed.add(target.rowId());
            target.newKeys()
                    .forEach(key -> needed.addAll(finder.facts().variables(List.of(key.variable(), key.value()))));
        }
        var steps = new ArrayDeque<RecheckStep>();
        for (RecheckStep step : Rechecks.of(lock, List.of()).reversed()) {
            if (!(step instanceof RecheckStep.Compute compute) || needed.contains(compute.variable())) {
                steps.addFirst(step);
                needed.addAll(finder.facts().variables(step.expression()));
            }
        }
        boolean isForChange = lock.targets().getFirst().mode().isChange();
        PlanPath input = finder.path(lock.input(), demand.plus(needed));
        // An updated row may be out of order, as it may in PostgreSQL. A merge join must not rely on the order.
        return input.ordered(false).then(input.rows(), isForChange ? 0 : Costs.LOOKUP, (node, rows) -> {
            RowLayout layout = rows.layout();
            var operator = new LockOperator(
                    rows.node(),
                    lock.targets().stream()
                            .map(target -> target(target, node, layout))
                            .toList(),
                    steps.stream().map(step -> step(step, node, layout)).toList());
            return isForChange ? node.finishHidden(operator, layout) : node.finish("LockRows", operator, layout);
        });
    }

    private static LockOperator.Target target(LogicalPlan.LockTarget target, NodeBuilder node, RowLayout layout) {
        return new LockOperator.Target(
                target.table(),
                target.mode(),
                target.waitPolicy(),
                target.isOptional(),
                layout.position(target.rowId()),
                target.scan().columns().stream()
                        .map(column -> layout.has(column) ? layout.position(column) : LockOperator.ABSENT)
                        .toList(),
                target.newKeys().stream()
                        .map(key -> new LockOperator.NewKey(
                                layout.position(key.variable()),
                                key.variable().type(),
                                node.compile(key.value(), layout)))
                        .toList());
    }

    private LockOperator.Step step(RecheckStep step, NodeBuilder node, RowLayout layout) {
        // EXPLAIN shows a subquery only where the input has it.
        Evaluator evaluator = new ExpressionCompiler(node.scope(), layout, _ -> {}).compile(step.expression());
        List<Integer> inputs = positions(finder.facts().variables(step.expression()), layout);
        return switch (step) {
            case RecheckStep.Test _ -> new LockOperator.Step(LockOperator.Action.TEST, evaluator, inputs, List.of());
            case RecheckStep.Compute compute ->
                new LockOperator.Step(
                        LockOperator.Action.COMPUTE, evaluator, inputs, positions(List.of(compute.variable()), layout));
            case RecheckStep.Pad pad ->
                new LockOperator.Step(LockOperator.Action.PAD, evaluator, inputs, positions(pad.variables(), layout));
        };
    }

    private static List<Integer> positions(Collection<PlanVariable> variables, RowLayout layout) {
        return variables.stream().filter(layout::has).map(layout::position).toList();
    }
}
