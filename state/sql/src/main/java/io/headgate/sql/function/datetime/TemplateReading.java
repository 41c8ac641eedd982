package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.datetime.DateTimeInput;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.FieldScanner;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import io.headgate.sql.value.datetime.TimeZones;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.datetime.TypedDateTime;
import java.time.LocalDate;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields that a template has read from input, and their combination into a date and time. A field that is zero
 * counts as absent. Confined to one thread.
 */
final class TemplateReading {
    enum Slot {
        YEAR,
        YEAR_DIGITS,
        CENTURY,
        BEFORE_CHRIST,
        MONTH,
        WEEK_OF_YEAR,
        WEEK_OF_MONTH,
        DAY_OF_YEAR,
        DAY_OF_MONTH,
        /** From 1 for Sunday. */
        DAY_OF_WEEK,
        JULIAN_DAY,
        HOUR,
        AFTERNOON,
        MINUTE,
        SECOND,
        SECOND_OF_DAY,
        MILLISECOND,
        MICROSECOND,
        PRECISION,
        ZONE_SIGN,
        ZONE_HOURS,
        ZONE_MINUTES;

        /** Returns the slot of a pattern whose number is stored as it is. */
        static Slot of(TemplatePattern pattern) {
            return switch (pattern) {
                case HOUR_24 -> HOUR;
                case MINUTE -> MINUTE;
                case SECOND -> SECOND;
                case SECOND_OF_DAY -> SECOND_OF_DAY;
                case CENTURY -> CENTURY;
                case MONTH -> MONTH;
                case WEEK_OF_YEAR, ISO_WEEK -> WEEK_OF_YEAR;
                case WEEK_OF_MONTH -> WEEK_OF_MONTH;
                case DAY_OF_YEAR, ISO_DAY_OF_YEAR -> DAY_OF_YEAR;
                case DAY_OF_MONTH -> DAY_OF_MONTH;
                case DAY_OF_WEEK -> DAY_OF_WEEK;
                case JULIAN_DAY -> JULIAN_DAY;
                default -> throw new IllegalArgumentException(pattern + " is not a plain number");
            };
        }
    }

    /** A date whose parts are null until input gives them. */
    private static final class PartialDate {
        @Nullable
        Long year;

        @Nullable
        Long month;

        @Nullable
        Long day;

        void set(long days) {
            LocalDate date = JavaTime.toLocalDate(days);
            year = (long) date.getYear();
            month = (long) date.getMonthValue();
            day = (long) date.getDayOfMonth();
        }

        long year() {
            return year == null ? 0 : year;
        }

        long month() {
            return month == null ? 1 : month;
        }

        long day() {
            return day == null ? 1 : day;
        }
    }

    /** Beyond the range of every type, and within that of {@code java.time}. */
    private static final long MAX_YEAR = 100_000_000;

    private final DateTimeInput input;
    private final Map<Slot, Integer> values = new EnumMap<>(Slot.class);
    private boolean isGregorian;
    private boolean isIsoWeekDate;
    private boolean hasTwelveHours;

    TemplateReading(DateTimeInput input) {
        this.input = input;
    }

    int get(Slot slot) {
        return values.getOrDefault(slot, 0);
    }

    void replace(Slot slot, int value) {
        values.put(slot, value);
    }

    void useTwelveHours() {
        hasTwelveHours = true;
    }

    /** Records the calendar that a pattern belongs to, and rejects a mixture. */
    void noteCalendar(TemplatePattern pattern) {
        switch (pattern) {
            case ISO_YEAR, ISO_WEEK, ISO_DAY_OF_YEAR, ISO_DAY_OF_WEEK -> isIsoWeekDate = true;
            case YEAR,
                    YEAR_WITH_COMMA,
                    MONTH,
                    MONTH_NAME,
                    SHORT_MONTH_NAME,
                    ROMAN_MONTH,
                    WEEK_OF_YEAR,
                    WEEK_OF_MONTH,
                    DAY_OF_YEAR,
                    DAY_OF_MONTH,
                    DAY_OF_WEEK -> isGregorian = true;
            default -> {}
        }
        if (isGregorian && isIsoWeekDate) {
            throw new SqlException(SqlState.INVALID_DATETIME_FORMAT, "invalid combination of date conventions")
                    .withHint("A template has either Gregorian or ISO week date patterns.");
        }
    }

    int toDate() {
        return Dates.checked(resolve().days);
    }

    long toInstant(SqlTimeZone sessionZone) {
        Resolved resolved = resolve();
        long local = Timestamps.local(resolved.days, resolved.time);
        long instant = Timestamps.toInstant(local, resolved.zone == null ? sessionZone : resolved.zone);
        return rounded(instant);
    }

    TypedDateTime toTyped(TypedDateTime.Kind kind) {
        Resolved resolved = resolve();
        int offset = resolved.zone == null ? 0 : resolved.zone.offsetAt(0);
        return switch (kind) {
            case DATE -> new TypedDateTime(kind, Dates.checked(resolved.days), 0, 0);
            case TIME, TIMETZ -> new TypedDateTime(kind, 0, rounded(resolved.time), offset);
            case TIMESTAMP, TIMESTAMPTZ -> {
                long local = toInstant(Timestamps.UTC) + offset * Micros.SECOND;
                yield new TypedDateTime(kind, Math.floorDiv(local, Micros.DAY), DateTimeCasts.timeOfDay(local), offset);
            }
        };
    }

    private long rounded(long micros) {
        return get(Slot.PRECISION) == 0 ? micros : Timestamps.round(micros, get(Slot.PRECISION));
    }

    private record Resolved(long days, long time, @Nullable SqlTimeZone zone) {}

    /** The order of the steps decides which error input with several faults gets. */
    private Resolved resolve() {
        int hour = hour();
        return new Resolved(days(), time(hour), zone());
    }

    private int hour() {
        int hour = orElse(Slot.HOUR, get(Slot.SECOND_OF_DAY) / 3_600);
        if (!hasTwelveHours) {
            return hour;
        }
        if (hour < 1 || hour > 12) {
            throw new SqlException(
                    SqlState.INVALID_DATETIME_FORMAT, "hour \"" + hour + "\" is invalid for the 12-hour clock");
        }
        return hour % 12 + 12 * get(Slot.AFTERNOON);
    }

    private long time(int hour) {
        int minute = orElse(Slot.MINUTE, get(Slot.SECOND_OF_DAY) / 60 % 60);
        int second = orElse(Slot.SECOND, get(Slot.SECOND_OF_DAY) % 60);
        long micros = get(Slot.MILLISECOND) * Micros.MILLISECOND + get(Slot.MICROSECOND);
        return within(hour, 0, 23) * Micros.HOUR
                + within(minute, 0, 59) * Micros.MINUTE
                + within(second, 0, 59) * Micros.SECOND
                + within(micros, 0, Micros.SECOND - 1);
    }

    private @Nullable SqlTimeZone zone() {
        if (!values.containsKey(Slot.ZONE_HOURS) && !values.containsKey(Slot.ZONE_MINUTES)) {
            return null;
        }
        int hours = get(Slot.ZONE_HOURS);
        int minutes = get(Slot.ZONE_MINUTES);
        if (hours < 0 || hours > FieldScanner.MAX_OFFSET_HOURS || minutes < 0 || minutes > 59) {
            throw input.offsetOverflow();
        }
        return TimeZones.ofOffset(orElse(Slot.ZONE_SIGN, 1) * (hours * 60 + minutes) * 60);
    }

    private long days() {
        var date = new PartialDate();
        date.year = year();
        if (get(Slot.JULIAN_DAY) != 0) {
            date.set((long) get(Slot.JULIAN_DAY) - Dates.JULIAN_EPOCH);
        }
        within(date.year(), -MAX_YEAR, MAX_YEAR);
        long dayOfYear = get(Slot.DAY_OF_YEAR);
        if (get(Slot.WEEK_OF_YEAR) != 0 && isIsoWeekDate) {
            int weekday = orElse(Slot.DAY_OF_WEEK, 2);
            date.set(startOfIsoYear(date.year())
                    + firstDayOfWeek(Slot.WEEK_OF_YEAR)
                    - 1
                    + (weekday > 1 ? weekday - 2 : 6));
        } else if (get(Slot.WEEK_OF_YEAR) != 0) {
            dayOfYear = firstDayOfWeek(Slot.WEEK_OF_YEAR);
        }
        if (get(Slot.WEEK_OF_MONTH) != 0) {
            date.day = firstDayOfWeek(Slot.WEEK_OF_MONTH);
        } else if (get(Slot.DAY_OF_MONTH) != 0) {
            date.day = (long) get(Slot.DAY_OF_MONTH);
        }
        if (get(Slot.MONTH) != 0) {
            date.month = (long) get(Slot.MONTH);
        }
        if (dayOfYear != 0 && (date.month() <= 1 || date.day() <= 1)) {
            applyDayOfYear(date, dayOfYear);
        }
        int month = (int) within(date.month(), 1, 12);
        int day = (int) within(date.day(), 1, 31);
        if (date.year != null && date.month != null && !Dates.exists(date.year, month, day)) {
            throw input.fieldOverflow();
        }
        return Dates.days(date.year(), month, day);
    }

    /** A century counts only with a year of at most two digits, or with none. */
    private @Nullable Long year() {
        int sign = get(Slot.BEFORE_CHRIST) == 0 ? 1 : -1;
        long year = get(Slot.YEAR);
        long century = (long) sign * get(Slot.CENTURY);
        if (century == 0 || (year != 0 && get(Slot.YEAR_DIGITS) > 2)) {
            return year == 0 ? null : sign * year + (sign * year < 0 ? 1 : 0);
        }
        if (year == 0) {
            return (century > 0 ? century - 1 : century) * 100 + 1;
        }
        long inCentury = year % 100 == 0 ? 100 : year % 100;
        return century > 0 ? (century - 1) * 100 + inCentury : (century + 1) * 100 - inCentury + 1;
    }

    /** Supplies the month and the day, unless input gave one that is not the first. */
    private void applyDayOfYear(PartialDate date, long dayOfYear) {
        long year = date.year();
        if (year == 0 && get(Slot.BEFORE_CHRIST) == 0) {
            throw new SqlException(
                    SqlState.INVALID_DATETIME_FORMAT, "cannot calculate day of year without year information");
        }
        if (isIsoWeekDate) {
            date.set(startOfIsoYear(year) + dayOfYear - 1);
            return;
        }
        long days = Dates.days(year, 1, dayOfYear);
        int month = 1;
        while (month <= 12 && days >= Dates.days(year, month + 1, 1)) {
            month++;
        }
        date.month = date.month() <= 1 ? month : date.month();
        date.day = date.day() <= 1 ? days - Dates.days(year, month, 0) : date.day();
    }

    private static long startOfIsoYear(long year) {
        return Dates.startOfWeek(Dates.days(year, 1, 4));
    }

    private long firstDayOfWeek(Slot week) {
        return (get(week) - 1L) * 7 + 1;
    }

    private int orElse(Slot slot, int fallback) {
        return get(slot) != 0 ? get(slot) : fallback;
    }

    private long within(long value, long min, long max) {
        if (value < min || value > max) {
            throw input.fieldOverflow();
        }
        return value;
    }
}
