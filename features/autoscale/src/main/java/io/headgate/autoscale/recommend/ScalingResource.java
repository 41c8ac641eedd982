package io.headgate.autoscale.recommend;

/** A resource whose usage drives scaling, such as CPU or memory. */
public enum ScalingResource {
    /** Cores in use. */
    CPU,
    /** Requests in flight, for targets whose CPU usage is not measured. */
    REQUESTS,
    /** Bytes in use. Sized with headroom instead of watermarks: a replica that runs out is killed, not slowed. */
    MEMORY
}
