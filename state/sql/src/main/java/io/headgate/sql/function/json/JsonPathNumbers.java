package io.headgate.sql.function.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.number.NumericArithmetic;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonPath.Method;
import io.headgate.sql.value.json.JsonPath.Operator;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;

/** The arithmetic operators and numeric methods of {@code jsonpath}, which compute as {@code numeric} does. */
final class JsonPathNumbers {
    private JsonPathNumbers() {}

    static JsonbValue of(long value) {
        return new JsonbNumber(BigDecimal.valueOf(value));
    }

    static JsonbValue signed(Operator sign, JsonbValue item) {
        if (!(item instanceof JsonbNumber(BigDecimal number))) {
            throw new SqlException(SqlState.SQL_JSON_NUMBER_NOT_FOUND, "operand of a jsonpath sign is not a number");
        }
        return sign == Operator.ADD ? item : new JsonbNumber(number.negate());
    }

    static JsonbValue calculate(Operator operator, List<JsonbValue> lefts, List<JsonbValue> rights) {
        var left = NumericValue.of(single(lefts, SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "left operand"));
        var right = NumericValue.of(single(rights, SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED, "right operand"));
        NumericValue result = switch (operator) {
            case ADD -> NumericArithmetic.add(left, right);
            case SUBTRACT -> NumericArithmetic.subtract(left, right);
            case MULTIPLY -> NumericArithmetic.multiply(left, right);
            case DIVIDE -> NumericArithmetic.divide(left, right);
            case MODULO -> NumericArithmetic.remainder(left, right);
            default -> throw new IllegalArgumentException("not arithmetic: " + operator);
        };
        return new JsonbNumber(result.decimal());
    }

    static int subscript(List<JsonbValue> items) {
        BigInteger index = single(items, SqlState.INVALID_SQL_JSON_SUBSCRIPT, "array subscript")
                .toBigInteger();
        if (index.bitLength() >= Integer.SIZE) {
            throw new SqlException(
                    SqlState.INVALID_SQL_JSON_SUBSCRIPT, "jsonpath array subscript is out of integer range");
        }
        return index.intValue();
    }

    static JsonbValue apply(Method method, JsonbValue item, ValueContext context) {
        if (method == Method.DOUBLE && item instanceof JsonbString(String text)) {
            return new JsonbNumber(
                    NumericValue.ofFloat8(finiteDouble(text, context)).decimal());
        }
        if (!(item instanceof JsonbNumber(BigDecimal number))) {
            throw notNumeric(method);
        }
        return switch (method) {
            case ABS -> new JsonbNumber(number.abs());
            case FLOOR -> new JsonbNumber(number.setScale(0, RoundingMode.FLOOR));
            case CEILING -> new JsonbNumber(number.setScale(0, RoundingMode.CEILING));
            case DOUBLE -> {
                finiteDouble(item.text(), context);
                yield item;
            }
            case TYPE, SIZE, KEYVALUE -> throw new IllegalArgumentException("not numeric: " + method);
        };
    }

    private static double finiteDouble(String text, ValueContext context) {
        double value;
        try {
            value = (Double) Types.FLOAT8.codec().parse(text, context);
        } catch (SqlException e) {
            throw notNumeric(Method.DOUBLE);
        }
        if (!Double.isFinite(value)) {
            throw notNumeric(Method.DOUBLE);
        }
        return value;
    }

    private static BigDecimal single(List<JsonbValue> items, SqlState state, String role) {
        if (items.size() == 1 && items.getFirst() instanceof JsonbNumber(BigDecimal number)) {
            return number;
        }
        throw new SqlException(state, "jsonpath " + role + " is not a single numeric value");
    }

    private static SqlException notNumeric(Method method) {
        return new SqlException(
                SqlState.NON_NUMERIC_SQL_JSON_ITEM,
                "jsonpath method ." + method.keyword() + "() needs a number that it can represent");
    }
}
