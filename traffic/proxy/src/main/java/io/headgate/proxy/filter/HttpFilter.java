package io.headgate.proxy.filter;

import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/**
 * One step of a route's filter chain, which runs after routing and before an endpoint is picked.
 *
 * <p>All event loops call the same instance concurrently, so a filter must be thread-safe and must not block. State
 * that belongs to one request goes into the {@link ExchangeListener} that the filter returns. If {@link #onRequest}
 * throws, the client gets 500.
 */
@FunctionalInterface
public interface HttpFilter {
    /** Processes the head of a request. Called at most once per request, however often the request is retried. */
    FilterResult onRequest(FilterContext request);

    /** Called instead of {@link #onRequest} when an earlier filter has returned {@link FilterResult.Respond}. */
    default void onSkipped(FilterContext request, LocalResponse response) {}

    /**
     * Returns whether this filter responds to every CORS preflight. Its route then gets the preflights of the methods
     * that it matches, whether or not it matches OPTIONS.
     */
    default boolean respondsToPreflights() {
        return false;
    }

    /**
     * Returns whether this filter would now hold a request until the pool has an endpoint (scale to zero). A sticky
     * split then keeps its clients in that pool.
     *
     * @param writerSite the site to which the request is tied; null if it is not tied
     */
    default boolean awaitsEndpoint(String pool, @Nullable String writerSite) {
        return false;
    }
}
