package io.headgate.sql.logical;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Traverses and rewrites expressions. */
public final class Exprs {
    private Exprs() {}

    /** Returns the direct operands. Those of a subquery are its test, not the expressions of its plan. */
    public static List<Expr> operands(Expr expr) {
        var operands = new ArrayList<Expr>();
        Expr _ = mapOperands(expr, operand -> {
            operands.add(operand);
            return operand;
        });
        return operands;
    }

    /** Returns whether an expression or any of its operands, at any depth, matches. */
    public static boolean contains(Expr expr, Predicate<Expr> test) {
        if (test.test(expr)) {
            return true;
        }
        for (Expr operand : operands(expr)) {
            if (contains(operand, test)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy with a function applied to the direct {@link #operands}. */
    public static Expr mapOperands(Expr expr, UnaryOperator<Expr> f) {
        return switch (expr) {
            case PlanVariable _, Expr.Constant _, Expr.Parameter _ -> expr;
            case Expr.Call call -> map(call, f);
            case Expr.Cast e -> new Expr.Cast(f.apply(e.operand()), e.type(), e.modifier(), e.method(), e.notation());
            case Expr.And e -> new Expr.And(map(e.operands(), f));
            case Expr.Or e -> new Expr.Or(map(e.operands(), f));
            case Expr.Not e -> new Expr.Not(f.apply(e.operand()));
            case Expr.IsNull e -> new Expr.IsNull(f.apply(e.operand()), e.isNegated(), e.testsFields());
            case Expr.IsBoolean e -> new Expr.IsBoolean(f.apply(e.operand()), e.value(), e.isNegated());
            case Expr.IsDistinct e -> new Expr.IsDistinct(map(e.equality(), f));
            case Expr.ArrayTest e -> new Expr.ArrayTest(map(e.comparison(), f), e.isAll());
            case Expr.RowComparison e ->
                new Expr.RowComparison(
                        e.operator(),
                        e.fields().stream().map(field -> map(field, f)).toList());
            case Expr.Case e ->
                new Expr.Case(
                        e.branches().stream()
                                .map(when -> new Expr.When(f.apply(when.condition()), f.apply(when.result())))
                                .toList(),
                        f.apply(e.otherwise()),
                        e.type(),
                        e.modifier());
            case Expr.Let e -> new Expr.Let(e.variable(), f.apply(e.value()), f.apply(e.body()));
            case Expr.Coalesce e -> new Expr.Coalesce(map(e.operands(), f), e.type(), e.modifier());
            case Expr.Extremum e -> new Expr.Extremum(e.isGreatest(), map(e.operands(), f), e.type(), e.modifier());
            case Expr.ArrayOf e -> new Expr.ArrayOf(map(e.elements(), f), e.type(), e.modifier());
            case Expr.ArrayMap e ->
                new Expr.ArrayMap(f.apply(e.array()), e.element(), f.apply(e.body()), e.type(), e.modifier());
            case Expr.RowOf e -> new Expr.RowOf(map(e.fields(), f), e.type());
            case Expr.FieldOf e -> new Expr.FieldOf(f.apply(e.row()), e.index(), e.type(), e.modifier());
            case Expr.Subscripted e ->
                new Expr.Subscripted(
                        f.apply(e.container()),
                        e.subscripts().stream()
                                .map(each ->
                                        new Expr.Subscript(mapNullable(each.lower(), f), mapNullable(each.upper(), f)))
                                .toList(),
                        e.isSlice(),
                        mapNullable(e.assigned(), f),
                        e.type(),
                        e.modifier());
            case Expr.Subquery e -> new Expr.Subquery(e.kind(), e.plan(), f.apply(e.test()), e.type(), e.modifier());
        };
    }

    /** Applies a function to the arguments of a call. */
    public static Expr.Call map(Expr.Call call, UnaryOperator<Expr> f) {
        return call.withArguments(map(call.arguments(), f));
    }

    public static List<Expr> map(List<Expr> exprs, UnaryOperator<Expr> f) {
        var mapped = new ArrayList<Expr>(exprs.size());
        for (Expr expr : exprs) {
            mapped.add(f.apply(expr));
        }
        return mapped;
    }

    private static @Nullable Expr mapNullable(@Nullable Expr expr, UnaryOperator<Expr> f) {
        return expr == null ? null : f.apply(expr);
    }
}
