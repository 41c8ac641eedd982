package io.headgate.proxy.filter;

import org.jspecify.annotations.Nullable;

/**
 * A filter's callbacks for the rest of an exchange: the response phase, retries and completion. They run on the
 * request's event loop, the last filter's first, and must neither block nor throw.
 */
public interface ExchangeListener {
    /**
     * Called before the head of the final response is written, whether it comes from an endpoint, a filter, the route
     * or an error. Not called for interim responses, for responses that are retried, or if the client has left. If a
     * listener replaces the response by an internal redirect and that fails, it is called again for the error.
     */
    default void onResponse(ResponseContext response) {}

    /** Returns whether {@link #onResponse} may redirect the request internally, which takes a copy of its head. */
    default boolean mayRedirect() {
        return false;
    }

    /**
     * Returns a listener for the route to which the request is redirected internally, or null. It runs before that
     * route's own listeners. Called before {@link #onComplete}.
     */
    default @Nullable ExchangeListener afterRedirect() {
        return null;
    }

    /**
     * Called exactly once, however the exchange has ended.
     *
     * @param status the status that the client got; 0 if it left before
     * @param endpointNanos the last endpoint's time to the head of its response; 0 if no endpoint has responded
     */
    default void onComplete(int status, long endpointNanos) {}

    /** Returns, after {@link #onComplete}, whether a {@link QueueTurn} may wait for what this exchange has freed. */
    default boolean hasWaiters() {
        return false;
    }

    /**
     * Called when an endpoint responds with 429 or 503 and {@code Retry-After}, even if the request is then retried.
     *
     * @param delayNanos the value of the header, above 0
     */
    default void onRetryAfter(int status, long delayNanos) {}

    /** Called when a held request leaves its queue for an endpoint. One that completes without this was never sent. */
    default void onDequeued() {}

    /**
     * Called if the client has left before the response, and an endpoint has been sent the request. An HTTP/1 client
     * that has closed its connection cannot be told from one that has half-closed it, so its request continues, and
     * this is called only if the request ends with a local response, before {@link #onResponse}.
     */
    default void onAbandoned() {}

    /** Returns whether a request that an endpoint may have received may be sent again, and counts it if so. */
    default boolean admitsRetry(long nowNanos) {
        return true;
    }

    /** Returns a listener that calls {@code first} and then {@code second}. Allocates only if there are two. */
    static ExchangeListener both(ExchangeListener first, @Nullable ExchangeListener second) {
        return second == null ? first : new ListenerPair(first, second);
    }
}
