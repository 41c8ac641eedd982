package io.headgate.sql.value.datetime;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A piece of date, time or interval input, in lower case and classified by its shape alone. */
record DateTimeToken(Shape shape, String text) {
    /** PostgreSQL's limit, which also bounds the work for one value. */
    private static final int MAX_TOKENS = 25;

    enum Shape {
        /** Digits with at most one period: {@code 19990108}, {@code 1.5}. */
        NUMBER,
        /** Digits with a colon: {@code 04:05:06.789}. */
        CLOCK,
        /** Parts that punctuation joins: {@code 1999-01-08}, {@code jan-08-99}, {@code europe/paris}. */
        COMPOUND,
        /** A sign and digits: {@code -08:00}. */
        SIGNED,
        /** Letters, possibly after a sign: {@code pst}, {@code -infinity}. */
        WORD
    }

    /**
     * Splits input into tokens.
     *
     * @param capacity the limit on the characters of all tokens, counting one more for each token
     */
    static List<DateTimeToken> split(DateTimeInput input, int capacity) {
        var scanner = new FieldScanner(input.text(), input);
        var tokens = new ArrayList<DateTimeToken>();
        int used = 0;
        while (true) {
            scanner.skip(DateTimeToken::isIgnored);
            if (scanner.atEnd()) {
                return tokens;
            }
            DateTimeToken token = next(scanner, input);
            used += token.text.length() + 1;
            if (tokens.size() == MAX_TOKENS || used > capacity) {
                throw input.malformed();
            }
            tokens.add(token);
        }
    }

    private static boolean isIgnored(int c) {
        boolean isPunctuation = c > ' ' && c < 0x7F && !FieldScanner.isLetterOrDigit(c);
        return FieldScanner.isSpace(c) || (isPunctuation && c != '.' && c != '+' && c != '-');
    }

    private static DateTimeToken next(FieldScanner scanner, DateTimeInput input) {
        int start = scanner.position();
        char first = scanner.peek();
        Shape shape;
        if (scanner.accept('+') || scanner.accept('-')) {
            return afterSign(first, scanner, input);
        } else if (scanner.accept('.')) {
            scanner.skip(FieldScanner::isDigit);
            shape = Shape.NUMBER;
        } else if (FieldScanner.isDigit(first)) {
            shape = fromDigit(scanner);
        } else if (FieldScanner.isLetter(first)) {
            shape = fromLetter(scanner);
        } else {
            throw input.malformed();
        }
        return new DateTimeToken(shape, scanner.since(start).toLowerCase(Locale.ROOT));
    }

    private static DateTimeToken afterSign(char sign, FieldScanner scanner, DateTimeInput input) {
        scanner.skip(FieldScanner::isSpace);
        if (FieldScanner.isDigit(scanner.peek())) {
            return new DateTimeToken(Shape.SIGNED, sign + scanner.take(c -> FieldScanner.isDigit(c) || isIn(":.-", c)));
        }
        if (FieldScanner.isLetter(scanner.peek())) {
            return new DateTimeToken(
                    Shape.WORD, sign + scanner.take(FieldScanner::isLetter).toLowerCase(Locale.ROOT));
        }
        throw input.malformed();
    }

    private static Shape fromDigit(FieldScanner scanner) {
        scanner.skip(FieldScanner::isDigit);
        char delimiter = scanner.peek();
        if (delimiter == ':') {
            scanner.skip(c -> FieldScanner.isDigit(c) || c == ':' || c == '.');
            return Shape.CLOCK;
        }
        if (!isIn("-/.", delimiter)) {
            return Shape.NUMBER;
        }
        scanner.accept(delimiter);
        if (!FieldScanner.isDigit(scanner.peek())) {
            scanner.skip(c -> FieldScanner.isLetterOrDigit(c) || c == delimiter);
            return Shape.COMPOUND;
        }
        scanner.skip(FieldScanner::isDigit);
        if (scanner.peek() != delimiter) {
            return delimiter == '.' ? Shape.NUMBER : Shape.COMPOUND;
        }
        scanner.skip(c -> FieldScanner.isDigit(c) || c == delimiter);
        return Shape.COMPOUND;
    }

    private static Shape fromLetter(FieldScanner scanner) {
        String word = scanner.take(FieldScanner::isLetter).toLowerCase(Locale.ROOT);
        char next = scanner.peek();
        // A keyword may touch a number, as in j2451187; any other word starts a zone, as in est5edt.
        boolean startsZone = (next == '+' || FieldScanner.isDigit(next)) && DateTimeKeyword.of(word) == null;
        if (!startsZone && !isIn("-/.", next)) {
            return Shape.WORD;
        }
        scanner.skip(c -> FieldScanner.isLetterOrDigit(c) || isIn("+-/_.:", c));
        return Shape.COMPOUND;
    }

    private static boolean isIn(String characters, int c) {
        return characters.indexOf(c) >= 0;
    }
}
