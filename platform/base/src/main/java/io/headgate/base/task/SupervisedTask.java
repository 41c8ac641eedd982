package io.headgate.base.task;

import io.headgate.base.Backoff;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** A thread that repeats a step until it is closed, whatever the step throws. Thread-safe. */
public final class SupervisedTask implements AutoCloseable {
    /** The pause of a task that has nothing to do until it is woken. */
    public static final Duration UNTIL_WOKEN = Duration.ofNanos(Long.MAX_VALUE);

    private static final Backoff DEFAULT_BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));

    /** An interrupt does not end a name lookup or a write to a hanging disk, and a shutdown must not wait for one. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** The time that an overdue task gets to react to its interrupt, so that it does not write after its owner left. */
    private static final Duration INTERRUPT_GRACE = Duration.ofMillis(500);

    /** The work of a task. All methods are called on the task's thread. */
    @FunctionalInterface
    public interface Step {
        /** Does the work once, and returns the pause before the next step. */
        Duration run() throws Exception;

        /** Returns the pauses after failed steps. A wake-up does not shorten them, so failures cannot spin. */
        default Backoff backoff() {
            return DEFAULT_BACKOFF;
        }

        /**
         * Cleans up after the last step. The interrupt flag is set only if the timeout for closing has passed. Not
         * called if the task never started.
         */
        default void stop() throws Exception {}
    }

    private final TaskOutcomes outcomes;
    private final Step step;
    private final Thread thread;
    private final Semaphore wakeUps = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Written with the lock of {@code this}, which only the first {@link #wake} takes. */
    private volatile boolean isStarted;

    /** Whether the timeout for closing has passed. Guarded by {@code this}. */
    private boolean isOverdue;

    SupervisedTask(Thread.Builder threads, TaskOutcomes outcomes, Step step) {
        this.outcomes = outcomes;
        this.step = step;
        thread = threads.unstarted(this::run);
    }

    /**
     * Requests a step that begins after this call, unless the task is closed. The first call starts the thread. Never
     * waits.
     */
    public void wake() {
        wakeUps.release();
        if (!isStarted && claimStart()) {
            outcomes.opened(this);
            thread.start();
        }
    }

    private synchronized boolean claimStart() {
        boolean isFirst = !isStarted && !isClosed();
        isStarted = true;
        return isFirst;
    }

    /** Returns whether no further step will begin. */
    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    private void run() {
        long failures = 0;
        while (!isClosed()) {
            try {
                if (failures > 0) {
                    Duration backoff = step.backoff().jittered(failures, ThreadLocalRandom.current());
                    boolean _ = closed.await(backoff.toNanos(), TimeUnit.NANOSECONDS);
                }
                stepAndPause();
                failures = 0;
            } catch (Throwable failure) {
                if (!isClosed()) {
                    failures++;
                    report(failure);
                }
            }
        }
        resetInterrupt();
        try {
            step.stop();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            report(failure);
        } finally {
            outcomes.closed(this);
        }
    }

    private void stepAndPause() throws Exception {
        wakeUps.drainPermits();
        // One of those permits may have announced the end.
        if (!isClosed()) {
            Duration pause = step.run();
            outcomes.succeeded(this);
            boolean _ = wakeUps.tryAcquire(TimeUnit.NANOSECONDS.convert(pause), TimeUnit.NANOSECONDS);
        }
    }

    private void report(Throwable failure) {
        try {
            outcomes.failed(this, failure);
        } catch (OutOfMemoryError _) {
            // The heap is still full. The task must outlive that, even if this failure goes unreported.
        }
    }

    /** Synchronized with {@link #cancel}, whose interrupt would otherwise be able to reach {@link Step#stop}. */
    private synchronized void resetInterrupt() {
        if (isOverdue) {
            thread.interrupt();
        } else {
            boolean _ = Thread.interrupted();
        }
    }

    private synchronized void expire() {
        isOverdue = true;
        thread.interrupt();
    }

    private synchronized void cancel() {
        if (!isClosed()) {
            end();
            thread.interrupt();
        }
    }

    private void end() {
        closed.countDown();
        wakeUps.release();
    }

    /** Lets the current step and {@link Step#stop} complete, and interrupts them only after {@code timeout}. */
    public void finish(Duration timeout) {
        end();
        join(timeout);
    }

    /** Interrupts the current step, and waits for it and for {@link Step#stop}, which {@code timeout} bounds. */
    public void close(Duration timeout) {
        cancel();
        join(timeout);
    }

    /** Like {@link #close(Duration)}, with a timeout of two seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    private void join(Duration timeout) {
        try {
            if (thread.isAlive() && !thread.equals(Thread.currentThread()) && !thread.join(timeout)) {
                expire();
                boolean _ = thread.join(timeout.isZero() ? timeout : INTERRUPT_GRACE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
