package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.function.number.NumberTemplate.Symbol;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.number.NumericValue;
import java.nio.charset.StandardCharsets;

/** Reads one number under a template, as leniently as PostgreSQL: a pattern skips a character that it cannot use. */
final class NumberScanner {
    private static final char END = '\0';

    private final NumberTemplate template;

    /** The input's bytes, one per character, because a digit pattern skips one byte and a literal one character. */
    private final String text;

    private final StringBuilder digits = new StringBuilder();
    private int at;
    private char sign = ' ';
    private int integerDigits;
    private int fractionDigits;
    private boolean isAfterPoint;

    private NumberScanner(NumberTemplate template, String text) {
        this.template = template;
        this.text = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    static NumericValue scan(NumberTemplate template, String text, ValueContext context) {
        if (template.has(Symbol.EXPONENT) || template.has(Symbol.ROMAN)) {
            throw SqlException.unsupported((template.has(Symbol.ROMAN) ? "RN" : "EEEE") + " for input");
        }
        var scanner = new NumberScanner(template, text);
        for (NumberTemplate.Item item : template.items()) {
            if (scanner.peek(0) != END) {
                scanner.read(item.symbol());
            }
        }
        return scanner.result(context);
    }

    private NumericValue result(ValueContext context) {
        NumericValue value = NumericValue.parse(sign + digits.toString());
        if (NumericArithmetic.exponent(value.decimal()) >= template.integerDigits() + template.shiftDigits()
                && value.signum() != 0) {
            throw ArithmeticErrors.outOfRange("numeric field overflow");
        }
        if (!template.has(Symbol.SHIFT)) {
            return value;
        }
        return NumericArithmetic.multiply(
                value, NumericPowers.power(NumericValue.of(10), NumericValue.of(-template.shiftDigits()), context));
    }

    private char peek(int ahead) {
        return at + ahead < text.length() ? text.charAt(at + ahead) : END;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private void read(Symbol symbol) {
        switch (symbol) {
            case DIGIT, ZERO, POINT -> {
                readCell(symbol);
                at++;
            }
            case SEPARATOR -> at += peek(0) == ',' && !template.has(Symbol.FILL_MODE) ? 1 : 0;
            case CURRENCY -> skipText(1);
            case ORDINAL -> skipText(template.has(Symbol.POINT) ? 0 : 2);
            case MINUS -> readSignOrSkip("-");
            case PLUS -> readSignOrSkip("+");
            case SIGN -> readSignOrSkip("+-");
            case LITERAL -> skipCharacter();
            case BRACKETS, IGNORED, ANCHORED_SIGN, BLANK, FILL_MODE, ROMAN, SHIFT, EXPONENT -> {}
        }
    }

    private void readCell(Symbol symbol) {
        if (peek(0) == ' ') {
            at++;
        }
        if (sign == ' ' && symbol != Symbol.POINT && integerDigits + fractionDigits == 0) {
            at += takeSign(0, template.has(Symbol.BRACKETS) ? "+-<" : "+-") ? 1 : 0;
        }
        char c = peek(0);
        boolean isRead = isDigit(c) || (c == '.' && template.has(Symbol.POINT) && !isAfterPoint);
        if (isDigit(c) && isAfterPoint && fractionDigits == template.fractionDigits()) {
            return;
        }
        if (isRead) {
            digits.append(c);
            fractionDigits += isAfterPoint ? 1 : 0;
            isAfterPoint |= c == '.';
            integerDigits += isAfterPoint ? 0 : 1;
        }
        if (sign == ' ' && integerDigits + fractionDigits > 0) {
            if (isRead && template.has(Symbol.ANCHORED_SIGN)) {
                at += takeSign(1, "+-") ? 1 : 0;
            } else if (!isRead && (template.has(Symbol.PLUS) || template.has(Symbol.MINUS))) {
                takeSign(0, "+-");
            }
        }
    }

    private boolean takeSign(int ahead, String accepted) {
        if (accepted.indexOf(peek(ahead)) < 0) {
            return false;
        }
        sign = peek(ahead) == '+' ? '+' : '-';
        return true;
    }

    private void readSignOrSkip(String accepted) {
        if (takeSign(0, accepted)) {
            at++;
        } else {
            skipText(1);
        }
    }

    /** Skips characters that cannot be part of a number. */
    private void skipText(int count) {
        for (int i = 0; i < count && peek(0) != END && "0123456789.,+-".indexOf(peek(0)) < 0; i++) {
            skipCharacter();
        }
    }

    private void skipCharacter() {
        do {
            at++;
        } while ((peek(0) & 0xC0) == 0x80);
    }
}
