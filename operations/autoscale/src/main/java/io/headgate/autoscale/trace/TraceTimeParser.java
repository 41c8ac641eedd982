package io.headgate.autoscale.trace;

import java.time.DateTimeException;
import java.time.LocalDate;

/**
 * Parses the timestamps of a load trace: ISO 8601 with a space or a T, with optional seconds and zone (default: UTC),
 * {@code 14.02.2014 14:30}, or Unix time in seconds, milliseconds, microseconds or nanoseconds, distinguished by
 * magnitude. {@code 02/03/2014} is ambiguous and is rejected. Confined to its owner, because it caches the last date,
 * which most rows share.
 */
final class TraceTimeParser {
    static final String EXPECTED = "2014-02-14 14:30:00, or seconds since 1970";

    /** What is no time. */
    static final long NONE = Long.MIN_VALUE;

    private static final long SECOND = 1_000;
    private static final long DAY = 86_400 * SECOND;

    private char[] text = {};
    private int at;
    private int end;

    private int dateKey = -1;
    private long dateMillis;

    /** Milliseconds since 1970, or {@link #NONE}. */
    long parse(char[] from, int start, int stop) {
        text = from;
        at = start;
        end = stop;
        int first = number(1, 19);
        if (first < 0 && at == start) {
            return NONE;
        }
        int digits = at - start;
        if (digits == 4 && (is('-') || is('/'))) {
            return date(first, /* isYearFirst= */ true);
        }
        if (digits <= 2 && is('.')) {
            return date(first, /* isYearFirst= */ false);
        }
        at = start;
        return epoch();
    }

    private long date(int first, boolean isYearFirst) {
        char separator = text[at++];
        int month = number(1, 2);
        if (!is(separator)) {
            return NONE;
        }
        at++;
        int last = isYearFirst ? number(1, 2) : number(4, 4);
        int year = isYearFirst ? first : last;
        int day = isYearFirst ? last : first;
        if (year < 0 || month < 0 || day < 0) {
            return NONE;
        }
        int key = (year << 9) + (month << 5) + day;
        if (key != dateKey) {
            try {
                dateMillis = LocalDate.of(year, month, day).toEpochDay() * DAY;
            } catch (DateTimeException _) {
                return NONE;
            }
            dateKey = key;
        }
        if (at == end) {
            return dateMillis;
        }
        return is(' ') || is('T') || is('t') ? timeOfDay() : NONE;
    }

    private long timeOfDay() {
        at++;
        int hour = number(1, 2);
        if (!is(':')) {
            return NONE;
        }
        at++;
        int minute = number(2, 2);
        int second = 0;
        int millis = 0;
        if (is(':')) {
            at++;
            second = number(2, 2);
            if (is('.') || is(',')) {
                at++;
                millis = millis();
            }
        }
        // A leap second is the one before it.
        if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60 || millis < 0) {
            return NONE;
        }
        long offset = offsetMinutes();
        return offset == NONE
                ? NONE
                : dateMillis + ((hour * 60L + minute - offset) * 60 + Math.min(second, 59)) * SECOND + millis;
    }

    private int millis() {
        int start = at;
        int millis = 0;
        while (at < end && text[at] >= '0' && text[at] <= '9') {
            millis = at - start < 3 ? 10 * millis + text[at] - '0' : millis;
            at++;
        }
        for (int digits = at - start; digits < 3; digits++) {
            millis *= 10;
        }
        return at == start ? -1 : millis;
    }

    /** East of UTC; {@link #NONE} if something else follows. */
    private long offsetMinutes() {
        while (is(' ')) {
            at++;
        }
        if (at == end || (end - at == 1 && (is('Z') || is('z')))) {
            return 0;
        }
        String rest = new String(text, at, end - at);
        if (rest.equals("UTC") || rest.equals("GMT")) {
            return 0;
        }
        if (!rest.matches("[+-][0-9]{2}(:?[0-9]{2})?")) {
            return NONE;
        }
        int hours = Integer.parseInt(rest.substring(1, 3));
        int minutes = rest.length() > 3 ? Integer.parseInt(rest.substring(rest.length() - 2)) : 0;
        return (rest.charAt(0) == '-' ? -1 : 1) * (60L * hours + minutes);
    }

    /** Numbers that are times since 2001 and until 2128; others are something else. */
    private long epoch() {
        long whole = 0;
        int digits = 0;
        while (at < end && text[at] >= '0' && text[at] <= '9' && digits < 19) {
            whole = 10 * whole + text[at++] - '0';
            digits++;
        }
        int fraction = 0;
        if (is('.') || is(',')) {
            at++;
            fraction = at == end ? 0 : millis();
        }
        if (at != end || whole < 0) {
            return NONE;
        }
        for (long perSecond = 1; perSecond <= 1_000_000_000; perSecond *= 1_000) {
            if (whole >= 1_000_000_000 * perSecond && whole / perSecond < 5_000_000_000L) {
                return perSecond == 1 ? whole * SECOND + fraction : whole / (perSecond / SECOND);
            }
        }
        return NONE;
    }

    private boolean is(char c) {
        return at < end && text[at] == c;
    }

    /** So many digits; -1 if there are fewer or more. */
    private int number(int least, int most) {
        int start = at;
        int number = 0;
        while (at < end && text[at] >= '0' && text[at] <= '9') {
            number = at - start < 9 ? 10 * number + text[at] - '0' : number;
            at++;
        }
        return at - start < least || at - start > most ? -1 : number;
    }
}
