package io.headgate.sql.plan;

import io.headgate.sql.execute.operator.BasicOperators;
import io.headgate.sql.execute.operator.HashJoinOperator;
import io.headgate.sql.execute.operator.JoinRule;
import io.headgate.sql.execute.operator.MergeJoinOperator;
import io.headgate.sql.execute.operator.NestedLoopOperator;
import io.headgate.sql.execute.runtime.EqualityKeys;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Chooses the algorithm for joining one more side to the rows of a path. */
final class JoinStep {
    private final PathFinder finder;
    private final JoinRule.Result result;
    private final PlanPath outer;
    private final JoinSide inner;
    private final List<Expr> conjuncts;
    private final List<Expr> residual;
    private final EquiKeys keys;
    private final double rows;

    JoinStep(PathFinder finder, JoinRule.Result result, PlanPath outer, JoinSide inner, List<Expr> conjuncts) {
        this.finder = finder;
        this.result = result;
        this.outer = outer;
        this.inner = inner;
        this.conjuncts = conjuncts;
        residual = new ArrayList<>(conjuncts);
        keys = EquiKeys.extract(residual, inner::has, finder.facts());
        double matches = outer.rows() * inner.path().rows() * finder.estimator().selectivity(conjuncts, _ -> true);
        rows = switch (result) {
            case MATCHES -> matches;
            case MATCHED_OUTER -> Math.min(matches, outer.rows());
            case UNMATCHED_OUTER -> outer.rows() / 2;
            case MATCHES_AND_OUTER, MATCHES_AND_INNER, MATCHES_AND_BOTH -> Math.max(matches, outer.rows());
        };
    }

    EquiKeys keys() {
        return keys;
    }

    /** Returns the cheapest join that reads the outer path as it is. A lateral inner side needs a nested loop. */
    PlanPath cheapest(PathDemand demand, boolean isLateral) {
        if (result == JoinRule.Result.MATCHES_AND_BOTH) {
            return hash().ordered(false);
        }
        var pushed = new ArrayList<>(conjuncts);
        List<Expr> kept = Conjuncts.extract(
                pushed,
                each -> !finder.facts().uses(each, inner::has)
                        || finder.facts().isVolatile(each)
                        || PlanFacts.hasSubquery(each));
        PlanPath lookup = pushed.isEmpty() ? null : inner.lookup(pushed);
        // A lookup that scans the inner side anyway would be quadratic if the outer side is larger than estimated.
        PlanPath loop = lookup != null && lookup.cost() < inner.path().cost() / 2 ? loop(lookup, pushed, kept) : null;
        if (isLateral) {
            return loop != null ? loop : loop(inner.path(), List.of(), conjuncts);
        }
        if (keys.isEmpty()) {
            return demand.cheaper(loop, loop(materialized(), List.of(), conjuncts));
        }
        PlanPath best = demand.cheaper(loop, hash());
        return result.hasInnerColumns() ? demand.cheaper(best, swappedHash()) : best;
    }

    /** Returns a nested loop over a path that has the conjuncts {@code pushed} in it. */
    PlanPath loop(PlanPath each, List<Expr> pushed, List<Expr> kept) {
        double cost = outer.cost() + outer.rows() * (each.cost() + each.rows() * Costs.OPERATOR_ROW);
        return new PlanPath(rows, outer.startupCost(), cost, outer.isOrdered(), node -> {
            CompiledPlan left = node.input(outer);
            Set<PlanVariable> used = finder.facts().variables(pushed);
            used.addAll(inner.outerVariables());
            PlanScope.Nested nested = node.scope().forEachRow(left.layout(), used);
            CompiledPlan right = node.input(each, nested.scope());
            var operator = new NestedLoopOperator(
                    left.node(), right.node(), nested.binding(), rule(node, result, kept, left, right));
            return finish(node, "Nested Loop", result, operator, left, right);
        });
    }

    private PlanPath materialized() {
        PlanPath all = inner.path();
        double cost = all.cost() / outer.rows() + all.rows() * Costs.OPERATOR_ROW;
        return new PlanPath(
                all.rows(),
                0,
                cost,
                /* isOrdered= */ false,
                node -> {
                    CompiledPlan input = node.input(all);
                    Operator operator = BasicOperators.materialize(
                            input.node(), input.layout().shape(), inner.memo(node.scope()));
                    return node.finish("Materialize", operator, input.layout());
                });
    }

    PlanPath hash() {
        return hash(result, outer, inner.path(), keys, inner::memo);
    }

    /** Returns a hash join that builds its table of the outer path, for when that is the smaller side. */
    private PlanPath swappedHash() {
        var swapped = result == JoinRule.Result.MATCHES ? result : JoinRule.Result.MATCHES_AND_INNER;
        var swappedKeys = new EquiKeys(keys.inner(), keys.outer(), keys.conjuncts());
        return hash(swapped, inner.path(), outer, swappedKeys, PlanScope::memoOfAllVariables)
                .ordered(false);
    }

    private PlanPath hash(
            JoinRule.Result kind, PlanPath probe, PlanPath build, EquiKeys sides, Function<PlanScope, Memo> memo) {
        double buildCost = build.cost() + build.rows() * Costs.HASH_INSERT;
        double cost = buildCost + probe.cost() + probe.rows() * Costs.HASH_PROBE + rows * Costs.OPERATOR_ROW;
        return new PlanPath(rows, buildCost + probe.startupCost(), cost, probe.isOrdered(), node -> {
            CompiledPlan left = node.input(probe);
            CompiledPlan right = node.input(build);
            node.showCondition("Hash Cond", sides.conjuncts());
            var joinKeys = new EqualityKeys(
                    node.compile(sides.outer(), left.layout()),
                    node.compile(sides.inner(), right.layout()),
                    sides.types());
            var operator = new HashJoinOperator(
                    left.node(),
                    right.node(),
                    joinKeys,
                    rule(node, kind, residual, left, right),
                    right.layout().shape(),
                    memo.apply(node.scope()));
            return finish(node, "Hash Join", kind, operator, left, right);
        });
    }

    /** Returns a merge join if indexes give both sides in the order of the first key. */
    @Nullable
    PlanPath merge(JoinSide outerSide) {
        if (keys.isEmpty() || result == JoinRule.Result.MATCHES_AND_BOTH) {
            return null;
        }
        PlanPath first = outerSide.ordered(ascending(keys.outer()), Double.POSITIVE_INFINITY);
        PlanPath second = first == null ? null : inner.ordered(ascending(keys.inner()), Double.POSITIVE_INFINITY);
        if (first == null || second == null) {
            return null;
        }
        double cost = first.cost() + second.cost() + (first.rows() + second.rows() + rows) * Costs.OPERATOR_ROW;
        return new PlanPath(
                rows,
                first.startupCost() + second.startupCost(),
                cost,
                /* isOrdered= */ false,
                node -> {
                    CompiledPlan left = node.input(first);
                    CompiledPlan right = node.input(second);
                    node.showCondition("Merge Cond", keys.conjuncts().subList(0, 1));
                    var others = new ArrayList<>(
                            keys.conjuncts().subList(1, keys.conjuncts().size()));
                    others.addAll(residual);
                    var joinKeys = new EqualityKeys(
                            node.compile(keys.outer().subList(0, 1), left.layout()),
                            node.compile(keys.inner().subList(0, 1), right.layout()),
                            keys.types().subList(0, 1));
                    var operator = new MergeJoinOperator(
                            left.node(),
                            right.node(),
                            joinKeys,
                            rule(node, result, others, left, right),
                            right.layout().shape());
                    return finish(node, "Merge Join", result, operator, left, right);
                });
    }

    private static List<SortKey> ascending(List<Expr> keys) {
        return List.of(new SortKey(keys.getFirst(), /* isDescending= */ false, /* nullsFirst= */ false));
    }

    private static JoinRule rule(
            NodeBuilder node, JoinRule.Result kind, List<Expr> condition, CompiledPlan left, CompiledPlan right) {
        Evaluator test = node.condition("Join Filter", condition, left.layout().concat(right.layout()));
        return new JoinRule(kind, test, left.layout().width(), right.layout().width());
    }

    private static CompiledPlan finish(
            NodeBuilder node,
            String algorithm,
            JoinRule.Result kind,
            Operator operator,
            CompiledPlan left,
            CompiledPlan right) {
        String name = switch (kind) {
            case MATCHES -> "";
            case MATCHES_AND_OUTER -> " Left";
            case MATCHES_AND_INNER -> " Right";
            case MATCHES_AND_BOTH -> " Full";
            case MATCHED_OUTER -> " Semi";
            case UNMATCHED_OUTER -> " Anti";
        };
        String label = name.isEmpty() ? algorithm : algorithm.replace(" Join", "") + name + " Join";
        return node.finish(
                label, operator, kind.hasInnerColumns() ? left.layout().concat(right.layout()) : left.layout());
    }
}
