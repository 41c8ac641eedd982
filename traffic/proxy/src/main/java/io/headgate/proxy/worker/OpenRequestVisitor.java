package io.headgate.proxy.worker;

import io.headgate.proxy.route.Route;
import org.jspecify.annotations.Nullable;

/** Receives the requests that a worker has routed and not yet completed. */
@FunctionalInterface
public interface OpenRequestVisitor {
    /** Receives one request. Its {@code pool} is null unless it is being forwarded. */
    void visit(Route route, @Nullable String pool, long startNanos, boolean hasResponse);
}
