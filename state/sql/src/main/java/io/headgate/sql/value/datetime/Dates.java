package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueContext;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.Locale;

/** The range and the calendar of {@code date}, whose values are days since 2000-01-01. */
public final class Dates {
    public static final int NEGATIVE_INFINITY = Integer.MIN_VALUE;
    public static final int INFINITY = Integer.MAX_VALUE;

    /** The Julian day of 2000-01-01. */
    public static final int JULIAN_EPOCH = 2_451_545;

    /** 4714-11-24 BC. */
    static final int MIN = -JULIAN_EPOCH;

    /** 5874897-12-31. */
    private static final int MAX = 2_145_031_948;

    private static final int YEARS_PER_CYCLE = 400;
    private static final long DAYS_PER_CYCLE = 146_097;

    private Dates() {}

    public static boolean isFinite(int date) {
        return date != NEGATIVE_INFINITY && date != INFINITY;
    }

    /** Returns a number of days as a finite date, or throws if it is out of range. */
    public static int checked(long days) {
        if (days < MIN || days > MAX) {
            throw Timestamps.outOfRange("date");
        }
        return (int) days;
    }

    /** Returns the days since 2000-01-01 for any year. Excess months and days carry over. */
    public static long days(long year, int month, long day) {
        LocalDate inCycle =
                LocalDate.of(Math.floorMod(year, YEARS_PER_CYCLE), 1, 1).plusMonths(month - 1L);
        return Math.floorDiv(year, YEARS_PER_CYCLE) * DAYS_PER_CYCLE + JavaTime.date(inCycle) + day - 1;
    }

    /** Returns whether the calendar has a day. */
    public static boolean exists(long year, int month, int day) {
        return month >= 1 && month <= 12 && day >= 1 && day <= Month.of(month).length(Year.isLeap(year));
    }

    /** Returns the number that a year has in its era, AD or BC. */
    public static int yearOfEra(int year) {
        return year > 0 ? year : 1 - year;
    }

    /** Returns the day of the week, from 0 for Sunday to 6. */
    public static int dayOfWeek(long date) {
        return Math.floorMod(date + 6, 7);
    }

    /** Returns the Monday that starts the week of a date. */
    public static long startOfWeek(long date) {
        return date - dayOfWeek(date - 1);
    }

    /** Returns the English name of a month from 1 to 12. */
    public static String monthName(int month) {
        return capitalize(Month.of(month).name());
    }

    /** Returns the English name of a {@link #dayOfWeek}. */
    public static String dayName(int dayOfWeek) {
        return capitalize(DayOfWeek.SUNDAY.plus(dayOfWeek).name());
    }

    private static String capitalize(String name) {
        return name.charAt(0) + name.substring(1).toLowerCase(Locale.ROOT);
    }

    /** Returns the date of a local timestamp, which may be infinite. */
    public static int ofTimestamp(long timestamp) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp < 0 ? NEGATIVE_INFINITY : INFINITY;
        }
        return (int) Math.floorDiv(timestamp, Micros.DAY);
    }

    /** Returns the date at the start of the transaction, in the session's time zone. */
    public static int today(ValueContext context) {
        return ofTimestamp(context.setting(DateTimeSettings.TIME_ZONE).toLocal(context.transactionMicros()));
    }
}
