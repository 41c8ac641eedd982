package io.headgate.sql.bind.algebra;

import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds parts of bound expressions. */
public final class ExprSearch {
    private ExprSearch() {}

    /** Like {@link Exprs#contains}, but also searches the plans of subqueries. */
    public static boolean anywhere(Expr expr, Predicate<Expr> test) {
        return Exprs.contains(
                expr,
                part -> test.test(part) || (part instanceof Expr.Subquery subquery && anywhere(subquery.plan(), test)));
    }

    public static boolean anywhere(LogicalPlan plan, Predicate<Expr> test) {
        for (Expr expr : Plans.expressions(plan)) {
            if (anywhere(expr, test)) {
                return true;
            }
        }
        for (LogicalPlan input : Plans.inputs(plan)) {
            if (anywhere(input, test)) {
                return true;
            }
        }
        return false;
    }

    /** Passes every part of an expression and of its subqueries to a visitor. */
    public static void visit(Expr expr, Consumer<Expr> visitor) {
        boolean _ = anywhere(expr, part -> {
            visitor.accept(part);
            return false;
        });
    }

    public static boolean returnsSet(Expr expr) {
        return Exprs.contains(
                expr, part -> part instanceof Expr.Call call && call.function().returnsSet());
    }

    public static boolean hasSubquery(Expr expr) {
        return Exprs.contains(expr, Expr.Subquery.class::isInstance);
    }

    public static boolean isVolatile(Expr expr) {
        return anywhere(expr, part -> ownVolatility(part) == FunctionSignature.Volatility.VOLATILE);
    }

    public static FunctionSignature.Volatility volatility(Expr expr) {
        if (isVolatile(expr)) {
            return FunctionSignature.Volatility.VOLATILE;
        }
        return anywhere(expr, part -> ownVolatility(part) == FunctionSignature.Volatility.STABLE)
                ? FunctionSignature.Volatility.STABLE
                : FunctionSignature.Volatility.IMMUTABLE;
    }

    private static FunctionSignature.Volatility ownVolatility(Expr expr) {
        return switch (expr) {
            case Expr.Call call ->
                isTextConcatenation(call)
                        ? FunctionSignature.Volatility.IMMUTABLE
                        : call.function().volatility();
            case Expr.IsDistinct test -> test.equality().function().volatility();
            case Expr.ArrayTest test -> test.comparison().function().volatility();
            case Expr.Cast cast
            when cast.method() == Expr.Cast.Method.TEXT_FORMAT
                    && (hasStableOutput(cast.operand().type()) || hasStableInput(cast.type())) ->
                FunctionSignature.Volatility.STABLE;
            default -> FunctionSignature.Volatility.IMMUTABLE;
        };
    }

    /** {@code text || integer} is declared stable, but PostgreSQL judges it by the cast to text that it stands for. */
    private static boolean isTextConcatenation(Expr.Call call) {
        return call.operator().equals("||")
                && call.type() == Types.TEXT
                && call.types().arguments().stream().noneMatch(ExprSearch::hasStableOutput);
    }

    /** Returns whether the text of a value depends on the session's settings or on the catalog. */
    private static boolean hasStableOutput(DataType type) {
        return hasStableInput(type) && type != Types.TIME && type != Types.TIMETZ;
    }

    private static boolean hasStableInput(DataType type) {
        return type.isArray()
                || type.isRow()
                || type.isEnum()
                || type.category() == 'D'
                || type == Types.INTERVAL
                || type.name().startsWith("reg");
    }
}
