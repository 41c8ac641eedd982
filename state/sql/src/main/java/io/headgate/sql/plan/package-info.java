/**
 * Turns a bound statement into operators.
 *
 * <p>After the rewrites, {@code PathFinder} walks the plan from the top with a {@code PathDemand}: the columns, the
 * order and the number of rows that the parent wants. Each node returns its cheapest {@code PlanPath}, which has a cost
 * but no operators yet, so comparing alternatives is cheap. Only the winner is built.
 *
 * <p>An index join needs no code of its own. The join's conditions are pushed into the inner side, where the outer
 * side's columns are just values that are known when the scan starts. That also works through views, unions and outer
 * joins.
 *
 * <p>A plan does not depend on the values of parameters, so a prepared statement is planned once. Statistics are row
 * and distinct counts, without histograms. Where they are missing, the defaults favour indexes: a needless index scan
 * costs a small factor, and a needless full scan an unbounded one.
 */
@NullMarked
package io.headgate.sql.plan;

import org.jspecify.annotations.NullMarked;
