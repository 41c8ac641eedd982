package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs blocking code in simulated time: one thread at a time, in a repeatable order. */
final class SimulatedThreads implements AutoCloseable {
    private record Wakeup(long atNanos, long order, Semaphore permit) {}

    private static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Queue<Wakeup> wakeups =
            new PriorityQueue<>(Comparator.comparingLong(Wakeup::atNanos).thenComparingLong(Wakeup::order));
    private final List<Throwable> failures = new ArrayList<>();
    private final Set<Semaphore> joining = new HashSet<>();
    private long nowNanos;
    private long order;
    private boolean isClosed;

    long nowNanos() {
        return nowNanos;
    }

    void start(long delayNanos, Runnable body) {
        Semaphore permit = schedule(delayNanos);
        Thread.startVirtualThread(() -> {
            try {
                await(permit);
                body.run();
            } catch (Stopped _) {
                return;
            } catch (RuntimeException | AssertionError e) {
                failures.add(e);
            }
            resumeNext();
        });
    }

    /** Runs each of at least one body on a thread of its own, and waits for all of them. */
    void runAll(List<Runnable> bodies) {
        var permit = new Semaphore(0);
        var running = new AtomicInteger(bodies.size());
        joining.add(permit);
        for (Runnable body : bodies) {
            start(0, () -> {
                body.run();
                if (running.decrementAndGet() == 0) {
                    joining.remove(permit);
                    wakeups.add(new Wakeup(nowNanos, order++, permit));
                }
            });
        }
        resumeNext();
        await(permit);
    }

    /** Lets the other threads run. The thread that created this object may call it too. */
    void pause(long nanos) {
        Semaphore permit = schedule(nanos);
        resumeNext();
        await(permit);
    }

    private Semaphore schedule(long delayNanos) {
        var permit = new Semaphore(0);
        wakeups.add(new Wakeup(nowNanos + delayNanos, order++, permit));
        return permit;
    }

    private void resumeNext() {
        Wakeup next = wakeups.remove();
        nowNanos = next.atNanos();
        next.permit().release();
    }

    private void await(Semaphore permit) {
        permit.acquireUninterruptibly();
        if (isClosed) {
            throw new Stopped();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        joining.forEach(Semaphore::release);
        wakeups.forEach(wakeup -> wakeup.permit().release());
        assertThat(failures).isEmpty();
    }
}
