package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.number.IntegerWidth;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;

/** Computes {@code width_bucket}: buckets from 1 to a count between two bounds, and one on either side of them. */
final class WidthBuckets {
    private WidthBuckets() {}

    static int bucket(double value, double from, double to, int count) {
        validate(count, Double.isNaN(value), Double.isFinite(from) && Double.isFinite(to), from == to);
        if (from > to) {
            return bucket(-value, -from, -to, count);
        }
        if (value < from || value >= to) {
            return value < from ? 0 : beyond(count);
        }
        return FloatArithmetic.truncateUnchecked(count * (value - from) / (to - from) + 1);
    }

    static int bucket(NumericValue value, NumericValue from, NumericValue to, int count) {
        validate(count, value.isNaN(), from.isFinite() && to.isFinite(), from.equals(to));
        if (from.compareTo(to) > 0) {
            return bucket(value.negate(), from.negate(), to.negate(), count);
        }
        if (value.compareTo(from) < 0) {
            return 0;
        }
        if (value.compareTo(to) >= 0) {
            return beyond(count);
        }
        BigDecimal offset = value.decimal().subtract(from.decimal()).multiply(BigDecimal.valueOf(count));
        BigDecimal position = NumericArithmetic.divide(offset, to.decimal().subtract(from.decimal()));
        return (int) IntegerWidth.INT4.check(position.longValue() + 1);
    }

    private static int beyond(int count) {
        return (int) IntegerWidth.INT4.check(count + 1L);
    }

    private static void validate(int count, boolean isNaN, boolean areBoundsFinite, boolean areBoundsEqual) {
        if (count <= 0) {
            throw invalid("count must be greater than zero");
        }
        if (isNaN) {
            throw invalid("operand cannot be NaN");
        }
        if (!areBoundsFinite || areBoundsEqual) {
            throw invalid("lower and upper bounds must be finite and different");
        }
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION, message);
    }
}
