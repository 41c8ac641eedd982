package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.NumericFunctions.numeric;
import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.NUMERIC;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.number.NumberCodecs;
import io.headgate.sql.value.number.NumericValue;
import java.util.function.ToIntFunction;

/**
 * Implements {@code in_range(value, base, offset, subtract, less)} for numbers, which window frames in {@code RANGE}
 * mode call. It compares a value with {@code base} plus or minus {@code offset}, and never overflows.
 */
final class RangeFrames {
    private static final int SUBTRACT = 3;
    private static final int LESS = 4;

    private RangeFrames() {}

    static void register(FunctionTableBuilder table) {
        for (FunctionSignature function : table.overloads("in_range")) {
            DataType type = function.parameters().getFirst();
            if (type.category() == 'N') {
                ToIntFunction<FunctionArguments> order = type == NUMERIC
                        ? RangeFrames::compareNumerics
                        : type == FLOAT4 || type == FLOAT8 ? RangeFrames::compareFloats : RangeFrames::compareIntegers;
                table.function("in_range", function.parameters().toArray(DataType[]::new))
                        .general(call -> call.bool(LESS) ? order.applyAsInt(call) <= 0 : order.applyAsInt(call) >= 0);
            }
        }
    }

    private static int compareIntegers(FunctionArguments call) {
        long base = call.get(1, Number.class).longValue();
        long offset = call.get(2, Number.class).longValue();
        checkOffset(offset >= 0);
        long bound = call.bool(SUBTRACT) ? base - offset : base + offset;
        if (call.bool(SUBTRACT) ? bound > base : bound < base) {
            return call.bool(SUBTRACT) ? 1 : -1;
        }
        return Long.compare(call.get(0, Number.class).longValue(), bound);
    }

    private static int compareFloats(FunctionArguments call) {
        double value = call.get(0, Number.class).doubleValue();
        double base = call.get(1, Number.class).doubleValue();
        double offset = call.get(2, Double.class);
        checkOffset(offset >= 0);
        double bound = call.bool(SUBTRACT) ? base - offset : base + offset;
        // Infinity minus infinity reaches every value other than NaN.
        if (Double.isNaN(bound) && !Double.isNaN(base)) {
            return Double.isNaN(value) ? 1 : 0;
        }
        return NumberCodecs.compareFloats(value, bound);
    }

    private static int compareNumerics(FunctionArguments call) {
        NumericValue value = numeric(call, 0);
        NumericValue base = numeric(call, 1);
        NumericValue offset = numeric(call, 2);
        checkOffset(!offset.isNaN() && offset.signum() >= 0);
        NumericValue signed = call.bool(SUBTRACT) ? offset.negate() : offset;
        if (base.isFinite() && offset.isFinite()) {
            return value.isFinite() ? value.decimal().compareTo(base.decimal().add(signed.decimal())) : value.signum();
        }
        NumericValue bound = NumericArithmetic.add(base, signed);
        if (bound.isNaN() && !base.isNaN()) {
            return value.isNaN() ? 1 : 0;
        }
        return value.compareTo(bound);
    }

    private static void checkOffset(boolean isValid) {
        if (!isValid) {
            throw new SqlException(
                    SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
                    "invalid preceding or following size in window function");
        }
    }
}
