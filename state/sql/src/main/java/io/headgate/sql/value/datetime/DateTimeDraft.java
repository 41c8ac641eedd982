package io.headgate.sql.value.datetime;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The parts of a date and time that input has given so far. Which parts are present decides what a bare number means,
 * and no part may be given twice. Confined to one thread.
 */
final class DateTimeDraft {
    enum Part {
        YEAR,
        MONTH,
        DAY,
        HOUR,
        MINUTE,
        SECOND,
        ZONE,
        DAYLIGHT,
        MERIDIEM,
        ERA,
        WEEKDAY,
        SPECIAL_VALUE
    }

    private static final Set<Part> DATE = Set.of(Part.YEAR, Part.MONTH, Part.DAY);
    private static final Set<Part> TIME = Set.of(Part.HOUR, Part.MINUTE, Part.SECOND);

    private final DateTimeInput input;
    private final DateStyle.Order order;
    private final Set<Part> present = EnumSet.noneOf(Part.class);

    private int year;
    private int month;
    private int day;
    private boolean isDayOfYear;
    private boolean isShortYear;
    private boolean isAstronomicalYear;
    private boolean isBeforeChrist;
    private boolean hasMonthName;

    private long hour;
    private int minute;
    private int second;
    private long micros;
    private boolean isAfternoon;

    DateTimeDraft(DateTimeInput input, DateStyle.Order order) {
        this.input = input;
        this.order = order;
    }

    boolean has(Part part) {
        return present.contains(part);
    }

    boolean hasDate() {
        return has(Part.YEAR) && has(Part.MONTH) && has(Part.DAY);
    }

    boolean hasAnyOfDate() {
        return !Collections.disjoint(present, DATE);
    }

    boolean hasTime() {
        return has(Part.HOUR) && has(Part.MINUTE) && has(Part.SECOND);
    }

    boolean hasAnyOfTime() {
        return !Collections.disjoint(present, TIME);
    }

    void claim(Part part) {
        if (!present.add(part)) {
            throw input.malformed();
        }
    }

    /** Sets one part. */
    void set(Part part, int value) {
        claim(part);
        switch (part) {
            case YEAR -> year = value;
            case MONTH -> month = value;
            case DAY -> day = value;
            case HOUR -> hour = value;
            case MINUTE -> minute = value;
            case SECOND -> second = value;
            default -> throw new IllegalArgumentException(part + " has no number");
        }
    }

    void setFraction(long micros) {
        this.micros = micros;
    }

    void setDate(long days) {
        LocalDate date = JavaTime.toLocalDate(days);
        set(Part.YEAR, date.getYear());
        set(Part.MONTH, date.getMonthValue());
        set(Part.DAY, date.getDayOfMonth());
    }

    void setJulianDay(int julianDay) {
        setDate((long) julianDay - Dates.JULIAN_EPOCH);
        isAstronomicalYear = true;
    }

    void setTime(FieldScanner.Clock clock) {
        claim(Part.HOUR);
        hour = clock.hours();
        set(Part.MINUTE, clock.minutes());
        set(Part.SECOND, clock.seconds());
        micros = clock.micros();
    }

    void setTime(long time) {
        setTime(new FieldScanner.Clock(
                time / Micros.HOUR,
                (int) (time / Micros.MINUTE % 60),
                (int) (time / Micros.SECOND % 60),
                time % Micros.SECOND));
    }

    void setMeridiem(boolean isAfternoon) {
        claim(Part.MERIDIEM);
        this.isAfternoon = isAfternoon;
    }

    void setEra(boolean isBeforeChrist) {
        claim(Part.ERA);
        this.isBeforeChrist = isBeforeChrist;
    }

    /** Sets the month. A number that was taken for the month becomes the day, as in {@code 8 January}. */
    void setMonthName(int value) {
        if (has(Part.MONTH) && !hasMonthName && !has(Part.DAY) && month >= 1 && month <= 31) {
            set(Part.DAY, month);
        } else {
            claim(Part.MONTH);
        }
        month = value;
        hasMonthName = true;
    }

    /** Reads a whole date whose parts are joined by punctuation. */
    void addDelimitedDate(String text) {
        var scanner = new FieldScanner(text, input);
        var numbers = new ArrayList<String>();
        boolean hasName = false;
        while (!scanner.atEnd()) {
            scanner.skip(c -> !FieldScanner.isLetterOrDigit(c));
            if (FieldScanner.isDigit(scanner.peek())) {
                numbers.add(scanner.take(FieldScanner::isDigit));
            } else if (DateTimeKeyword.of(scanner.take(FieldScanner::isLetter))
                    instanceof DateTimeKeyword.MonthName(int value)) {
                set(Part.MONTH, value);
                hasName = true;
            } else {
                throw input.malformed();
            }
            scanner.skipOne();
        }
        for (String number : numbers) {
            addNumber(number, hasName);
        }
        if (!hasDate() || present.size() > DATE.size() + (has(Part.ZONE) ? 1 : 0)) {
            throw input.malformed();
        }
    }

    /** Reads a number as the next part of the date, or as a compact time once the date is complete. */
    void addNumber(String text) {
        addNumber(text, hasMonthName);
    }

    private void addNumber(String text, boolean followsMonthName) {
        var scanner = new FieldScanner(text, input);
        int value = scanner.int4();
        if (scanner.position() == 0) {
            throw input.malformed();
        }
        if (hasDate()) {
            addCompactTime(text);
            return;
        }
        if (!scanner.atEnd()) {
            micros = scanner.fractionMicros();
        }
        boolean isLong = text.length() >= 3;
        Part part = nextDatePart(isLong, followsMonthName);
        if (part == Part.MONTH && has(Part.YEAR) && text.length() == 3 && value >= 1 && value <= 366) {
            set(Part.MONTH, 1);
            set(Part.DAY, value);
            isDayOfYear = true;
        } else if (part == Part.DAY && has(Part.YEAR) && followsMonthName && isLong && isShortYear) {
            // In "08 Jan 1999" under YMD, the first number turns out to be the day.
            set(Part.DAY, year);
            year = value;
            isShortYear = false;
        } else {
            set(part, value);
            isShortYear = part == Part.YEAR ? !isLong : isShortYear;
        }
    }

    private Part nextDatePart(boolean isLong, boolean followsMonthName) {
        boolean suggestsYear = isLong || order == DateStyle.Order.YMD;
        if (!hasAnyOfDate()) {
            return suggestsYear ? Part.YEAR : order == DateStyle.Order.DMY ? Part.DAY : Part.MONTH;
        }
        if (!has(Part.MONTH)) {
            if (has(Part.YEAR) && has(Part.DAY)) {
                throw input.malformed();
            }
            return Part.MONTH;
        }
        return has(Part.DAY) || (!has(Part.YEAR) && followsMonthName && suggestsYear) ? Part.YEAR : Part.DAY;
    }

    /** Reads digits without separators: {@code [yy]yymmdd} while the date is incomplete, otherwise a time. */
    void addCompact(String text) {
        int length = text.length();
        if (hasDate() || length < 6 || text.contains(".")) {
            addCompactTime(text);
            return;
        }
        set(Part.YEAR, leadingNumber(text, 0, length - 4));
        set(Part.MONTH, leadingNumber(text, length - 4, length - 2));
        set(Part.DAY, leadingNumber(text, length - 2, length));
        isShortYear = length == 6;
    }

    /** Reads {@code hhmm} or {@code hhmmss}, with an optional fraction. */
    void addCompactTime(String text) {
        int period = text.indexOf('.');
        int length = period < 0 ? text.length() : period;
        if (length != 4 && length != 6) {
            throw input.malformed();
        }
        long fraction = period < 0 ? micros : new FieldScanner(text.substring(period), input).fractionMicros();
        setTime(new FieldScanner.Clock(
                leadingNumber(text, 0, 2), leadingNumber(text, 2, 4), leadingNumber(text, 4, length), fraction));
    }

    private int leadingNumber(String text, int start, int end) {
        return new FieldScanner(text.substring(start, end), input).int4();
    }

    /** Applies the era, the century of a short year and AM or PM, and checks the parts that are present. */
    void finish() {
        if (has(Part.YEAR) && !isAstronomicalYear) {
            if (isShortYear && !isBeforeChrist) {
                year += year < 70 ? 2000 : 1900;
            }
            require(year > 0);
            year = isBeforeChrist ? 1 - year : year;
        }
        if (!isDayOfYear) {
            require(!has(Part.MONTH) || (month >= 1 && month <= 12));
            require(!has(Part.DAY) || (day >= 1 && day <= 31));
            require(!hasDate() || Dates.exists(year, month, day));
        }
        if (has(Part.MERIDIEM)) {
            require(hour <= 12);
            hour = hour % 12 + (isAfternoon ? 12 : 0);
        }
    }

    /** Checks that the time is within a day, including its end. */
    void checkTimeOfDay() {
        require(hour <= 24 && minute <= 59 && second <= 60 && time() <= Micros.DAY);
    }

    private void require(boolean isInRange) {
        if (!isInRange) {
            throw input.fieldOverflow();
        }
    }

    /** Returns the days since 2000-01-01, which may be out of range. */
    long days() {
        return Dates.days(year, month, day);
    }

    long time() {
        return hour * Micros.HOUR + minute * Micros.MINUTE + second * Micros.SECOND + micros;
    }
}
