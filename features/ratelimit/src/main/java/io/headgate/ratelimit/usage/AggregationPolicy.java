package io.headgate.ratelimit.usage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides from the entries of a log whether a ledger writes to the inbox, whether it aggregates, and how often it
 * synchronises. The decisions affect only speed: processes that disagree still count correctly. Sans-I/O; confined to
 * one thread.
 */
final class AggregationPolicy {
    /** At 20 ms per write, this many writers occupy the head for a third of the time, and conflicts become common. */
    static final int CROWD_SIZE = 16;

    /** A crowd size that turns aggregation off. */
    static final int NEVER = Integer.MAX_VALUE;

    // A count must reach all nodes in two seconds: two direct intervals, or two of the inbox and one of the aggregator.
    static final long DIRECT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long INBOX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final long AGGREGATOR_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(280);

    /** An aggregator is replaced after this time without a sum, or twice this time after its claim. */
    private static final long TAKEOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(550);

    /** With a slow store, the timeout is this many of the observer's own rounds instead. */
    private static final int TAKEOVER_ROUNDS = 8;

    /** With a slow store, aggregation continues for this many timeouts. */
    private static final int LINGER_TIMEOUTS = 4;

    /** The time for which a writer counts as recent. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The least time for which aggregation continues after the last sign that it is needed. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An unused inbox is checked this often, for the delayed write of a process that has crashed. */
    private static final long INBOX_CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long id;
    private final int crowdSize;

    /** The time at which each recent writer was last seen. */
    private final Map<Long, Long> writers = new HashMap<>();

    private boolean wroteLastSum;
    private boolean hasFailed;

    /** Whether this round has read a claim that no sum follows yet. */
    private boolean expectsSum;

    private boolean isCrowded;
    private boolean isAggregated;
    private long lastCrowdNanos;
    private long lastSumNanos;

    /** The number of timeouts after {@link #lastSumNanos} at which the role is vacant; 0 if it was never taken. */
    private int graceTimeouts;

    private long timeoutNanos = TAKEOVER_NANOS;
    private long inboxCheckNanos;

    /** @param crowdSize the number of recent writers from which they use the inbox */
    AggregationPolicy(long writer, int crowdSize, long nowNanos) {
        // A release that reads sums as batches must not record one in a checkpoint as this writer's own batch.
        id = ~writer;
        this.crowdSize = crowdSize;
        lastSumNanos = nowNanos;
        inboxCheckNanos = nowNanos;
    }

    /** Returns the number that identifies this ledger's sums. */
    long id() {
        return id;
    }

    /** Adopts the crowd of another period, but not its aggregator. */
    void inherit(AggregationPolicy other) {
        if (other.isCrowded) {
            observeCrowd(crowdSize, other.lastCrowdNanos);
        }
    }

    /** Adapts the timeouts to the latency of the store, and ends aggregation if it is no longer needed. */
    void beginRound(long nowNanos, long previousRoundNanos) {
        if (hasFailed) {
            hasFailed = false;
            lastCrowdNanos = nowNanos;
            writers.replaceAll((_, _) -> nowNanos);
        }
        expectsSum = false;
        timeoutNanos = Math.max(TAKEOVER_NANOS, TAKEOVER_ROUNDS * previousRoundNanos);
        isCrowded &= nowNanos - lastCrowdNanos < lingerNanos();
        isAggregated &= isCrowded || nowNanos - lastSumNanos < lingerNanos();
    }

    /** Writers that cannot reach the store are not gone. If they were forgotten, all would return to the head. */
    void observeFailure() {
        hasFailed = true;
    }

    /** Gives the writer of a sum of unknown age the time to write another. */
    void presumeAggregator(long nowNanos) {
        lastSumNanos = nowNanos;
        graceTimeouts = 2;
    }

    /** Records entries that were appended recently. */
    void observe(List<UsageEntry> entries, long nowNanos) {
        writers.values().removeIf(seenNanos -> nowNanos - seenNanos >= RECENT_NANOS);
        for (UsageEntry entry : entries) {
            switch (entry) {
                case UsageEntry.Batch batch -> observeWriter(batch.writer(), nowNanos);
                case UsageEntry.Sum sum -> observeSum(sum, nowNanos);
                case UsageEntry.Reset _ -> {}
            }
        }
    }

    void observeWriter(long writer, long nowNanos) {
        writers.put(writer, nowNanos);
        observeCrowd(writers.size(), nowNanos);
    }

    private void observeSum(UsageEntry.Sum sum, long nowNanos) {
        wroteLastSum = sum.aggregator() == id;
        expectsSum = sum.isClaim();
        isAggregated = true;
        lastSumNanos = nowNanos;
        graceTimeouts = sum.isClaim() ? 2 : 1;
        inboxCheckNanos = nowNanos;
        observeCrowd(sum.recentWriters(), nowNanos);
    }

    private void observeCrowd(int size, long nowNanos) {
        if (size >= crowdSize) {
            isCrowded = true;
            isAggregated = true;
            lastCrowdNanos = nowNanos;
            inboxCheckNanos = nowNanos;
        }
    }

    void observeEmptyInbox(long nowNanos) {
        if (!isAggregated) {
            inboxCheckNanos = nowNanos + INBOX_CHECK_NANOS;
        }
    }

    int recentWriters() {
        return writers.size();
    }

    /** Returns whether the log has too many writers for them to append directly. */
    boolean isCrowded() {
        return isCrowded;
    }

    boolean isAggregator() {
        return wroteLastSum && isAggregated;
    }

    boolean lacksAggregator(long nowNanos) {
        return nowNanos - lastSumNanos >= graceTimeouts * timeoutNanos;
    }

    private long lingerNanos() {
        return Math.max(LINGER_NANOS, LINGER_TIMEOUTS * timeoutNanos);
    }

    /** A ledger without waiting batches does not notice slow commits, so it leaves a quick takeover to the writers. */
    boolean isInboxCheckDue(long nowNanos) {
        return crowdSize != NEVER
                && nowNanos - inboxCheckNanos >= 0
                && (graceTimeouts == 0 || nowNanos - lastSumNanos >= lingerNanos());
    }

    /** Returns the longest interval between rounds. */
    long intervalNanos() {
        if (!isAggregated) {
            return DIRECT_INTERVAL_NANOS;
        }
        // The first sum after a takeover is already late, so it is read early.
        return wroteLastSum || expectsSum ? AGGREGATOR_INTERVAL_NANOS : INBOX_INTERVAL_NANOS;
    }
}
