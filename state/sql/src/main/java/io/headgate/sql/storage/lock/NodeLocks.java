package io.headgate.sql.storage.lock;

import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The access of a node's sessions to a lock table: the store's, or the node's own if the store has none. A thread keeps
 * their owners alive, and exists only while there are any. Thread-safe.
 */
public final class NodeLocks implements AutoCloseable {
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long ROUND_TRIP_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongAdder waits = new LongAdder();
    private final Incidents deadlocks = new Incidents();
    private final Incidents losses = new Incidents();

    private final @Nullable Store store;
    private final SqlEnvironment environment;
    private final LockService local;

    /** The live owners, and whether each is in the node's own table. */
    private final Map<Long, Boolean> owners = new ConcurrentHashMap<>();

    /** Written under this monitor. */
    private volatile @Nullable Thread keepAlive;

    private volatile boolean isClosed;

    /** Whether the last call that does not wait for a lock was too quick for a round trip. Written by any session. */
    private volatile boolean respondsAtOnce;

    /** Keeps listings from revealing the keys of rows. Guarded by this; null until the first listing. */
    private @Nullable Long salt;

    /** The numbers of waits for a lock, of those that ended in a deadlock, and of transactions that lost locks. */
    public record Counts(long waits, long deadlocks, long losses) {}

    /** Counts failures of one kind, and logs at most one per second. Thread-safe. */
    private final class Incidents {
        private long count;
        private long reportedNanos;

        synchronized long sum() {
            return count;
        }

        void add(String event) {
            if (countAndCheckDue(environment.nanoTime())) {
                environment.report(event);
            }
        }

        private synchronized boolean countAndCheckDue(long nowNanos) {
            boolean isDue = count++ == 0 || nowNanos - reportedNanos >= REPORT_INTERVAL_NANOS;
            if (isDue) {
                reportedNanos = nowNanos;
            }
            return isDue;
        }
    }

    public NodeLocks(@Nullable Store store, SqlEnvironment environment) {
        this.store = store;
        this.environment = environment;
        local = new LockService(environment::nanoTime);
    }

    public Counts counts() {
        return new Counts(waits.sum(), deadlocks.sum(), losses.sum());
    }

    /** Lists the locks in the store's table and in the node's own, except advisory locks. This calls the store. */
    public List<ListedLock> list() {
        var inspect = new LockCall.Inspect(LockCall.MAX_ENTRIES);
        var locks = new ArrayList<ListedLock>();
        for (boolean isLocal : List.of(false, true)) {
            if (StoreErrors.translating(() -> call(inspect, isLocal)) instanceof LockReply.Listing(var entries)) {
                locks.addAll(ListedLock.of(entries, salt()));
            }
        }
        return locks;
    }

    private synchronized long salt() {
        if (salt == null) {
            salt = environment.secureRandom().nextLong();
        }
        return salt;
    }

    /** Returns whether the lock table seems to be in this process, as it is on the store's leader. */
    boolean respondsAtOnce() {
        return respondsAtOnce;
    }

    void recordResponseTime(long nanos) {
        if (respondsAtOnce != (nanos < ROUND_TRIP_NANOS)) {
            respondsAtOnce = nanos < ROUND_TRIP_NANOS;
        }
    }

    void countWait() {
        waits.increment();
    }

    /** @param cycle the process ids, starting with the failed one; empty if they are unknown */
    void reportDeadlock(int processId, List<Integer> cycle) {
        deadlocks.add("deadlock: the statement of pid " + processId + " failed with 40P01"
                + (cycle.isEmpty() ? "" : "; the pids " + cycle + " waited for each other"));
    }

    void reportLoss(int processId) {
        losses.add("the transaction of pid " + processId + " lost its locks, because the store's leader changed or was"
                + " unreachable; it may fail with 40001");
    }

    SqlEnvironment environment() {
        return environment;
    }

    /** Calls one of the two tables. The store's may reply {@link LockReply.Unsupported}, or throw. */
    LockReply call(LockCall call, boolean isLocal) {
        if (!isLocal) {
            return store == null ? new LockReply.Unsupported() : store.lock(call);
        }
        CompletableFuture<LockReply> reply = local.submit(call);
        if (!reply.isDone()) {
            environment.await(reply, TimeUnit.MILLISECONDS.toNanos(call.waitMillis()));
            local.endPoll(call, reply);
        }
        return reply.join();
    }

    void register(long owner, boolean isLocal) {
        owners.put(owner, isLocal);
        if (keepAlive == null) {
            startKeepAlive();
        }
    }

    void unregister(long owner) {
        owners.remove(owner);
    }

    private synchronized void startKeepAlive() {
        if (keepAlive == null && !isClosed) {
            Thread thread = environment.background("sql-locks", this::keepOwnersAlive);
            keepAlive = thread;
            thread.start();
        }
    }

    private void keepOwnersAlive() {
        do {
            environment.pause(KEEP_ALIVE_NANOS);
            renew(/* isLocal= */ true);
            renew(/* isLocal= */ false);
        } while (continues());
    }

    private void renew(boolean isLocal) {
        List<Long> ids = owners.entrySet().stream()
                .filter(owner -> owner.getValue() == isLocal)
                .map(Map.Entry::getKey)
                .toList();
        try {
            if (!ids.isEmpty()) {
                call(new LockCall.KeepAlive(ids), isLocal);
            }
        } catch (Unavailable | RefusedException _) {
            // An owner outlives several rounds, and its session learns of a loss at its next call.
        } catch (RuntimeException e) {
            // If the thread ended here, no later transaction of this node could hold a lock for long.
            if (!isClosed) {
                environment.report("cannot renew the locks of transactions: internal error: " + e);
            }
        }
    }

    private synchronized boolean continues() {
        // In this order, register either finds no thread, or has added its owner before the check.
        keepAlive = null;
        if (owners.isEmpty() || isClosed || Thread.currentThread().isInterrupted()) {
            return false;
        }
        keepAlive = Thread.currentThread();
        return true;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        Thread thread = keepAlive;
        if (thread != null) {
            thread.interrupt();
        }
    }
}
