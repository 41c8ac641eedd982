package io.headgate.etcd.concurrency;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** Limits the open Lock, Campaign and Observe calls of a server, and ends them when it stops. Thread-safe. */
public final class WaitingCalls {
    /** A call keeps its request in memory, so it counts once more for each of this many bytes. */
    private static final int BYTES_PER_PERMIT = 4_096;

    private final Semaphore permits;
    private final Set<Slot> slots = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopped;

    public WaitingCalls(int limit) {
        permits = new Semaphore(limit);
    }

    /**
     * Registers a call, or returns nothing if the limit is reached.
     *
     * @param loop the event loop of the call
     * @param stop ends the call; runs on {@code loop} if the server stops before the slot is released
     */
    public Optional<Slot> admit(int requestBytes, Executor loop, Runnable stop) {
        var slot = new Slot(1 + requestBytes / BYTES_PER_PERMIT, loop, stop);
        if (!permits.tryAcquire(slot.weight)) {
            return Optional.empty();
        }
        slots.add(slot);
        if (isStopped) {
            slot.stopSoon();
        }
        return Optional.of(slot);
    }

    public int count() {
        return slots.size();
    }

    /** Ends all calls, including those that are admitted later. */
    public void stopAll() {
        isStopped = true;
        slots.forEach(Slot::stopSoon);
    }

    /** The registration of one call. */
    public final class Slot {
        private final int weight;
        private final Executor loop;
        private final Runnable stop;

        private Slot(int weight, Executor loop, Runnable stop) {
            this.weight = weight;
            this.loop = loop;
            this.stop = stop;
        }

        /** Called on the call's event loop when the wait has ended. Idempotent. */
        public void release() {
            if (slots.remove(this)) {
                permits.release(weight);
            }
        }

        private void stopSoon() {
            loop.execute(() -> {
                if (slots.contains(this)) {
                    release();
                    stop.run();
                }
            });
        }
    }
}
