package io.headgate.sql.plan;

import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * A restriction of an expression on a table's columns by values that are known before the scan. It follows from a
 * conjunct, but may be weaker, so the scan still evaluates the conjunct.
 *
 * @param value compares like the key; for {@code ANY} an array, and for {@code IS_NULL} unused
 */
record KeyCondition(Expr key, Test test, Expr value, Expr conjunct) {
    /** The forms of a restriction. */
    enum Test {
        EQUAL,
        ANY,
        IS_NULL,
        ABOVE,
        AT_LEAST,
        BELOW,
        AT_MOST
    }

    /** Returns the restrictions in some conjuncts. {@code isKnown} tells the expressions known before the scan. */
    static List<KeyCondition> of(List<Expr> conjuncts, Predicate<Expr> isKnown) {
        var found = new ArrayList<KeyCondition>();
        conjuncts.forEach(conjunct -> found.addAll(of(conjunct, isKnown)));
        return found;
    }

    private static List<KeyCondition> of(Expr conjunct, Predicate<Expr> isKnown) {
        return switch (conjunct) {
            case Expr.Call call
            when call.body() instanceof FunctionBody.Comparison comparison ->
                comparison(call, comparison.operator(), conjunct, isKnown);
            case Expr.Call call when call.function().name().equals("textlike") -> prefix(call, "%_\\");
            case Expr.Call call when call.function().name().equals("starts_with") -> prefix(call, "");
            case Expr.RowComparison(var operator, var fields) ->
                comparison(
                        fields.getFirst(),
                        operator.test(-1) ? ComparisonOperator.LESS_OR_EQUAL : ComparisonOperator.GREATER_OR_EQUAL,
                        conjunct,
                        isKnown);
            case Expr.ArrayTest(var call, var isAll)
            when !isAll && EquiKeys.isEquality(call) -> {
                Expr array = call.arguments().getLast();
                yield isKnown.test(array)
                        ? restriction(
                                call.arguments().getFirst(),
                                Test.ANY,
                                array,
                                array.type().element(),
                                conjunct)
                        : List.of();
            }
            case Expr.Or or -> alternatives(or, isKnown);
            case Expr.IsNull test
            when !test.isNegated() && !test.testsFields() ->
                List.of(new KeyCondition(withoutRelabel(test.operand()), Test.IS_NULL, Expr.Constant.TRUE, conjunct));
            case PlanVariable flag -> List.of(new KeyCondition(flag, Test.EQUAL, Expr.Constant.TRUE, conjunct));
            case Expr.Not(PlanVariable flag) ->
                List.of(new KeyCondition(flag, Test.EQUAL, Expr.Constant.FALSE, conjunct));
            default -> List.of();
        };
    }

    private static List<KeyCondition> comparison(
            Expr.Call call, ComparisonOperator operator, Expr conjunct, Predicate<Expr> isKnown) {
        boolean isKeyFirst = isKnown.test(call.arguments().getLast());
        Expr key = call.arguments().get(isKeyFirst ? 0 : 1);
        Expr value = call.arguments().get(isKeyFirst ? 1 : 0);
        Test test = switch (isKeyFirst ? operator : operator.commuted()) {
            case EQUAL -> Test.EQUAL;
            case LESS -> Test.BELOW;
            case LESS_OR_EQUAL -> Test.AT_MOST;
            case GREATER -> Test.ABOVE;
            case GREATER_OR_EQUAL -> Test.AT_LEAST;
            case NOT_EQUAL -> null;
        };
        return test != null && isKnown.test(value) ? restriction(key, test, value, value.type(), conjunct) : List.of();
    }

    private static List<KeyCondition> restriction(Expr key, Test test, Expr value, DataType valueType, Expr conjunct) {
        DataType wide = EquiKeys.widest(key.type());
        boolean comparesAlike =
                key.type().isSame(valueType) || (wide != Types.FLOAT8 && wide == EquiKeys.widest(valueType));
        return comparesAlike ? List.of(new KeyCondition(withoutRelabel(key), test, value, conjunct)) : List.of();
    }

    /** Turns {@code k = a OR k = b} into a list. */
    private static List<KeyCondition> alternatives(Expr.Or or, Predicate<Expr> isKnown) {
        var values = new ArrayList<Expr>();
        KeyCondition first = null;
        for (Expr operand : or.operands()) {
            List<KeyCondition> found = of(operand, isKnown);
            if (found.size() != 1 || found.getFirst().test() != Test.EQUAL) {
                return List.of();
            }
            KeyCondition next = found.getFirst();
            first = first == null ? next : first;
            DataType type = next.value().type();
            if (!next.key().equals(first.key()) || type != first.value().type() || !type.hasArray()) {
                return List.of();
            }
            values.add(next.value());
        }
        var array = new Expr.ArrayOf(values, values.getFirst().type().array(), ValueCodec.NO_MODIFIER);
        return List.of(new KeyCondition(Objects.requireNonNull(first).key(), Test.ANY, array, or));
    }

    /** Returns the range of the texts that start like a constant pattern, up to its first special character. */
    private static List<KeyCondition> prefix(Expr.Call call, String special) {
        if (!(call.arguments().getLast() instanceof Expr.Constant constant
                && constant.value() instanceof String pattern)) {
            return List.of();
        }
        int end = 0;
        while (end < pattern.length()
                && special.indexOf(pattern.charAt(end)) < 0
                && pattern.charAt(end) < Character.MIN_SURROGATE - 1) {
            end++;
        }
        if (end == 0) {
            return List.of();
        }
        Expr key = withoutRelabel(call.arguments().getFirst());
        String after = pattern.substring(0, end - 1) + (char) (pattern.charAt(end - 1) + 1);
        return List.of(
                new KeyCondition(key, Test.AT_LEAST, new Expr.Constant(Types.TEXT, pattern.substring(0, end)), call),
                new KeyCondition(key, Test.BELOW, new Expr.Constant(Types.TEXT, after), call));
    }

    /** Removes casts that keep the order of all values, such as that from {@code varchar} to {@code text}. */
    static Expr withoutRelabel(Expr expr) {
        return expr instanceof Expr.Cast cast
                        && cast.method() == Expr.Cast.Method.RELABEL
                        && EquiKeys.widest(cast.type())
                                == EquiKeys.widest(cast.operand().type())
                ? withoutRelabel(cast.operand())
                : expr;
    }

    boolean isLowerBound() {
        return test == Test.ABOVE || test == Test.AT_LEAST;
    }

    boolean isUpperBound() {
        return test == Test.BELOW || test == Test.AT_MOST;
    }
}
