package io.headgate.sql.logical;

import java.util.List;

/**
 * A call of an aggregate function.
 *
 * @param call for an ordered-set aggregate, its arguments are the direct ones, which may use only grouping keys, and
 *     its types continue with those of {@code order}
 * @param order of {@code ORDER BY} among the arguments, or of {@code WITHIN GROUP}
 * @param filter {@link Expr.Constant#TRUE} if there is none
 */
public record AggregateCall(
        PlanVariable result, Expr.Call call, boolean isDistinct, List<SortKey> order, Expr filter) {}
