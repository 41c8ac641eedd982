package io.headgate.autoscale.kubernetes;

/**
 * How many replicas a {@link Workload} has.
 *
 * @param wanted by whoever wrote last
 * @param present whether they are ready or not
 * @param selector of its pods; nothing if it does not say
 */
public record WorkloadScale(int wanted, int present, String selector) {
    /** What has become of an order. */
    public sealed interface Outcome {
        /** It is wanted now; its pods come or go. */
        record Ordered(WorkloadScale scale) implements Outcome {}

        /** Nothing was changed: somebody else wants another number than the one that was to be replaced. */
        record Changed(WorkloadScale scale) implements Outcome {}
    }
}
