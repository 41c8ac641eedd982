package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT4;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/** The operators and functions on {@code real} and {@code double precision}, except for trigonometry. */
final class FloatFunctions {
    private FloatFunctions() {}

    static void register(FunctionTableBuilder table) {
        arithmetic(table, "+", FloatArithmetic::add);
        arithmetic(table, "-", FloatArithmetic::subtract);
        arithmetic(table, "*", FloatArithmetic::multiply);
        arithmetic(table, "/", FloatArithmetic::divide);
        table.operator("+", FLOAT4).unary(value -> value);
        table.operator("+", FLOAT8).unary(value -> value);
        table.operator("-", FLOAT4).unary((Float value) -> -value);
        table.operator("-", FLOAT8).unary((Double value) -> -value);
        for (String name : List.of("abs", "float4abs")) {
            table.function(name, FLOAT4).unary((Float value) -> Math.abs(value));
        }
        for (String name : List.of("pow", "power", "dpow")) {
            table.function(name, FLOAT8, FLOAT8).binary((Double a, Double b) -> FloatArithmetic.power(a, b));
        }
        define(table, Math::abs, "abs", "float8abs");
        define(table, Math::ceil, "ceil", "ceiling");
        define(table, Math::floor, "floor");
        define(table, Math::rint, "round", "dround");
        define(table, x -> x < 0 ? Math.ceil(x) : Math.floor(x), "trunc", "dtrunc");
        define(table, x -> x > 0 ? 1 : x < 0 ? -1 : 0, "sign");
        define(table, FloatArithmetic::squareRoot, "sqrt", "dsqrt");
        define(table, Libm::cbrt, "cbrt", "dcbrt");
        define(table, FloatArithmetic::exp, "exp", "dexp");
        define(table, x -> Libm.log(FloatArithmetic.checkLogarithm(x)), "ln", "dlog1");
        define(table, x -> Libm.log10(FloatArithmetic.checkLogarithm(x)), "log", "log10", "dlog10");
        table.function("random").general(call -> call.context().random().nextDouble());
        table.function("setseed", FLOAT8).general(FloatFunctions::setSeed);
        table.function("width_bucket", FLOAT8, FLOAT8, FLOAT8, INT4)
                .general(call -> WidthBuckets.bucket(
                        call.get(0, Double.class), call.get(1, Double.class), call.get(2, Double.class), call.int4(3)));
    }

    private static String setSeed(FunctionArguments call) {
        double seed = call.get(0, Double.class);
        if (!(Math.abs(seed) <= 1)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "setseed parameter " + seed + " is not between -1 and 1");
        }
        call.context().random().seed(seed);
        return "";
    }

    /** Implements functions of one {@code double precision}. An operator is named by the function behind it. */
    static void define(FunctionTableBuilder table, DoubleUnaryOperator function, String... names) {
        for (String name : names) {
            table.function(name, FLOAT8).unary((Double value) -> function.applyAsDouble(value));
        }
    }

    private static void arithmetic(FunctionTableBuilder table, String symbol, DoubleBinaryOperator operator) {
        table.operator(symbol, FLOAT8, FLOAT8).binary((Double a, Double b) -> operator.applyAsDouble(a, b));
        table.operator(symbol, FLOAT4, FLOAT8).binary((Float a, Double b) -> operator.applyAsDouble(a, b));
        table.operator(symbol, FLOAT8, FLOAT4).binary((Double a, Float b) -> operator.applyAsDouble(a, b));
        table.operator(symbol, FLOAT4, FLOAT4)
                .binary((Float a, Float b) -> FloatArithmetic.narrow(operator.applyAsDouble(a, b)));
    }
}
