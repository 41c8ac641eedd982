package io.headgate.console.data;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A node whose current data a page lacks.
 *
 * @param why the reason for {@link Cause#SILENT}; otherwise empty
 * @param lastSeen the time of the earlier rows that stand in for its current ones; null if there are none
 */
public record MissingNode(
        String name, Cause cause, String why, @Nullable Instant lastSeen) {
    /** The reasons, from the most to the least severe. */
    public enum Cause {
        /** Its lease in the store has expired. */
        LOST,
        /** It is registered, but has not responded to the query in time. */
        SILENT,
        /** It has responded, but its release keeps no rates. */
        OUTDATED
    }
}
