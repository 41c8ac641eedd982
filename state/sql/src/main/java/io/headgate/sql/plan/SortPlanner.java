package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.BasicOperators;
import io.headgate.sql.execute.operator.CompiledFrame;
import io.headgate.sql.execute.operator.RankingOperator;
import io.headgate.sql.execute.operator.SortOperator;
import io.headgate.sql.execute.operator.WindowFunction;
import io.headgate.sql.execute.operator.WindowOperator;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.logical.WindowCall;
import io.headgate.sql.logical.WindowFrame;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans sorts, and the window functions that need them. */
final class SortPlanner {
    private final PathFinder finder;

    SortPlanner(PathFinder finder) {
        this.finder = finder;
    }

    PlanPath sort(LogicalPlan.Sort sort, PathDemand demand) {
        PathDemand ofInput =
                demand.plus(finder.facts().variables(values(sort.keys()))).ordered(sort.keys());
        PlanPath input = finder.path(sort.input(), ofInput);
        PlanPath sorted = input.isOrdered() ? input : sorted(withKeys(input, sort.keys()), demand.limit());
        int wanted = demand.order().size();
        return sorted.ordered(wanted > 0
                && wanted <= sort.keys().size()
                && sort.keys().subList(0, wanted).equals(demand.order()));
    }

    PlanPath window(LogicalPlan.Window window, PathDemand demand) {
        List<WindowCall> calls = window.calls().stream()
                .filter(call -> demand.needed().contains(call.result())
                        || finder.facts().isVolatile(call.call()))
                .toList();
        if (calls.isEmpty()) {
            return finder.path(window.input(), demand);
        }
        List<SortKey> keys = Stream.concat(window.partition().stream(), window.order().stream())
                .toList();
        PathDemand ofInput = demand.whole()
                .plus(finder.facts().variables(Plans.expressions(window)))
                .ordered(keys);
        Keyed input = withKeys(finder.path(window.input(), ofInput), keys);
        PlanPath sorted = keys.isEmpty() || input.path().isOrdered() ? input.path() : sorted(input, ofInput.limit());
        List<SortKey> partition = input.keys().subList(0, window.partition().size());
        List<SortKey> order = input.keys().subList(partition.size(), keys.size());
        return sorted.then(sorted.rows(), Costs.HASH_PROBE, (node, rows) -> {
                    RowLayout layout = rows.layout();
                    Operator operator = calls.stream().allMatch(SortPlanner::isRanking)
                            ? new RankingOperator(
                                    rows.node(),
                                    order(partition, layout),
                                    order(order, layout),
                                    calls.stream()
                                            .map(call -> (FunctionBody.Window)
                                                    call.call().body())
                                            .toList())
                            : new WindowOperator(
                                    rows.node(),
                                    layout.shape(),
                                    order(partition, layout),
                                    order(order, layout),
                                    calls.stream()
                                            .map(call -> compile(node, call, layout))
                                            .toList());
                    return node.finish(
                            "WindowAgg",
                            operator,
                            layout.append(calls.stream().map(WindowCall::result).toList()));
                })
                .blocking();
    }

    /** A frame does not change a rank, but its offsets are still checked. */
    private static boolean isRanking(WindowCall call) {
        return RankingOperator.FUNCTIONS.contains(call.call().body())
                && !(call.frame().start() instanceof WindowFrame.Offset)
                && !(call.frame().end() instanceof WindowFrame.Offset);
    }

    private static WindowFunction compile(NodeBuilder node, WindowCall call, RowLayout layout) {
        var frame = new CompiledFrame(
                call.frame(),
                offset(node, call.frame().start()),
                offset(node, call.frame().end()));
        if (call.call().body() instanceof FunctionBody.Window function) {
            return new WindowFunction.BuiltIn(
                    function, List.of(node.compile(call.call().arguments(), layout)), frame);
        }
        var aggregate =
                new AggregateCall(call.result(), call.call(), /* isDistinct= */ false, List.of(), call.filter());
        return new WindowFunction.OverFrame(AggregatePlanner.compile(node, aggregate, layout, RowLayout.EMPTY), frame);
    }

    private static @Nullable Evaluator offset(NodeBuilder node, WindowFrame.Edge edge) {
        return edge instanceof WindowFrame.Offset offset ? node.compile(offset.offset(), RowLayout.EMPTY) : null;
    }

    /** A path whose rows have a column for each key. The values of the keys are the variables of those columns. */
    private record Keyed(PlanPath path, List<SortKey> keys) {}

    private static Keyed withKeys(PlanPath input, List<SortKey> keys) {
        List<SortKey> columns = keys.stream()
                .map(key -> new SortKey(
                        PlanVariable.of(
                                key.value() instanceof PlanVariable named ? named.name() : "?column?", key.value()),
                        key.isDescending(),
                        key.nullsFirst()))
                .toList();
        List<Assignment> assignments = IntStream.range(0, keys.size())
                .mapToObj(i -> new Assignment(
                        (PlanVariable) columns.get(i).value(), keys.get(i).value()))
                .toList();
        return new Keyed(
                input.then(input.rows(), 0, (node, rows) -> {
                    if (rows.layout().hasValuesOf(assignments)) {
                        return new CompiledPlan(rows.node(), rows.layout().withAliases(assignments));
                    }
                    Operator operator = BasicOperators.extend(rows.node(), node.compile(values(keys), rows.layout()));
                    return node.finishHidden(
                            operator,
                            rows.layout()
                                    .append(assignments.stream()
                                            .map(Assignment::variable)
                                            .toList()));
                }),
                columns);
    }

    private static PlanPath sorted(Keyed input, double limit) {
        double rows = input.path().rows();
        return input.path()
                .then(rows, Costs.sort(rows, limit) / rows, (node, unsorted) -> {
                    RowLayout layout = unsorted.layout();
                    node.show("Sort Key", values(input.keys()));
                    return node.finish(
                            "Sort",
                            new SortOperator(unsorted.node(), order(input.keys(), layout), layout.shape()),
                            layout);
                })
                .blocking();
    }

    /** Returns the order of keys whose values are variables of a layout. */
    static RowOrder order(List<SortKey> keys, RowLayout layout) {
        return new RowOrder(keys.stream()
                .map(key -> new RowOrder.Key(
                        layout.position((PlanVariable) key.value()),
                        key.value().type(),
                        key.isDescending(),
                        key.nullsFirst()))
                .toList());
    }

    private static List<Expr> values(List<SortKey> keys) {
        return keys.stream().map(SortKey::value).toList();
    }
}
