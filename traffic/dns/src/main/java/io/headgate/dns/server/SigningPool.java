package io.headgate.dns.server;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.Presigner;
import io.headgate.dns.dnssec.PendingResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that make DNSSEC signatures, each of which costs as much as answering several queries. Thread-safe.
 *
 * <p>They complete responses for the zones' own names first, then those for names that clients have made up, and sign
 * ahead when no query waits. Each kind of response has a bounded queue, so a flood of random names delays only other
 * denials and wildcard answers.
 */
final class SigningPool implements AutoCloseable {
    /** Tens of milliseconds of work for a thread. A resolver would not wait much longer for a nearby server. */
    static final int MADE_UP_PER_THREAD = 512;

    /** After a change of keys, this many queries may wait for the first signatures of popular names. */
    private static final int URGENT_PER_THREAD = 4_096;

    /** The time after which the presigner runs even if the snapshot has not changed. */
    private static final long PRESIGN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(SigningPool.class);

    private record Job(PendingResponse response, Consumer<byte @Nullable []> done) {}

    private final Supplier<DnsSnapshot> snapshot;
    private final int threadCount;
    private final List<Thread> threads = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasWork = lock.newCondition();

    /** Confined to the thread that has set {@link #isPresigning}. */
    private final Presigner presigner = new Presigner();

    // Guarded by the lock.
    private final ArrayDeque<Job> urgent = new ArrayDeque<>();
    private final ArrayDeque<Job> madeUp = new ArrayDeque<>();
    private boolean isPresigningDue;
    private long presignedAtNanos = System.nanoTime();
    private boolean isPresigning;
    private boolean isClosed;
    private boolean hasFailed;
    private long signedAhead;
    private long signedOnDemand;
    private long overloaded;
    private long namesLeft;

    /** Starts no thread yet. */
    SigningPool(int threadCount, Supplier<DnsSnapshot> snapshot) {
        this.threadCount = threadCount;
        this.snapshot = snapshot;
    }

    /** Called once, by the thread that later closes the pool. */
    void start() {
        Thread.Builder builder = Thread.ofPlatform().daemon().name("headgate-dns-signer-", 1);
        for (int i = 0; i < threadCount; i++) {
            threads.add(builder.start(this::run));
        }
    }

    /**
     * Queues a response, unless too many of its kind wait.
     *
     * @param done gets the complete message on a signing thread, or null after a failure; must not block
     */
    boolean trySubmit(PendingResponse response, Consumer<byte @Nullable []> done) {
        lock.lock();
        try {
            ArrayDeque<Job> queue = response.isUrgent() ? urgent : madeUp;
            int most = threadCount * (response.isUrgent() ? URGENT_PER_THREAD : MADE_UP_PER_THREAD);
            if (isClosed || queue.size() >= most) {
                overloaded++;
                return false;
            }
            queue.add(new Job(response, done));
            hasWork.signal();
            return true;
        } finally {
            lock.unlock();
        }
    }

    void snapshotChanged() {
        locked(() -> {
            isPresigningDue = true;
            hasWork.signal();
        });
    }

    SigningStats stats() {
        lock.lock();
        try {
            return new SigningStats(signedAhead, signedOnDemand, overloaded, urgent.size() + madeUp.size(), namesLeft);
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            for (Runnable work = take(); work != null; work = take()) {
                work.run();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns null once the pool is closed and no query waits. */
    private @Nullable Runnable take() throws InterruptedException {
        lock.lock();
        try {
            while (true) {
                Job job = urgent.isEmpty() ? madeUp.poll() : urgent.poll();
                if (job != null) {
                    return () -> complete(job);
                }
                if (isClosed) {
                    return null;
                }
                long nowNanos = System.nanoTime();
                if ((isPresigningDue || nowNanos - presignedAtNanos >= PRESIGN_NANOS) && !isPresigning) {
                    isPresigningDue = false;
                    presignedAtNanos = nowNanos;
                    isPresigning = true;
                    return this::presign;
                }
                long _ = hasWork.awaitNanos(PRESIGN_NANOS);
            }
        } finally {
            lock.unlock();
        }
    }

    private void complete(Job job) {
        byte[] message = null;
        try {
            message = job.response.complete(nowEpochSecond());
            locked(() -> signedOnDemand += job.response.signed());
        } catch (RuntimeException e) {
            report(e);
        }
        try {
            job.done.accept(message);
        } catch (RuntimeException e) {
            report(e);
        }
    }

    private void presign() {
        boolean hasMore = stepPresigner();
        locked(() -> {
            signedAhead = presigner.signed();
            namesLeft = presigner.namesLeft();
            isPresigningDue |= hasMore;
            isPresigning = false;
        });
    }

    private boolean stepPresigner() {
        try {
            return presigner.step(snapshot.get(), nowEpochSecond());
        } catch (RuntimeException e) {
            report(e);
            return false;
        }
    }

    private static long nowEpochSecond() {
        return TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    }

    private void report(RuntimeException failure) {
        boolean isFirst;
        lock.lock();
        try {
            isFirst = !hasFailed;
            hasFailed = true;
        } finally {
            lock.unlock();
        }
        if (isFirst) {
            LOG.error("Failed to sign DNS records; further failures are not logged", failure);
        }
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }

    /** Completes the responses that are waiting, and ends the threads. */
    @Override
    public void close() {
        locked(() -> {
            isClosed = true;
            hasWork.signalAll();
        });
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
