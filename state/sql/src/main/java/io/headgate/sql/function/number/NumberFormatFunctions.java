package io.headgate.sql.function.number;

import static io.headgate.sql.type.Types.FLOAT4;
import static io.headgate.sql.type.Types.FLOAT8;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.function.number.NumberTemplate.Symbol;
import io.headgate.sql.value.number.IntegerWidth;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Implements {@code to_char} for numbers, and {@code to_number}. Each type rounds in its own way. */
final class NumberFormatFunctions {
    private static final int FLOAT4_DIGITS = 6;
    private static final int FLOAT8_DIGITS = 15;

    private NumberFormatFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("to_char", NUMERIC, TEXT)
                .binary((NumericValue value, String template) -> formatNumeric(value, new NumberTemplate(template)));
        table.function("to_char", INT4, TEXT)
                .binary((Integer value, String template) ->
                        formatInteger(value, IntegerWidth.INT4, new NumberTemplate(template)));
        table.function("to_char", INT8, TEXT)
                .binary((Long value, String template) ->
                        formatInteger(value, IntegerWidth.INT8, new NumberTemplate(template)));
        table.function("to_char", FLOAT4, TEXT)
                .binary((Float value, String template) ->
                        formatFloat(value, FLOAT4_DIGITS, new NumberTemplate(template)));
        table.function("to_char", FLOAT8, TEXT)
                .binary((Double value, String template) ->
                        formatFloat(value, FLOAT8_DIGITS, new NumberTemplate(template)));
        table.function("to_number", TEXT, TEXT)
                .general(call -> call.text(1).isEmpty()
                        ? null
                        : NumberScanner.scan(new NumberTemplate(call.text(1)), call.text(0), call.context()));
    }

    private static String formatNumeric(NumericValue value, NumberTemplate template) {
        if (template.has(Symbol.ROMAN)) {
            return NumberPrinter.printRoman(template, value.toInt4());
        }
        if (template.has(Symbol.EXPONENT)) {
            if (!value.isFinite()) {
                return scientificOverflow(template);
            }
            // The exponent is chosen before rounding, so 9.99 can become 10.0e+00.
            return scientific(value.signum() < 0, value.decimal(), template);
        }
        NumericValue shifted =
                value.isFinite() ? NumericValue.of(value.decimal().movePointRight(template.shiftDigits())) : value;
        String number = NumericArithmetic.round(shifted, template.fractionDigits(), RoundingMode.HALF_UP)
                .toString();
        return NumberPrinter.print(template, number, template.fractionDigits());
    }

    private static String formatInteger(long value, IntegerWidth range, NumberTemplate template) {
        if (template.has(Symbol.EXPONENT) && range == IntegerWidth.INT4) {
            return formatFloat((double) value, FLOAT8_DIGITS, template);
        }
        if (!template.has(Symbol.SHIFT) || template.has(Symbol.ROMAN)) {
            return formatNumeric(NumericValue.of(value), template);
        }
        double factor = Math.pow(10, template.shiftDigits());
        // PostgreSQL 15 lets an integer wrap around, and checks only a bigint.
        long shifted = range == IntegerWidth.INT4
                ? (int) (value * FloatArithmetic.truncateUnchecked(factor))
                : IntegerFunctions.multiply(value, range.round(factor));
        return NumberPrinter.print(template, Long.toString(shifted), 0);
    }

    private static String formatFloat(double value, int reliableDigits, NumberTemplate template) {
        if (template.has(Symbol.ROMAN)) {
            return NumberPrinter.printRoman(template, (long) Math.rint(value));
        }
        boolean isNegative = Math.copySign(1, value) < 0;
        if (template.has(Symbol.EXPONENT)) {
            if (!Double.isFinite(value)) {
                return scientificOverflow(template);
            }
            var precision = new MathContext(template.fractionDigits() + 1, RoundingMode.HALF_EVEN);
            return scientific(isNegative, new BigDecimal(value).round(precision), template);
        }
        double factor = Libm.pow(10, template.shiftDigits());
        double shifted = reliableDigits == FLOAT4_DIGITS ? (float) value * (float) factor : value * factor;
        int integerDigits = fixed(Math.abs(shifted), 0).length();
        int fractionDigits = Math.clamp(reliableDigits - integerDigits, 0, template.fractionDigits());
        String sign = isNegative && !Double.isNaN(shifted) ? "-" : "";
        return NumberPrinter.print(template, sign + fixed(Math.abs(shifted), fractionDigits), fractionDigits);
    }

    private static String fixed(double value, int scale) {
        return Double.isFinite(value)
                ? new BigDecimal(value).setScale(scale, RoundingMode.HALF_EVEN).toPlainString()
                : Double.toString(value);
    }

    private static String scientific(boolean isNegative, BigDecimal value, NumberTemplate template) {
        int exponent = NumericArithmetic.exponent(value);
        BigDecimal significand =
                value.abs().scaleByPowerOfTen(-exponent).setScale(template.fractionDigits(), RoundingMode.HALF_UP);
        return String.format(Locale.ROOT, "%s%se%+03d", isNegative ? "-" : " ", significand.toPlainString(), exponent);
    }

    private static String scientificOverflow(NumberTemplate template) {
        return " " + "#".repeat(template.integerDigits()) + "."
                + "#".repeat(template.fractionDigits() + "e+00".length());
    }
}
