package io.headgate.sql.plan.rewrite;

import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.LogicalPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Splits and joins the operands of {@code AND}. */
public final class Conjuncts {
    private Conjuncts() {}

    public static List<Expr> of(Expr condition) {
        if (condition instanceof Expr.And(var operands)) {
            var all = new ArrayList<Expr>();
            operands.forEach(operand -> all.addAll(of(operand)));
            return all;
        }
        return is(condition, true) ? List.of() : List.of(condition);
    }

    public static Expr and(List<Expr> conjuncts) {
        return switch (conjuncts.size()) {
            case 0 -> Expr.Constant.TRUE;
            case 1 -> conjuncts.getFirst();
            default -> new Expr.And(List.copyOf(conjuncts));
        };
    }

    /** Returns a plan with the rows for which all conjuncts hold. */
    public static LogicalPlan filter(LogicalPlan input, List<Expr> conjuncts) {
        return conjuncts.isEmpty() ? input : new LogicalPlan.Filter(input, and(conjuncts));
    }

    /** Removes the matching conjuncts from a list, and returns them. */
    public static List<Expr> extract(List<Expr> conjuncts, Predicate<Expr> test) {
        var extracted = new ArrayList<Expr>();
        conjuncts.removeIf(conjunct -> test.test(conjunct) && extracted.add(conjunct));
        return extracted;
    }

    static boolean is(Expr expr, boolean value) {
        return expr instanceof Expr.Constant constant && constant.value() instanceof Boolean its && its == value;
    }

    /** Returns whether a condition cannot be true if some expressions are all null. */
    public static boolean rejectsNulls(Expr condition, Predicate<Expr> isNull) {
        return switch (condition) {
            case Expr.And and -> and.operands().stream().anyMatch(each -> rejectsNulls(each, isNull));
            case Expr.Or or -> or.operands().stream().allMatch(each -> rejectsNulls(each, isNull));
            case Expr.IsNull test -> test.isNegated() && becomesNull(test.operand(), isNull);
            case Expr.ArrayTest test -> !test.isAll() && becomesNull(test.comparison(), isNull);
            default -> becomesNull(condition, isNull);
        };
    }

    private static boolean becomesNull(Expr expr, Predicate<Expr> isNull) {
        return isNull.test(expr)
                || switch (expr) {
                    case Expr.Call call ->
                        call.function().isStrict()
                                && call.arguments().stream().anyMatch(each -> becomesNull(each, isNull));
                    case Expr.Cast cast -> becomesNull(cast.operand(), isNull);
                    case Expr.Not not -> becomesNull(not.operand(), isNull);
                    default -> false;
                };
    }
}
