package io.headgate.proxy.http2;

import java.util.Arrays;

/**
 * Limits the requests that one HTTP/2 or HTTP/3 client has in flight, including those that it has cancelled while their
 * endpoint is still working on them. Sans-I/O; confined to one event loop.
 *
 * <p>After a reset, the client may open another stream immediately, but most applications continue to process the
 * cancelled request. So a reset stream reserves a slot until its response would normally have arrived. Open streams and
 * reserved slots together may reach twice the stream limit. A browser that leaves a page with many images can therefore
 * load the next one at once, while a client that only opens and resets streams has at most twice the limit in flight at
 * the endpoints.
 *
 * <p>The latency is estimated from this client's own responses, as a peak EWMA: a slower response replaces the
 * estimate, and a faster one has a weight of 1/16. A few hundred fast responses take a new connection from
 * {@link #MAX_LATENCY_NANOS} down to a few milliseconds.
 */
public final class Http2ConcurrencyLimiter {
    /** The upper bound of the latency estimate, and its value until the client has had a response. */
    static final long MAX_LATENCY_NANOS = 10_000_000_000L;

    private static final int WEIGHT = 16;

    private long estimatedLatencyNanos = MAX_LATENCY_NANOS;
    /** The expiry times of the slots of reset streams, unordered, in {@code [0..reservedSlots)}. */
    private long[] freeAtNanos = {};

    private int reservedSlots;

    /**
     * Returns whether another stream may be opened.
     *
     * @param open the number of open streams
     * @param limit the maximum number of concurrent streams
     */
    public boolean admits(int open, int limit, long nowNanos) {
        if (open >= limit) {
            return false;
        }
        if (open + reservedSlots >= 2L * limit) {
            free(nowNanos);
        }
        return open + reservedSlots < 2L * limit;
    }

    /** Returns whether any reset stream may still have a slot reserved. */
    public boolean hasReservedSlots() {
        return reservedSlots > 0;
    }

    private void free(long nowNanos) {
        int still = 0;
        for (int i = 0; i < reservedSlots; i++) {
            if (freeAtNanos[i] - nowNanos > 0) {
                freeAtNanos[still++] = freeAtNanos[i];
            }
        }
        reservedSlots = still;
    }

    /** Updates the estimate with the time from a request to its response head. */
    public void recordLatency(long latencyNanos) {
        long counted = Math.clamp(latencyNanos, 0, MAX_LATENCY_NANOS);
        estimatedLatencyNanos = counted >= estimatedLatencyNanos
                ? counted
                : estimatedLatencyNanos - (estimatedLatencyNanos - counted) / WEIGHT;
    }

    /** Reserves a slot for a stream that was opened at {@code startNanos} and reset before its response head. */
    public void abandoned(long startNanos, long nowNanos) {
        long freeNanos = startNanos + estimatedLatencyNanos;
        if (freeNanos - nowNanos <= 0) {
            return;
        }
        if (reservedSlots == freeAtNanos.length) {
            freeAtNanos = Arrays.copyOf(freeAtNanos, Math.max(16, 2 * reservedSlots));
        }
        freeAtNanos[reservedSlots++] = freeNanos;
    }
}
