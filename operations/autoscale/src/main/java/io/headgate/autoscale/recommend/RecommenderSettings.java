package io.headgate.autoscale.recommend;

import java.time.Duration;

/**
 * The tuning of a {@link Recommender}: window lengths, utilization watermarks, memory headroom and the pace of changes.
 *
 * @param windows how far it looks back
 * @param load watermarks of {@link ScalingResource#CPU} and {@link ScalingResource#REQUESTS}
 * @param memory headroom of {@link ScalingResource#MEMORY}
 * @param pace how often and how far sizes change
 */
public record RecommenderSettings(Windows windows, Watermarks load, Headroom memory, Pace pace) {
    public static final RecommenderSettings DEFAULT = new RecommenderSettings(
            new Windows(Duration.ofHours(3), Duration.ofHours(30), Duration.ofMinutes(10), Duration.ofMinutes(5)),
            new Watermarks(0.375, 0.75),
            new Headroom(1.25, 1.5),
            new Pace(Duration.ofMinutes(5), Duration.ofMinutes(5), Double.POSITIVE_INFINITY));

    /** The same with other windows. */
    public RecommenderSettings with(Duration small, Duration large) {
        return new RecommenderSettings(
                new Windows(small, large, windows.median(), windows.lateness()), load, memory, pace);
    }

    /**
     * Whole minutes, all of them.
     *
     * @param small says when less is enough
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
     * @param afterKill as long as the large window remembers that somebody ran out of it; at least {@code normal}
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
     * @param evaluation how long from one look at the windows to the next; triggers do not wait for it
     * @param coolDown after a change, how long nothing gets smaller and refusals ask for no further step: new capacity
     *     needs that long until it helps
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
