package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.GeneralAggregates.first;
import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The sums and statistics of floating-point values. Squared deviations are updated by the method of Youngs and Cramer
 * (Technometrics 13, 1971), as in PostgreSQL, so the same rows in the same order give the same digits. Removing a row
 * would change the rounding, so none of these aggregates does it.
 */
final class FloatAggregates {
    private FloatAggregates() {}

    static void register(FunctionTableBuilder table) {
        table.function("sum", FLOAT4).aggregate(_ -> new FloatSum(FLOAT4));
        table.function("sum", FLOAT8).aggregate(_ -> new FloatSum(FLOAT8));
        for (DataType type : List.of(FLOAT4, FLOAT8)) {
            table.function("avg", type).aggregate(_ -> new Moments(Moments::mean));
            Dispersion.register(table, type, measure -> new Moments(moments -> moments.dispersion(measure)));
        }
        regression(table, "regr_sxx", r -> r.x.squares);
        regression(table, "regr_syy", r -> r.y.squares);
        regression(table, "regr_sxy", r -> r.products);
        regression(table, "regr_avgx", r -> r.x.mean());
        regression(table, "regr_avgy", r -> r.y.mean());
        regression(table, "covar_pop", r -> r.products / r.x.count);
        regression(table, "covar_samp", r -> r.x.count < 2 ? null : r.products / (r.x.count - 1));
        regression(
                table,
                "corr",
                r -> r.x.squares == 0 || r.y.squares == 0 ? null : r.products / Math.sqrt(r.x.squares * r.y.squares));
        regression(table, "regr_r2", r -> r.x.squares == 0 ? null : r.determination());
        regression(table, "regr_slope", r -> r.x.squares == 0 ? null : r.products / r.x.squares);
        regression(
                table,
                "regr_intercept",
                r -> r.x.squares == 0 ? null : (r.y.sum - r.x.sum * r.products / r.x.squares) / r.x.count);
    }

    private static void regression(
            FunctionTableBuilder table, String name, Function<Regression, @Nullable Double> finisher) {
        table.function(name, FLOAT8, FLOAT8).aggregate(_ -> new Regression(finisher));
    }

    private static final class FloatSum implements Accumulator {
        private final boolean isReal;
        private boolean isEmpty = true;

        /** Negative zero is the only value that changes no addend. */
        private double sum = -0.0;

        FloatSum(DataType type) {
            isReal = type == FLOAT4;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            sum = isReal
                    ? FloatArithmetic.narrow(sum + (Float) first(arguments))
                    : FloatArithmetic.add(sum, (Double) first(arguments));
            isEmpty = false;
        }

        @Override
        public @Nullable Object result() {
            return isEmpty ? null : isReal ? (Object) (float) sum : (Object) sum;
        }
    }

    private static final class Moments implements Accumulator {
        private final Function<Moments, @Nullable Double> finisher;
        private long count;
        private double sum;

        /** The sum of squared deviations from the mean; NaN once a value is not finite. */
        private double squares;

        Moments(Function<Moments, @Nullable Double> finisher) {
            this.finisher = finisher;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            double value = ((Number) first(arguments)).doubleValue();
            double deviation = include(value);
            addSquare(count > 1 ? deviation * deviation / ((double) count * (count - 1)) : deviation * 0);
        }

        /** Counts a value, and returns its deviation from the new mean, times the new count. */
        double include(double value) {
            count++;
            sum = FloatArithmetic.add(sum, value);
            return value * count - sum;
        }

        void addSquare(double square) {
            squares = Double.isFinite(sum) ? squares + square : Double.NaN;
            if (Double.isInfinite(squares)) {
                throw FloatArithmetic.overflow();
            }
        }

        double mean() {
            return sum / count;
        }

        @Nullable
        Double dispersion(Dispersion measure) {
            long freedom = measure.degreesOfFreedom(count);
            if (freedom <= 0) {
                return null;
            }
            return measure.isSquareRoot() ? Math.sqrt(squares / freedom) : squares / freedom;
        }

        @Override
        public @Nullable Object result() {
            return count == 0 ? null : finisher.apply(this);
        }
    }

    private static final class Regression implements Accumulator {
        private final Function<Regression, @Nullable Double> finisher;
        private final Moments x = new Moments(Moments::mean);
        private final Moments y = new Moments(Moments::mean);

        /** The sum of the products of the deviations of x and y. */
        private double products;

        Regression(Function<Regression, @Nullable Double> finisher) {
            this.finisher = finisher;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            double dy = y.include((Double) first(arguments));
            double dx = x.include((Double) Objects.requireNonNull(arguments[1]));
            double weight = x.count > 1 ? 1 / ((double) x.count * (x.count - 1)) : 0;
            x.addSquare(dx * dx * weight);
            y.addSquare(dy * dy * weight);
            products = Double.isFinite(x.sum) && Double.isFinite(y.sum) ? products + dx * dy * weight : Double.NaN;
        }

        double determination() {
            return y.squares == 0 ? 1 : products * products / (x.squares * y.squares);
        }

        @Override
        public @Nullable Object result() {
            return x.count == 0 ? null : finisher.apply(this);
        }
    }
}
