package io.headgate.autoscale.kubernetes;

/**
 * The progress of one pod's in-place resize.
 *
 * @param why in the cluster's words; nothing if there is nothing to say
 */
public record PodResizeStatus(String pod, State state, String why) {
    /** From what is done to what never will be. */
    public enum State {
        /** Its containers have what was ordered. */
        DONE,
        /** Its node is at it. */
        IN_PROGRESS,
        /** Its node has no room for it at present, and will try again. */
        DEFERRED,
        /** Its node will never have that much; another one may. */
        INFEASIBLE,
        /** The cluster did not accept the order. */
        REFUSED
    }
}
