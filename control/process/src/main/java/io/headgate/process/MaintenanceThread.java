package io.headgate.process;

import io.headgate.base.Backoff;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's maintenance tasks, such as reloading edited files, in order on its own thread. A hanging disk, child
 * process or reader delays the next task but never the handling of SIGTERM. Any thread may add tasks.
 */
public final class MaintenanceThread implements AutoCloseable {
    /** How soon a changed file is seen. */
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** For the step that is under way at the end; most take milliseconds. */
    private static final Duration LAST_STEP_PATIENCE = Duration.ofSeconds(1);

    private static final Duration HOLD_PATIENCE = Duration.ofSeconds(20);

    /** Held by the maintenance thread while it runs a step, or by the caller of {@link #hold}. */
    private final Semaphore turn = new Semaphore(1);

    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
    private final Runnable periodic;
    private final SupervisedTask task;
    private volatile boolean isClosed;

    /**
     * Begins.
     *
     * @param periodic runs about twice per second, even if other tasks keep arriving
     */
    public MaintenanceThread(Runnable periodic, TaskSupervisor tasks) {
        this.periodic = periodic;
        task = tasks.platformTask("maintenance", new NextStep());
        task.wake();
    }

    /** Does not wait. */
    public void add(Runnable step) {
        steps.add(step);
    }

    private final class NextStep implements SupervisedTask.Step {
        private long dueNanos = System.nanoTime() + INTERVAL.toNanos();

        @Override
        public Duration run() throws InterruptedException {
            long leftNanos = dueNanos - System.nanoTime();
            @Nullable Runnable next = leftNanos > 0 ? steps.poll(leftNanos, TimeUnit.NANOSECONDS) : null;
            Runnable step = next == null ? periodic : next;
            turn.acquire();
            try {
                if (isClosed) {
                    task.finish(Duration.ZERO);
                } else {
                    step.run();
                }
            } finally {
                turn.release();
                if (next == null) {
                    dueNanos = System.nanoTime() + INTERVAL.toNanos();
                }
            }
            return Duration.ZERO;
        }

        /** A failed step is not repeated, and must not delay the next one. */
        @Override
        public Backoff backoff() {
            return Backoff.NONE;
        }
    }

    /** While it is open, no step begins. */
    @FunctionalInterface
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Waits for the step that is under way, and lets no other begin until the result is closed, once.
     *
     * @throws IOException if the step does not end in time
     */
    public Hold hold() throws IOException {
        try {
            if (turn.tryAcquire(HOLD_PATIENCE.toNanos(), TimeUnit.NANOSECONDS)) {
                return turn::release;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("a configuration change is still in progress. Try again later.");
    }

    /** Runs a step on the calling thread, also after {@link #close}, unless another step is in progress. */
    public void runIfIdle(Runnable step) {
        if (turn.tryAcquire()) {
            try {
                step.run();
            } finally {
                turn.release();
            }
        }
    }

    /** No step begins after this. One that does not come to its end is left alone. */
    @Override
    public void close() {
        isClosed = true;
        steps.add(() -> {});
        try {
            // Closing the task from here would interrupt a configuration change halfway.
            if (turn.tryAcquire(LAST_STEP_PATIENCE.toNanos(), TimeUnit.NANOSECONDS)) {
                turn.release();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
