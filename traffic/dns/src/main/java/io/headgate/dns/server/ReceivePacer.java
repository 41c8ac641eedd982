package io.headgate.dns.server;

/**
 * Decides from the query rate how a UDP worker waits for the next datagrams, for example whether it pauses to let a
 * batch build up. Confined to one thread.
 *
 * <p>Sometimes it pays to let them gather before they are received, as network cards do with packets under load
 * (interrupt moderation).
 *
 * <p>A query that comes alone costs a waking, a call to receive and one to send, each more than the answer itself.
 * Measured on loopback, receiving and sending cost 6.5 µs of CPU for one query and 2.0 for each of 64. A worker that is
 * faster than its clients never sees two at once, however busy it is. So above {@link #BUSY_PER_SECOND} queries it
 * waits a moment after each batch, which then holds four or more. Below that nobody waits. Nobody does either where
 * batches are large by themselves: then the worker is behind, and has no time to lose.
 */
final class ReceivePacer {
    /** At this rate four queries come within the moment, which the kernel's timers make 50 to 100 µs. */
    static final int BUSY_PER_SECOND = 50_000;

    /** A batch of this size has gathered by itself. */
    static final int LARGE_BATCH = 32;

    /** From this rate on the next query is as good as there. */
    static final int STEADY_PER_SECOND = 2_000;

    private static final long BUSY_GAP_NANOS = 1_000_000_000 / BUSY_PER_SECOND;
    private static final long STEADY_GAP_NANOS = 1_000_000_000 / STEADY_PER_SECOND;

    /** What a gap counts at most, so that a worker that was idle soon notices that it is busy. */
    private static final long LONGEST_GAP_NANOS = 2 * STEADY_GAP_NANOS;

    /** The average gets closer to what is new by one part in this many. */
    private static final int INERTIA = 8;

    private long lastNanos;
    private int lastReceived;
    private long averageGapNanos = LONGEST_GAP_NANOS;

    ReceivePacer(long nowNanos) {
        lastNanos = nowNanos;
    }

    /**
     * Takes note of a batch.
     *
     * @param received queries in it
     * @param nowNanos monotonic, not earlier than in the call before
     * @return whether to wait before the next one
     */
    boolean pays(int received, long nowNanos) {
        if (received <= 0) {
            return false;
        }
        long gap = Math.min((nowNanos - lastNanos) / received, LONGEST_GAP_NANOS);
        lastNanos = nowNanos;
        lastReceived = received;
        averageGapNanos += (gap - averageGapNanos) / INERTIA;
        return averageGapNanos < BUSY_GAP_NANOS && received < LARGE_BATCH;
    }

    /** Whether the next query will hardly have another one behind it. Who is behind has many waiting. */
    boolean comeAlone() {
        return lastReceived == 1 && averageGapNanos >= BUSY_GAP_NANOS;
    }

    /**
     * Whether queries come so fast that it is cheaper to wait for the next one at the socket than to be told of it: one
     * system call less for each.
     */
    boolean isSteady() {
        return averageGapNanos < STEADY_GAP_NANOS;
    }
}
