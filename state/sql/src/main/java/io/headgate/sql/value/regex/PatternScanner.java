package io.headgate.sql.value.regex;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.text.CodePointSet;
import java.util.Optional;
import java.util.OptionalInt;

/** A position in a pattern, with the lexical pieces that are the same inside and outside bracket expressions. */
final class PatternScanner {
    static final int END = -1;

    private final String pattern;
    private int index;

    PatternScanner(String pattern) {
        this.pattern = pattern;
    }

    static SqlException invalid(String reason) {
        return new SqlException(SqlState.INVALID_REGULAR_EXPRESSION, "invalid regular expression: " + reason);
    }

    static SqlException invalidEscape() {
        return invalid("invalid escape \\ sequence");
    }

    int index() {
        return index;
    }

    void moveTo(int other) {
        index = other;
    }

    int peek() {
        return index < pattern.length() ? pattern.codePointAt(index) : END;
    }

    int next() {
        int next = peek();
        index += next == END ? 0 : Character.charCount(next);
        return next;
    }

    boolean sees(String text) {
        return pattern.startsWith(text, index);
    }

    boolean seesDigit() {
        return peek() >= '0' && peek() <= '9';
    }

    boolean accept(String text) {
        boolean isNext = sees(text);
        index += isNext ? text.length() : 0;
        return isNext;
    }

    /** Consumes and returns the text before a terminator, and consumes that too. Without one, takes all the rest. */
    String until(String terminator) {
        int start = index;
        int found = pattern.indexOf(terminator, start);
        index = found < 0 ? pattern.length() : found + terminator.length();
        return pattern.substring(start, found < 0 ? index : found);
    }

    /** Reads a number, which wraps around at 32 bits as in PostgreSQL. */
    int digits(int radix, int minCount, int maxCount) {
        int value = 0;
        int count = 0;
        for (; count < maxCount && peek() < 128 && Character.digit(peek(), radix) >= 0; count++) {
            value = value * radix + Character.digit(next(), radix);
        }
        if (count < minCount) {
            throw invalidEscape();
        }
        return value;
    }

    /** After a backslash, reads a class shorthand such as {@code \d}, if there is one. */
    Optional<CodePointSet> classEscape(PatternCharacters characters) {
        int letter = peek();
        CodePointSet set = switch (letter) {
            case 'd', 'D' -> characters.named("digit");
            case 's', 'S' -> characters.named("space");
            case 'w', 'W' -> characters.named("word");
            default -> null;
        };
        if (set == null) {
            return Optional.empty();
        }
        index++;
        return Optional.of(Character.isUpperCase(letter) ? set.complement() : set);
    }

    /** After a backslash, reads a back reference: one digit, or several that name a group. Others are octal. */
    OptionalInt backReference(int groupCount) {
        int start = index;
        if (seesDigit() && peek() != '0') {
            int number = digits(10, 1, 255);
            if (index == start + 1 || (number > 0 && number <= groupCount)) {
                return OptionalInt.of(number);
            }
        }
        index = start;
        return OptionalInt.empty();
    }

    /** After a backslash, reads an escape that stands for one character. */
    int characterEscape() {
        if (seesDigit()) {
            int value = digits(8, 1, 3);
            index -= value > 0xFF ? 1 : 0;
            return value > 0xFF ? value >> 3 : value;
        }
        int letter = next();
        int character = switch (letter) {
            case 'a' -> 7;
            case 'b' -> '\b';
            case 'B' -> '\\';
            case 'c' -> peek() == END ? END : next() & 0x1F;
            case 'e' -> 0x1B;
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0B;
            case 'u' -> digits(16, 4, 4);
            case 'U' -> digits(16, 8, 8);
            case 'x' -> digits(16, 1, 255);
            default -> letter < 128 && Character.isLetter(letter) ? END : letter;
        };
        if (character < 0 || character == Integer.MAX_VALUE) {
            throw invalidEscape();
        }
        return character;
    }
}
