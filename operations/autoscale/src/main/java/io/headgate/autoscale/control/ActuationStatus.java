package io.headgate.autoscale.control;

/**
 * An actuator's progress in applying a {@link ScalingDecision}: working, done, failed, or contested by another
 * autoscaler.
 */
public sealed interface ActuationStatus {
    ActuationStatus WORKING = new Working("");
    ActuationStatus DONE = new Done();

    /**
     * It is under way.
     *
     * @param obstacle why it takes its time; empty if nobody knows
     */
    record Working(String obstacle) implements ActuationStatus {}

    /** As many replicas serve as there are to be, and no others run. */
    record Done() implements ActuationStatus {}

    /** It has come to nothing. */
    record Failed(String why) implements ActuationStatus {}

    /**
     * Somebody else decides about the size.
     *
     * @param size that there is because of that
     */
    record Contested(String by, int size) implements ActuationStatus {}
}
