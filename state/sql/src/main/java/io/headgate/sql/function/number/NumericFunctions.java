package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;

import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.number.NumericValue;
import java.math.RoundingMode;
import java.util.function.BiFunction;

/** The operators and functions on {@code numeric}. An operator with a synonym is named by the function behind it. */
final class NumericFunctions {
    private static final NumericValue TEN = NumericValue.of(10);

    /** A function of two values that can take long enough to need cancellation. */
    private interface SlowOperator {
        NumericValue apply(NumericValue left, NumericValue right, ValueContext context);
    }

    private NumericFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.operator("+", NUMERIC, NUMERIC).binary(NumericArithmetic::add);
        table.operator("-", NUMERIC, NUMERIC).binary(NumericArithmetic::subtract);
        table.operator("*", NUMERIC, NUMERIC).binary(NumericArithmetic::multiply);
        table.operator("/", NUMERIC, NUMERIC)
                .binary((NumericValue a, NumericValue b) -> NumericArithmetic.divide(a, b));
        table.operator("+", NUMERIC).unary(value -> value);
        table.operator("-", NUMERIC).unary(NumericValue::negate);
        binary(table, NumericArithmetic::remainder, "mod", "numeric_mod");
        binary(table, NumericArithmetic::divideTruncating, "div", "numeric_div_trunc");
        unary(table, x -> x.signum() < 0 ? x.negate() : x, "abs", "numeric_abs");
        unary(table, x -> x.isNaN() ? x : NumericValue.of(x.signum()), "sign");
        unary(table, x -> NumericArithmetic.add(x, NumericValue.ONE), "numeric_inc");
        slowBinary(table, NumericArithmetic::gcd, "gcd");
        slowBinary(table, NumericArithmetic::lcm, "lcm");
        table.function("width_bucket", NUMERIC, NUMERIC, NUMERIC, INT4)
                .general(call ->
                        WidthBuckets.bucket(numeric(call, 0), numeric(call, 1), numeric(call, 2), call.int4(3)));
        rounding(table);
        powers(table);
    }

    private static void rounding(FunctionTableBuilder table) {
        unary(table, x -> NumericArithmetic.round(x, 0, RoundingMode.CEILING), "ceil", "ceiling");
        unary(table, x -> NumericArithmetic.round(x, 0, RoundingMode.FLOOR), "floor");
        unary(table, x -> NumericArithmetic.round(x, 0, RoundingMode.HALF_UP), "round");
        unary(table, x -> NumericArithmetic.round(x, 0, RoundingMode.DOWN), "trunc");
        table.function("round", NUMERIC, INT4)
                .binary((NumericValue x, Integer scale) -> NumericArithmetic.round(x, scale, RoundingMode.HALF_UP));
        table.function("trunc", NUMERIC, INT4)
                .binary((NumericValue x, Integer scale) -> NumericArithmetic.round(x, scale, RoundingMode.DOWN));
        unary(table, x -> x.isFinite() ? Integer.valueOf(x.decimal().scale()) : null, "scale");
        unary(table, x -> x.isFinite() ? Integer.valueOf(NumericArithmetic.minScale(x.decimal())) : null, "min_scale");
        unary(
                table,
                x -> x.isFinite() ? NumericValue.of(x.decimal().setScale(NumericArithmetic.minScale(x.decimal()))) : x,
                "trim_scale");
    }

    private static void powers(FunctionTableBuilder table) {
        unary(table, NumericPowers::squareRoot, "sqrt", "numeric_sqrt");
        slowUnary(table, NumericPowers::exp, "exp", "numeric_exp");
        slowUnary(table, NumericPowers::ln, "ln", "numeric_ln");
        slowUnary(table, (x, context) -> NumericPowers.log(TEN, x, context), "log", "log10");
        slowBinary(table, NumericPowers::log, "log", "numeric_log");
        slowBinary(table, NumericPowers::power, "pow", "power", "numeric_power");
        table.function("factorial", INT8).general(call -> NumericPowers.factorial(call.int8(0), call.context()));
    }

    static NumericValue numeric(FunctionArguments call, int index) {
        return call.get(index, NumericValue.class);
    }

    private static void unary(FunctionTableBuilder table, FunctionBody.Unary<NumericValue> body, String... names) {
        for (String name : names) {
            table.function(name, NUMERIC).unary(body);
        }
    }

    private static void binary(
            FunctionTableBuilder table, FunctionBody.Binary<NumericValue, NumericValue> body, String... names) {
        for (String name : names) {
            table.function(name, NUMERIC, NUMERIC).binary(body);
        }
    }

    private static void slowUnary(
            FunctionTableBuilder table, BiFunction<NumericValue, ValueContext, NumericValue> body, String... names) {
        for (String name : names) {
            table.function(name, NUMERIC).general(call -> body.apply(numeric(call, 0), call.context()));
        }
    }

    private static void slowBinary(FunctionTableBuilder table, SlowOperator body, String... names) {
        for (String name : names) {
            table.function(name, NUMERIC, NUMERIC)
                    .general(call -> body.apply(numeric(call, 0), numeric(call, 1), call.context()));
        }
    }
}
