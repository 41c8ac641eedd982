package io.headgate.autoscale.trace;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A long whole number as a spreadsheet writes it: {@code 2.026011514E+09}, {@code 2,026,011,514}, or protected as text
 * by {@code '2026011514} or {@code ="2026011514"}.
 *
 * @param digits the number without any formatting
 * @param written how many of the digits the cell has; the others are zeros, or were rounded away
 */
record SpreadsheetNumber(String digits, int written) {
    static final String ROUNDED =
            " is rounded, so its time is lost. Export the column as text, or as a number without an exponent.";

    /** Spreadsheets round to six digits by default. A compact date has more, because its day is not 0. */
    private static final int FEWEST_EXACT = 7;

    /** A column with this many digits in one of its cells has at least the hour of a compact date. */
    private static final int ENOUGH_FOR_COLUMN = 10;

    private static final Pattern SCIENTIFIC = Pattern.compile("([1-9])(?:[.,]([0-9]{1,18}))?[eE]\\+?0?([7-9]|1[0-8])");
    private static final Pattern GROUPED =
            Pattern.compile("[1-9][0-9]{0,2}([.,' \u2019\u00A0\u202F])[0-9]{3}(?:\\1[0-9]{3}){1,5}");
    private static final Pattern AS_TEXT = Pattern.compile("'[0-9]{8,19}|=\"[0-9]{8,19}\"");

    /** Returns null for any other text. */
    static @Nullable SpreadsheetNumber of(String cell) {
        Matcher scientific = SCIENTIFIC.matcher(cell);
        if (scientific.matches()) {
            String mantissa = scientific.group(1) + (scientific.group(2) == null ? "" : scientific.group(2));
            int length = Integer.parseInt(scientific.group(3)) + 1;
            return new SpreadsheetNumber(
                    mantissa.length() > length
                            ? mantissa.substring(0, length) + "." + mantissa.substring(length)
                            : mantissa + "0".repeat(length - mantissa.length()),
                    Math.min(length, mantissa.length()));
        }
        if (GROUPED.matcher(cell).matches() || AS_TEXT.matcher(cell).matches()) {
            String digits = cell.replaceAll("[^0-9]", "");
            return new SpreadsheetNumber(digits, digits.length());
        }
        return null;
    }

    /** Returns whether a cell is a number with too few digits for a time. */
    static boolean isRounded(String cell) {
        SpreadsheetNumber number = of(cell);
        return number != null && number.isRounded();
    }

    boolean isRounded() {
        return written < FEWEST_EXACT;
    }

    /** Returns whether it shows that the other cells of its column only lack trailing zeros. */
    boolean isPrecise() {
        return written >= Math.min(digits.length(), ENOUGH_FOR_COLUMN);
    }
}
