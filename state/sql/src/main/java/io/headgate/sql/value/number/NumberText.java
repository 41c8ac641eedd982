package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the text formats of booleans, integers and {@code numeric}. */
final class NumberText {
    /** Possessive, so that matching is linear. PostgreSQL 15 allows white space before the digits of an exponent. */
    private static final Pattern DECIMAL =
            Pattern.compile("([+-]?+)(?=\\.?\\d)0*+(\\d*+)(?:\\.(\\d*+))?+(?:[eE]\\s*+([+-]?+)(?=\\d)0*+(\\d*+))?+");

    private static final int MAX_EXPONENT = Integer.MAX_VALUE / 2;

    private NumberText() {}

    /** Removes leading and trailing ASCII white space. */
    static String trim(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (end > start && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean parseBoolean(String text) {
        return switch (trim(text).toLowerCase(Locale.ROOT)) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> throw SqlException.invalidInput("boolean", text);
        };
    }

    /** Parses an integer. Digits that overflow are reported before any invalid characters that follow them. */
    static long parseInteger(String text, IntegerWidth range, String typeName) {
        String number = trim(text);
        boolean isNegative = number.startsWith("-");
        int start = isNegative || number.startsWith("+") ? 1 : 0;
        int end = start;
        long negated = 0;
        for (; end < number.length() && isDigit(number.charAt(end)); end++) {
            long next = negated * 10 - (number.charAt(end) - '0');
            if (negated < Long.MIN_VALUE / 10 || next > 0 || !range.contains(next)) {
                throw outOfRange(text, typeName);
            }
            negated = next;
        }
        if (end == start || end < number.length()) {
            throw SqlException.invalidInput(typeName, text);
        }
        if (!isNegative && (negated == Long.MIN_VALUE || !range.contains(-negated))) {
            throw outOfRange(text, typeName);
        }
        return isNegative ? negated : -negated;
    }

    /** Parses an object id. A negative number stands for the id with the same 32 bits. */
    static long parseOid(String text) {
        long value = parseInteger(text, IntegerWidth.INT8, "oid");
        if (value < Integer.MIN_VALUE || value > 0xFFFF_FFFFL) {
            throw outOfRange(text, "oid");
        }
        return value & 0xFFFF_FFFFL;
    }

    private static SqlException outOfRange(String text, String typeName) {
        return new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value \"" + text + "\" is out of range for type " + typeName);
    }

    /** Parses a {@code numeric}, and drops the digits beyond {@code maxScale}. */
    static NumericValue parseNumeric(String text, int maxScale) {
        String number = trim(text);
        Matcher match = DECIMAL.matcher(number);
        if (!match.matches()) {
            return switch (number.toLowerCase(Locale.ROOT)) {
                case "nan" -> NumericValue.NAN;
                case "inf", "+inf", "infinity", "+infinity" -> NumericValue.POSITIVE_INFINITY;
                case "-inf", "-infinity" -> NumericValue.NEGATIVE_INFINITY;
                default -> throw SqlException.invalidInput("numeric", text);
            };
        }
        String fraction = Objects.requireNonNullElse(match.group(3), "");
        String digits = match.group(2) + fraction;
        int scale = fraction.length() - exponent(match);
        int end = digits.length();
        if (scale > maxScale) {
            end = Math.max(0, end - (scale - maxScale));
            scale = maxScale;
        }
        int start = 0;
        while (start < end && digits.charAt(start) == '0') {
            start++;
        }
        // The conversion takes quadratic time, so the length is checked first.
        if (scale > NumericValue.MAX_SCALE || (start < end && end - start - scale > NumericValue.MAX_INTEGER_DIGITS)) {
            throw NumericValue.overflow();
        }
        if (start == end) {
            return NumericValue.of(BigDecimal.valueOf(0, Math.max(scale, 0)));
        }
        return NumericValue.of(new BigDecimal(match.group(1) + digits.substring(start, end)).scaleByPowerOfTen(-scale));
    }

    private static int exponent(Matcher match) {
        String digits = match.group(5);
        if (digits == null || digits.isEmpty()) {
            return 0;
        }
        if (digits.length() > 10 || Long.parseLong(digits) >= MAX_EXPONENT) {
            throw NumericValue.overflow();
        }
        return Integer.parseInt(match.group(4) + digits);
    }
}
