package io.headgate.autoscale.control;

/**
 * Whether one target has the size for the load that a {@link CapacityRequest} announces.
 *
 * @param target the name of the scaling entry
 * @param detail its state for operators, without the pool's name
 * @param advice what an operator can do; empty if nothing is needed
 */
public record TargetCapacity(String target, String pool, State state, String detail, String advice) {
    /** The states, from the best to the worst. */
    public enum State {
        /** The replicas are ready, and the site's nodes use them. */
        READY,
        /** The target will not get or keep the size, but may still serve the load. */
        LIMITED,
        /** The autoscaler is expected to reach the size. */
        PENDING,
        /** The load would exceed the size that the target can reach. */
        BLOCKED
    }

    /** Returns the pool's name with the detail, and with the advice if there is any. */
    public String describe() {
        return "pool " + pool + " " + detail + (advice.isEmpty() ? "" : " (" + advice + ")");
    }
}
