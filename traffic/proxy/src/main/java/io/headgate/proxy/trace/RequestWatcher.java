package io.headgate.proxy.trace;

import io.headgate.proxy.route.Route;
import org.jspecify.annotations.Nullable;

/**
 * Receives the records of the requests that it selects, whether or not they are sampled for tracing. All event loops
 * call it, so it must be thread-safe, and must not block or throw.
 */
public interface RequestWatcher {
    /**
     * Returns whether to record a request that has just been routed.
     *
     * @param route null if it has none. An internal redirect may lead to another route of the same host
     * @param client 4 or 16 bytes, valid only during the call
     */
    boolean wants(@Nullable Route route, byte[] client);

    /** Receives a wanted request when it ends, which may be after the watcher has been removed. */
    void ended(RequestTrace request);
}
