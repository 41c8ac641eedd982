package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.GeneralAggregates.first;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The sums, averages and variances of integers and {@code numeric}. All are exact, so rows can be removed again. */
final class ExactAggregates {
    private ExactAggregates() {}

    static void register(FunctionTableBuilder table) {
        for (DataType type : IntegerFunctions.TYPES) {
            table.function("sum", type)
                    .aggregate(_ -> new IntegerSum(type == INT8 ? IntegerSum::total : sum -> sum.low));
            table.function("avg", type).aggregate(_ -> new IntegerSum(sum -> average(sum.total(), sum.count)));
            Dispersion.register(table, type, Variance::new);
        }
        table.function("sum", NUMERIC).aggregate(_ -> new NumericSum(NumericSum::total));
        table.function("avg", NUMERIC).aggregate(_ -> new NumericSum(sum -> average(sum.total(), sum.count)));
        Dispersion.register(table, NUMERIC, Variance::new);
    }

    private static NumericValue average(NumericValue total, long count) {
        return NumericArithmetic.divide(total, NumericValue.of(count));
    }

    private static NumericValue numeric(@Nullable Object[] arguments) {
        return first(arguments) instanceof NumericValue value
                ? value
                : NumericValue.of(((Number) first(arguments)).longValue());
    }

    /** Keeps the sum as {@code low + carries * 2^64}, so that a row allocates nothing. */
    private static final class IntegerSum implements Accumulator {
        private final Function<IntegerSum, Object> finisher;
        private long count;
        private long low;
        private long carries;

        IntegerSum(Function<IntegerSum, Object> finisher) {
            this.finisher = finisher;
        }

        private static long value(@Nullable Object[] arguments) {
            return first(arguments) instanceof Integer value ? value : ((Number) first(arguments)).longValue();
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            long value = value(arguments);
            long sum = low + value;
            if (((low ^ sum) & (value ^ sum)) < 0) {
                carries += Long.signum(value);
            }
            low = sum;
            count++;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            long value = value(arguments);
            long difference = low - value;
            if (((low ^ value) & (low ^ difference)) < 0) {
                carries -= Long.signum(value);
            }
            low = difference;
            count--;
            return true;
        }

        NumericValue total() {
            if (carries == 0) {
                return NumericValue.of(low);
            }
            return NumericValue.of(new BigDecimal(
                    BigInteger.valueOf(carries).shiftLeft(Long.SIZE).add(BigInteger.valueOf(low))));
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : finisher.apply(this);
        }
    }

    private static final class NumericSum implements Accumulator {
        private final Function<NumericSum, Object> finisher;
        private long count;
        private BigDecimal finite = BigDecimal.ZERO;

        /** The sum of the values that are not finite; zero if there are none. */
        private NumericValue special = NumericValue.ZERO;

        /** The values that have the scale of the sum. When the last of them is removed, the new scale is unknown. */
        private long widestCount;

        NumericSum(Function<NumericSum, Object> finisher) {
            this.finisher = finisher;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            NumericValue value = numeric(arguments);
            count++;
            if (!value.isFinite()) {
                special = NumericArithmetic.add(special, value);
                return;
            }
            if (value.decimal().scale() >= finite.scale()) {
                widestCount = value.decimal().scale() > finite.scale() ? 1 : widestCount + 1;
            }
            finite = finite.add(value.decimal());
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            NumericValue value = numeric(arguments);
            if (!value.isFinite()) {
                return false;
            }
            if (value.decimal().scale() == finite.scale()) {
                widestCount--;
            }
            finite = finite.subtract(value.decimal());
            count--;
            return widestCount > 0 || finite.scale() == 0;
        }

        NumericValue total() {
            return special.isFinite() ? NumericValue.of(finite) : special;
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : finisher.apply(this);
        }
    }

    private static final class Variance implements Accumulator {
        private final Dispersion measure;
        private final NumericSum sum = new NumericSum(NumericSum::total);
        private BigDecimal squares = BigDecimal.ZERO;

        Variance(Dispersion measure) {
            this.measure = measure;
        }

        private static BigDecimal square(NumericValue value) {
            return value.isFinite() ? value.decimal().multiply(value.decimal()) : BigDecimal.ZERO;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            sum.add(arguments);
            squares = squares.add(square(numeric(arguments)));
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            squares = squares.subtract(square(numeric(arguments)));
            return sum.remove(arguments);
        }

        @Override
        public @Nullable Object result() {
            long freedom = measure.degreesOfFreedom(sum.count);
            if (freedom <= 0) {
                return null;
            }
            if (!sum.special.isFinite()) {
                return NumericValue.NAN;
            }
            BigDecimal count = BigDecimal.valueOf(sum.count);
            BigDecimal spread = squares.multiply(count).subtract(sum.finite.multiply(sum.finite));
            if (spread.signum() == 0) {
                return NumericValue.ZERO;
            }
            BigDecimal variance = NumericArithmetic.divide(spread, count.multiply(BigDecimal.valueOf(freedom)));
            return NumericValue.of(
                    measure.isSquareRoot() ? NumericPowers.squareRoot(variance, variance.scale()) : variance);
        }
    }
}
