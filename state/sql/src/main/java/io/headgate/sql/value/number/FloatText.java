package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text format of {@code real} and {@code double precision}. */
final class FloatText {
    /** Decimal digits that survive a conversion to {@code real} and back. */
    static final int FLOAT4_DIGITS = 6;

    /** Like {@link #FLOAT4_DIGITS}, for {@code double precision}. */
    static final int FLOAT8_DIGITS = 15;

    /** The syntax of C's {@code strtod}. */
    private static final Pattern NUMBER = Pattern.compile(
            "[+-]?+(?:0x(?=\\.?\\p{XDigit})(?<hex>\\p{XDigit}*+\\.?+\\p{XDigit}*+)(?<power>p[+-]?+\\d++)?+"
                    + "|(?=\\.?\\d)(?<decimal>\\d*+\\.?+\\d*+)(?:e[+-]?+\\d++)?+"
                    + "|(?<infinity>inf(?:inity)?+)|nan(?:\\(\\w*+\\))?+)",
            Pattern.CASE_INSENSITIVE);

    private static final BigDecimal HALF = new BigDecimal("0.5");

    private FloatText() {}

    static double parseFloat8(String text) {
        return parse(text, "double precision", Double::parseDouble);
    }

    static float parseFloat4(String text) {
        return (float) parse(text, "real", Float::parseFloat);
    }

    private static double parse(String text, String typeName, ToDoubleFunction<String> parser) {
        String number = NumberText.trim(text);
        Matcher match = NUMBER.matcher(number);
        if (!match.lookingAt()) {
            throw SqlException.invalidInput(typeName, text);
        }
        String hex = match.group("hex");
        String significand = hex != null ? hex : match.group("decimal");
        double value;
        if (significand != null) {
            value = parser.applyAsDouble(match.group() + (hex != null && match.group("power") == null ? "p0" : ""));
            if (Double.isInfinite(value) || (value == 0 && significand.chars().anyMatch(c -> c != '0' && c != '.'))) {
                throw outOfRange(match.group(), typeName);
            }
        } else if (match.group("infinity") != null) {
            value = number.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        } else {
            value = Double.NaN;
        }
        if (match.end() < number.length()) {
            throw SqlException.invalidInput(typeName, text);
        }
        return value;
    }

    static SqlException outOfRange(String text, String typeName) {
        return new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"" + text + "\" is out of range for type " + typeName);
    }

    static String formatFloat8(double value, int extraDigits) {
        if (extraDigits <= 0 || value == 0 || !Double.isFinite(value)) {
            return withDigits(value, FLOAT8_DIGITS + extraDigits);
        }
        double magnitude = Math.abs(value);
        BigDecimal digits = BigDecimal.valueOf(magnitude).stripTrailingZeros();
        if (magnitude >= 0x1p53 || magnitude < Double.MIN_NORMAL) {
            digits = shortest(magnitude, Math.ulp(Math.nextDown(magnitude)), Math.ulp(magnitude), digits.precision());
        }
        return layOut(value < 0, digits, FLOAT8_DIGITS);
    }

    static String formatFloat4(float value, int extraDigits) {
        if (extraDigits <= 0 || value == 0 || !Float.isFinite(value)) {
            return withDigits(value, FLOAT4_DIGITS + extraDigits);
        }
        float magnitude = Math.abs(value);
        BigDecimal digits = new BigDecimal(Float.toString(magnitude)).stripTrailingZeros();
        if (magnitude >= 0x1p24f || magnitude < Float.MIN_NORMAL) {
            digits = shortest(magnitude, Math.ulp(Math.nextDown(magnitude)), Math.ulp(magnitude), digits.precision());
        }
        return layOut(value < 0, digits, FLOAT4_DIGITS);
    }

    /**
     * Returns the shortest decimal that is strictly closer to a value than to its neighbours. The JDK's digits differ
     * from PostgreSQL's in two cases: the JDK accepts a decimal halfway between two values, which only large numbers
     * have, and it prefers two digits to one if they are closer, which only affects subnormal numbers.
     */
    private static BigDecimal shortest(double value, double gapBelow, double gapAbove, int jdkDigits) {
        var exact = new BigDecimal(value);
        BigDecimal low = exact.subtract(new BigDecimal(gapBelow).multiply(HALF));
        BigDecimal high = exact.add(new BigDecimal(gapAbove).multiply(HALF));
        for (int digits = Math.max(1, jdkDigits - 1); ; digits++) {
            for (RoundingMode mode : List.of(RoundingMode.HALF_EVEN, RoundingMode.UP)) {
                BigDecimal candidate = exact.round(new MathContext(digits, mode));
                if (candidate.compareTo(low) > 0 && candidate.compareTo(high) < 0) {
                    return candidate.stripTrailingZeros();
                }
            }
        }
    }

    /** Rounds a finite value to significant digits, and removes trailing zeros. */
    static BigDecimal rounded(double value, int digits) {
        return new BigDecimal(value)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
    }

    private static String withDigits(double value, int digits) {
        if (!Double.isFinite(value)) {
            return Double.toString(value);
        }
        int precision = Math.max(digits, 1);
        return layOut(Math.copySign(1, value) < 0, rounded(Math.abs(value), precision), precision);
    }

    /** Chooses between fixed and exponential notation as {@code %g} does. */
    private static String layOut(boolean isNegative, BigDecimal magnitude, int maxIntegerDigits) {
        int exponent = magnitude.precision() - magnitude.scale() - 1;
        String sign = isNegative ? "-" : "";
        if (exponent >= -4 && exponent < maxIntegerDigits) {
            return sign + magnitude.toPlainString();
        }
        return sign
                + magnitude.scaleByPowerOfTen(-exponent).toPlainString()
                + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "")
                + Math.abs(exponent);
    }
}
