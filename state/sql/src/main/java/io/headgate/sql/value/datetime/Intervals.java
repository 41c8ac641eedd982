package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/** The arithmetic of intervals. Every overflow fails with {@code 22008}. */
public final class Intervals {
    private static final int DAYS_PER_MONTH = IntervalValue.DAYS_PER_MONTH;
    private static final double SECONDS_PER_DAY = 86_400;

    private Intervals() {}

    /** Returns an interval, or throws if the months or days do not fit. */
    public static IntervalValue of(long months, long days, long micros) {
        if (months != (int) months || days != (int) days) {
            throw outOfRange();
        }
        return new IntervalValue((int) months, (int) days, micros);
    }

    public static IntervalValue add(IntervalValue a, IntervalValue b) {
        try {
            return of(
                    (long) a.months() + b.months(), (long) a.days() + b.days(), Math.addExact(a.micros(), b.micros()));
        } catch (ArithmeticException _) {
            throw outOfRange();
        }
    }

    public static IntervalValue subtract(IntervalValue a, IntervalValue b) {
        try {
            return of(
                    (long) a.months() - b.months(),
                    (long) a.days() - b.days(),
                    Math.subtractExact(a.micros(), b.micros()));
        } catch (ArithmeticException _) {
            throw outOfRange();
        }
    }

    public static IntervalValue negate(IntervalValue interval) {
        return subtract(IntervalValue.ZERO, interval);
    }

    public static IntervalValue multiply(IntervalValue interval, double factor) {
        return ofFractions(interval.months() * factor, interval.days() * factor, interval.micros() * factor);
    }

    public static IntervalValue divide(IntervalValue interval, double divisor) {
        if (divisor == 0) {
            throw new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
        }
        return ofFractions(interval.months() / divisor, interval.days() / divisor, interval.micros() / divisor);
    }

    /** Moves the fraction of the months into the days, and that of the days into the time. Nothing moves upwards. */
    private static IntervalValue ofFractions(double months, double days, double micros) {
        if (!fitsInt(months) || !fitsInt(days)) {
            throw outOfRange();
        }
        double spilledDays = toMillionths((months - (int) months) * DAYS_PER_MONTH);
        double spilledSeconds = toMillionths((days - (int) days + spilledDays - (int) spilledDays) * SECONDS_PER_DAY);
        int carriedDays = (int) (spilledSeconds / SECONDS_PER_DAY);
        double time = Math.rint(micros + (spilledSeconds - carriedDays * SECONDS_PER_DAY) * Micros.SECOND);
        if (!(time >= -0x1p63 && time < 0x1p63)) {
            throw outOfRange();
        }
        return of((int) months, (long) days + carriedDays + (long) spilledDays, (long) time);
    }

    private static boolean fitsInt(double value) {
        return value >= Integer.MIN_VALUE && value < 0x1p31;
    }

    /** Removes the error of binary fractions, so that a third of three days is a day. */
    private static double toMillionths(double value) {
        return Math.rint(value * 1e6) / 1e6;
    }

    /** Converts each 24 hours to a day, and gives days and time the same sign. */
    public static IntervalValue justifyHours(IntervalValue interval) {
        long days = interval.days() + interval.micros() / Micros.DAY;
        long micros = interval.micros() % Micros.DAY;
        int borrowed = borrow(days, micros);
        return of(interval.months(), days - borrowed, micros + borrowed * Micros.DAY);
    }

    /** Converts each 30 days to a month, and gives months and days the same sign. */
    public static IntervalValue justifyDays(IntervalValue interval) {
        long months = (long) interval.months() + interval.days() / DAYS_PER_MONTH;
        int days = interval.days() % DAYS_PER_MONTH;
        int borrowed = borrow(months, days);
        return of(months - borrowed, days + (long) borrowed * DAYS_PER_MONTH, interval.micros());
    }

    /** Converts hours to days and days to months, and gives all parts the same sign. */
    public static IntervalValue justify(IntervalValue interval) {
        long days = interval.wholeDays();
        long micros = interval.remainingMicros();
        if (days < 0 && micros > 0) {
            days++;
            micros -= Micros.DAY;
        }
        return of(days / DAYS_PER_MONTH, days % DAYS_PER_MONTH, micros);
    }

    /** Returns what the larger unit must give up so that the smaller one gets its sign. */
    private static int borrow(long larger, long smaller) {
        return Long.signum(larger) == -Long.signum(smaller) ? Long.signum(larger) : 0;
    }

    /** Returns the error for an overflow that PostgreSQL 15 does not detect, and answers with a wrong value. */
    public static SqlException wrapsAround() {
        return SqlException.unsupported("an interval whose fields overflow");
    }

    private static SqlException outOfRange() {
        return Timestamps.outOfRange("interval");
    }
}
