package io.headgate.autoscale.backtest;

import java.math.BigDecimal;
import java.util.Arrays;

/**
 * A histogram of load in which a sample's weight halves with each half-life. The buckets are those of Kubernetes'
 * VerticalPodAutoscaler: the first is 0.01 wide and each is 5% wider than the previous one, so a percentile is at most
 * 5% too high. Decay is implemented by giving newer samples larger weights; all weights are scaled down before they get
 * too large. Confined to its owner.
 */
final class DecayingHistogram {
    private static final double FIRST = 0.01;
    private static final double GROWTH = 1.05;
    private static final int BUCKETS = 300;
    private static final double LOG_GROWTH = Math.log(GROWTH);
    private static final double[] ENDS = new double[BUCKETS];

    static {
        for (int i = 0; i < BUCKETS; i++) {
            ENDS[i] = FIRST * (Math.pow(GROWTH, i + 1) - 1) / (GROWTH - 1);
        }
    }

    /** Weights double with each half-life; far from the largest number there is. */
    private static final int MOST_DOUBLINGS = 100;

    private final double[] weights = new double[BUCKETS];

    /** For each bucket before {@link #summedUntil}, the sum of the weights up to and including its own. */
    private final double[] sums = new double[BUCKETS];

    private int summedUntil;
    private final int halfLifeMinutes;
    private double total;
    private int lowest = BUCKETS;
    private int highest = -1;
    private long origin = Long.MIN_VALUE;

    /** The weight of a sample of {@link #weighed}: most samples come minute by minute. */
    private double weight = 1;

    private long weighed = Long.MIN_VALUE;
    private final double perMinute;

    private final double[] parts;

    /** The bucket in which each of the parts was last found. */
    private final int[] found;

    /** @param parts the percentiles to track, as fractions from 0 to 1 */
    DecayingHistogram(int halfLifeMinutes, double[] parts) {
        this.parts = parts;
        found = new int[parts.length];
        this.halfLifeMinutes = halfLifeMinutes;
        perMinute = Math.pow(2, 1.0 / halfLifeMinutes);
    }

    /** A percentile for people: {@code p99.5}. */
    static String name(double part) {
        return "p" + BigDecimal.valueOf(100 * part).stripTrailingZeros().toPlainString();
    }

    /** Returns the bucket of a value that is 0 or more. */
    static int bucket(double value) {
        return Math.min((int) (Math.log(1 + value * (GROWTH - 1) / FIRST) / LOG_GROWTH), BUCKETS - 1);
    }

    /** Adds a minute of a chunk, if it is known. */
    void add(DemandChunk chunk, int index) {
        double value = chunk.demand()[index];
        if (!(value >= 0)) {
            return;
        }
        long minute = chunk.first() + index;
        if (origin == Long.MIN_VALUE || minute - origin > (long) MOST_DOUBLINGS * halfLifeMinutes) {
            moveOrigin(minute);
        }
        weight = minute == weighed + 1 ? weight * perMinute : weight(minute);
        weighed = minute;
        int bucket = chunk.buckets()[index];
        summedUntil = Math.min(summedUntil, bucket);
        weights[bucket] += weight;
        total += weight;
        lowest = Math.min(lowest, bucket);
        highest = Math.max(highest, bucket);
    }

    private double weight(long minute) {
        return Math.pow(2, (double) (minute - origin) / halfLifeMinutes);
    }

    private void moveOrigin(long minute) {
        if (origin != Long.MIN_VALUE) {
            double factor = Math.pow(2, -(double) (minute - origin) / halfLifeMinutes);
            Arrays.setAll(weights, i -> weights[i] * factor);
            total *= factor;
            summedUntil = 0;
        }
        origin = minute;
        weighed = Long.MIN_VALUE;
    }

    /** Writes the end of each percentile's bucket into the array; nothing if there is no sample. */
    void percentiles(double[] into) {
        if (highest < 0) {
            return;
        }
        double sum = summedUntil == 0 ? 0 : sums[summedUntil - 1];
        for (int bucket = summedUntil; bucket <= highest; bucket++) {
            sum += weights[bucket];
            sums[bucket] = sum;
        }
        summedUntil = highest + 1;
        for (int i = 0; i < parts.length; i++) {
            // A percentile rarely moves, so the search starts where it was.
            int bucket = Math.clamp(found[i], lowest, highest);
            while (bucket > lowest && sums[bucket - 1] >= parts[i] * total) {
                bucket--;
            }
            while (bucket < highest && sums[bucket] < parts[i] * total) {
                bucket++;
            }
            found[i] = bucket;
            into[i] = ENDS[bucket];
        }
    }
}
