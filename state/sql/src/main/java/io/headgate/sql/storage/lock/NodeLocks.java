package io.headgate.sql.storage.lock;

import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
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

    final LongAdder waits = new LongAdder();
    final LongAdder deadlocks = new LongAdder();
    final LongAdder losses = new LongAdder();

    private final @Nullable Store store;
    private final SqlEnvironment environment;
    private final LockService local;

    /** The live owners, and whether each is in the node's own table. */
    private final Map<Long, Boolean> owners = new ConcurrentHashMap<>();

    /** Written under this monitor. */
    private volatile @Nullable Thread keepAlive;

    private volatile boolean isClosed;

    /** The numbers of waits for a lock, of those that ended in a deadlock, and of transactions that lost locks. */
    public record Counts(long waits, long deadlocks, long losses) {}

    public NodeLocks(@Nullable Store store, SqlEnvironment environment) {
        this.store = store;
        this.environment = environment;
        local = new LockService(environment::nanoTime);
    }

    public Counts counts() {
        return new Counts(waits.sum(), deadlocks.sum(), losses.sum());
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
