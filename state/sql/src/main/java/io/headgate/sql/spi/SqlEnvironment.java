package io.headgate.sql.spi;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The clocks, randomness and threads of an engine: everything that could make two runs of the same statements on the
 * same store differ. Simulations supply their own. Thread-safe.
 */
public interface SqlEnvironment {
    /** The environment of a process that has no other work. */
    SqlEnvironment REAL = real(PriorityWork.NONE, _ -> {});

    /** Returns the environment of a process with work that has priority over statements, and with a log. */
    static SqlEnvironment real(PriorityWork priorityWork, Consumer<String> log) {
        return new ProcessEnvironment(priorityWork, log);
    }

    /** Returns the time of a monotonic clock. */
    long nanoTime();

    /** Returns the milliseconds since 1970. */
    long wallMillis();

    /** Returns the microseconds since 1970. */
    default long wallMicros() {
        return wallMillis() * 1_000;
    }

    /** Returns a generator for the calling thread. */
    RandomGenerator random();

    /** Returns a generator whose output cannot be predicted, for values that clients may use as secrets. */
    default RandomGenerator secureRandom() {
        return random();
    }

    /** Returns the size of the heap, from which the memory limits of statements follow. */
    default long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the number of processors, from which the statements' share of them follows. */
    default int processors() {
        return Runtime.getRuntime().availableProcessors();
    }

    /** Sleeps for about this long, or less if the thread is interrupted. */
    void pause(long nanos);

    /** Like {@link #pause}, but returns as soon as another session has completed a future. */
    default void await(Future<?> future, long nanos) {
        long startNanos = nanoTime();
        while (!future.isDone()
                && nanoTime() - startNanos < nanos
                && !Thread.currentThread().isInterrupted()) {
            pause(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    default PriorityWork priorityWork() {
        return PriorityWork.NONE;
    }

    /** Tells the operator about background work, which has no client to tell. */
    default void report(String event) {}

    /** Returns an unstarted thread for background work. */
    Thread background(String name, Runnable task);
}
