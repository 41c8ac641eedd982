package io.headgate.auth.basic;

import io.headgate.base.task.FairQueue;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that hash passwords, and their queue, which serves client addresses round-robin. All authenticators share
 * them, so that the bounds hold for the process. Thread-safe.
 */
final class HashingPool {
    /** A request that has waited longer gets 503, and its password is not hashed. */
    static final Duration MAX_WAIT = Duration.ofSeconds(5);

    /** All clients may have one address, that of a NAT or of a load balancer. */
    private static final int MAX_QUEUED_PER_CLIENT = 256;

    private static final int MAX_QUEUED = 2_048;

    /** An IPv6 client can choose any address in its /64. */
    private static final int CLIENT_PREFIX_BYTES = 8;

    static final HashingPool SHARED = new HashingPool(threads(), new FairQueue(MAX_QUEUED_PER_CLIENT, MAX_QUEUED));

    private final Executor threads;

    /** Guarded by its monitor. */
    private final FairQueue queue;

    HashingPool(Executor threads, FairQueue queue) {
        this.threads = threads;
        this.queue = queue;
    }

    /** Queues a task of the client with this IP address, and returns false if there is no room for it. */
    boolean offer(byte[] clientAddress, Runnable task) {
        String client = HexFormat.of().formatHex(clientAddress, 0, Math.min(clientAddress.length, CLIENT_PREFIX_BYTES));
        synchronized (queue) {
            if (!queue.offer(client, task)) {
                return false;
            }
        }
        threads.execute(this::runNext);
        return true;
    }

    private void runNext() {
        Runnable task;
        synchronized (queue) {
            task = queue.poll();
        }
        if (task != null) {
            task.run();
        }
    }

    /** Returns a pool whose idle threads exit. Its queue has one entry for each task in the bounded one. */
    private static Executor threads() {
        // Wrong passwords must leave most of the machine to the event loops.
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 4);
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("headgate-password-", 1).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
