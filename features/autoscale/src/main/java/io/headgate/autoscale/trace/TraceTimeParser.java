package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceHints.DateOrder;
import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the timestamps of a load trace, in the forms that docs/reference/trace-format.md lists. A time without a zone
 * is returned as if it were UTC. The accessors describe the last time that was parsed. Confined to its owner.
 */
final class TraceTimeParser {
    static final String EXPECTED = "2014-02-14 14:30:00, or seconds since 1970";

    /** The result for text that is not a time. */
    static final long NONE = Long.MIN_VALUE;

    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    /** Spreadsheets count days from the end of 1899. These are the first days of 1970, 2000 and 2100. */
    private static final long SERIAL_1970 = 25_569;

    private static final long SERIAL_2000 = 36_526;
    private static final long SERIAL_2100 = 73_051;

    private static final long FIRST_UNIX_SECOND = 100_000_000;

    private static final Pattern WEEKDAY = Pattern.compile("(?i)(mon|tue|wed|thu|fri|sat|sun)[a-z]*");
    private static final Pattern ORDINAL = Pattern.compile("(?i)|st|nd|rd|th");

    /** Hours east of UTC. Abbreviations with several common meanings, such as CST and IST, are left out. */
    private static final Map<String, Integer> ZONES = Map.ofEntries(
            Map.entry("UTC", 0),
            Map.entry("GMT", 0),
            Map.entry("CET", 1),
            Map.entry("CEST", 2),
            Map.entry("EET", 2),
            Map.entry("EEST", 3),
            Map.entry("EST", -5),
            Map.entry("EDT", -4),
            Map.entry("PST", -8),
            Map.entry("PDT", -7));

    /** The notation of a time. */
    enum Form {
        /** Seconds or their fractions since 1970, or a compact date in the same range. */
        EPOCH,
        /**
         * A spreadsheet's day number or formatted number, any other compact date, or Unix time before September 2001.
         * Loads are often in this range too.
         */
        SMALL_NUMBER,
        DATE,
        DATE_AND_TIME
    }

    private final @Nullable DateOrder order;
    private final @Nullable TimeFormat format;

    private char[] text = {};
    private int at;
    private int end;

    private Form form = Form.EPOCH;
    private boolean hasZone;
    private boolean needsOrder;

    /** The whole part of a time that is a long number, or else {@link #NONE}; and its two meanings. */
    private long number = NONE;

    private long unixMillis;
    private long compactMillis;

    /** The last valid date, which most rows share. */
    private int dateKey = -1;

    private long dateMillis;

    /** Creates a parser that accepts a number in either format, and prefers the compact date. */
    TraceTimeParser(@Nullable DateOrder order) {
        this(order, /* format= */ null);
    }

    /** @param order null to accept a date that is valid in any order; its value is then meaningless */
    TraceTimeParser(@Nullable DateOrder order, @Nullable TimeFormat format) {
        this.order = order;
        this.format = format;
    }

    Form form() {
        return form;
    }

    boolean hasZone() {
        return hasZone;
    }

    /** Whether the meaning of the date depends on the order of its fields. */
    boolean needsOrder() {
        return needsOrder;
    }

    /** Whether the text was a long number, valid or not, whose meaning depends on the format of its column. */
    boolean needsFormat() {
        return number != NONE;
    }

    /** Whether it was a compact date without a time of day. */
    boolean isCompactDay() {
        return needsFormat() && compactMillis != NONE && number < FIRST_UNIX_SECOND;
    }

    /** Both meanings of such a number. Only for a parser without a format. */
    TimeFormatDetector.Readings readings() {
        return new TimeFormatDetector.Readings(number, unixMillis, compactMillis);
    }

    /** The date as it is written, in days since 1970. */
    long day() {
        return dateMillis / DAY;
    }

    /** Milliseconds since 1970, or {@link #NONE}. */
    long parse(CsvReader row, int cell) {
        start(row, cell);
        return parseAnyNotation();
    }

    /** Like {@link #parse(CsvReader, int)}, for the text of a JSON value. */
    long parse(String value) {
        start(value);
        return parseAnyNotation();
    }

    private long parseAnyNotation() {
        int start = at;
        long millis = parseTime();
        SpreadsheetNumber formatted =
                millis == NONE ? SpreadsheetNumber.of(new String(text, start, end - start)) : null;
        if (formatted == null || formatted.isRounded()) {
            return millis;
        }
        start(formatted.digits());
        millis = parseTime();
        form = Form.SMALL_NUMBER;
        return millis;
    }

    private long parseTime() {
        needsOrder = false;
        number = NONE;
        int start = at;
        int first = number(1, 4);
        if (at - start == 8 && end - at > 2 && "Tt_ -".indexOf(text[at]) >= 0) {
            at = start;
            return compactDateAndTime();
        }
        if (at - start > 4) {
            at = start;
            return count();
        }
        if (!(at == start ? dateStartingWithWord() : date(first, at - start))) {
            return NONE;
        }
        form = at == end ? Form.DATE : Form.DATE_AND_TIME;
        if (at == end) {
            return dateMillis;
        }
        long millis = skipAny(" Tt,@:") ? timeOfDay(/* allowsDots= */ true) : NONE;
        return millis == NONE ? NONE : dateMillis + millis;
    }

    /** Milliseconds since midnight, less the offset if the cell has one; or {@link #NONE}. */
    long parseTimeOfDay(CsvReader row, int cell) {
        start(row, cell);
        return timeOfDay(/* allowsDots= */ false);
    }

    private void start(String value) {
        text = value.toCharArray();
        at = 0;
        end = text.length;
        hasZone = false;
    }

    private void start(CsvReader row, int cell) {
        text = row.text();
        at = row.start(cell);
        end = row.end(cell);
        hasZone = false;
    }

    /** {@code Jan 31, 2024}, or any date after a weekday. */
    private boolean dateStartingWithWord() {
        String word = word();
        if (WEEKDAY.matcher(word).matches()) {
            skipAny(" ,.");
            int start = at;
            int first = number(1, 4);
            if (at > start) {
                return date(first, at - start);
            }
            word = word();
        }
        int month = MonthNames.month(word);
        skipAny(" .-/");
        int day = number(1, 2);
        return ORDINAL.matcher(word()).matches() && skipAny(" ,-/") && setDate(year(), month, day);
    }

    /** The rest of a date whose first number has been read. */
    private boolean date(int first, int digits) {
        if (digits == 3 || digits > 4) {
            return false;
        }
        if ((is('-') || is('/') || is('.')) && isDigit(at + 1)) {
            return numericDate(first, digits);
        }
        if (!ORDINAL.matcher(word()).matches() || !skipAny(" .-/")) {
            return false;
        }
        int month = MonthNames.month(word());
        skipAny(" .,-/");
        return digits == 4 ? setDate(first, month, number(1, 2)) : setDate(year(), month, first);
    }

    private boolean numericDate(int first, int digits) {
        char separator = text[at++];
        int second = number(1, 2);
        if (!skip(separator)) {
            return false;
        }
        if (digits == 4) {
            return setDate(first, second, number(1, 2));
        }
        int start = at;
        int year = year();
        boolean isShortYear = at - start == 2;
        if (order == null && separator == '.' && !isShortYear) {
            return setDate(year, second, first);
        }
        needsOrder = true;
        return (allows(DateOrder.DMY) && setDate(year, second, first))
                || (allows(DateOrder.MDY) && setDate(year, first, second))
                || (allows(DateOrder.YMD)
                        && isShortYear
                        && digits == 2
                        && setDate(fullYear(first), second, year % 100));
    }

    private boolean allows(DateOrder candidate) {
        return order == null || order == candidate;
    }

    /** Two or four digits; -1 for anything else. */
    private int year() {
        int start = at;
        int year = number(2, 4);
        return at - start == 2 ? fullYear(year) : at - start == 4 ? year : -1;
    }

    private static int fullYear(int twoDigits) {
        return twoDigits + (twoDigits < 70 ? 2000 : 1900);
    }

    private boolean setDate(int year, int month, int day) {
        if (year < 0 || month < 1 || month > 12 || day < 1) {
            return false;
        }
        int key = 10_000 * year + 100 * month + day;
        if (key != dateKey) {
            if (day > Month.of(month).length(Year.isLeap(year))) {
                return false;
            }
            dateMillis = LocalDate.of(year, month, day).toEpochDay() * DAY;
            dateKey = key;
        }
        return true;
    }

    /** @param allowsDots whether {@code 14.30} is a time, which without a date it is not */
    private long timeOfDay(boolean allowsDots) {
        int hour = number(1, 2);
        char separator = allowsDots && is('.') ? '.' : ':';
        int minute = skip(separator) ? number(2, 2) : -1;
        int second = 0;
        int millis = 0;
        if (skip(separator)) {
            second = number(2, 2);
            millis = skip('.') || skip(',') ? millis() : 0;
        }
        if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60 || millis < 0) {
            return NONE;
        }
        // A leap second counts as the second before it.
        long withinHour = minute * MINUTE + Math.min(second, 59) * SECOND + millis;
        if (at == end || (end - at == 1 && (is('Z') || is('z')))) {
            hasZone = at < end;
            return hour * HOUR + withinHour;
        }
        hour = withAmOrPm(hour);
        long offset = offset();
        return hour < 0 || offset == NONE ? NONE : hour * HOUR + withinHour - offset;
    }

    /** The hour on a 24-hour clock, or -1. */
    private int withAmOrPm(int hour) {
        skipAny(" \u00A0\u202F");
        int start = at;
        boolean isPm = skip('P') || skip('p');
        if (isPm || skip('A') || skip('a')) {
            skip('.');
            if (skip('M') || skip('m')) {
                skipAny(". ");
                return hour > 12 ? -1 : hour % 12 + (isPm ? 12 : 0);
            }
        }
        at = start;
        return hour;
    }

    /** Milliseconds east of UTC, or {@link #NONE} if the rest of the cell is not a zone. */
    private long offset() {
        hasZone = at < end;
        String name = word();
        Integer hours = name.isEmpty() || name.equalsIgnoreCase("Z") ? Integer.valueOf(0) : ZONES.get(name);
        if (hours == null || at == end) {
            return hours == null ? NONE : hours * HOUR;
        }
        int sign = skip('-') ? -1 : skip('+') ? 1 : 0;
        int start = at;
        int digits = number(1, 4);
        int hour = at - start > 2 ? digits / 100 : digits;
        int minute = at - start > 2 ? digits % 100 : skip(':') ? number(2, 2) : 0;
        // Go and JavaScript add the name of the zone after its offset.
        boolean isComplete = at == end || (is(' ') && !isDigit(at + 1));
        return sign == 0 || hours != 0 || digits < 0 || hour > 18 || minute < 0 || minute > 59 || !isComplete
                ? NONE
                : sign * (hour * HOUR + minute * MINUTE);
    }

    /** The digits of a fraction as thousandths; -1 if there are none. */
    private int millis() {
        int start = at;
        int millis = 0;
        for (; isDigit(at); at++) {
            millis = at - start < 3 ? 10 * millis + text[at] - '0' : millis;
        }
        for (int digits = at - start; digits < 3; digits++) {
            millis *= 10;
        }
        return at == start ? -1 : millis;
    }

    /** A time that is a number. */
    private long count() {
        int start = at;
        long whole = 0;
        for (int digits = 0; isDigit(at) && digits < 19; digits++) {
            whole = 10 * whole + text[at++] - '0';
        }
        int digits = at - start;
        if (digits == 14 && at < end && !is('.') && !is(',')) {
            return withZone(compact(whole, digits, 0));
        }
        boolean hasFraction = (skip('.') || skip(',')) && at < end;
        if (whole >= SERIAL_2000 && whole < SERIAL_2100) {
            return serial(whole, hasFraction);
        }
        int fraction = hasFraction ? millis() : 0;
        if (at != end || whole < 0 || digits < 8) {
            return NONE;
        }
        number = whole;
        unixMillis = unix(whole, fraction);
        compactMillis = format == TimeFormat.UNIX ? NONE : compact(whole, digits, fraction);
        hasZone = format == TimeFormat.UNIX || (format == null && compactMillis == NONE);
        form = unixMillis >= 1_000_000_000 * SECOND ? Form.EPOCH : Form.SMALL_NUMBER;
        return hasZone ? unixMillis : compactMillis;
    }

    /** Unix time is accepted from 1973 to 2128, so its magnitude determines its unit. */
    private static long unix(long whole, int fractionMillis) {
        for (long perSecond = 1; perSecond <= 1_000_000_000; perSecond *= 1_000) {
            if (whole >= FIRST_UNIX_SECOND * perSecond && whole / perSecond < 5_000_000_000L) {
                return perSecond == 1 ? whole * SECOND + fractionMillis : whole / (perSecond / SECOND);
            }
        }
        return NONE;
    }

    /** {@code yyyyMMdd}, then optionally {@code HH}, {@code mm}, {@code ss} and {@code SSS}; from 1970 to 2099. */
    private long compact(long whole, int digits, int fractionMillis) {
        long full = switch (digits) {
            case 8 -> whole * 1_000_000_000;
            case 10 -> whole * 10_000_000;
            case 12 -> whole * 100_000;
            case 14 -> whole * 1_000 + fractionMillis;
            case 17 -> whole;
            default -> 0;
        };
        int date = (int) (full / 1_000_000_000);
        long hour = full / 10_000_000 % 100;
        long minute = full / 100_000 % 100;
        long millis = full % 100_000;
        boolean isValid = (digits == 14 || fractionMillis == 0) && hour < 24 && minute < 60 && millis < MINUTE;
        return isValid
                        && date >= 1970_00_00
                        && date < 2100_00_00
                        && setDate(date / 10_000, date / 100 % 100, date % 100)
                ? dateMillis + hour * HOUR + minute * MINUTE + millis
                : NONE;
    }

    /** {@code 20260115T1430}, {@code 20260115_143000.250} or {@code 20260115 14:30}, with an optional zone. */
    private long compactDateAndTime() {
        long whole = number(8, 8);
        int start = ++at;
        if (number(1, 2) >= 0 && is(':')) {
            at = start;
            long day = compact(whole, 8, 0);
            long millis = timeOfDay(/* allowsDots= */ false);
            form = Form.DATE_AND_TIME;
            return day == NONE || millis == NONE ? NONE : day + millis;
        }
        for (at = start; isDigit(at) && at - start < 9; at++) {
            whole = 10 * whole + text[at] - '0';
        }
        int digits = 8 + at - start;
        int fraction = digits == 14 && (skip('.') || skip(',') || skip('_')) ? millis() : 0;
        return digits == 8 || fraction < 0 ? NONE : withZone(compact(whole, digits, fraction));
    }

    /** Applies the zone that follows a compact time, if there is one. */
    private long withZone(long millis) {
        skipAny(" ");
        long offset = offset();
        form = Form.DATE_AND_TIME;
        return millis == NONE || offset == NONE ? NONE : millis - offset;
    }

    /** Rounded to seconds, because a fraction of a day is rarely exact. */
    private long serial(long days, boolean hasFraction) {
        double seconds = 0;
        for (double weight = 8_640; hasFraction && isDigit(at); weight /= 10) {
            seconds += weight * (text[at++] - '0');
        }
        form = Form.SMALL_NUMBER;
        return at == end ? (days - SERIAL_1970) * DAY + Math.round(seconds) * SECOND : NONE;
    }

    private boolean is(char c) {
        return at < end && text[at] == c;
    }

    private boolean isDigit(int index) {
        return index < end && text[index] >= '0' && text[index] <= '9';
    }

    private boolean skip(char c) {
        boolean isThere = is(c);
        at += isThere ? 1 : 0;
        return isThere;
    }

    /** Skips a run of these characters; false if there is none. */
    private boolean skipAny(String characters) {
        int start = at;
        while (at < end && !isDigit(at) && characters.indexOf(text[at]) >= 0) {
            at++;
        }
        return at > start;
    }

    private String word() {
        int start = at;
        while (at < end && Character.isLetter(text[at])) {
            at++;
        }
        return at == start ? "" : new String(text, start, at - start);
    }

    /** Reads a run of digits; -1 if it is shorter or longer than allowed. */
    private int number(int least, int most) {
        int start = at;
        int number = 0;
        for (; isDigit(at); at++) {
            number = at - start < most ? 10 * number + text[at] - '0' : number;
        }
        return at - start < least || at - start > most ? -1 : number;
    }
}
