package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import java.util.function.IntPredicate;

/** A cursor over a piece of date, time or interval input, which reads its numbers. Confined to one thread. */
public final class FieldScanner {
    /** The hours of the largest offset that input may have. */
    public static final int MAX_OFFSET_HOURS = 15;

    private final String text;
    private final DateTimeInput input;
    private int position;

    /** A time of day or a duration. The hours are not limited, and the seconds may be 60. */
    record Clock(long hours, int minutes, int seconds, long micros) {}

    public FieldScanner(String text, DateTimeInput input) {
        this.text = text;
        this.input = input;
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    public static boolean isLetterOrDigit(int c) {
        return isLetter(c) || isDigit(c);
    }

    public static boolean isSpace(int c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    public int position() {
        return position;
    }

    public boolean atEnd() {
        return position == text.length();
    }

    /** Returns the next character, or 0 at the end. */
    public char peek() {
        return atEnd() ? 0 : text.charAt(position);
    }

    public boolean accept(char c) {
        boolean matches = !atEnd() && peek() == c;
        position += matches ? 1 : 0;
        return matches;
    }

    /** Consumes an ASCII word if it comes next in any case. */
    public boolean acceptIgnoringCase(String word) {
        boolean matches = text.regionMatches(/* ignoreCase= */ true, position, word, 0, word.length())
                && text.substring(position, position + word.length()).chars().allMatch(c -> c < 0x80);
        position += matches ? word.length() : 0;
        return matches;
    }

    /** Skips one code point, unless the text has ended. */
    public void skipOne() {
        position = atEnd() ? position : text.offsetByCodePoints(position, 1);
    }

    /** Skips matching characters, and returns their number. */
    public int skip(IntPredicate matches) {
        int start = position;
        while (!atEnd() && matches.test(text.charAt(position))) {
            position++;
        }
        return position - start;
    }

    String take(IntPredicate matches) {
        int start = position;
        skip(matches);
        return since(start);
    }

    String since(int start) {
        return text.substring(start, position);
    }

    void expectEnd() {
        if (!atEnd()) {
            throw input.malformed();
        }
    }

    /** Reads an optionally signed integer. Without digits, it returns 0 and consumes nothing. */
    long int8() {
        return int8(text.length());
    }

    private long int8(int maxLength) {
        int limit = (int) Math.min((long) position + maxLength, text.length());
        int firstDigit = peek() == '-' || peek() == '+' ? position + 1 : position;
        int end = firstDigit;
        while (end < limit && isDigit(text.charAt(end))) {
            end++;
        }
        if (end == firstDigit) {
            return 0;
        }
        try {
            long value = Long.parseLong(text, position, end, 10);
            position = end;
            return value;
        } catch (NumberFormatException _) {
            throw input.fieldOverflow();
        }
    }

    /** Like {@link #int8()}, for 32 bits. */
    public int int4() {
        return int4(text.length());
    }

    /** Like {@link #int4()}, within a number of characters. */
    public int int4(int maxLength) {
        long value = int8(maxLength);
        if (value != (int) value) {
            throw input.fieldOverflow();
        }
        return (int) value;
    }

    /** Reads the rest, which must be empty or a period and digits, as a fraction. */
    double fraction() {
        String digits = accept('.') ? take(FieldScanner::isDigit) : "";
        expectEnd();
        return digits.isEmpty() ? 0 : Double.parseDouble("." + digits);
    }

    /** Reads the rest as the {@link #fraction} of a second. */
    long fractionMicros() {
        return (long) Math.rint(fraction() * Micros.SECOND);
    }

    /**
     * Reads the rest as {@code h:m}, {@code h:m:s[.f]} or {@code m:s.f}.
     *
     * @param prefersMinutes whether two integers are minutes and seconds
     */
    Clock clock(boolean prefersMinutes) {
        long first = int8();
        if (!accept(':')) {
            throw input.malformed();
        }
        int second = int4();
        Clock clock;
        if (accept(':')) {
            clock = new Clock(first, second, int4(), fractionMicros());
        } else if (atEnd() && !prefersMinutes) {
            clock = new Clock(first, second, 0, 0);
        } else {
            clock = new Clock(0, Math.clamp(first, -1, 60), second, fractionMicros());
        }
        if (clock.minutes < 0 || clock.minutes > 59 || clock.seconds < 0 || clock.seconds > 60) {
            throw input.fieldOverflow();
        }
        return clock;
    }

    /** Reads the rest as a sign and {@code h}, {@code hhmm}, {@code h:m} or {@code h:m:s}. */
    int offsetSeconds() {
        int start = position;
        boolean isNegative = accept('-');
        if (!isNegative && !accept('+')) {
            throw input.malformed();
        }
        int hours = offsetPart();
        int minutes = 0;
        int seconds = 0;
        if (accept(':')) {
            minutes = offsetPart();
            seconds = accept(':') ? offsetPart() : 0;
        } else if (atEnd() && position - start > 3) {
            minutes = hours % 100;
            hours /= 100;
        }
        if (hours > MAX_OFFSET_HOURS || minutes > 59 || seconds > 59) {
            throw input.offsetOverflow();
        }
        expectEnd();
        return (isNegative ? -1 : 1) * ((hours * 60 + minutes) * 60 + seconds);
    }

    private int offsetPart() {
        try {
            int value = int4();
            if (value >= 0) {
                return value;
            }
        } catch (SqlException _) {
            // Too many digits are reported like a negative number.
        }
        throw input.offsetOverflow();
    }
}
