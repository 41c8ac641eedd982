package io.headgate.replica.policy;

import io.headgate.events.EventClock;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The wall time with which a member dates events and certificates: its own, unless more members agree on another. An
 * event from a clock that is days behind would exceed its maximum age at once, while one from a clock that is ahead is
 * only kept longer. So the later time wins a tie. Sans-I/O; confined to the replica's thread.
 */
public final class MajorityTime {
    /** Each peer's wall time minus this member's monotonic time. It remains valid while the peer is down. */
    private final Map<Long, Long> basesMillis = new TreeMap<>();

    /** Records the wall time in a peer's report; 0 if its release sends none. */
    public void record(long peer, long wallMillis, long nowNanos) {
        if (wallMillis > 0) {
            basesMillis.put(peer, wallMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos));
        }
    }

    public void keepOnly(Set<Long> members) {
        basesMillis.keySet().retainAll(members);
    }

    public long millis(long ownMillis, long nowNanos) {
        long monotonicMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        long ownBase = ownMillis - monotonicMillis;
        long best = ownBase;
        int most = 1 + support(ownBase);
        for (long base : basesMillis.values()) {
            int support = support(base);
            if (support > most || (support == most && base - best > EventClock.TOLERANCE_MILLIS)) {
                best = base;
                most = support;
            }
        }
        return best + monotonicMillis;
    }

    private int support(long baseMillis) {
        int peers = 0;
        for (long other : basesMillis.values()) {
            peers += Math.abs(other - baseMillis) <= EventClock.TOLERANCE_MILLIS ? 1 : 0;
        }
        return peers;
    }
}
