package io.headgate.ratelimit.share;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Runs blocking code in simulated time. Only one thread runs at a time, so a run is deterministic. */
final class SimulatedThreads implements AutoCloseable {
    private record Timer(long atNanos, long sequence, Runnable action) {}

    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::sequence));
    private final Semaphore yielded = new Semaphore(0);
    private final Set<Semaphore> sleepers = new HashSet<>();
    private @Nullable Throwable failure;
    private boolean isClosed;
    private long sequence;
    private long nowNanos;

    long nowNanos() {
        return nowNanos;
    }

    void after(long nanos, Runnable action) {
        timers.add(new Timer(nowNanos + nanos, sequence++, action));
    }

    /** Runs a task until it ends or sleeps. Only an action of {@link #after} may call this. */
    void start(Runnable task) {
        Thread.startVirtualThread(() -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                yielded.release();
            }
        });
        yielded.acquireUninterruptibly();
    }

    /** Suspends the calling task. */
    void sleep(long nanos) {
        var resumed = new Semaphore(0);
        sleepers.add(resumed);
        after(nanos, () -> resume(resumed));
        yielded.release();
        resumed.acquireUninterruptibly();
        if (isClosed) {
            throw new CancellationException();
        }
    }

    private void resume(Semaphore sleeper) {
        sleepers.remove(sleeper);
        sleeper.release();
        yielded.acquireUninterruptibly();
    }

    /** Advances the time. A virtual thread does it, because switches between those are the cheapest. */
    void run(long nanos) {
        long endNanos = nowNanos + nanos;
        CompletableFuture.runAsync(
                        () -> {
                            while (failure == null && !timers.isEmpty() && timers.element().atNanos <= endNanos) {
                                Timer next = timers.remove();
                                nowNanos = next.atNanos;
                                next.action.run();
                            }
                        },
                        Thread::startVirtualThread)
                .join();
        if (failure != null) {
            throw new AssertionError("a task failed at " + nowNanos + " ns", failure);
        }
        nowNanos = endNanos;
    }

    @Override
    public void close() {
        isClosed = true;
        List.copyOf(sleepers).forEach(this::resume);
    }
}
