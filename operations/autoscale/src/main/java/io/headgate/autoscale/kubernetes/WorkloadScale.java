package io.headgate.autoscale.kubernetes;

/**
 * The desired and current replica counts of a {@link Workload}, from its {@code scale} subresource.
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
