package io.headgate.sql.deparse;

import io.headgate.sql.logical.Expr;

/** Decides which operands PostgreSQL's pretty style leaves without parentheses. */
final class ExprParentheses {
    private ExprParentheses() {}

    static boolean canOmit(Expr operand, Expr parent, boolean isFirst) {
        return switch (operand) {
            case Expr.Cast cast -> cast.method() == Expr.Cast.Method.MODIFIER || canOmit(cast.operand(), cast, true);
            case Expr.ArrayMap map -> canOmit(map.array(), map, true);
            case Expr.Call call
            when call.notation() == Expr.Notation.OPERATOR -> isLogical(parent) || bindsTighter(call, parent, isFirst);
            case Expr.IsNull _, Expr.IsBoolean _, Expr.IsDistinct _, Expr.Subquery _ -> isLogical(parent);
            case Expr.And _, Expr.Not _ -> parent instanceof Expr.And || parent instanceof Expr.Or;
            case Expr.Or _ -> parent instanceof Expr.Or;
            case Expr.ArrayTest _, Expr.RowComparison _ -> false;
            default -> true;
        };
    }

    private static boolean isLogical(Expr expression) {
        return expression instanceof Expr.And || expression instanceof Expr.Or || expression instanceof Expr.Not;
    }

    private static boolean bindsTighter(Expr operand, Expr parent, boolean isFirst) {
        int inner = arithmeticLevel(operand);
        int outer = arithmeticLevel(parent);
        return outer > 0 && (inner > outer || (inner == outer && isFirst));
    }

    private static int arithmeticLevel(Expr expression) {
        if (!(expression instanceof Expr.Call call) || call.arguments().size() != 2) {
            return 0;
        }
        return switch (call.operator()) {
            case "+", "-" -> 1;
            case "*", "/", "%" -> 2;
            default -> 0;
        };
    }
}
