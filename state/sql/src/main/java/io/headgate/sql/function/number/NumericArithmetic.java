package io.headgate.sql.function.number;

import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;

/** The basic operations on {@code numeric}, with PostgreSQL's result scales and its rules for NaN and infinity. */
public final class NumericArithmetic {
    /** Significant digits of an inexact result, at least: as many as {@code double precision} has. */
    static final int MIN_SIGNIFICANT_DIGITS = 16;

    /** The greatest scale of an inexact result. */
    static final int MAX_INEXACT_SCALE = 1_000;

    /** PostgreSQL stores digits in groups, and its estimates of a result's size count whole groups. */
    static final int GROUP_DIGITS = 4;

    private NumericArithmetic() {}

    public static NumericValue add(NumericValue a, NumericValue b) {
        if (a.isFinite() && b.isFinite()) {
            return NumericValue.of(a.decimal().add(b.decimal()));
        }
        return a.isFinite() ? b : b.isFinite() || a.kind() == b.kind() ? a : NumericValue.NAN;
    }

    public static NumericValue subtract(NumericValue a, NumericValue b) {
        return add(a, b.negate());
    }

    public static NumericValue multiply(NumericValue a, NumericValue b) {
        if (a.isFinite() && b.isFinite()) {
            BigDecimal product = a.decimal().multiply(b.decimal());
            return NumericValue.of(
                    product.setScale(Math.min(product.scale(), NumericValue.MAX_SCALE), RoundingMode.HALF_UP));
        }
        int sign = a.signum() * b.signum();
        return a.isNaN() || b.isNaN() || sign == 0 ? NumericValue.NAN : NumericValue.infinity(sign);
    }

    public static NumericValue divide(NumericValue a, NumericValue b) {
        return a.isFinite() && b.isFinite() ? NumericValue.of(divide(a.decimal(), b.decimal())) : divideSpecial(a, b);
    }

    public static BigDecimal divide(BigDecimal a, BigDecimal b) {
        if (b.signum() == 0) {
            throw ArithmeticErrors.divisionByZero();
        }
        int groups = leadingGroupExponent(a) - leadingGroupExponent(b) - (leadingGroup(a) <= leadingGroup(b) ? 1 : 0);
        return a.divide(b, inexactScale(groups * GROUP_DIGITS, Math.max(a.scale(), b.scale())), RoundingMode.HALF_UP);
    }

    static NumericValue divideTruncating(NumericValue a, NumericValue b) {
        if (!a.isFinite() || !b.isFinite() || b.signum() == 0) {
            return divideSpecial(a, b);
        }
        return NumericValue.of(a.decimal().divide(b.decimal(), 0, RoundingMode.DOWN));
    }

    private static NumericValue divideSpecial(NumericValue a, NumericValue b) {
        if (a.isNaN() || b.isNaN() || (a.isInfinite() && b.isInfinite())) {
            return NumericValue.NAN;
        }
        if (b.signum() == 0) {
            throw ArithmeticErrors.divisionByZero();
        }
        return a.isFinite() ? NumericValue.ZERO : NumericValue.infinity(a.signum() * b.signum());
    }

    public static NumericValue remainder(NumericValue a, NumericValue b) {
        if (b.signum() == 0 && !a.isNaN()) {
            throw ArithmeticErrors.divisionByZero();
        }
        if (!a.isFinite() || !b.isFinite()) {
            return a.isFinite() && b.isInfinite() ? a : NumericValue.NAN;
        }
        return onIntegers(a, b, BigInteger::remainder);
    }

    static NumericValue gcd(NumericValue a, NumericValue b, ValueContext context) {
        return a.isFinite() && b.isFinite() ? onIntegers(a, b, (x, y) -> gcd(x, y, context)) : NumericValue.NAN;
    }

    static NumericValue lcm(NumericValue a, NumericValue b, ValueContext context) {
        if (!a.isFinite() || !b.isFinite()) {
            return NumericValue.NAN;
        }
        return onIntegers(
                a,
                b,
                (x, y) -> x.signum() == 0
                        ? x
                        : x.divide(gcd(x, y, context)).multiply(y).abs());
    }

    /** Unlike {@link BigInteger#gcd}, this can be cancelled: the largest operands take seconds. */
    private static BigInteger gcd(BigInteger x, BigInteger y, ValueContext context) {
        BigInteger a = x;
        BigInteger b = y;
        while (b.signum() != 0) {
            context.checkCancelled();
            BigInteger rest = a.remainder(b);
            a = b;
            b = rest;
        }
        return a.abs();
    }

    /** Applies an operation to the digits of two finite values at their common scale. */
    private static NumericValue onIntegers(NumericValue a, NumericValue b, BinaryOperator<BigInteger> operation) {
        int scale = Math.max(a.decimal().scale(), b.decimal().scale());
        BigInteger result = operation.apply(
                a.decimal().setScale(scale).unscaledValue(),
                b.decimal().setScale(scale).unscaledValue());
        return NumericValue.of(new BigDecimal(result, scale));
    }

    static NumericValue round(NumericValue value, int scale, RoundingMode mode) {
        if (!value.isFinite()) {
            return value;
        }
        int bounded = Math.clamp(scale, -NumericValue.MAX_INTEGER_DIGITS - 1, NumericValue.MAX_SCALE);
        return NumericValue.of(value.decimal().setScale(bounded, mode));
    }

    /** Returns the least scale that shows all digits other than zero. */
    static int minScale(BigDecimal value) {
        String digits = value.toPlainString();
        int scale = value.scale();
        for (int i = digits.length() - 1; scale > 0 && digits.charAt(i) == '0'; i--) {
            scale--;
        }
        return scale;
    }

    /** Returns the scale of an inexact result that is estimated to be near a power of ten. */
    static int inexactScale(int estimatedExponent, int operandScale) {
        return Math.clamp(Math.max(MIN_SIGNIFICANT_DIGITS - estimatedExponent, operandScale), 0, MAX_INEXACT_SCALE);
    }

    /** Returns the power of ten of the first significant digit; 0 for zero. */
    static int exponent(BigDecimal value) {
        return value.signum() == 0 ? 0 : value.precision() - value.scale() - 1;
    }

    static int leadingGroupExponent(BigDecimal value) {
        return Math.floorDiv(exponent(value), GROUP_DIGITS);
    }

    private static int leadingGroup(BigDecimal value) {
        return value.abs()
                .scaleByPowerOfTen(-leadingGroupExponent(value) * GROUP_DIGITS)
                .setScale(0, RoundingMode.DOWN)
                .intValue();
    }
}
