package io.headgate.autoscale.recommend;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The tuning of a {@link Recommender}: window lengths, utilization watermarks, memory headroom and the pace of changes.
 *
 * @param windows the lengths of the windows
 * @param load watermarks of {@link ScalingResource#CPU} and {@link ScalingResource#REQUESTS}
 * @param memory headroom of {@link ScalingResource#MEMORY}
 * @param pace how often and how far sizes change
 * @param forecast the tuning of the forecast policy; null if the two windows decide alone
 */
public record RecommenderSettings(
        Windows windows,
        Watermarks load,
        Headroom memory,
        Pace pace,
        @Nullable Forecast forecast) {
    public static final RecommenderSettings DEFAULT = new RecommenderSettings(
            new Windows(Duration.ofHours(3), Duration.ofHours(30), Duration.ofMinutes(10), Duration.ofMinutes(5)),
            new Watermarks(0.375, 0.75),
            new Headroom(1.25, 1.5),
            new Pace(Duration.ofMinutes(5), Duration.ofMinutes(5), Double.POSITIVE_INFINITY));

    /** Creates settings for the two windows alone. */
    public RecommenderSettings(Windows windows, Watermarks load, Headroom memory, Pace pace) {
        this(windows, load, memory, pace, /* forecast= */ null);
    }

    /** Returns these settings with other windows. */
    public RecommenderSettings with(Duration small, Duration large) {
        return new RecommenderSettings(
                new Windows(small, large, windows.median(), windows.lateness()), load, memory, pace, forecast);
    }

    /** Returns these settings with other watermarks for CPU and requests. */
    public RecommenderSettings with(Watermarks watermarks) {
        return new RecommenderSettings(windows, watermarks, memory, pace, forecast);
    }

    /** Returns these settings with the forecast policy, and its default of one evaluation per minute. */
    public RecommenderSettings with(Forecast policy) {
        var everyMinute = new Pace(Duration.ofMinutes(1), pace.coolDown(), pace.greatestStep());
        return new RecommenderSettings(windows, load, memory, everyMinute, policy);
    }

    /**
     * The tuning of the forecast policy.
     *
     * @param lossBudget the fraction of the load that may find no capacity, from 0.00001 to 0.1
     * @param spendsBudget whether to save capacity until about that much is lost
     * @param startUp the time from a decision until new capacity serves; rounded up to whole minutes
     */
    public record Forecast(double lossBudget, boolean spendsBudget, Duration startUp) {
        public static final Duration LONGEST_START_UP = Duration.ofHours(6);

        public Forecast {
            if (!(lossBudget >= 0.00001 && lossBudget <= 0.1)) {
                throw new IllegalArgumentException("loss budget: " + 100 * lossBudget + "% (expected: 0.001% to 10%)");
            }
            check("start-up time", startUp, Duration.ZERO, LONGEST_START_UP);
        }
    }

    /**
     * The lengths of the windows, each rounded up to whole minutes.
     *
     * @param small decides when to scale down
     * @param large longer than a day, so that yesterday's peak is still seen when today's load begins to rise
     * @param median over which a replica's usage is smoothed
     * @param lateness how much later than others a sample may arrive and still count
     */
    public record Windows(Duration small, Duration large, Duration median, Duration lateness) {
        /** Memory for each target grows with it. */
        public static final Duration LONGEST = Duration.ofDays(8);

        public Windows {
            check("small window", small, Duration.ofMinutes(1), large);
            check("large window", large, small, LONGEST);
            check("median", median, Duration.ofMinutes(1), small);
            check("lateness", lateness, Duration.ZERO, small);
        }
    }

    /**
     * Memory for each byte in use.
     *
     * @param normal more than 1
     * @param afterKill while the large window contains an out-of-memory kill; at least {@code normal}
     */
    public record Headroom(double normal, double afterKill) {
        public Headroom {
            if (!(normal > 1 && normal <= afterKill) || Double.isInfinite(afterKill)) {
                throw new IllegalArgumentException("headroom: " + normal + " and " + afterKill
                        + " after a kill (expected: more than 1, and no less after a kill)");
            }
        }

        /** Symmetric like all watermarks; the high one is half way between the aim and full. */
        Watermarks watermarks(boolean wasKilled) {
            double aim = 1 / (wasKilled ? afterKill : normal);
            return Watermarks.aimedAt(aim, (1 + aim) / 2);
        }
    }

    /**
     * How often and how far sizes change.
     *
     * @param evaluation the interval between evaluations; triggers do not wait for it
     * @param coolDown the time after a change without a scale-down, and without a further step for rejected
     *     requests: new capacity needs that long to help
     * @param greatestStep the factor by which one change may enlarge or shrink; more than 1, or infinity
     */
    public record Pace(Duration evaluation, Duration coolDown, double greatestStep) {
        public Pace {
            check("evaluation", evaluation, Duration.ofSeconds(1), Duration.ofHours(1));
            check("cool-down", coolDown, Duration.ZERO, Duration.ofDays(1));
            if (!(greatestStep > 1)) {
                throw new IllegalArgumentException("maximum step: " + greatestStep + " (expected: more than 1)");
            }
        }
    }

    public static void check(String name, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + min + " to " + max + ")");
        }
    }
}
