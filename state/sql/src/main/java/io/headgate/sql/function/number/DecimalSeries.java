package io.headgate.sql.function.number;

import io.headgate.sql.value.ValueContext;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * The exponential function, the logarithm and integer powers at any precision. Each takes the number of significant
 * digits that must be correct, and returns a few more.
 */
final class DecimalSeries {
    private static final int GUARD_DIGITS = 12;
    private static final double LN_10 = 2.302585092994046;

    /** The series converge by two digits per term or more for arguments below this. */
    private static final BigDecimal SMALL = new BigDecimal("0.01");

    private static final BigDecimal HALF = new BigDecimal("0.5");

    private DecimalSeries() {}

    /** Halves the argument until it is small, sums the Taylor series, and squares the sum as often. */
    static BigDecimal exp(BigDecimal x, int digits, ValueContext context) {
        // Each squaring doubles the relative error, and an argument below a million needs 27 of them.
        var precision = new MathContext(digits + 2 * GUARD_DIGITS);
        BigDecimal reduced = x.round(precision);
        int halvings = 0;
        for (; reduced.abs().compareTo(SMALL) > 0; halvings++) {
            reduced = reduced.multiply(HALF);
        }
        var fixed = new FixedPoint(precision);
        BigInteger argument = fixed.of(reduced);
        BigInteger series = BigInteger.ZERO;
        BigInteger term = fixed.one();
        for (int n = 1; term.signum() != 0; n++) {
            context.checkCancelled();
            series = series.add(term);
            term = fixed.multiply(term, argument).divide(BigInteger.valueOf(n));
        }
        BigDecimal sum = fixed.toDecimal(series);
        for (int i = 0; i < halvings; i++) {
            sum = sum.multiply(sum, precision);
        }
        return sum;
    }

    /** Corrects a floating-point estimate y by the logarithm of {@code x / exp(y)}, which is very close to 1. */
    static BigDecimal ln(BigDecimal x, int digits, ValueContext context) {
        var precision = new MathContext(digits + GUARD_DIGITS);
        if (x.subtract(BigDecimal.ONE).abs().compareTo(SMALL) <= 0) {
            return lnNearOne(x, precision, context);
        }
        BigDecimal estimate = BigDecimal.valueOf(estimateLn(x));
        BigDecimal rest = x.round(precision).multiply(exp(estimate.negate(), digits, context), precision);
        return estimate.add(lnNearOne(rest, precision, context), precision);
    }

    /** Sums {@code 2z * (1 + z^2/3 + z^4/5 + ...)} for {@code z = (x - 1) / (x + 1)}. */
    private static BigDecimal lnNearOne(BigDecimal x, MathContext precision, ValueContext context) {
        BigDecimal z = x.subtract(BigDecimal.ONE).divide(x.add(BigDecimal.ONE), precision);
        var fixed = new FixedPoint(precision);
        BigInteger square = fixed.of(z.multiply(z));
        BigInteger series = BigInteger.ZERO;
        BigInteger power = fixed.one();
        for (int n = 1; power.signum() != 0; n += 2) {
            context.checkCancelled();
            series = series.add(power.divide(BigInteger.valueOf(n)));
            power = fixed.multiply(power, square);
        }
        return z.add(z).multiply(fixed.toDecimal(series), precision);
    }

    /** Returns the logarithm of a positive number of any size, with a small absolute error. */
    static double estimateLn(BigDecimal x) {
        int exponent = NumericArithmetic.exponent(x);
        return StrictMath.log(x.round(MathContext.DECIMAL64)
                        .scaleByPowerOfTen(-exponent)
                        .doubleValue())
                + exponent * LN_10;
    }

    /** Squares and multiplies. The result is exact if it has no more than the requested digits. */
    static BigDecimal power(BigDecimal base, int exponent, int digits, ValueContext context) {
        var precision = new MathContext(digits + 2 * GUARD_DIGITS);
        BigDecimal result = BigDecimal.ONE;
        BigDecimal square = base.round(precision);
        for (long rest = Math.abs((long) exponent); rest > 0; rest >>= 1) {
            context.checkCancelled();
            if ((rest & 1) != 0) {
                result = result.multiply(square, precision);
            }
            if (rest > 1) {
                square = square.multiply(square, precision);
            }
        }
        if (exponent >= 0) {
            return result;
        }
        // With a fixed scale: given a precision, the JDK strips an exact quotient's zeros in quadratic time.
        return BigDecimal.ONE.divide(
                result, precision.getPrecision() + NumericArithmetic.exponent(result), RoundingMode.HALF_UP);
    }

    /** Binary fixed-point arithmetic for a sum near 1. It rounds with a shift, where a decimal needs a division. */
    private record FixedPoint(MathContext precision) {
        private int bits() {
            return precision.getPrecision() * 10 / 3;
        }

        BigInteger one() {
            return BigInteger.ONE.shiftLeft(bits());
        }

        BigInteger of(BigDecimal value) {
            return value.multiply(new BigDecimal(one())).toBigInteger();
        }

        BigInteger multiply(BigInteger a, BigInteger b) {
            return a.multiply(b).shiftRight(bits());
        }

        BigDecimal toDecimal(BigInteger value) {
            int scale = precision.getPrecision();
            return new BigDecimal(multiply(value, BigInteger.TEN.pow(scale)), scale);
        }
    }
}
