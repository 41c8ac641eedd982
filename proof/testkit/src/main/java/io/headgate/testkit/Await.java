package io.headgate.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Polls until another thread or process has made a condition true. */
public final class Await {
    /** The default timeout, which only a failing test reaches. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Await() {}

    /**
     * Polls until the condition holds.
     *
     * @param description of the condition, for the error
     * @throws AssertionError if it does not hold within {@link #LIMIT}
     */
    public static void until(String description, Callable<Boolean> condition) throws Exception {
        until(() -> description, condition);
    }

    /** Polls with a description that is computed on failure, so that it can include the state at that time. */
    public static void until(Supplier<String> description, Callable<Boolean> condition) throws Exception {
        until(LIMIT, description, condition);
    }

    /** Polls with a timeout other than the default. */
    public static void until(Duration limit, Supplier<String> description, Callable<Boolean> condition)
            throws Exception {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!condition.call()) {
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new AssertionError("timed out after " + limit + ": " + description.get());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
