package io.headgate.autoscale.recommend;

/** What a target may run short of. */
public enum ScalingResource {
    /** Cores in use. */
    CPU,
    /** Requests in progress, for targets whose processors nobody measures. */
    REQUESTS,
    /** Bytes in use. It has headroom instead of watermarks: who runs out of it is killed, not slow. */
    MEMORY
}
