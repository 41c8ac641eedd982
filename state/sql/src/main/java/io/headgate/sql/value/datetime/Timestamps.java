package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.time.LocalDate;

/** The range and the arithmetic of {@code timestamp} and {@code timestamptz}: microseconds since 2000-01-01. */
public final class Timestamps {
    public static final long NEGATIVE_INFINITY = Long.MIN_VALUE;
    public static final long INFINITY = Long.MAX_VALUE;

    /** The default zone, and the one in which a timestamp without time zone is computed. */
    public static final SqlTimeZone UTC =
            PosixZone.fixed("UTC", new SqlTimeZone.Designation("UTC", 0, /* isDaylight= */ false));

    /** 1970-01-01. */
    public static final long UNIX_EPOCH = -JavaTime.EPOCH_DAY * Micros.DAY;

    /** The first date after the range, 294277-01-01. */
    public static final int END_DATE = 106_751_983;

    /** Digits after the decimal point of the seconds. */
    public static final int MAX_PRECISION = 6;

    private Timestamps() {}

    public static boolean isFinite(long timestamp) {
        return timestamp != NEGATIVE_INFINITY && timestamp != INFINITY;
    }

    /** Returns a finite timestamp, or throws if it is out of range. */
    public static long checked(long timestamp) {
        if (timestamp < Dates.MIN * Micros.DAY || timestamp >= END_DATE * Micros.DAY) {
            throw outOfRange("timestamp");
        }
        return timestamp;
    }

    /** Returns a local time that may be slightly out of range, since an offset can still bring it back. */
    public static long local(long days, long micros) {
        if (days < Dates.MIN - 7 || days > END_DATE + 1) {
            throw outOfRange("timestamp");
        }
        return days * Micros.DAY + micros;
    }

    /** Returns the start of a date, which may be infinite. */
    public static long ofDate(int date) {
        if (!Dates.isFinite(date)) {
            return date < 0 ? NEGATIVE_INFINITY : INFINITY;
        }
        if (date >= END_DATE) {
            throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "date out of range for timestamp");
        }
        return date * Micros.DAY;
    }

    /** Converts a timestamp with time zone to one without. */
    public static long toLocal(long instant, SqlTimeZone zone) {
        return isFinite(instant) ? checked(zone.toLocal(instant)) : instant;
    }

    /** Converts a timestamp without time zone to one with. */
    public static long toInstant(long local, SqlTimeZone zone) {
        return isFinite(local) ? checked(zone.toInstant(local)) : local;
    }

    /** Adds the months, then the days, each in local time, and then the rest as elapsed time. */
    public static long add(long timestamp, IntervalValue interval, SqlTimeZone zone) {
        if (!isFinite(timestamp)) {
            return timestamp;
        }
        long result = timestamp;
        if (interval.months() != 0) {
            long local = zone.toLocal(result);
            LocalDate date = JavaTime.toLocalDate(Dates.ofTimestamp(local)).plusMonths(interval.months());
            result = onDay(date.toEpochDay() - JavaTime.EPOCH_DAY, local, zone);
        }
        if (interval.days() != 0) {
            long local = zone.toLocal(result);
            result = onDay((long) Dates.ofTimestamp(local) + interval.days(), local, zone);
        }
        try {
            return checked(Math.addExact(result, interval.micros()));
        } catch (ArithmeticException _) {
            throw outOfRange("timestamp");
        }
    }

    private static long onDay(long days, long localTime, SqlTimeZone zone) {
        return toInstant(local(days, Math.floorMod(localTime, Micros.DAY)), zone);
    }

    /** Rounds microseconds to a number of decimal places of a second, with halves away from zero. */
    public static long round(long micros, int precision) {
        long unit = Math.powExact(10L, MAX_PRECISION - Math.min(precision, MAX_PRECISION));
        return (micros + Long.signum(micros) * (unit / 2)) / unit * unit;
    }

    /** Returns the error for a result that a type cannot hold. */
    public static SqlException outOfRange(String type) {
        return new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, type + " out of range");
    }
}
