package io.headgate.server.simulation;

import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/** A subscription whose subscriber's thread handles events only while the simulator waits, as a {@link Strand} does. */
final class LockstepSubscription implements Subscription {
    private final BlockingQueue<Watch.Polled> queue = new LinkedBlockingQueue<>();
    private final Semaphore handled = new Semaphore(0);
    private volatile boolean isClosed;

    /** Confined to the subscriber. */
    private boolean hasStarted;

    /** Waits until the subscriber has handled the events, and returns whether it wants more. */
    boolean deliver(Watch.Polled events) {
        if (!isClosed) {
            queue.add(events);
            handled.acquireUninterruptibly();
        }
        return !isClosed;
    }

    @Override
    public Watch.Polled next() throws InterruptedException {
        if (hasStarted) {
            handled.release();
        }
        hasStarted = true;
        return queue.take();
    }

    @Override
    public void close() {
        isClosed = true;
        queue.add(new Watch.Polled.Events(List.of(), 0, /* fragment= */ false, /* more= */ false));
        handled.release();
    }
}
