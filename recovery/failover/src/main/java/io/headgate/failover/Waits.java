package io.headgate.failover;

import io.headgate.failover.DataStoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Blocking helpers of data store actions: polls a condition until a timeout, pauses, and runs tasks concurrently.
 * Stateless.
 */
public final class Waits {
    private static final Duration MIN_PAUSE = Duration.ofMillis(50);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** A poll often opens a connection, so polls slow down, and add at most this share to the time of a wait. */
    private static final int PAUSE_DIVISOR = 10;

    private Waits() {}

    /**
     * Looks again and again.
     *
     * @return whether it has come to pass in time
     */
    public static boolean until(Duration limit, BooleanSupplier isSo) {
        long begin = System.nanoTime();
        while (!isSo.getAsBoolean()) {
            long elapsedNanos = System.nanoTime() - begin;
            if (elapsedNanos >= limit.toNanos()) {
                return false;
            }
            pause(Duration.ofNanos(Math.clamp(elapsedNanos / PAUSE_DIVISOR, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos())));
        }
        return true;
    }

    public static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new DataStoreException(Kind.TIME, "interrupted while waiting");
        }
    }

    /**
     * Runs a task for each element at once, and interrupts those that exceed the limit. A task that throws {@link
     * DataStoreException} has no result; its caller sees that.
     */
    public static <T> void concurrently(Duration limit, List<T> elements, Consumer<T> task) {
        List<Thread> threads = elements.stream()
                .map(element -> Thread.ofVirtual().name("headgate-datastore").start(() -> {
                    try {
                        task.accept(element);
                    } catch (DataStoreException _) {
                        // No result.
                    }
                }))
                .toList();
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        try {
            for (Thread thread : threads) {
                boolean _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new DataStoreException(Kind.TIME, "interrupted while waiting");
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    /** Does what has to be done also by a thread that was interrupted, such as cleaning up. */
    public static void regardless(Runnable action) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            action.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * As {@link #until}, and it has to come to pass.
     *
     * @param otherwise what to say if it does not
     */
    public static void require(Duration limit, BooleanSupplier isSo, Supplier<String> otherwise) {
        if (!until(limit, isSo)) {
            throw new DataStoreException(Kind.TIME, otherwise.get());
        }
    }
}
