package io.headgate.drill.plan;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The settings of a scheduled partial failover, in which a small share of clients moves to the other site for a limited
 * time and returns automatically.
 *
 * @param percent of the old site's clients, {@code 1..50}
 * @param lasting for how long
 * @param days of the week on which nodes do that by themselves
 * @param at when on such a day
 * @param within up to so much later, another time on each day, so that nobody is prepared for it
 */
public record PracticeSchedule(
        int percent, Duration lasting, Set<DayOfWeek> days, LocalTime at, ZoneId zone, Duration within) {
    public PracticeSchedule {
        days = Collections.unmodifiableSet(EnumSet.copyOf(days));
    }

    /** When it last had to begin, at this moment or before it. Every node comes to the same. */
    public Instant lastDue(String plan, Instant now) {
        ZonedDateTime day = now.atZone(zone);
        for (int back = 0; ; back++) {
            ZonedDateTime begin = day.minusDays(back).with(at);
            Instant due = begin.toInstant().plus(late(plan, begin));
            if (days.contains(begin.getDayOfWeek()) && !due.isAfter(now)) {
                return due;
            }
        }
    }

    private Duration late(String plan, ZonedDateTime day) {
        long seconds = within.toSeconds();
        // Mixed as splitmix64 does it: neighbouring days are no neighbours any more.
        long mixed = (plan.hashCode() + day.toLocalDate().toEpochDay()) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        return Duration.ofSeconds(seconds == 0 ? 0 : Math.floorMod(mixed ^ (mixed >>> 27), seconds));
    }
}
