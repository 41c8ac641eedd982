package io.headgate.fleet.clock;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A reading of a node's system clock, as its report has it. Stored as JSON.
 *
 * @param millis the reading, in milliseconds since 1970; useful only to a node that sees it change
 * @param baseMillis the reading minus the machine's monotonic time, which a jump or a reboot changes
 * @param askedMillis the last reading with which the node asked for the others' readings
 * @param rank decides between clocks with equal support: the lowest wins
 * @param offsetSeconds the time by which the clock is ahead of the fleet's time; 0 if they agree
 */
public record ClockReading(long millis, long baseMillis, long askedMillis, long rank, long offsetSeconds) {

    /** Clocks that differ by less agree. Well below the five minutes by which certificates are backdated. */
    public static final Duration TOLERANCE = Duration.ofMinutes(1);

    /** A live node and its reading. */
    public record Peer(String node, @Nullable String site, ClockReading reading) {}

    /** Describes the offset, as in {@code node clock is 10 days ahead of the fleet's time}; null if there is none. */
    public @Nullable String problem() {
        return offsetSeconds == 0 ? null : "node clock is " + describe(offsetSeconds) + " the fleet's time";
    }

    /** Describes an offset, as in {@code 10 days ahead of} or {@code 5 min behind}. */
    public static String describe(long offsetSeconds) {
        long minutes = Math.round(Math.abs((double) offsetSeconds) / 60);
        String amount = minutes < 2 * 24 * 60 ? minutes + " min" : Math.round(minutes / (24.0 * 60)) + " days";
        return amount + (offsetSeconds > 0 ? " ahead of" : " behind");
    }
}
