package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.Intervals;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.SqlTimeZone;
import java.time.LocalDate;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A timestamp or an interval, as {@code to_char} sees it. The fields of an interval may be zero or negative.
 *
 * @param time the time of day, or the time part of an interval
 * @param abbreviation looked up on demand, since it may be unknown
 */
record TemplateFields(
        boolean isInterval, int year, int month, int day, long time, int offsetSeconds, Supplier<String> abbreviation) {
    static final List<String> ROMAN_MONTHS =
            List.of("I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII");

    /** Takes a finite timestamp, in a zone if it is one with time zone. */
    static TemplateFields ofTimestamp(long timestamp, @Nullable SqlTimeZone zone) {
        int offset = zone == null ? 0 : zone.offsetAt(timestamp);
        long local = timestamp + offset * Micros.SECOND;
        LocalDate date = JavaTime.toLocalDate(Dates.ofTimestamp(local));
        return new TemplateFields(
                /* isInterval= */ false,
                date.getYear(),
                date.getMonthValue(),
                date.getDayOfMonth(),
                DateTimeCasts.timeOfDay(local),
                offset,
                () -> zone == null ? "" : zone.designationAt(timestamp).abbreviation());
    }

    static TemplateFields ofInterval(IntervalValue value) {
        return new TemplateFields(
                /* isInterval= */ true,
                value.months() / 12,
                value.months() % 12,
                value.days(),
                value.micros(),
                0,
                () -> "");
    }

    long hour() {
        return time / Micros.HOUR;
    }

    /** Returns the days since 2000-01-01. The fields of an interval count as if they were a date. */
    long days() {
        if (month < -9) {
            // PostgreSQL's formula for the Julian day does not follow the calendar there.
            throw SqlException.unsupported("a calendar pattern for an interval with a month below -9");
        }
        return withoutOverflow(Dates.days(year, month, day));
    }

    LocalDate date() {
        return JavaTime.toLocalDate(days());
    }

    long dayOfYear() {
        return isInterval
                ? withoutOverflow((year * 12L + month) * IntervalValue.DAYS_PER_MONTH + day)
                : date().getDayOfYear();
    }

    private static long withoutOverflow(long days) {
        if (Math.abs(days) > Integer.MAX_VALUE - Dates.JULIAN_EPOCH) {
            throw Intervals.wrapsAround();
        }
        return days;
    }

    /** Returns the number that stands for a year. */
    int shown(int astronomicalYear) {
        return isInterval ? astronomicalYear : Dates.yearOfEra(astronomicalYear);
    }
}
