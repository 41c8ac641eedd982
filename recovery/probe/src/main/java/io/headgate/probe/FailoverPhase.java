package io.headgate.probe;

/** The phases into which a failover's recovery time is divided, in order. */
public enum FailoverPhase {
    /** Until somebody, or something, knew. */
    DETECT,
    /** Until it was decided to fail over. */
    DECIDE,
    /** Until the old site could write no more. */
    FENCE,
    /** Until the new site could write. */
    PROMOTE,
    /** Until clients were sent there. */
    ROUTE,
    /** Until they were served there, steadily. */
    WARM_UP
}
