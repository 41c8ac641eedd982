package io.headgate.proxy.worker;

import io.headgate.proxy.filter.QueueTurn;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The queues whose requests wait for a {@link QueueTurn}. All workers share them, so priorities and the order of
 * arrival hold for the node. Thread-safe.
 *
 * <p>The worker that frees a slot acquires it for the next request, and then hands that request to its own worker.
 * Waking that worker to acquire the slot itself would admit only one request per wake-up.
 */
final class TurnQueues {
    private record Joined(HeldQueue<HeldRequests.Held> queue, int workers) {}

    private final Map<String, Joined> byName = new ConcurrentHashMap<>();

    /** Returns the queue of this name, which exists until each call has been followed by {@link #leave}. */
    HeldQueue<HeldRequests.Held> join(String name) {
        return byName.compute(
                        name,
                        (_, known) -> known == null
                                ? new Joined(new HeldQueue<>(new HeldQueue.Usage()), 1)
                                : new Joined(known.queue, known.workers + 1))
                .queue;
    }

    void leave(String name) {
        byName.computeIfPresent(
                name, (_, known) -> known.workers == 1 ? null : new Joined(known.queue, known.workers - 1));
    }

    void poll(long nowNanos) {
        byName.values().forEach(joined -> admitReady(joined.queue, nowNanos));
    }

    /** Resumes the requests that may proceed. Polls every rank, since a blocked rank need not block higher ones. */
    static void admitReady(HeldQueue<HeldRequests.Held> queue, long nowNanos) {
        // Bounded, because other workers keep adding requests and freeing slots.
        int left = queue.size();
        int rank = 0;
        while (left > 0 && rank < QueueTurn.RANKS) {
            HeldRequests.Held next = queue.next(rank, held -> held.poll(nowNanos), nowNanos);
            if (next == null) {
                rank++;
            } else {
                left--;
                next.proceed(nowNanos);
            }
        }
    }
}
