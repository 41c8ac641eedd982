package io.headgate.node.accesslog;

import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The threads and the memory budget that all log destinations of a node share. A supervising task hands the
 * destinations that have work to one thread, and to another whenever that one blocks. Thread-safe.
 */
public final class LogWriterPool implements AutoCloseable {
    static final String TASK = "access-log";

    /** For the queued lines of all destinations. */
    private static final long BUDGET_BYTES = 32 << 20;

    /** The longest time for which one blocked destination delays the others. */
    private static final long STALL_MILLIS = 20;

    private final TaskSupervisor tasks;
    private final Queue<LogDestination> ready = new ConcurrentLinkedQueue<>();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("headgate-access-log-writer").factory());
    private final SupervisedTask supervisor;

    public LogWriterPool(TaskSupervisor tasks) {
        this.tasks = tasks;
        supervisor = tasks.platformTask(TASK, this::supervise);
        supervisor.wake();
    }

    /** Requests one step of a destination that has none pending or running. Does not block. */
    void schedule(LogDestination destination) {
        ready.add(destination);
        supervisor.wake();
    }

    /**
     * Reserves memory for a destination that already holds {@code heldBytes}. None may hold more than is still free, so
     * a blocked one gets half of the budget, and always leaves room for the others.
     */
    boolean reserve(long heldBytes, long bytes) {
        if (heldBytes > 0 && heldBytes + bytes > BUDGET_BYTES - queuedBytes.get()) {
            return false;
        }
        queuedBytes.addAndGet(bytes);
        return true;
    }

    void release(long bytes) {
        queuedBytes.addAndGet(-bytes);
    }

    private Duration supervise() throws InterruptedException {
        while (!ready.isEmpty()) {
            var done = new CountDownLatch(1);
            threads.execute(() -> drain(done));
            long seen;
            do {
                seen = steps.get();
            } while (!done.await(STALL_MILLIS, TimeUnit.MILLISECONDS) && steps.get() != seen);
        }
        return SupervisedTask.UNTIL_WOKEN;
    }

    private void drain(CountDownLatch done) {
        for (LogDestination next = ready.poll(); next != null; next = ready.poll()) {
            steps.incrementAndGet();
            tasks.attempt(TASK, next::step);
            // The interrupt that ends a closed destination's write must not close the next one's file.
            boolean _ = Thread.interrupted();
        }
        done.countDown();
    }

    /** Ends the threads. Close the destinations first. */
    @Override
    public void close() {
        supervisor.close();
        threads.shutdown();
        tasks.endAttempts(TASK);
    }
}
