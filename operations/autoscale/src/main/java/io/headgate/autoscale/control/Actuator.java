package io.headgate.autoscale.control;

import io.headgate.autoscale.metrics.UsageSource;
import org.jspecify.annotations.Nullable;

/**
 * Applies scaling decisions to one target. It receives the same decision repeatedly, possibly from different leaders. A
 * decision gives an absolute size, so repeating it is harmless.
 */
public interface Actuator extends AutoCloseable {
    /**
     * Carries an order out, or goes on with it; a settled one is kept to. Must not wait.
     *
     * @param order with a smaller number than one before it changes nothing
     * @return how it stands
     */
    ActuationStatus follow(ScalingDecision order);

    /**
     * The target has another configuration.
     *
     * @return false if that takes another actuator; this one is to be closed then
     */
    boolean become(ScalingPlan plan);

    /** Another node has the turn, and has carried its order out: what this one keeps for the target ends. */
    default void rest() {}

    /** How many replicas there are when nothing has been decided yet; null before it is known. Must not wait. */
    @Nullable
    Integer found();

    /** Returns why {@link #found} is still null, such as a rejected kubeconfig; null if unknown. Must not block. */
    default @Nullable String problem() {
        return null;
    }

    /** What replicas use of processors and memory; null if nobody knows. */
    default @Nullable UsageSource usage() {
        return null;
    }

    /** The target is no longer scaled, or not in this way. */
    @Override
    void close();

    /** Gives a target somebody who scales it. */
    @FunctionalInterface
    interface Factory {
        Actuator of(ScalingPlan plan);
    }
}
