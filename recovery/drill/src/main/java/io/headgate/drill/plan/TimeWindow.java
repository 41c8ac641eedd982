package io.headgate.drill.plan;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A recurring calendar window: days of the week, times of day and an optional date range.
 *
 * @param days of the week; at least one
 * @param from the first moment of such a day
 * @param to the moment after the last one; not later than {@code from}: on the next day
 * @param first the first date; null: there is none
 * @param last the last date, included; null: there is none
 */
public record TimeWindow(
        Set<DayOfWeek> days,
        LocalTime from,
        LocalTime to,
        ZoneId zone,
        @Nullable LocalDate first,
        @Nullable LocalDate last) {
    public TimeWindow {
        days = Collections.unmodifiableSet(EnumSet.copyOf(days));
    }

    /** Whether a moment is one of them. */
    public boolean contain(Instant moment) {
        ZonedDateTime there = moment.atZone(zone);
        LocalDate day = there.toLocalDate();
        LocalTime time = there.toLocalTime();
        if (from.isBefore(to)) {
            return isDay(day) && !time.isBefore(from) && time.isBefore(to);
        }
        return (isDay(day) && !time.isBefore(from)) || (isDay(day.minusDays(1)) && time.isBefore(to));
    }

    private boolean isDay(LocalDate day) {
        return days.contains(day.getDayOfWeek())
                && (first == null || !day.isBefore(first))
                && (last == null || !day.isAfter(last));
    }
}
