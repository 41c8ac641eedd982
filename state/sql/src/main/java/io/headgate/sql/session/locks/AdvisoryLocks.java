package io.headgate.sql.session.locks;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.locks.LockClaim.Mode;
import io.headgate.sql.session.resources.StatementGuard;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.storage.lock.AdvisoryLockName;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The advisory locks of one session. Confined to the session's thread.
 *
 * <p>In PostgreSQL a session loses its locks only together with its connection. So if the store may have dropped or
 * kept a claim against the session's will, all claims are withdrawn, and {@link #checkIntact} ends the session.
 */
public final class AdvisoryLocks {
    /** How long a session waits before it looks for a deadlock: PostgreSQL's {@code deadlock_timeout}. */
    private static final long DEADLOCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FIRST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A lock in one mode. */
    public record LockRequest(AdvisoryKey key, Mode mode) {
        public AdvisoryLockName name() {
            return new AdvisoryLockName(key.value(), key.isPair(), mode == Mode.EXCLUSIVE);
        }
    }

    private final LockDirectory directory;
    private final StatementGuard guard;
    private final SqlEnvironment environment;
    private final long owner;
    private final int processId;

    /** The number of acquisitions at session level. */
    private final Map<LockRequest, Long> sessionLocks = new LinkedHashMap<>();

    /** In the order of acquisition. */
    private final SequencedSet<LockRequest> transactionLocks = new LinkedHashSet<>();

    private long sessionLockChanges;
    private boolean isLost;

    public AdvisoryLocks(LockDirectory directory, StatementGuard guard, SqlEnvironment environment, int processId) {
        this.directory = directory;
        this.guard = guard;
        this.environment = environment;
        this.processId = processId;
        owner = environment.random().nextLong();
    }

    /** Acquires a lock if it is free. */
    public boolean tryLock(LockRequest request, boolean isForTransaction) {
        if (!holds(request) && !tryPublish(request)) {
            return false;
        }
        if (isForTransaction) {
            transactionLocks.add(request);
        } else {
            sessionLocks.merge(request, 1L, Long::sum);
            sessionLockChanges++;
        }
        return true;
    }

    private boolean tryPublish(LockRequest request) {
        if (sessionLocks.size() + transactionLocks.size() >= SqlLimits.MAX_ADVISORY_LOCKS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "too many advisory locks (expected: at most " + SqlLimits.MAX_ADVISORY_LOCKS + " per session)");
        }
        if (isEmpty() && !directory.isIntact()) {
            directory.withdrawAll();
        }
        Mode mode = heldMode(request.key()) == Mode.EXCLUSIVE ? Mode.EXCLUSIVE : request.mode();
        // The turn is taken again by the caller: waiting for it here could fail before the lock is recorded.
        guard.releaseTurn();
        try {
            return directory.tryPublish(new LockClaim(request.key(), owner, processId, mode, Mode.NONE));
        } catch (Unavailable | RefusedException e) {
            abandon();
            throw e;
        }
    }

    /**
     * Waits for a lock that {@link #tryLock} did not get.
     *
     * @param timeoutMillis 0 for none
     * @param awaitHolder blocks while the holder waits for a row or a table, and throws if that is a deadlock
     */
    public void await(LockRequest request, boolean isForTransaction, long timeoutMillis, Runnable awaitHolder) {
        long startNanos = environment.nanoTime();
        long deadlockCheckNanos = DEADLOCK_NANOS;
        long pollNanos = FIRST_POLL_NANOS;
        try {
            do {
                long waitedNanos = environment.nanoTime() - startNanos;
                if (timeoutMillis > 0 && waitedNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
                    throw new SqlException(SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
                }
                if (waitedNanos >= deadlockCheckNanos) {
                    if (deadlockCheckNanos == DEADLOCK_NANOS) {
                        publish(request.key(), request.mode());
                    }
                    deadlockCheckNanos += DEADLOCK_NANOS;
                    checkDeadlock(request);
                    awaitHolder.run();
                }
                guard.sleep(pollNanos);
                pollNanos = Math.min(2 * pollNanos, MAX_POLL_NANOS);
                checkIntact();
            } while (!tryLock(request, isForTransaction));
        } catch (RuntimeException e) {
            if (deadlockCheckNanos > DEADLOCK_NANOS) {
                publish(request.key(), Mode.NONE);
            }
            throw e;
        }
    }

    /** Of the sessions in a cycle, only the one with the greatest owner fails, so that the others can continue. */
    private void checkDeadlock(LockRequest request) {
        List<LockClaim> claims = directory.claims();
        var waits = new ArrayDeque<LockClaim>();
        waits.add(new LockClaim(request.key(), owner, processId, Mode.NONE, request.mode()));
        var visited = new HashSet<Long>();
        while (!waits.isEmpty()) {
            LockClaim wait = waits.remove();
            for (LockClaim holder : claims) {
                if (holder.owner() > owner || !holder.blocks(wait, wait.awaited())) {
                    continue;
                }
                if (holder.owner() == owner) {
                    throw new SqlException(SqlState.DEADLOCK_DETECTED, "deadlock detected");
                }
                if (visited.add(holder.owner())) {
                    claims.stream()
                            .filter(claim -> claim.owner() == holder.owner() && claim.awaited() != Mode.NONE)
                            .forEach(waits::add);
                }
            }
        }
    }

    /** Releases one acquisition at session level, and returns false if there is none. */
    public boolean unlock(LockRequest request) {
        Long count = sessionLocks.get(request);
        if (count == null) {
            return false;
        }
        sessionLockChanges++;
        if (count > 1) {
            sessionLocks.put(request, count - 1);
        } else {
            sessionLocks.remove(request);
            publish(request.key(), Mode.NONE);
        }
        return true;
    }

    /** Releases all locks at session level. */
    public void unlockAll() {
        List<LockRequest> held = List.copyOf(sessionLocks.keySet());
        sessionLocks.clear();
        sessionLockChanges += held.size();
        held.forEach(request -> publish(request.key(), Mode.NONE));
    }

    /** Returns a number that changes with every acquisition and release at session level. */
    public long sessionLockChanges() {
        return sessionLockChanges;
    }

    /** Returns the mark for {@link #releaseTransactionLocks}. */
    public int transactionLockCount() {
        return transactionLocks.size();
    }

    /** Releases the transaction's locks except the first ones. */
    public void releaseTransactionLocks(int kept) {
        while (transactionLocks.size() > kept) {
            publish(transactionLocks.removeLast().key(), Mode.NONE);
        }
    }

    /** Returns the locks that this session holds. */
    public List<AdvisoryLockName> held() {
        return Stream.concat(sessionLocks.keySet().stream(), transactionLocks.stream())
                .distinct()
                .map(LockRequest::name)
                .toList();
    }

    /** Returns the claims of all sessions. */
    public List<LockClaim> claims() {
        return guard.withoutTurn(directory::claims);
    }

    /** Throws if the session has lost a lock. */
    public void checkIntact() {
        if (!isEmpty() && !directory.isIntact()) {
            abandon();
        }
        if (isLost) {
            throw new SqlException(
                            SqlState.ADMIN_SHUTDOWN, "terminating connection because its advisory locks were lost")
                    .withDetail("The store was unavailable.");
        }
    }

    public void close() {
        sessionLocks.clear();
        transactionLocks.clear();
        directory.withdrawAll();
    }

    private void publish(AdvisoryKey key, Mode awaited) {
        if (isLost) {
            return;
        }
        guard.releaseTurn();
        try {
            directory.replace(new LockClaim(key, owner, processId, heldMode(key), awaited));
        } catch (Unavailable | RefusedException _) {
            abandon();
        }
    }

    private void abandon() {
        isLost |= !isEmpty();
        sessionLocks.clear();
        transactionLocks.clear();
        directory.withdrawAll();
    }

    private boolean isEmpty() {
        return sessionLocks.isEmpty() && transactionLocks.isEmpty();
    }

    private boolean holds(LockRequest request) {
        return sessionLocks.containsKey(request) || transactionLocks.contains(request);
    }

    private Mode heldMode(AdvisoryKey key) {
        if (holds(new LockRequest(key, Mode.EXCLUSIVE))) {
            return Mode.EXCLUSIVE;
        }
        return holds(new LockRequest(key, Mode.SHARED)) ? Mode.SHARED : Mode.NONE;
    }
}
