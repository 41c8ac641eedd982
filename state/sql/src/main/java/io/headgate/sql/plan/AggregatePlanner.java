package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.AggregateFunction;
import io.headgate.sql.execute.operator.AggregateOperator;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.RowOrder;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Plans grouping and aggregate functions. */
final class AggregatePlanner {
    private final PathFinder finder;
    private final LogicalPlan.Aggregate aggregate;
    private final List<Expr> keys;
    private final List<AggregateCall> calls;
    private final PathDemand ofInput;

    AggregatePlanner(PathFinder finder, LogicalPlan.Aggregate aggregate, PathDemand demand) {
        this.finder = finder;
        this.aggregate = aggregate;
        keys = aggregate.keys().stream().map(Assignment::value).toList();
        calls = aggregate.calls().stream()
                .filter(call -> demand.needed().contains(call.result())
                        || finder.facts().isVolatile(call.call()))
                .toList();
        var used =
                new LogicalPlan.Aggregate(aggregate.input(), aggregate.keys(), aggregate.groupingSets(), calls, null);
        ofInput = demand.only(finder.facts().variables(Plans.expressions(used)));
    }

    PlanPath cheapest() {
        PlanPath input = finder.path(aggregate.input(), ofInput);
        PlanPath extremes = extremes();
        input = extremes == null ? input : ofInput.cheaper(input, extremes);
        finder.estimator().visit(aggregate.keys());
        double groups = finder.estimator().groups(keys, input.rows())
                * aggregate.groupingSets().size();
        return input.then(groups, keys.isEmpty() ? Costs.OPERATOR_ROW : Costs.HASH_PROBE, this::build)
                .blocking();
    }

    /** Returns an input with only the row that each {@code min} and {@code max} needs, if indexes can find those. */
    private @Nullable PlanPath extremes() {
        if (!keys.isEmpty() || calls.isEmpty() || !calls.stream().allMatch(this::isExtremum)) {
            return null;
        }
        List<PlanVariable> columns = aggregate.input().outputs().stream()
                .filter(ofInput.needed()::contains)
                .toList();
        var firsts = new ArrayList<PlanPath>();
        for (AggregateCall call : calls) {
            Expr value = call.call().arguments().getFirst();
            LogicalPlan notNull = finder.pushdown()
                    .push(
                            aggregate.input(),
                            List.of(new Expr.IsNull(value, /* isNegated= */ true, /* testsFields= */ false)));
            var order = new SortKey(value, call.call().function().name().equals("max"), /* nullsFirst= */ false);
            PlanPath ordered = new JoinSide(finder, notNull, ofInput).ordered(List.of(order), 1);
            if (ordered == null) {
                return null;
            }
            var none = new Expr.Constant(Types.INT8, null);
            firsts.add(finder.arranged(
                    finder.limit(ordered, none, new Expr.Constant(Types.INT8, 1L), List.of()), columns));
        }
        return finder.append(firsts, columns);
    }

    private boolean isExtremum(AggregateCall call) {
        return Set.of("min", "max").contains(call.call().function().name())
                && Conjuncts.of(call.filter()).isEmpty()
                && call.order().isEmpty()
                && !PlanFacts.hasSubquery(call.call())
                && !finder.facts().isVolatile(call.call());
    }

    private CompiledPlan build(NodeBuilder node, CompiledPlan input) {
        List<PlanVariable> keyVariables =
                aggregate.keys().stream().map(Assignment::variable).toList();
        RowLayout keyLayout = RowLayout.of(keyVariables);
        node.show("Group Key", keys);
        var operator = new AggregateOperator(
                input.node(),
                List.of(node.compile(keys, input.layout())),
                keyLayout.shape(),
                aggregate.groupingSets(),
                calls.stream()
                        .map(call -> compile(node, call, input.layout(), keyLayout))
                        .toList());
        PlanVariable setIndex = Objects.requireNonNullElseGet(
                aggregate.setIndex(), () -> new PlanVariable("set", Types.INT4, ValueCodec.NO_MODIFIER));
        RowLayout layout = keyLayout
                .append(calls.stream().map(AggregateCall::result).toList())
                .append(List.of(setIndex));
        return node.finish(keys.isEmpty() ? "Aggregate" : "HashAggregate", operator, layout);
    }

    /** Compiles a call over rows with one layout, whose groups have keys with another. */
    static AggregateFunction compile(NodeBuilder node, AggregateCall call, RowLayout rows, RowLayout groupKeys) {
        boolean isOrderedSet = call.call().body() instanceof FunctionBody.OrderedSet;
        var inputs = new ArrayList<Expr>(isOrderedSet ? List.of() : call.call().arguments());
        var order = new ArrayList<RowOrder.Key>();
        for (SortKey key : call.order()) {
            int position = isOrderedSet ? -1 : inputs.indexOf(key.value());
            if (position < 0) {
                position = inputs.size();
                inputs.add(key.value());
            }
            order.add(new RowOrder.Key(position, key.value().type(), key.isDescending(), key.nullsFirst()));
        }
        // PostgreSQL removes duplicates by sorting, and the order shows in results such as those of string_agg.
        if (call.isDistinct() && !call.call().function().name().equals("count")) {
            for (int i = 0; i < inputs.size(); i++) {
                order.add(
                        new RowOrder.Key(i, inputs.get(i).type(), /* isDescending= */ false, /* nullsFirst= */ false));
            }
        }
        AggregateFunction.Sorting sorting = null;
        if (call.isDistinct() || !order.isEmpty()) {
            sorting = new AggregateFunction.Sorting(
                    new RowOrder(order),
                    new RowShape(inputs.stream().map(Expr::type).toList()),
                    call.isDistinct(),
                    isOrderedSet ? List.of(node.compile(call.call().arguments(), groupKeys)) : List.of());
        }
        Evaluator filter = Conjuncts.of(call.filter()).isEmpty() ? null : node.compile(call.filter(), rows);
        return new AggregateFunction(call.call(), node.compile(inputs, rows), filter, sorting);
    }
}
