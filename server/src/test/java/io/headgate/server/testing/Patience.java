package io.headgate.server.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waiting for what another thread or process does, without guessing how long that takes. */
public final class Patience {
    /** Nothing takes that long when all is well. */
    public static final Duration LIMIT = Duration.ofSeconds(30);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private Patience() {}

    /**
     * Looks again and again until it is so.
     *
     * @param what is waited for, for the error
     * @throws AssertionError if it is not so in time
     */
    public static void until(String what, Callable<Boolean> isSo) throws Exception {
        until(() -> what, isSo);
    }

    /** As the other, with an error that says how it is then. */
    public static void until(Supplier<String> what, Callable<Boolean> isSo) throws Exception {
        until(LIMIT, what, isSo);
    }

    /** For what takes minutes even when all is well. */
    public static void until(Duration limit, Supplier<String> what, Callable<Boolean> isSo) throws Exception {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!isSo.call()) {
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new AssertionError("not so after " + limit + ": " + what.get());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
