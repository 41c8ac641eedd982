package io.headgate.autoscale.trace;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses the usage values in the cells of a load trace. Stateless. */
final class TraceNumberParser {
    /** What is no number. */
    static final double NONE = Double.NEGATIVE_INFINITY;

    /** What exports write where they know nothing. That is not the same as 0. */
    private static final Set<String> UNKNOWN = Set.of("", "nan", "null", "na", "n/a", "none", "nil", "-", "\\n");

    private static final Pattern NUMBER =
            Pattern.compile("[+-]?([0-9]+([.,][0-9]*)?|[.,][0-9]+)([eE][+-]?[0-9]{1,3})?");

    /** Could be thousands as well as thousandths. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?[1-9][0-9]{0,2}[.,][0-9]{3}");

    /** Whole numbers below this are exact, and so is their product with a power of ten, rounded once. */
    private static final long EXACT = 1L << 53;

    /** With another digit there is still room in a long. */
    private static final long MOST = 100_000_000_000_000_000L;

    /** All powers of ten that are exact as they are. */
    private static final double[] TENS = {
        1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
        1e20, 1e21, 1e22
    };

    /** More than what rounding may have changed in the smaller part of a quotient. */
    private static final double DOUBT = 0x1p-50;

    private TraceNumberParser() {}

    /**
     * A number, NaN where nothing is known, or {@link #NONE}.
     *
     * @param decimal the mark before the fraction
     */
    static double parse(char[] text, int start, int end, char decimal) {
        long digits = 0;
        int mark = -1;
        int at = start;
        for (; at < end; at++) {
            char c = text[at];
            if (c >= '0' && c <= '9' && digits < MOST) {
                digits = 10 * digits + c - '0';
            } else if (c == decimal && mark < 0) {
                mark = at;
            } else {
                break;
            }
        }
        boolean isNumber = at - start > (mark < 0 ? 0 : 1);
        int scale = (mark < 0 ? 0 : at - mark - 1) - exponent(text, at, end);
        double number = isNumber ? scaled(digits, scale) : Double.NaN;
        return number >= 0 ? number : slowly(new String(text, start, end - start), decimal);
    }

    /** Divided by ten so many times; NaN if that cannot be said fast. */
    private static double scaled(long digits, int scale) {
        if (scale >= 0) {
            return scale < TENS.length ? quotient(digits, TENS[scale]) : Double.NaN;
        }
        return -scale < TENS.length && digits < EXACT ? digits * TENS[-scale] : Double.NaN;
    }

    /** What is behind an E; 0 if nothing follows, and out of every range if it is something else. */
    private static int exponent(char[] text, int start, int end) {
        if (start == end) {
            return 0;
        }
        int first = start + 1 < end && text[start + 1] == '-' ? start + 2 : start + 1;
        int exponent = 0;
        for (int at = first; at < end && at < first + 3; at++) {
            exponent = text[at] >= '0' && text[at] <= '9' ? 10 * exponent + text[at] - '0' : 1_000;
        }
        boolean isExponent = (text[start] == 'e' || text[start] == 'E') && first < end && end <= first + 3;
        return !isExponent ? 1_000 : first == start + 1 ? exponent : -exponent;
    }

    /**
     * The number that is nearest to the quotient, as {@link Double#parseDouble} finds it in ten times the time. It is
     * the sum of two parts, of which the smaller one may be wrong in its last digits. NaN if these decide.
     */
    private static double quotient(long digits, double ten) {
        double whole = digits;
        double most = whole / ten;
        double rest = (Math.fma(-most, ten, whole) + (digits - (long) whole)) / ten;
        double number = most + rest;
        return most + rest * (1 - DOUBT) == most + rest * (1 + DOUBT) ? number : Double.NaN;
    }

    private static double slowly(String text, char decimal) {
        if (isUnknown(text)) {
            return Double.NaN;
        }
        boolean isOther = text.indexOf(decimal == '.' ? ',' : '.') >= 0;
        if (isOther || !isNumber(text)) {
            return NONE;
        }
        double number = Double.parseDouble(text.replace(',', '.'));
        return Double.isInfinite(number) ? NONE : number;
    }

    static boolean isUnknown(String text) {
        return UNKNOWN.contains(text.toLowerCase(Locale.ROOT));
    }

    /** Whether it is one, with either mark. */
    static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    /** Whether its mark may as well be one of thousands. */
    static boolean isAmbiguous(String text) {
        return AMBIGUOUS.matcher(text).matches();
    }
}
