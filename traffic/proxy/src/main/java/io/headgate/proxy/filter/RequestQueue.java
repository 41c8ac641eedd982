package io.headgate.proxy.filter;

/**
 * The name and bounds of a queue of held or suspended requests. Both bounds count for all workers together.
 * A request whose body does not fit gets 503.
 *
 * @param name identifies the queue across reloads, and for {@code Proxy.admit}
 * @param requests how many requests may wait, {@code 1..}
 * @param bodyBytes how many bytes of their bodies may be buffered, {@code 0..}. Reading of a body pauses after 64 KiB,
 *     so that one request buffers at most 192 KiB.
 * @param sharePercent the share of the slots that each {@linkplain QueueTurn#rank rank} keeps against lower ranks,
 *     {@code 0..100}
 */
public record RequestQueue(String name, int requests, long bodyBytes, int sharePercent) {
    public RequestQueue {
        if (requests < 1 || bodyBytes < 0 || sharePercent < 0 || sharePercent > 100) {
            throw new IllegalArgumentException("queue " + name + ": " + requests + " requests, " + bodyBytes
                    + " bytes of content, " + sharePercent + "% (expected: 1.., 0.., 0..100)");
        }
    }

    /** Creates a queue whose requests all have the same rank. */
    public RequestQueue(String name, int requests, long bodyBytes) {
        this(name, requests, bodyBytes, /* sharePercent= */ 0);
    }
}
