package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A value of type {@code numeric}: a decimal number with its display scale, NaN or an infinity. Immutable. Values that
 * differ only in scale, such as 1.0 and 1.00, are equal.
 */
public final class NumericValue implements Comparable<NumericValue> {
    /** Digits before the decimal point, as in PostgreSQL. */
    public static final int MAX_INTEGER_DIGITS = 131_072;

    /** Digits after the decimal point, as in PostgreSQL. */
    public static final int MAX_SCALE = 16_383;

    public static final NumericValue ZERO = new NumericValue(Kind.FINITE, BigDecimal.ZERO);
    public static final NumericValue ONE = new NumericValue(Kind.FINITE, BigDecimal.ONE);
    public static final NumericValue NAN = new NumericValue(Kind.NAN, null);
    public static final NumericValue POSITIVE_INFINITY = new NumericValue(Kind.POSITIVE_INFINITY, null);
    public static final NumericValue NEGATIVE_INFINITY = new NumericValue(Kind.NEGATIVE_INFINITY, null);

    private static final BigInteger HASH_MODULUS = BigInteger.valueOf(Integer.MAX_VALUE);

    /** The inverse of 10 under {@link #HASH_MODULUS}. */
    private static final long HASH_TENTH =
            BigInteger.TEN.modInverse(HASH_MODULUS).longValue();

    /** The kinds of values, in ascending order. */
    public enum Kind {
        NEGATIVE_INFINITY,
        FINITE,
        POSITIVE_INFINITY,
        NAN
    }

    private final Kind kind;
    private final @Nullable BigDecimal decimal;

    private NumericValue(Kind kind, @Nullable BigDecimal decimal) {
        this.kind = kind;
        this.decimal = decimal;
    }

    public static NumericValue of(long value) {
        return new NumericValue(Kind.FINITE, BigDecimal.valueOf(value));
    }

    /** Returns a finite value, or throws {@code 22003} if it has too many digits. A negative scale becomes 0. */
    public static NumericValue of(BigDecimal value) {
        if (value.scale() > MAX_SCALE
                || (value.signum() != 0 && (long) value.precision() - value.scale() > MAX_INTEGER_DIGITS)) {
            throw overflow();
        }
        return new NumericValue(Kind.FINITE, value.scale() < 0 ? value.setScale(0) : value);
    }

    /** Converts as the cast from {@code double precision} does, which keeps 15 significant digits. */
    public static NumericValue ofFloat8(double value) {
        return ofFloat(value, FloatText.FLOAT8_DIGITS);
    }

    /** Converts as the cast from {@code real} does, which keeps 6 significant digits. */
    public static NumericValue ofFloat4(float value) {
        return ofFloat(value, FloatText.FLOAT4_DIGITS);
    }

    private static NumericValue ofFloat(double value, int digits) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? NAN : infinity(value > 0 ? 1 : -1);
        }
        return of(FloatText.rounded(value, digits));
    }

    /** Returns the infinity with a sign. */
    public static NumericValue infinity(int sign) {
        return sign < 0 ? NEGATIVE_INFINITY : POSITIVE_INFINITY;
    }

    /** Parses the text format, or throws {@code 22P02} or {@code 22003}. */
    public static NumericValue parse(String text) {
        return NumberText.parseNumeric(text, Integer.MAX_VALUE);
    }

    /** Returns the error for a number with too many digits. */
    public static SqlException overflow() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
    }

    public Kind kind() {
        return kind;
    }

    public boolean isFinite() {
        return kind == Kind.FINITE;
    }

    public boolean isNaN() {
        return kind == Kind.NAN;
    }

    public boolean isInfinite() {
        return kind == Kind.POSITIVE_INFINITY || kind == Kind.NEGATIVE_INFINITY;
    }

    /** Returns the number of a {@link #isFinite finite} value. Its scale is the display scale, and is not negative. */
    public BigDecimal decimal() {
        return Objects.requireNonNull(decimal, "not finite");
    }

    /** Returns -1, 0 or 1. NaN, which is greater than every number, gives 1. */
    public int signum() {
        return decimal != null ? decimal.signum() : kind == Kind.NEGATIVE_INFINITY ? -1 : 1;
    }

    public NumericValue negate() {
        if (decimal != null) {
            return new NumericValue(kind, decimal.negate());
        }
        return isNaN() ? this : infinity(-signum());
    }

    /** Converts as the cast to {@code smallint} does: rounds half away from zero, and checks the range. */
    public short toInt2() {
        return (short) toInteger(IntegerWidth.INT2);
    }

    /** Like {@link #toInt2}, for {@code integer}. */
    public int toInt4() {
        return (int) toInteger(IntegerWidth.INT4);
    }

    /** Like {@link #toInt2}, for {@code bigint}. */
    public long toInt8() {
        return toInteger(IntegerWidth.INT8);
    }

    private long toInteger(IntegerWidth range) {
        if (decimal == null) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot convert " + (isNaN() ? "NaN" : "infinity") + " to " + range.typeName());
        }
        BigInteger rounded = decimal.setScale(0, RoundingMode.HALF_UP).unscaledValue();
        if (rounded.bitLength() >= Long.SIZE) {
            throw range.overflow();
        }
        return range.check(rounded.longValue());
    }

    /** Converts as the cast to {@code real} does, which rejects overflow and underflow. */
    public float toFloat4() {
        if (decimal == null) {
            return (float) doubleValue();
        }
        float result = decimal.floatValue();
        checkFloatRange(result, "real");
        return result;
    }

    /** Like {@link #toFloat4}, for {@code double precision}. */
    public double toFloat8() {
        double result = doubleValue();
        checkFloatRange(result, "double precision");
        return result;
    }

    private void checkFloatRange(double result, String typeName) {
        if (decimal != null && (Double.isInfinite(result) || (result == 0 && decimal.signum() != 0))) {
            throw FloatText.outOfRange(toString(), typeName);
        }
    }

    /** Returns the nearest {@code double}, which may be zero or infinite. */
    public double doubleValue() {
        if (decimal != null) {
            return decimal.doubleValue();
        }
        return isNaN() ? Double.NaN : signum() * Double.POSITIVE_INFINITY;
    }

    @Override
    public int compareTo(NumericValue other) {
        return decimal != null && other.decimal != null ? decimal.compareTo(other.decimal) : kind.compareTo(other.kind);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NumericValue value && compareTo(value) == 0;
    }

    /** Returns the value modulo a prime, which ignores the scale without the quadratic cost of stripping zeros. */
    @Override
    public int hashCode() {
        if (decimal == null) {
            return -signum() - (isNaN() ? 4 : 2);
        }
        BigInteger unscaled = decimal.unscaledValue();
        long hash = unscaled.bitLength() < Long.SIZE
                ? Math.floorMod(unscaled.longValue(), Integer.MAX_VALUE)
                : unscaled.mod(HASH_MODULUS).longValue();
        long factor = HASH_TENTH;
        for (int exponent = decimal.scale(); exponent > 0; exponent >>= 1) {
            if ((exponent & 1) != 0) {
                hash = hash * factor % Integer.MAX_VALUE;
            }
            factor = factor * factor % Integer.MAX_VALUE;
        }
        return (int) hash;
    }

    /** Returns the text format. */
    @Override
    public String toString() {
        return switch (kind) {
            case FINITE -> decimal().toPlainString();
            case NAN -> "NaN";
            case POSITIVE_INFINITY -> "Infinity";
            case NEGATIVE_INFINITY -> "-Infinity";
        };
    }
}
