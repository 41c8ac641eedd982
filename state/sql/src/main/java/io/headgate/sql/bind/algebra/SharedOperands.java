package io.headgate.sql.bind.algebra;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import java.util.ArrayList;
import java.util.List;

/**
 * Prepares operands that an expression uses several times, as {@code BETWEEN} does.
 *
 * <p>A small operand is repeated, so that the planner can match it with an index. Any other is evaluated once into a
 * variable: repeating it would double the size of the statement with each level of nesting.
 */
public final class SharedOperands {
    /** The nodes of the largest operand that is repeated. */
    private static final int MAX_REPEATED_NODES = 16;

    private final List<Assignment> shared = new ArrayList<>();

    /** Returns an expression that may be used any number of times inside {@link #around}. */
    public Expr repeatable(Expr operand) {
        if (operand instanceof Expr.RowOf row) {
            return new Expr.RowOf(Exprs.map(row.fields(), this::repeatableValue), row.type());
        }
        return repeatableValue(operand);
    }

    private Expr repeatableValue(Expr operand) {
        return remainingBudget(operand, MAX_REPEATED_NODES) >= 0 ? operand : variable("operand", operand);
    }

    /** Like {@link #repeatable}, but a volatile operand is evaluated only once. */
    public Expr evaluatedOnce(Expr operand) {
        return operand instanceof PlanVariable || operand instanceof Expr.Constant || operand instanceof Expr.Parameter
                ? operand
                : variable("operand", operand);
    }

    public Expr around(Expr body) {
        Expr result = body;
        for (Assignment each : shared.reversed()) {
            result = new Expr.Let(each.variable(), each.value(), result);
        }
        return result;
    }

    /** Returns a variable for an operand. Its name tells a printer which construct it comes from. */
    public Expr variable(String name, Expr operand) {
        if (shared.size() == SqlLimits.MAX_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a compared row has more than " + SqlLimits.MAX_DEPTH + " complex fields");
        }
        PlanVariable variable = PlanVariable.of(name, operand);
        shared.add(new Assignment(variable, operand));
        return variable;
    }

    /** Is negative for an expression that is too large, or that defines variables and so must occur only once. */
    private static int remainingBudget(Expr expr, int budget) {
        if (budget <= 0 || expr instanceof Expr.Subquery || expr instanceof Expr.Let || expr instanceof Expr.ArrayMap) {
            return -1;
        }
        int remaining = budget - 1;
        for (Expr operand : Exprs.operands(expr)) {
            remaining = remainingBudget(operand, remaining);
        }
        return remaining;
    }
}
