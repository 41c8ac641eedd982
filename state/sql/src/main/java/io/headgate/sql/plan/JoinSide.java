package io.headgate.sql.plan;

import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.logical.SortKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A plan that is joined to others, with its paths: for all its rows, in an order, or for one row of the other side. */
final class JoinSide {
    /** Planning a side several times is cheap only if it is small. Nesting would multiply the effort otherwise. */
    private static final int MAX_REPLANNED_NODES = 12;

    private final PathFinder finder;
    private final LogicalPlan plan;
    private final PathDemand demand;
    private final Set<PlanVariable> outputs;
    private final boolean isSmall;
    private final Map<List<Expr>, PlanPath> lookups = new HashMap<>();
    private @Nullable PlanPath path;

    JoinSide(PathFinder finder, LogicalPlan plan, PathDemand demand) {
        this.finder = finder;
        this.plan = plan;
        this.demand = demand;
        outputs = new HashSet<>(plan.outputs());
        isSmall = remainingBudget(plan, MAX_REPLANNED_NODES) >= 0
                && !finder.facts().isVolatile(plan);
    }

    private static int remainingBudget(LogicalPlan plan, int budget) {
        int remaining = budget - (plan instanceof LogicalPlan.Join ? 2 : 1);
        for (LogicalPlan input : Plans.inputs(plan)) {
            remaining = remaining < 0 ? remaining : remainingBudget(input, remaining);
        }
        return remaining;
    }

    boolean has(PlanVariable variable) {
        return outputs.contains(variable);
    }

    Set<PlanVariable> outerVariables() {
        return finder.facts().variables(plan);
    }

    /** Returns a memo for the rows of this side. */
    Memo memo(PlanScope scope) {
        return scope.memo(outerVariables(), finder.facts().isVolatile(plan));
    }

    /** Returns whether all keys of an order are computed from this side alone. */
    boolean owns(List<SortKey> order) {
        return !order.isEmpty()
                && outputs.containsAll(finder.facts()
                        .variables(order.stream().map(SortKey::value).toList()));
    }

    PlanPath path() {
        if (path == null) {
            path = finder.path(plan, demand);
        }
        return path;
    }

    /** Returns a path in an order, if there is one that is better than sorting. */
    @Nullable
    PlanPath ordered(List<SortKey> order, double limit) {
        PlanPath ordered = isSmall ? finder.path(plan, demand.ordered(order).limited(limit)) : null;
        return ordered != null && ordered.isOrdered() ? ordered : null;
    }

    /** Returns a path for the rows that satisfy conjuncts with outer variables; null if this side is too large. */
    @Nullable
    PlanPath lookup(List<Expr> conjuncts) {
        if (!isSmall) {
            return null;
        }
        return lookups.computeIfAbsent(
                conjuncts,
                _ -> finder.path(
                        finder.pushdown().push(plan, conjuncts), demand.whole().correlated(false)));
    }
}
