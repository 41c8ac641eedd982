package io.headgate.sql.plan;

import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One way to compute a logical plan.
 *
 * @param startupCost the part of the cost that comes before the first row
 * @param isOrdered whether the demand has an order, and the rows come in it
 */
record PlanPath(
        double rows, double startupCost, double cost, boolean isOrdered, Function<NodeBuilder, CompiledPlan> builder) {
    /** Keeps the products of many cross joins finite. */
    private static final double MAX_ROWS = 1e30;

    PlanPath {
        rows = Math.clamp(rows, 1, MAX_ROWS);
    }

    /** Returns a path without inputs. */
    static PlanPath leaf(double rows, Function<NodeBuilder, CompiledPlan> builder) {
        return new PlanPath(rows, 0, rows * Costs.OPERATOR_ROW, /* isOrdered= */ false, builder);
    }

    CompiledPlan build(PlanScope scope) {
        return builder.apply(new NodeBuilder(scope, this));
    }

    /** Returns the path of an operator that processes the rows of this one as they come, and keeps their order. */
    PlanPath then(double resultRows, double costPerRow, BiFunction<NodeBuilder, CompiledPlan, CompiledPlan> operator) {
        return new PlanPath(
                resultRows,
                startupCost,
                cost + rows * costPerRow,
                isOrdered,
                node -> operator.apply(node, node.input(this)));
    }

    /** Returns the same path as one that computes everything before its first row, in no known order. */
    PlanPath blocking() {
        return new PlanPath(rows, cost, cost, /* isOrdered= */ false, builder);
    }

    PlanPath ordered(boolean value) {
        return new PlanPath(rows, startupCost, cost, value, builder);
    }
}
