package io.headgate.proxy.http2;

import java.util.Arrays;

/**
 * Limits the requests that one HTTP/2 client has in flight, including those that it has cancelled while their endpoint
 * is still working on them. Sans-I/O; confined to one event loop.
 *
 * <p>A reset stream is gone for the client at once, and it may open another; the endpoint goes on with what it was
 * asked, as most applications do. So a reset stream keeps a place until its response would usually have come. These
 * places are as many again as the limit of open streams: a browser that leaves a page full of pictures can ask for the
 * next one at once, and whoever does nothing but ask and reset never has more than twice the limit at the endpoints.
 *
 * <p>What is usual is learnt from this client's own responses: a slower one counts at once, and each faster one by a
 * sixteenth, so that some hundred quick responses bring a new connection from {@link #LONGEST_NANOS} down to a few
 * milliseconds.
 */
final class Http2ConcurrencyLimiter {
    /**
     * What a response is taken to need at most, and by a client that has not had any: it stands for nobody knows how
     * long.
     */
    static final long LONGEST_NANOS = 10_000_000_000L;

    private static final int WEIGHT = 16;

    private long usualNanos = LONGEST_NANOS;
    /** When the places of reset streams become free, in no order, in {@code [0..kept)}. */
    private long[] freeAtNanos = {};

    private int kept;

    /**
     * Whether another stream may begin.
     *
     * @param open streams that are open
     * @param limit how many may be
     */
    boolean admits(int open, int limit, long nowNanos) {
        if (open >= limit) {
            return false;
        }
        if (open + kept >= 2L * limit) {
            free(nowNanos);
        }
        return open + kept < 2L * limit;
    }

    /** Whether any stream that was reset may still have its place. */
    boolean keepsPlaces() {
        return kept > 0;
    }

    private void free(long nowNanos) {
        int still = 0;
        for (int i = 0; i < kept; i++) {
            if (freeAtNanos[i] - nowNanos > 0) {
                freeAtNanos[still++] = freeAtNanos[i];
            }
        }
        kept = still;
    }

    /** A response to this client has begun, that long after its request. */
    void answered(long tookNanos) {
        long counted = Math.clamp(tookNanos, 0, LONGEST_NANOS);
        usualNanos = counted >= usualNanos ? counted : usualNanos - (usualNanos - counted) / WEIGHT;
    }

    /** A stream that began at {@code begunNanos} has been reset, and no response had begun. */
    void abandoned(long begunNanos, long nowNanos) {
        long freeNanos = begunNanos + usualNanos;
        if (freeNanos - nowNanos <= 0) {
            return;
        }
        if (kept == freeAtNanos.length) {
            freeAtNanos = Arrays.copyOf(freeAtNanos, Math.max(16, 2 * kept));
        }
        freeAtNanos[kept++] = freeNanos;
    }
}
