package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.number.NumberTemplate.Symbol;
import java.util.List;
import java.util.Locale;

/**
 * Lays the digits of one number out in a template. A cell is a pattern that takes one character of the number: a digit
 * or the decimal point. The cells before the number's first digit are padding.
 */
final class NumberPrinter {
    private static final int ROMAN_WIDTH = 15;
    private static final int MAX_ROMAN = 3_999;

    private final NumberTemplate template;
    private final boolean isNegative;
    private final boolean isFillMode;
    private final boolean isSignLeading;
    private final int cellCount;
    private final String digits;
    private final int padding;

    /** The index in {@link #digits} after which fill mode drops zeros; -1 if it drops none. */
    private final int lastShown;

    /** The cells after which a trailing sign is due. */
    private final int signCell;

    private final StringBuilder out = new StringBuilder();
    private int cell;
    private int next;
    private boolean hasSign;
    private boolean isAfterDigit;

    /** Takes a rounded number in plain notation, with as many fraction digits as are to be shown. */
    private NumberPrinter(NumberTemplate template, String number, int fractionDigits) {
        this.template = template;
        isNegative = number.startsWith("-");
        isFillMode = template.has(Symbol.FILL_MODE);
        int integerCells = template.integerDigits() + template.shiftDigits();
        isSignLeading = template.digitsBeforeSign() >= 0 && template.digitsBeforeSign() != integerCells;
        cellCount = integerCells + fractionDigits;
        String magnitude = number.substring(isNegative ? 1 : 0);
        int length = magnitude.contains(".") ? magnitude.indexOf('.') : magnitude.length();
        digits = length > integerCells ? "#".repeat(integerCells) + "." + "#".repeat(fractionDigits) : magnitude;
        padding = Math.max(integerCells - length, 0);
        lastShown = isFillMode && template.has(Symbol.POINT) ? findLastShown() : -1;
        hasSign = template.has(Symbol.MINUS)
                || (!template.has(Symbol.PLUS) && !isNegative && isFillMode && !template.has(Symbol.ANCHORED_SIGN));
        signCell = cellCount - (hasSign && padding == 0 ? 1 : 0) + (template.has(Symbol.POINT) ? 1 : 0);
    }

    static String print(NumberTemplate template, String number, int fractionDigits) {
        var printer = new NumberPrinter(template, number, fractionDigits);
        template.items().forEach(printer::write);
        // PostgreSQL's result ends at the first cell for which the number has no character left.
        int end = printer.out.indexOf("\0");
        return end < 0 ? printer.out.toString() : printer.out.substring(0, end);
    }

    /** Prints for a template with {@code RN}, in which cells are empty and the number has no sign. */
    static String printRoman(NumberTemplate template, long value) {
        String numeral = value < 1 || value > MAX_ROMAN ? "#".repeat(ROMAN_WIDTH) : roman((int) value);
        String blank = template.has(Symbol.FILL_MODE) ? "" : " ";
        var out = new StringBuilder();
        for (NumberTemplate.Item item : template.items()) {
            switch (item.symbol()) {
                case ROMAN -> out.repeat(blank, ROMAN_WIDTH - numeral.length()).append(inCaseOf(item, numeral));
                case SEPARATOR, MINUS, PLUS -> out.append(blank);
                case CURRENCY -> out.append(' ');
                case LITERAL -> out.append(item.text());
                case SIGN -> {
                    return out.toString();
                }
                default -> {}
            }
        }
        return out.toString();
    }

    private static String roman(int value) {
        List<String> shapes = List.of("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX");
        var numeral = new StringBuilder();
        String decimal = Integer.toString(value);
        for (int i = 0; i < decimal.length(); i++) {
            int place = decimal.length() - 1 - i;
            for (char letter : shapes.get(decimal.charAt(i) - '0').toCharArray()) {
                numeral.append("IVXLCDM".charAt(2 * place + "IVX".indexOf(letter)));
            }
        }
        return numeral.toString();
    }

    private static String inCaseOf(NumberTemplate.Item item, String upperCase) {
        return item.isLowerCase() ? upperCase.toLowerCase(Locale.ROOT) : upperCase;
    }

    private int findLastShown() {
        if (!digits.contains(".")) {
            return -1;
        }
        int last = digits.length() - 1;
        while (digits.charAt(last) == '0' && last > template.digitsToLastZero() - padding) {
            last--;
        }
        return last;
    }

    private void write(NumberTemplate.Item item) {
        switch (item.symbol()) {
            case DIGIT, ZERO, POINT -> writeCell(item.symbol());
            case SEPARATOR -> writeOrBlank(isAfterDigit, ',');
            case MINUS -> writeOrBlank(isNegative, '-');
            case PLUS -> writeOrBlank(!isNegative, '+');
            case SIGN -> out.append(sign());
            case CURRENCY -> out.append(' ');
            case ORDINAL -> out.append(inCaseOf(item, ordinalSuffix()));
            case LITERAL -> out.append(item.text());
            case BRACKETS, IGNORED, ANCHORED_SIGN, BLANK, FILL_MODE, ROMAN, SHIFT, EXPONENT -> {}
        }
    }

    private void writeOrBlank(boolean isShown, char c) {
        if (isShown || !isFillMode) {
            out.append(isShown ? c : ' ');
        }
    }

    private char sign() {
        return isNegative ? '-' : '+';
    }

    private String ordinalSuffix() {
        if (isNegative || digits.startsWith("#") || template.has(Symbol.POINT)) {
            return "";
        }
        char last = digits.charAt(digits.length() - 1);
        if (!Character.isDigit(last)) {
            throw new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "\"" + digits + "\" is not a number");
        }
        boolean isTeen = digits.startsWith("1", digits.length() - 2);
        return isTeen || last == '0' || last > '3'
                ? "TH"
                : List.of("ST", "ND", "RD").get(last - '1');
    }

    private void writeCell(Symbol symbol) {
        boolean showsZero = template.firstZero() >= 0 && cell >= template.firstZero();
        // In 0.5 the zero is left out, and the sign moves up to the point.
        boolean isLoneZero = template.firstZero() < 0
                && next == 0
                && digits.startsWith("0")
                && cellCount > template.integerDigits() + template.shiftDigits();
        boolean endsAtPoint = lastShown >= 0 && digits.charAt(lastShown) == '.';
        if (!hasSign && (cell >= padding || showsZero) && (!isLoneZero || endsAtPoint)) {
            writeLeadingSign();
        }
        if (cell < padding) {
            isAfterDigit = showsZero;
            writeOrBlank(showsZero, '0');
        } else {
            char c = next < digits.length() ? digits.charAt(next) : '\0';
            boolean isDropped = lastShown >= 0 && next > lastShown && symbol != Symbol.ZERO;
            isAfterDigit = c != '.' && !isDropped && !isLoneZero;
            if (isLoneZero) {
                writeOrBlank(endsAtPoint, '0');
            } else if (!isDropped) {
                out.append(c);
            }
            next = Math.min(next + 1, digits.length());
        }
        cell++;
        if (cell == signCell && next != lastShown) {
            writeTrailingSign();
        }
    }

    private void writeLeadingSign() {
        if (template.has(Symbol.ANCHORED_SIGN)) {
            if (isSignLeading) {
                out.append(sign());
                hasSign = true;
            }
        } else if (template.has(Symbol.BRACKETS)) {
            out.append(isNegative ? '<' : ' ');
            hasSign = true;
        } else {
            writeOrBlank(isNegative, '-');
            hasSign = true;
        }
    }

    private void writeTrailingSign() {
        if (template.has(Symbol.ANCHORED_SIGN)) {
            if (!isSignLeading) {
                out.append(sign());
            }
        } else if (hasSign && template.has(Symbol.BRACKETS)) {
            boolean hasOwnSign = template.has(Symbol.MINUS) || template.has(Symbol.PLUS);
            if (isNegative || !isFillMode || hasOwnSign) {
                out.append(isNegative ? '>' : ' ');
            }
        }
    }
}
