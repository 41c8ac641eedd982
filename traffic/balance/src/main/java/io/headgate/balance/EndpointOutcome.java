package io.headgate.balance;

/** The result of a request, as it counts for the endpoint's health and latency. */
public enum EndpointOutcome {
    /** The endpoint answered. Ends a run of failures; its latency counts. */
    SUCCESS,
    /** Gateway-like status, reset or timeout. Counts for ejection; its latency counts only upwards. */
    FAILURE,
    /** No connection could be had. As {@link #FAILURE}. */
    CONNECT_FAILURE,
    /** The client went away. Says nothing about the endpoint. */
    CANCELLED
}
