package io.headgate.proxy.filter;

import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/** The decision of an {@link HttpFilter} about a request. Immutable, so one instance can serve many requests. */
public sealed interface FilterResult {
    /** Continues without a listener. */
    Continue CONTINUE = new Continue(/* listener= */ null);

    /** Returns the listener for the rest of the exchange, or null if the filter needs none. */
    @Nullable
    ExchangeListener listener();

    /** Runs the next filter or, after the last one, the route's action. */
    record Continue(@Nullable ExchangeListener listener) implements FilterResult {}

    /** Sends {@code response} to the client and skips the remaining filters. */
    record Respond(LocalResponse response, @Nullable ExchangeListener listener) implements FilterResult {
        public Respond(LocalResponse response) {
            this(response, /* listener= */ null);
        }
    }

    /** Sends the response of {@code source} to the client and skips the remaining filters. */
    record Stream(ResponseSource source, @Nullable ExchangeListener listener) implements FilterResult {}

    /**
     * Skips the remaining filters, reads the request's whole body into memory, and sends the response that {@code
     * handler} makes of it. A client that expects {@code 100 Continue} gets it unless its body is rejected by its
     * length. Trailers are dropped.
     *
     * @param maxBytes the limit of the body, {@code 0..}{@link #MAX_BYTES}; {@link FilterContext#limitBody} applies too
     */
    record ReadBody(
            BodyHandler handler, int maxBytes, @Nullable ExchangeListener listener) implements FilterResult {
        public static final int MAX_BYTES = 8 << 20;

        public ReadBody {
            if (maxBytes < 0 || maxBytes > MAX_BYTES) {
                throw new IllegalArgumentException("maxBytes: " + maxBytes + " (expected: 0.." + MAX_BYTES + ")");
            }
        }
    }

    /** Skips the remaining filters, and routes the request again with its method, headers and body. */
    record Reroute(InternalRedirect target, @Nullable ExchangeListener listener) implements FilterResult {}

    /** Closes the HTTP/1 connection, or resets the HTTP/2 stream, without a response. */
    record Drop(@Nullable ExchangeListener listener) implements FilterResult {}

    /**
     * Stops the chain until the filter calls its {@link FilterContext#resumer}. The request gets 503 if its pool is
     * removed in the meantime.
     *
     * @param queue bounds the suspended requests and their bodies; needs a name of its own, because {@code Proxy.admit}
     *     would continue them
     * @param untilNanos the deadline, on the clock of {@link FilterContext#nowNanos}
     * @param rejection the response at the deadline, or if the queue is full
     */
    record Suspend(
            RequestQueue queue,
            long untilNanos,
            LocalResponse rejection,
            @Nullable ExchangeListener listener) implements FilterResult {}

    /**
     * Continues like {@link Continue}, but queues the request after the last filter, before an endpoint is picked. The
     * request leaves the queue on its turn, at the deadline or by {@code Proxy.admit}, and goes to the newest pool of
     * its pool's name. It gets 503 as soon as there is no such pool. On a route without a pool, nothing is queued.
     *
     * <p>A request waits in one queue only. This hold replaces an earlier filter's, so it has to take {@link
     * FilterContext#hold} into account.
     *
     * @param untilNanos the deadline, on the clock of {@link FilterContext#nowNanos}
     * @param rejection the response at the deadline, or if the queue is full; null for a request that is only delayed,
     *     and is sent at the deadline
     * @param turn lets the request leave before the deadline; null if only {@code Proxy.admit} does
     */
    record Hold(
            RequestQueue queue,
            long untilNanos,
            @Nullable LocalResponse rejection,
            @Nullable ExchangeListener listener,
            @Nullable QueueTurn turn)
            implements FilterResult {
        public Hold(
                RequestQueue queue,
                long untilNanos,
                @Nullable LocalResponse rejection,
                @Nullable ExchangeListener listener) {
            this(queue, untilNanos, rejection, listener, /* turn= */ null);
        }
    }
}
