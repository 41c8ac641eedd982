package io.headgate.proxy.http2;

/**
 * Limits HTTP/2 frames that cost the server work but the client nothing, with a token bucket that useful frames fill
 * and other frames drain. One limit covers all floods of RFC 9113, section 10.5: PING, SETTINGS, PRIORITY,
 * WINDOW_UPDATE, empty DATA, CONTINUATION, unknown frames, and streams that are reset right after opening, by the
 * client (rapid reset, CVE-2023-44487) or by the server after a protocol error (CVE-2025-8671).
 *
 * <p>A well-behaved client never empties the bucket: each request, and each DATA frame sent to the client, adds enough
 * tokens for the control frames that it causes. DATA from the client adds none, or a one-byte frame would pay for a
 * reset. Opening a stream adds 1 token and resetting it costs 3. With a capacity of 1000 and a refill of 100 per
 * second, a client may cancel every third request at any rate, or all of its requests at 50 per second. Confined to one
 * event loop.
 */
public final class Http2FloodLimiter {
    public static final int REQUEST = 1;
    public static final int DATA = 3;
    public static final int OVERHEAD_FRAME = -1;
    public static final int RESET_STREAM = -3;

    private static final long CAPACITY = 1000;
    private static final long PER_SECOND = 100;
    private static final long NANOS_PER_UNIT = 1_000_000_000L / PER_SECOND;

    private long tokens = CAPACITY;
    private long filledAtNanos;

    public Http2FloodLimiter(long nowNanos) {
        filledAtNanos = nowNanos;
    }

    public void add(int amount) {
        tokens = Math.min(CAPACITY, tokens + amount);
    }

    /**
     * Applies a negative {@code amount}, and returns false if the bucket is overdrawn. Reads the clock only when a
     * refill is needed.
     */
    public boolean take(int amount) {
        tokens += amount;
        if (tokens >= 0) {
            return true;
        }
        long nowNanos = System.nanoTime();
        long units = (nowNanos - filledAtNanos) / NANOS_PER_UNIT;
        filledAtNanos += units * NANOS_PER_UNIT;
        tokens = Math.min(CAPACITY, tokens + units);
        return tokens >= 0;
    }
}
