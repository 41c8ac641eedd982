package io.headgate.rollout.analysis;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the evidence that one series has become worse. Confined to one thread.
 *
 * <p>This is Page's CUSUM test (Biometrika 41, 1954), a sequential probability ratio test that restarts, so checking it
 * after every interval does not inflate false alarms. It differs in two ways. Errors come in bursts, so an interval
 * adds at most one point for each of its seconds, however many requests fail in it. And the score starts at 0 but can
 * fall to {@link #FLOOR}: harm usually begins with the change, and a burst at any time, so later failures must last
 * longer.
 *
 * <p>With a threshold of 8, a route that fails completely alarms after 8 s, or after 13 s if it worked at first.
 */
public final class CusumScore {
    private static final double FLOOR = -5;

    /** The distance from the floor at which an anomaly is reported, and the score at which it is suspect. */
    private static final double STEP = 2;

    private static final double MIN_THRESHOLD = 7;
    private static final double MAX_THRESHOLD = 10;

    /** Bounds the weight of an interval that a stalled node has prolonged. */
    private static final double MAX_INTERVAL_SECONDS = 2;

    private static final int MAX_RECENT_INTERVALS = 15;

    private double score = FLOOR;

    /** The score of a replaced candidate, until its successor's first interval. */
    private double carried = FLOOR;

    /** The intervals since the score was last at the floor. */
    private final ArrayDeque<FailureTally> recent = new ArrayDeque<>(0);

    /** Returns the score that raises an alarm. It grows with the number of tests, as Bonferroni's correction does. */
    public static double threshold(int tests) {
        return Math.min(MAX_THRESHOLD, MIN_THRESHOLD + Math.log(Math.max(1, tests)) / 2);
    }

    /** Forgets the evidence, and expects harm from now on. */
    public void arm() {
        score = 0;
        recent.clear();
    }

    /** Like {@link #arm}, but restores the score if the next interval shows the same harm. */
    void rearm() {
        carried = Math.max(carried, score);
        arm();
    }

    /** Forgets the evidence. */
    public void reset() {
        carried = FLOOR;
        score = FLOOR;
        recent.clear();
    }

    /**
     * Adds an interval.
     *
     * @param ratio its log-likelihood ratio
     * @return the intervals that have turned out to be normal, oldest first
     */
    public List<FailureTally> add(FailureTally counts, double ratio, double seconds, double threshold) {
        double limit = Math.min(seconds, MAX_INTERVAL_SECONDS);
        score = ratio > 0 ? Math.max(score, carried) : score;
        carried = FLOOR;
        score = Math.clamp(score + Math.clamp(ratio, -limit, limit), FLOOR, threshold);
        if (recent.size() == MAX_RECENT_INTERVALS) {
            recent.removeFirst();
        }
        recent.add(counts);
        if (score > FLOOR) {
            return List.of();
        }
        List<FailureTally> normal = List.copyOf(recent);
        recent.clear();
        return normal;
    }

    /** Returns the sum of the last intervals since the series was normal. */
    public FailureTally recent() {
        return recent.stream().reduce(FailureTally.ZERO, FailureTally::plus);
    }

    /** Returns the strength of the evidence; null if there is none worth reporting. */
    public SignalAnomaly.@Nullable Level level(double threshold) {
        if (score < FLOOR + STEP || recent().failed() == 0) {
            return null;
        }
        return score >= threshold
                ? SignalAnomaly.Level.ALARM
                : score >= STEP ? SignalAnomaly.Level.SUSPECT : SignalAnomaly.Level.SLIGHT;
    }
}
