package io.headgate.proxy.filter;

/**
 * Decides when a held request may leave its queue, where that depends on other requests ending. It is polled when a
 * request ends that {@linkplain ExchangeListener#hasWaiters has waiters}, and every few milliseconds. Either all
 * requests of a queue have a turn, or none has.
 *
 * <p>Any event loop may poll it, under the queue's lock, so a poll must not block. All polls happen before the request
 * proceeds or completes.
 */
public interface QueueTurn {
    /** The number of ranks. */
    int RANKS = 4;

    /** Returns {@code 0..RANKS - 1}. Lower ranks are polled first, and may displace higher ones from a full queue. */
    int rank();

    Answer poll(long nowNanos);

    /** The result of a poll. */
    enum Answer {
        /** The request leaves the queue, and is not polled again. */
        GO,
        /** The request waits, and so do all others of its rank in the queue: they need not be polled. */
        ALL_WAIT,
        /** The request waits for something that others in the queue may not need. */
        ONE_WAITS
    }
}
