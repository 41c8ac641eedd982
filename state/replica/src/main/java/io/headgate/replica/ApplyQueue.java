package io.headgate.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * Orders the work that changes the applied state, so that consensus continues while that work waits for the disk. A
 * task runs at once if the queue is idle. Confined to the replica's thread.
 *
 * <p>A task may {@link #suspend} the queue and continue on another thread; no other task runs until it calls {@link
 * #resume}. Between two tasks the state is therefore always that of a whole slot.
 */
final class ApplyQueue {
    private final Deque<Runnable> ordered = new ArrayDeque<>();
    private final Deque<Runnable> urgent = new ArrayDeque<>();
    private final BooleanSupplier mustWait;
    private boolean isSuspended;
    private boolean isRunning;

    /** @param mustWait holds back the ordered tasks; call {@link #run} when it may have become false */
    ApplyQueue(BooleanSupplier mustWait) {
        this.mustWait = mustWait;
    }

    /** Adds a task that runs after all earlier ones. */
    void add(Runnable task) {
        ordered.add(task);
        run();
    }

    /** Puts back the ordered task that could not complete, as the next one. */
    void retry(Runnable task) {
        ordered.addFirst(task);
    }

    /** Adds a task that runs as soon as no other task is in progress, even while ordered tasks are held back. */
    void betweenSlots(Runnable task) {
        urgent.add(task);
        run();
    }

    void suspend() {
        isSuspended = true;
    }

    void resume() {
        isSuspended = false;
        run();
    }

    /** Runs the tasks that can run. */
    void run() {
        if (isRunning) {
            return;
        }
        isRunning = true;
        try {
            while (!isSuspended && (!urgent.isEmpty() || (!ordered.isEmpty() && !mustWait.getAsBoolean()))) {
                (urgent.isEmpty() ? ordered : urgent).remove().run();
            }
        } finally {
            isRunning = false;
        }
    }
}
