package io.headgate.telemetry;

/**
 * The value of a histogram metric: observations counted in buckets, and their sum.
 *
 * <p>Quantiles are interpolated inside a bucket, as Prometheus' {@code histogram_quantile} does it, so that the error
 * is at most the width of the bucket. Example: bounds 1, 2.5, 5 and counts 0, 10, 0, 0: all ten lie between 1 and 2.5,
 * so the median is taken to be 1 + 1.5 * 5/10 = 1.75.
 *
 * @param bounds upper bounds of the buckets, ascending
 * @param counts observations in each bucket, not cumulative, and in a last bucket without a bound
 * @param sum of all observations
 */
@SuppressWarnings("ArrayRecordComponent") // made anew for each reader, who only reads it
public record Histogram(double[] bounds, long[] counts, double sum) {
    public Histogram {
        if (counts.length != bounds.length + 1) {
            throw new IllegalArgumentException(counts.length + " counts (expected: " + (bounds.length + 1) + ")");
        }
    }

    /** Only how many observations there were, and their sum. */
    public static Histogram total(long count, double sum) {
        return new Histogram(new double[0], new long[] {count}, sum);
    }

    /** How many observations there were. */
    public long count() {
        long total = 0;
        for (long count : counts) {
            total += count;
        }
        return total;
    }

    /**
     * The value that {@code share} of the observations do not exceed; the last bound when it is in the bucket without
     * one; 0 without observations or bounds.
     *
     * @param share {@code 0..1}
     */
    public double quantile(double share) {
        long total = count();
        double rank = share * total;
        long before = 0;
        for (int i = 0; i < bounds.length; i++) {
            if (counts[i] > 0 && before + counts[i] >= rank) {
                double lower = i == 0 ? 0 : bounds[i - 1];
                return lower + (bounds[i] - lower) * (rank - before) / counts[i];
            }
            before += counts[i];
        }
        return total == 0 || bounds.length == 0 ? 0 : bounds[bounds.length - 1];
    }
}
