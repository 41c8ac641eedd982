package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads an interval in PostgreSQL's or SQL's syntax. It goes from right to left, so that a unit is known before its
 * number. Confined to one thread.
 */
final class IntervalParser {
    /** PostgreSQL's limit on the characters of the tokens. */
    private static final int CAPACITY = 256;

    private final DateTimeInput input;
    private final IntervalFields fields;
    private final List<DateTimeToken> tokens;
    private final IntervalSum sum = new IntervalSum();
    private final Set<DateTimeUnit> given = EnumSet.noneOf(DateTimeUnit.class);

    /** In the SQL standard, a leading minus applies to all fields unless another one has a sign. */
    private final boolean isAllNegative;

    /** The unit of the next number; null directly before {@code ago}. */
    private @Nullable DateTimeUnit unit;

    private boolean isAgo;

    private IntervalParser(DateTimeInput input, IntervalFields fields, IntervalStyle style) {
        this.input = input;
        this.fields = fields;
        tokens = DateTimeToken.split(input, CAPACITY);
        unit = fields.last;
        isAllNegative = style == IntervalStyle.SQL_STANDARD
                && !tokens.isEmpty()
                && tokens.getFirst().text().startsWith("-")
                && tokens.stream()
                        .skip(1)
                        .noneMatch(token ->
                                token.text().startsWith("-") || token.text().startsWith("+"));
    }

    /** Parses any form of interval input. The fields guide the reading, but do not truncate the result. */
    static IntervalValue parse(String text, IntervalFields fields, IntervalStyle style) {
        var input = new DateTimeInput("interval", text);
        try {
            return text.startsWith("P")
                    ? IsoIntervalParser.parse(input)
                    : new IntervalParser(input, fields, style).read();
        } catch (ArithmeticException _) {
            throw input.fieldOverflow();
        }
    }

    private IntervalValue read() {
        for (DateTimeToken token : tokens.reversed()) {
            String text = token.text();
            switch (token.shape()) {
                case WORD -> word(text);
                case CLOCK -> clock(text, isAllNegative);
                case SIGNED -> signed(text);
                case NUMBER, COMPOUND -> quantity(text);
            }
        }
        if (given.isEmpty()) {
            throw input.malformed();
        }
        if (isAgo) {
            sum.negate();
        }
        return sum.toInterval();
    }

    private void word(String text) {
        if (text.equals("ago")) {
            isAgo = true;
            unit = null;
        } else {
            unit = DateTimeUnit.unit(text).orElseThrow(input::malformed);
        }
    }

    private void signed(String text) {
        if (!text.contains(":")) {
            quantity(text);
            return;
        }
        try {
            clock(text.substring(1), text.startsWith("-"));
        } catch (SqlException | ArithmeticException _) {
            // PostgreSQL then reads the token as a number, which fails at the colon if not before.
            quantity(text);
        }
    }

    private void clock(String text, boolean isNegative) {
        sum.setTime(new FieldScanner(text, input).clock(fields == IntervalFields.MINUTE_TO_SECOND), isNegative);
        claim(DateTimeUnit.HOUR);
        claim(DateTimeUnit.MINUTE);
        claimSecondsAndFraction();
        unit = DateTimeUnit.DAY;
    }

    private void quantity(String text) {
        var scanner = new FieldScanner(text, input);
        int sign = text.startsWith("-") ? -1 : 1;
        long whole = scanner.int8();
        double fraction = 0;
        if (scanner.accept('-')) {
            int months = scanner.int4();
            if (months < 0 || months >= 12) {
                throw input.fieldOverflow();
            }
            scanner.expectEnd();
            whole = Math.addExact(Math.multiplyExact(whole, 12), (long) sign * months);
            unit = DateTimeUnit.MONTH;
        } else {
            fraction = sign * scanner.fraction();
        }
        int flip = isAllNegative && sign > 0 ? -1 : 1;
        if (unit == null || !sum.add(unit, flip * whole, flip * fraction)) {
            throw input.malformed();
        }
        if (unit == DateTimeUnit.SECOND && fraction != 0) {
            claimSecondsAndFraction();
        } else {
            claim(unit);
        }
        if (unit == DateTimeUnit.HOUR) {
            unit = DateTimeUnit.DAY;
        }
    }

    private void claimSecondsAndFraction() {
        claim(DateTimeUnit.SECOND);
        claim(DateTimeUnit.MILLISECOND);
        claim(DateTimeUnit.MICROSECOND);
    }

    private void claim(DateTimeUnit claimed) {
        if (!given.add(claimed)) {
            throw input.malformed();
        }
    }
}
