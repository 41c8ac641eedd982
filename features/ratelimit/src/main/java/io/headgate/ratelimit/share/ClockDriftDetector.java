package io.headgate.ratelimit.share;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Detects nodes whose clocks run faster or slower than the leases of rate limit shares allow for. Sans-I/O; confined to
 * one thread.
 *
 * <p>Each report carries the sender's clock. Its offset from the local clock varies with message delay and with drift.
 * The delay is bounded, while drift accumulates: a clock that is off by 5% is detected within two minutes, and one that
 * is off by 1% within about ten.
 */
final class ClockDriftDetector {
    /** The tolerated variation in the delay of a report. */
    static final long JITTER_MILLIS = 5_000;

    /** After a longer gap between steps, the arrival time of a report is unknown. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A node's last reported clock, and both clocks at its first fresh report; those two are 0 until then. */
    private record Seen(long lease, long clockMillis, long firstClockMillis, long firstNowMillis) {}

    private final Map<String, Seen> nodes = new HashMap<>();
    private long lastStepNanos;
    private boolean hasStepped;

    /** Returns the nodes whose clocks drift relative to the local one. The faulty clock may be either of the two. */
    Set<String> step(Map<String, ShareDivider.Node> all, long nowNanos) {
        boolean isSteady = hasStepped && nowNanos - lastStepNanos <= GAP_NANOS;
        hasStepped = true;
        lastStepNanos = nowNanos;
        nodes.keySet().retainAll(all.keySet());
        Set<String> wrong = new TreeSet<>();
        new TreeMap<>(all).forEach((name, node) -> {
            Seen before = nodes.get(name);
            long clockMillis = node.demand().clockMillis();
            if (!node.hasReport() || before == null || before.lease != node.lease()) {
                nodes.put(name, new Seen(node.lease(), clockMillis, 0, 0));
            } else if (clockMillis != before.clockMillis && isSteady) {
                long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
                boolean isFirst = before.firstClockMillis == 0;
                long firstClock = isFirst ? clockMillis : before.firstClockMillis;
                long firstNow = isFirst ? nowMillis : before.firstNowMillis;
                nodes.put(name, new Seen(node.lease(), clockMillis, firstClock, firstNow));
                long passed = nowMillis - firstNow;
                long apart = Math.abs(clockMillis - firstClock - passed);
                if (apart > JITTER_MILLIS + passed * ShareHolder.DRIFT_PPM / 1_000_000) {
                    wrong.add(name);
                    // Measure again, so that one late report is not reported for ever.
                    nodes.put(name, new Seen(node.lease(), clockMillis, 0, 0));
                }
            }
        });
        return wrong;
    }
}
