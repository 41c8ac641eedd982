package io.headgate.sql.plan;

import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.SortKey;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The needs of a node's parent.
 *
 * @param needed the variables that it uses; it may include variables from elsewhere
 * @param order the order that it would otherwise sort into; empty for none
 * @param limit the rows that it expects to read
 * @param isCorrelated whether the node is in a subquery that runs for an unknown number of outer rows
 */
record PathDemand(Set<PlanVariable> needed, List<SortKey> order, double limit, boolean isCorrelated) {
    static PathDemand of(Collection<PlanVariable> needed) {
        return new PathDemand(new HashSet<>(needed), List.of(), Double.POSITIVE_INFINITY, /* isCorrelated= */ false);
    }

    /** Returns the demand for all rows, in any order, with only some variables. */
    PathDemand only(Collection<PlanVariable> variables) {
        return new PathDemand(new HashSet<>(variables), List.of(), Double.POSITIVE_INFINITY, isCorrelated);
    }

    /** Returns the demand for all rows, in any order. */
    PathDemand whole() {
        return ordered(List.of()).limited(Double.POSITIVE_INFINITY);
    }

    PathDemand plus(Collection<PlanVariable> variables) {
        if (needed.containsAll(variables)) {
            return this;
        }
        var all = new HashSet<>(needed);
        all.addAll(variables);
        return new PathDemand(all, order, limit, isCorrelated);
    }

    PathDemand ordered(List<SortKey> keys) {
        return new PathDemand(needed, keys, limit, isCorrelated);
    }

    PathDemand limited(double rows) {
        return new PathDemand(needed, order, rows, isCorrelated);
    }

    PathDemand correlated(boolean value) {
        return new PathDemand(needed, order, limit, value);
    }

    /** Returns the cost of a path to the parent, including a sort if that is needed. */
    double price(PlanPath path) {
        if (!order.isEmpty() && !path.isOrdered()) {
            return path.cost() + Costs.sort(path.rows(), limit);
        }
        return path.startupCost() + (path.cost() - path.startupCost()) * Math.min(1, limit / path.rows());
    }

    /** Returns the cheaper path, or on a tie the first. */
    PlanPath cheaper(@Nullable PlanPath first, PlanPath second) {
        return first != null && price(first) <= price(second) ? first : second;
    }
}
