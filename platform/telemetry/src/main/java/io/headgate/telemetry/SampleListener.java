package io.headgate.telemetry;

import java.util.List;

/** Receives the metric samples of a scrape as numbers. */
@FunctionalInterface
public interface SampleListener {
    /**
     * One number.
     *
     * @param metric its name; of a distribution, with {@code _count} or {@code _sum} behind it
     * @param labels names of what tells this sample from others of the metric
     * @param values of these labels
     */
    void sample(String metric, List<String> labels, List<String> values, double value);
}
