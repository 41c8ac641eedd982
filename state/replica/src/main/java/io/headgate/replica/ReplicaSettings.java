package io.headgate.replica;

import io.headgate.consensus.PaxosSettings;
import io.headgate.log.LogSettings;
import java.time.Duration;

/**
 * The size limits and timeouts of a store member.
 *
 * @param consensus the same on all members
 * @param log sizes of the log's files
 * @param requestTimeout after which a client is told that nobody knows
 * @param repeatAfter how long a member waits for the leader before it says something again
 * @param checkpointBytes a checkpoint is written when the log has grown by this much, or by as much as the store has if
 *     that is more, since the last one began
 * @param quotaBytes puts are refused when the store has this much; 0 for what the heap has room for, which is the limit
 *     in any case
 * @param retention which history is forgotten without being asked
 */
public record ReplicaSettings(
        PaxosSettings consensus,
        LogSettings log,
        Duration requestTimeout,
        Duration repeatAfter,
        long checkpointBytes,
        long quotaBytes,
        HistoryRetention retention) {
    /** As etcd has them where it has them, such as seven seconds; but the quota goes by the heap. */
    public static final ReplicaSettings DEFAULT = new ReplicaSettings(
            PaxosSettings.DEFAULT,
            LogSettings.DEFAULT,
            Duration.ofSeconds(7),
            Duration.ofMillis(500),
            /* checkpointBytes= */ 64L << 20,
            /* quotaBytes= */ 0,
            new HistoryRetention.All());

    /** With all history. */
    public ReplicaSettings(
            PaxosSettings consensus,
            LogSettings log,
            Duration requestTimeout,
            Duration repeatAfter,
            long checkpointBytes,
            long quotaBytes) {
        this(consensus, log, requestTimeout, repeatAfter, checkpointBytes, quotaBytes, new HistoryRetention.All());
    }

    /** The same with another quota and another retention. */
    public ReplicaSettings keeping(long quotaBytes, HistoryRetention retention) {
        return new ReplicaSettings(consensus, log, requestTimeout, repeatAfter, checkpointBytes, quotaBytes, retention);
    }

    /** The same with no more of the log in memory than such a heap has room for. */
    ReplicaSettings within(long heapBytes) {
        long logBytes = Math.min(consensus.limits().logBytes(), StoreCapacity.mostLogBytes(heapBytes));
        return new ReplicaSettings(
                consensus.withLogBytes(logBytes),
                log,
                requestTimeout,
                repeatAfter,
                checkpointBytes,
                quotaBytes,
                retention);
    }

    public ReplicaSettings {
        if (requestTimeout.compareTo(repeatAfter) < 0 || !repeatAfter.isPositive()) {
            throw new IllegalArgumentException(
                    "repeatAfter: " + repeatAfter + " (expected: more than zero, up to " + requestTimeout + ")");
        }
        if (checkpointBytes < 1 || quotaBytes < 0) {
            throw new IllegalArgumentException("checkpointBytes " + checkpointBytes + ", quotaBytes " + quotaBytes
                    + " (expected: 1 or more, and 0 or more)");
        }
    }
}
