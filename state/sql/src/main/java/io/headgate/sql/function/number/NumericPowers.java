package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.NumericArithmetic.GROUP_DIGITS;
import static io.headgate.sql.function.number.NumericArithmetic.MAX_INEXACT_SCALE;
import static io.headgate.sql.function.number.NumericArithmetic.exponent;
import static io.headgate.sql.function.number.NumericArithmetic.inexactScale;

import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/**
 * Roots, powers and logarithms of {@code numeric}. Each function chooses the scale from the same rough estimate of the
 * result's size as PostgreSQL, rejects a result that is too large before computing it, and rounds correctly.
 */
final class NumericPowers {
    private static final double LOG10_E = 0.434294481903252;

    /** The magnitude of an argument from which PostgreSQL's {@code exp} overflows or returns zero. */
    private static final double MAX_EXP_ARGUMENT = 6_000;

    /** Like {@link #MAX_EXP_ARGUMENT}, for the first estimate of a power, which leaves a margin. */
    private static final double MAX_POWER_ESTIMATE = 6_020;

    private static final long MAX_FACTORIAL = 32_177;
    private static final BigDecimal TENTH = new BigDecimal("0.1");

    private NumericPowers() {}

    static NumericValue squareRoot(NumericValue value) {
        if (value.signum() < 0) {
            throw ArithmeticErrors.negativeSquareRoot();
        }
        if (!value.isFinite()) {
            return value;
        }
        BigDecimal x = value.decimal();
        int estimate = (NumericArithmetic.leadingGroupExponent(x) + 1) * GROUP_DIGITS / 2 - 1;
        return NumericValue.of(squareRoot(x, inexactScale(estimate, x.scale())));
    }

    static BigDecimal squareRoot(BigDecimal x, int scale) {
        BigInteger root =
                x.setScale(2 * (scale + 1), RoundingMode.DOWN).unscaledValue().sqrt();
        return new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP);
    }

    static NumericValue exp(NumericValue value, ValueContext context) {
        if (!value.isFinite()) {
            return value.signum() < 0 ? NumericValue.ZERO : value;
        }
        BigDecimal x = value.decimal();
        return NumericValue.of(exp(x, inexactScale(exponentOfExp(x.doubleValue()), x.scale()), context));
    }

    private static BigDecimal exp(BigDecimal x, int scale, ValueContext context) {
        double estimate = x.doubleValue();
        if (estimate >= MAX_EXP_ARGUMENT) {
            throw NumericValue.overflow();
        }
        if (estimate <= -MAX_EXP_ARGUMENT) {
            return BigDecimal.valueOf(0, scale);
        }
        return DecimalSeries.exp(x, digits(scale, exponentOfExp(estimate)), context)
                .setScale(scale, RoundingMode.HALF_UP);
    }

    private static int exponentOfExp(double x) {
        return (int) (Math.clamp(x, -MAX_POWER_ESTIMATE, MAX_POWER_ESTIMATE) * LOG10_E);
    }

    static NumericValue ln(NumericValue value, ValueContext context) {
        checkLogarithm(value);
        if (!value.isFinite()) {
            return value;
        }
        BigDecimal x = value.decimal();
        int estimate = exponentOfLn(x);
        int scale = inexactScale(estimate, x.scale());
        return rounded(DecimalSeries.ln(x, digits(scale, estimate), context), scale);
    }

    static NumericValue log(NumericValue base, NumericValue value, ValueContext context) {
        if (base.isNaN() || value.isNaN()) {
            return NumericValue.NAN;
        }
        checkLogarithm(base);
        checkLogarithm(value);
        if (base.isInfinite() || value.isInfinite()) {
            return base.isFinite() ? value : value.isFinite() ? NumericValue.ZERO : NumericValue.NAN;
        }
        if (base.equals(NumericValue.ONE)) {
            throw ArithmeticErrors.divisionByZero();
        }
        BigDecimal x = value.decimal();
        BigDecimal b = base.decimal();
        int estimate = exponentOfLn(x) - exponentOfLn(b);
        int scale = inexactScale(estimate, Math.max(x.scale(), b.scale()));
        int digits = digits(scale, estimate);
        return NumericValue.of(DecimalSeries.ln(x, digits, context)
                .divide(DecimalSeries.ln(b, digits, context), scale, RoundingMode.HALF_UP));
    }

    private static void checkLogarithm(NumericValue value) {
        if (value.signum() <= 0) {
            throw ArithmeticErrors.logarithmOf(value.signum() == 0);
        }
    }

    /** Estimates the power of ten of a logarithm from the first two groups of digits, or from the distance to 1. */
    private static int exponentOfLn(BigDecimal x) {
        BigDecimal distance = x.subtract(BigDecimal.ONE).abs();
        if (distance.compareTo(TENTH) <= 0) {
            return exponent(distance);
        }
        BigDecimal leading =
                x.setScale((1 - NumericArithmetic.leadingGroupExponent(x)) * GROUP_DIGITS, RoundingMode.DOWN);
        return (int) StrictMath.log10(Math.abs(DecimalSeries.estimateLn(leading)));
    }

    static NumericValue power(NumericValue base, NumericValue exponent, ValueContext context) {
        if (base.isNaN() || exponent.isNaN()) {
            return base.equals(NumericValue.ONE) || exponent.signum() == 0 ? NumericValue.ONE : NumericValue.NAN;
        }
        if (base.signum() == 0 && exponent.signum() < 0) {
            throw ArithmeticErrors.zeroToNegativePower();
        }
        boolean isInteger = !exponent.isFinite() || NumericArithmetic.minScale(exponent.decimal()) == 0;
        if (base.signum() < 0 && !isInteger) {
            throw ArithmeticErrors.complexPower();
        }
        boolean isNegative = base.signum() < 0
                && exponent.isFinite()
                && exponent.decimal().toBigInteger().testBit(0);
        NumericValue magnitude = base.signum() < 0 ? base.negate() : base;
        NumericValue result;
        if (!base.isFinite() || !exponent.isFinite()) {
            int growth = Integer.signum(magnitude.compareTo(NumericValue.ONE)) * exponent.signum();
            result = growth == 0 ? NumericValue.ONE : growth > 0 ? NumericValue.POSITIVE_INFINITY : NumericValue.ZERO;
        } else if (isInteger && exponent.decimal().toBigInteger().bitLength() < Integer.SIZE) {
            result = integerPower(magnitude.decimal(), exponent.toInt4(), context);
        } else {
            result = realPower(magnitude.decimal(), exponent.decimal(), context);
        }
        return isNegative ? result.negate() : result;
    }

    private static NumericValue integerPower(BigDecimal base, int exponent, ValueContext context) {
        int scale = inexactScale(0, base.scale());
        if (base.signum() == 0) {
            return rounded(exponent == 0 ? BigDecimal.ONE : base, scale);
        }
        double estimate = exponent * DecimalSeries.estimateLn(base) * LOG10_E;
        if (estimate > NumericValue.MAX_INTEGER_DIGITS + 1) {
            throw NumericValue.overflow();
        }
        if (estimate + 2 < -scale) {
            return rounded(BigDecimal.ZERO, scale);
        }
        return rounded(DecimalSeries.power(base, exponent, digits(scale, (int) estimate), context), scale);
    }

    private static NumericValue realPower(BigDecimal base, BigDecimal exponent, ValueContext context) {
        if (base.signum() == 0) {
            return rounded(base, inexactScale(0, 0));
        }
        // PostgreSQL's estimate has eight digits. Its rounding decides the scale where the result is a power of ten.
        int roughScale = Math.max(8 - exponentOfLn(base), 0);
        double estimate = DecimalSeries.ln(base, 8, context)
                .setScale(roughScale, RoundingMode.HALF_UP)
                .multiply(exponent)
                .setScale(roughScale, RoundingMode.HALF_UP)
                .doubleValue();
        if (estimate > MAX_POWER_ESTIMATE) {
            throw NumericValue.overflow();
        }
        if (estimate < -MAX_POWER_ESTIMATE) {
            return rounded(BigDecimal.ZERO, MAX_INEXACT_SCALE);
        }
        int scale = inexactScale(exponentOfExp(estimate), Math.max(base.scale(), exponent.scale()));
        BigDecimal ln = DecimalSeries.ln(base, digits(scale, exponentOfExp(estimate)) + GROUP_DIGITS, context);
        return NumericValue.of(exp(ln.multiply(exponent), scale, context));
    }

    static NumericValue factorial(long n, ValueContext context) {
        if (n < 0) {
            throw ArithmeticErrors.outOfRange("factorial of a negative number is undefined");
        }
        if (n > MAX_FACTORIAL) {
            throw NumericValue.overflow();
        }
        BigInteger product = BigInteger.ONE;
        for (int factor = 2; factor <= n; factor++) {
            context.checkCancelled();
            product = product.multiply(BigInteger.valueOf(factor));
        }
        return NumericValue.of(new BigDecimal(product));
    }

    /** Returns the significant digits that a result near a power of ten has at a scale. */
    private static int digits(int scale, int estimatedExponent) {
        return Math.max(scale + estimatedExponent, 0) + 2;
    }

    private static NumericValue rounded(BigDecimal value, int scale) {
        return NumericValue.of(value.setScale(scale, RoundingMode.HALF_UP));
    }
}
