package io.headgate.etcd.auth;

import io.headgate.base.task.FairQueue;
import io.headgate.store.Unavailable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs password hashing on a few threads of its own, which exist only while there is work. Client addresses take turns,
 * so a flood from one address delays another's login by one hash. Thread-safe; guarded by its monitor.
 */
public final class HashingQueue implements AutoCloseable {
    /** Waiting tasks of one address: enough for a host whose clients all start at once. */
    static final int MAX_WAITING_PER_ADDRESS = 128;

    /** Waiting tasks of all addresses. */
    static final int MAX_WAITING = 2_048;

    private final int maxThreads;

    private final FairQueue waiting = new FairQueue(MAX_WAITING_PER_ADDRESS, MAX_WAITING);

    private int threads;
    private boolean isClosed;

    /** Uses a quarter of the processors, and at least one. */
    public HashingQueue() {
        this(Math.max(1, Runtime.getRuntime().availableProcessors() / 4));
    }

    HashingQueue(int maxThreads) {
        this.maxThreads = maxThreads;
    }

    /** Queues a task. The future fails with {@link Unavailable} if the queue is full or closed. */
    public synchronized <T> CompletableFuture<T> submit(String address, Supplier<T> task) {
        if (isClosed) {
            return CompletableFuture.failedFuture(stopped());
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        requireOpen();
                        return task.get();
                    },
                    runnable -> enqueue(address, runnable));
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED, /* definite= */ true, "too many passwords are waiting"));
        }
    }

    private synchronized void enqueue(String address, Runnable task) {
        if (!waiting.offer(address, task)) {
            throw new RejectedExecutionException();
        }
        if (threads < maxThreads) {
            threads++;
            Thread.ofPlatform().name("etcd-passwords").daemon().start(this::work);
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            task.run();
        }
    }

    /** Returns null if the calling thread is to exit. */
    private synchronized @Nullable Runnable next() {
        Runnable task = waiting.poll();
        if (task == null) {
            threads--;
        }
        return task;
    }

    private synchronized void requireOpen() {
        if (isClosed) {
            throw stopped();
        }
    }

    private static Unavailable stopped() {
        return Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the server is stopping");
    }

    /** Fails the tasks that have not started. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
