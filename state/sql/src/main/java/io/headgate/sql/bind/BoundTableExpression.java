package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import java.util.List;

/**
 * An expression outside a query, such as a default or a check constraint.
 *
 * @param columns one variable for each column of the table; empty if the expression cannot refer to any
 */
public record BoundTableExpression(Expr expression, List<PlanVariable> columns) {
    public FunctionSignature.Volatility volatility() {
        return ExprSearch.volatility(expression);
    }
}
