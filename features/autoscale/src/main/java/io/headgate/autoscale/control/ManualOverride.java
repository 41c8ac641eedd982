package io.headgate.autoscale.control;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A size that an operator has set for a target regardless of load. It is kept in the store until it expires.
 *
 * @param untilMillis the expiry time, in milliseconds since 1970
 * @param by the user that requested the override
 */
public record ManualOverride(int size, long untilMillis, String by) {
    boolean isOver(long nowMillis) {
        return nowMillis >= untilMillis;
    }

    /** When it ends. */
    public Instant until() {
        return Instant.ofEpochMilli(untilMillis).truncatedTo(ChronoUnit.SECONDS);
    }
}
