package io.headgate.store;

import java.util.concurrent.TimeUnit;

/**
 * The logical time that a leader writes into the log: the total time for which the cluster has had a leader. It stops
 * while there is no leader. It ignores the wall clock, because a jump could expire recorded commit outcomes early on
 * every member. Immutable.
 *
 * @param fromMillis the log's time at {@code sinceNanos}
 * @param sinceNanos a moment of this process's monotonic clock
 */
public record LogClock(long fromMillis, long sinceNanos) {

    /** Goes on from the last time that a store has applied. Called by the thread that applies. */
    public static LogClock over(Keyspace keyspace, long nowNanos) {
        return new LogClock(keyspace.logTimeMillis(), nowNanos);
    }

    /** The time to write down. */
    public long millis(long nowNanos) {
        return fromMillis + TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos);
    }
}
