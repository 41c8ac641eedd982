package io.headgate.bench.harness;

import java.util.Arrays;
import java.util.Locale;

/** The minimum, median and maximum of a series of values. */
public record MinMedianMax(double minimum, double median, double maximum) {

    /**
     * Summarises measurements.
     *
     * @throws IllegalArgumentException when there are no figures
     */
    public static MinMedianMax of(double... figures) {
        if (figures.length == 0) {
            throw new IllegalArgumentException("figures: 0 (expected: at least 1)");
        }
        var sorted = figures.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new MinMedianMax(sorted[0], median, sorted[sorted.length - 1]);
    }

    /** {@code median [minimum..maximum]}, each with that many decimals. */
    public String text(int decimals) {
        var one = "%." + decimals + "f";
        return String.format(Locale.ROOT, one + " [" + one + ".." + one + "]", median, minimum, maximum);
    }
}
