package io.headgate.sql.plan;

import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import java.util.Comparator;
import java.util.List;

/**
 * The order in which the conjuncts of a condition are evaluated. It is PostgreSQL's, because queries rely on it: in
 * {@code value::int > 8 AND kind = 'number'}, the cheaper test keeps the cast from rows on which it would fail.
 */
final class ConjunctOrder {
    /** From this length on, a constant list costs the same whatever its length. */
    private static final int MIN_HASHED_LIST = 9;

    private static final double SUBQUERY_COST = 1_000;

    /** The cheapest first, and among those with the same cost the equalities last. */
    private static final Comparator<Expr> ORDER =
            Comparator.comparingDouble(ConjunctOrder::cost).thenComparing(EquiKeys::isEquality);

    private ConjunctOrder() {}

    static List<Expr> sorted(List<Expr> conjuncts) {
        return conjuncts.size() < 2
                ? conjuncts
                : conjuncts.stream().sorted(ORDER).toList();
    }

    /** Returns about the number of function calls in one evaluation. */
    static double cost(Expr expr) {
        double cost = switch (expr) {
            case Expr.Call _, Expr.IsDistinct _, Expr.Extremum _ -> 1;
            case Expr.Cast cast ->
                switch (cast.method()) {
                    case RELABEL -> 0;
                    case MODIFIER -> 1;
                    case TEXT_FORMAT -> 2;
                };
            case Expr.RowComparison rows -> rows.fields().size();
            case Expr.ArrayTest test -> {
                Expr array = test.comparison().arguments().getLast();
                double length = RowEstimator.length(array);
                yield array instanceof Expr.Constant && length >= MIN_HASHED_LIST ? 2 : length / 2;
            }
            case Expr.Subquery _ -> SUBQUERY_COST;
            default -> 0;
        };
        for (Expr operand : Exprs.operands(expr)) {
            cost += cost(operand);
        }
        return cost;
    }
}
