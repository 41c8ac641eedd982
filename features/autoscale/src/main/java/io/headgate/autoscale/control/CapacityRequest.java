package io.headgate.autoscale.control;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A drill's request to size a site's pools for the load that is about to move there. It names no size, because only the
 * scaling leader knows the load. Stored as JSON; it expires unless its owner renews it.
 *
 * @param version a leader ignores a request with a later one than {@link #VERSION}
 * @param id unique among all requests; also its name in status, such as {@code drill 12}
 * @param percent the share of the load of {@code from} that moves
 * @param isReturn whether clients return to a drained site, which may be only a part of those at {@code from}
 * @param sinceMillis when it was first made, in milliseconds since 1970
 * @param untilMillis when it expires
 * @param outcome how its run has ended; null while that continues
 */
public record CapacityRequest(
        int version,
        String id,
        String from,
        String to,
        int percent,
        boolean isReturn,
        long sinceMillis,
        long untilMillis,
        @Nullable Outcome outcome) {
    static final int VERSION = 1;

    /** How the run that made a request has ended. */
    public enum Outcome {
        DONE,
        ROLLED_BACK
    }

    public CapacityRequest {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(to, "to");
        if (percent < 0 || percent > 100) {
            throw new IllegalArgumentException("percent: " + percent + " (expected: 0..100)");
        }
    }

    /** Returns a request that is made now, and has no effect before it gets a later {@link #until}. */
    public static CapacityRequest of(String id, String from, String to, int percent, boolean isReturn, Instant now) {
        return new CapacityRequest(
                VERSION, id, from, to, percent, isReturn, now.toEpochMilli(), now.toEpochMilli(), /* outcome= */ null);
    }

    /** Returns the same request with another expiry. */
    public CapacityRequest until(Instant end) {
        return new CapacityRequest(version, id, from, to, percent, isReturn, sinceMillis, end.toEpochMilli(), outcome);
    }

    CapacityRequest ended(Outcome how) {
        return new CapacityRequest(version, id, from, to, percent, isReturn, sinceMillis, untilMillis, how);
    }

    boolean isOver(long nowMillis) {
        return nowMillis >= untilMillis;
    }
}
