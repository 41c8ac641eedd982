package io.headgate.sql.function.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.json.JsonPathEvaluator.Scope;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonPath.Condition;
import io.headgate.sql.value.json.JsonPath.Existence;
import io.headgate.sql.value.json.JsonPath.IsUnknown;
import io.headgate.sql.value.json.JsonPath.Junction;
import io.headgate.sql.value.json.JsonPath.Negation;
import io.headgate.sql.value.json.JsonPath.Operator;
import io.headgate.sql.value.json.JsonPath.RegexMatch;
import io.headgate.sql.value.json.JsonPath.Relation;
import io.headgate.sql.value.json.JsonPath.Term;
import io.headgate.sql.value.json.JsonbOrder;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.regex.SqlRegex;
import io.headgate.sql.value.regex.SqlRegexCache;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;

/** Evaluates the predicates of a {@code jsonpath}. An error in an operand makes a predicate unknown. */
record JsonPathConditions(JsonPathEvaluator evaluator, boolean isStrict, boolean usesTimeZone, ValueContext context) {
    /** The values of three-valued logic. */
    enum Truth {
        FALSE,
        UNKNOWN,
        TRUE;

        static Truth of(boolean value) {
            return value ? TRUE : FALSE;
        }

        JsonbValue item() {
            return this == UNKNOWN ? JsonbNull.INSTANCE : new JsonbBoolean(this == TRUE);
        }
    }

    Truth test(Condition condition, Scope scope) {
        try {
            return switch (condition) {
                case Junction junction -> junction(junction, scope);
                case Negation(Condition operand) -> {
                    Truth truth = test(operand, scope);
                    yield truth == Truth.UNKNOWN ? truth : Truth.of(truth == Truth.FALSE);
                }
                case IsUnknown(Condition operand) -> Truth.of(test(operand, scope) == Truth.UNKNOWN);
                case Existence(Term operand) -> Truth.of(evaluator.exists(operand, scope));
                case Relation relation -> relation(relation, scope);
                case RegexMatch match -> any(evaluator.operands(match.operand(), scope), item -> matches(item, match));
            };
        } catch (SqlException e) {
            if (!JsonPathEvaluator.isPathError(e)) {
                throw e;
            }
            return Truth.UNKNOWN;
        }
    }

    private Truth junction(Junction junction, Scope scope) {
        Truth decisive = Truth.of(junction.operator() == Operator.OR);
        Truth left = test(junction.left(), scope);
        if (left == decisive) {
            return left;
        }
        Truth right = test(junction.right(), scope);
        return right == decisive || right == Truth.UNKNOWN ? right : left;
    }

    private Truth relation(Relation relation, Scope scope) {
        Operator operator = relation.operator();
        List<JsonbValue> lefts = evaluator.operands(relation.left(), scope);
        List<JsonbValue> rights = operator == Operator.STARTS_WITH
                ? evaluator.items(relation.right(), scope)
                : evaluator.operands(relation.right(), scope);
        return any(lefts, left -> any(rights, right -> holds(operator, left, right)));
    }

    /** In lax mode one true item outweighs unknown ones. In strict mode one unknown item outweighs true ones. */
    private Truth any(List<JsonbValue> items, Function<JsonbValue, Truth> test) {
        Truth decisive = isStrict ? Truth.UNKNOWN : Truth.TRUE;
        Truth result = Truth.FALSE;
        for (JsonbValue item : items) {
            context.checkCancelled();
            Truth truth = test.apply(item);
            if (truth == decisive) {
                return truth;
            }
            result = truth == Truth.FALSE ? result : truth;
        }
        return result;
    }

    private Truth matches(JsonbValue item, RegexMatch match) {
        if (!(item instanceof JsonbString(String text))) {
            return Truth.UNKNOWN;
        }
        SqlLocale locale = SqlRegex.dependsOnLocale(match.pattern(), text) ? context.locale() : SqlLocale.C;
        return Truth.of(SqlRegexCache.SHARED
                .get(match.pattern(), match.options(), locale)
                .isFoundIn(text, context));
    }

    private Truth holds(Operator operator, JsonbValue left, JsonbValue right) {
        if (operator == Operator.STARTS_WITH) {
            return left instanceof JsonbString(String text) && right instanceof JsonbString(String prefix)
                    ? Truth.of(text.startsWith(prefix))
                    : Truth.UNKNOWN;
        }
        if (left.kind() != right.kind()) {
            boolean hasNull = left.kind() == Kind.NULL || right.kind() == Kind.NULL;
            return hasNull ? Truth.of(operator == Operator.NOT_EQUAL) : Truth.UNKNOWN;
        }
        OptionalInt order = compare(left, right);
        return order.isPresent()
                ? Truth.of(ComparisonOperator.valueOf(operator.name()).test(order.getAsInt()))
                : Truth.UNKNOWN;
    }

    /** Orders two items of one kind, if they are comparable. */
    private OptionalInt compare(JsonbValue left, JsonbValue right) {
        if (left instanceof JsonbValue.JsonbDateTime(var first)
                && right instanceof JsonbValue.JsonbDateTime(var second)) {
            if (first.kind().hasDate() != second.kind().hasDate()) {
                return OptionalInt.empty();
            }
            if (first.kind().hasZone() != second.kind().hasZone() && !usesTimeZone) {
                throw new SqlException(
                                SqlState.FEATURE_NOT_SUPPORTED, "cannot compare values with and without time zone")
                        .withHint("Use the function whose name ends in _tz.");
            }
            return OptionalInt.of(first.compareTo(second, context));
        }
        return left.kind().isScalar() && left.getClass() == right.getClass()
                ? OptionalInt.of(JsonbOrder.compare(left, right))
                : OptionalInt.empty();
    }
}
