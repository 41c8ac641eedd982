package io.headgate.autoscale.control;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A size that a person wants, whatever the load is. It stands in the store until then.
 *
 * @param untilMillis milliseconds since 1970
 * @param by who has asked for it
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
