package io.headgate.fleet.membership;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * What an object has to do with others after it has changed under its lock. Added under that lock, so that the order is
 * that of the changes; run without it, so that nobody can be waited for. For any thread: one at a time runs them, and
 * who comes meanwhile leaves its own to that one.
 */
public final class DeferredCallbacks {
    /** Guarded by this object's monitor, as is {@link #isBusy}. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private boolean isBusy;

    public synchronized void add(Runnable errand) {
        waiting.addLast(errand);
    }

    /**
     * Runs all that wait, unless another thread is at it. What one throws goes to the caller; the rest is left for the
     * next.
     */
    public void run() {
        for (Runnable next = begin(); next != null; next = begin()) {
            try {
                next.run();
            } finally {
                end();
            }
        }
    }

    private synchronized @Nullable Runnable begin() {
        Runnable next = isBusy ? null : waiting.pollFirst();
        isBusy |= next != null;
        return next;
    }

    private synchronized void end() {
        isBusy = false;
    }
}
