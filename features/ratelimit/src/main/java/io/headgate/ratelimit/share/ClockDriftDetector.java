package io.headgate.ratelimit.share;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects nodes whose clocks run faster or slower than the leases of rate limit shares allow for. Sans-I/O; confined to
 * one thread.
 *
 * <p>Each report carries the sender's clock. Its offset from the local clock varies with message delay and with drift.
 * Drift accumulates slowly: a clock that is off by 5% is detected within two minutes, and one that is off by 1% within
 * about ten. A jump is attributed to an overloaded store, and restarts the measurement.
 */
final class ClockDriftDetector {
    /** The tolerated variation in the delay of a report. */
    static final long JITTER_MILLIS = 5_000;

    /** After a longer gap between steps, the arrival time of a report is unknown. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The offsets of two consecutive reports may differ by this, plus a tenth of the time between them. */
    private static final long STEP_MILLIS = 2_000;

    /** The local time at which a report arrived, and the lead of the sender's clock. */
    private record Sample(long nowMillis, long offsetMillis) {
        boolean jumpsFrom(Sample earlier) {
            return Math.abs(offsetMillis - earlier.offsetMillis) > STEP_MILLIS + (nowMillis - earlier.nowMillis) / 10;
        }

        boolean driftsFrom(Sample earlier) {
            return Math.abs(offsetMillis - earlier.offsetMillis)
                    > JITTER_MILLIS + (nowMillis - earlier.nowMillis) * ShareHolder.DRIFT_PPM / 1_000_000;
        }
    }

    /** One node's clock under one lease. */
    private static final class ObservedClock {
        private final long lease;
        private long reportedMillis;
        private @Nullable Sample first;
        private @Nullable Sample last;

        ObservedClock(ShareDivider.Node node) {
            lease = node.lease();
            reportedMillis = node.demand().clockMillis();
        }

        /** Returns whether this sample and the previous one show a drift. The measurement then restarts. */
        boolean add(Sample sample) {
            Sample previous = last;
            last = sample;
            if (first == null || previous == null || sample.jumpsFrom(previous)) {
                first = sample;
                return false;
            }
            boolean drifts = previous.driftsFrom(first) && sample.driftsFrom(first);
            if (drifts) {
                first = sample;
            }
            return drifts;
        }
    }

    private final Map<String, ObservedClock> nodes = new HashMap<>();
    private long lastStepNanos;
    private boolean hasStepped;

    /** Returns the nodes whose clocks drift relative to the local one. The faulty clock may be either of the two. */
    Set<String> step(Map<String, ShareDivider.Node> all, long nowNanos) {
        boolean isSteady = hasStepped && nowNanos - lastStepNanos <= GAP_NANOS;
        hasStepped = true;
        lastStepNanos = nowNanos;
        nodes.keySet().retainAll(all.keySet());
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        Set<String> wrong = new TreeSet<>();
        all.forEach((name, node) -> {
            ObservedClock clock = nodes.get(name);
            long reportedMillis = node.demand().clockMillis();
            if (!node.hasReport() || clock == null || clock.lease != node.lease()) {
                nodes.put(name, new ObservedClock(node));
            } else if (reportedMillis != clock.reportedMillis) {
                clock.reportedMillis = reportedMillis;
                if (isSteady && clock.add(new Sample(nowMillis, reportedMillis - nowMillis))) {
                    wrong.add(name);
                }
            }
        });
        return wrong;
    }
}
