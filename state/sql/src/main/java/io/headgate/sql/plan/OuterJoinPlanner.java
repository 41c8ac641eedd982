package io.headgate.sql.plan;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.execute.operator.JoinRule;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the joins whose sides cannot be reordered freely: outer, semi and anti joins. */
final class OuterJoinPlanner {
    private final PathFinder finder;
    private final LogicalPlan.Join join;
    private final PathDemand demand;
    private final List<Expr> conjuncts;
    private final JoinSide left;
    private final JoinSide right;
    private final boolean isLateral;

    OuterJoinPlanner(PathFinder finder, LogicalPlan.Join join, PathDemand demand) {
        this.finder = finder;
        this.join = join;
        this.demand = demand;
        conjuncts = Conjuncts.of(join.condition());
        Set<PlanVariable> ofRight = finder.facts().variables(join.right());
        PathDemand ofSide = demand.plus(finder.facts().variables(conjuncts)).plus(ofRight);
        Set<PlanVariable> leftOutputs = new HashSet<>(join.left().outputs());
        boolean leftGivesOrder = join.kind() != LogicalPlan.Join.Kind.FULL
                && demand.order().stream()
                        .allMatch(key -> leftOutputs.containsAll(finder.facts().variables(key.value())));
        isLateral = ofRight.stream().anyMatch(leftOutputs::contains);
        left = new JoinSide(finder, join.left(), leftGivesOrder ? ofSide : ofSide.whole());
        right = new JoinSide(finder, join.right(), ofSide.whole().correlated(isLateral || demand.isCorrelated()));
    }

    PlanPath cheapest() {
        var step = new JoinStep(finder, result(), left.path(), right, conjuncts);
        if (join.kind() == LogicalPlan.Join.Kind.FULL) {
            requireEquality();
        }
        PlanPath best = step.cheapest(demand, isLateral);
        if (isLateral) {
            return best;
        }
        PlanPath merge = step.merge(left);
        best = merge == null ? best : demand.cheaper(best, merge);
        PlanPath driven = join.kind() == LogicalPlan.Join.Kind.SEMI ? drivenByRight(step.keys()) : null;
        return driven == null ? best : demand.cheaper(best, driven);
    }

    private JoinRule.Result result() {
        return switch (join.kind()) {
            case INNER -> JoinRule.Result.MATCHES;
            case LEFT -> JoinRule.Result.MATCHES_AND_OUTER;
            case FULL -> JoinRule.Result.MATCHES_AND_BOTH;
            case SEMI -> JoinRule.Result.MATCHED_OUTER;
            case ANTI -> JoinRule.Result.UNMATCHED_OUTER;
        };
    }

    /** PostgreSQL rejects a full join that only a nested loop could compute. */
    private void requireEquality() {
        PlanFacts facts = finder.facts();
        boolean hasEquality = conjuncts.stream()
                .filter(EquiKeys::isEquality)
                .flatMap(each -> Stream.of(
                        ((Expr.Call) each).arguments(),
                        ((Expr.Call) each).arguments().reversed()))
                .anyMatch(operands -> facts.uses(operands.getFirst(), left::has)
                        && !facts.uses(operands.getFirst(), right::has)
                        && facts.uses(operands.getLast(), right::has)
                        && !facts.uses(operands.getLast(), left::has));
        if (!hasEquality && !conjuncts.stream().allMatch(Expr.Constant.class::isInstance)) {
            throw SqlException.unsupported("FULL JOIN without an equality between its sides");
        }
    }

    /** Plans {@code id IN (small subquery)} as a lookup in the left side for each distinct key of the right. */
    private @Nullable PlanPath drivenByRight(EquiKeys keys) {
        if (keys.isEmpty()
                || keys.conjuncts().size() < conjuncts.size()
                || conjuncts.stream().anyMatch(PlanFacts::hasSubquery)) {
            return null;
        }
        PlanPath lookup = left.lookup(conjuncts);
        if (lookup == null || lookup.cost() >= left.path().cost() / 2) {
            return null;
        }
        PlanPath distinct = finder.distinct(right.path(), keys.inner()).ordered(false);
        return new JoinStep(finder, JoinRule.Result.MATCHES, distinct, left, conjuncts)
                .loop(lookup, conjuncts, List.of());
    }
}
