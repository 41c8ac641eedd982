package io.headgate.sql.storage.lock;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.store.Bytes;
import io.headgate.store.LockCall;
import io.headgate.store.LockItem;
import io.headgate.store.LockReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * One transaction's owner in a lock table: its calls, its waits, and the order in which it acquired its locks. Confined
 * to the session's thread.
 */
final class LockOwner {
    /** The time after which a wait notices a cancellation. A grant ends a poll at once. */
    private static final int POLL_MILLIS = 100;

    /** The range of the time for which {@link #acquireInGap} holds up others at once. */
    private static final int MIN_QUEUE_MILLIS = 20;

    private static final int MAX_QUEUE_MILLIS = 500;

    private final NodeLocks node;
    private final LockSession session;
    private Map<Bytes, Integer> held = new HashMap<>();

    /** The modes that stay until the end of the transaction. */
    private final Map<Bytes, Integer> pinned = new HashMap<>();

    /** Each acquisition with the modes that it added, for savepoints. */
    private List<LockItem> acquired = new ArrayList<>();

    private long id;

    /** The number of the next call; 0 while the table has no such owner. */
    private long sequence;

    private boolean isLocal;

    /** Whether the client relies on some lock. Others are acquired again if they are lost. */
    private boolean isReliedOn;

    private boolean isLost;
    private boolean isInCountedWait;
    private long revision;
    private int waitCount;
    private int lossCount;

    /** The process ids of the deadlock that has ended the current wait, if the table found it. */
    private List<Integer> cycle = List.of();

    LockOwner(NodeLocks node, LockSession session) {
        this.node = node;
        this.session = session;
    }

    /** Returns a revision that has the writes of all earlier holders of this owner's locks. */
    long revision() {
        return revision;
    }

    int waitCount() {
        return waitCount;
    }

    boolean holds(LockItem item) {
        return (item.modes() & ~held.getOrDefault(item.resource(), 0)) == 0;
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Makes a loss of the locks fail the transaction from now on. */
    void relyOnLocks() {
        isReliedOn = true;
    }

    /** Acquires items in order, up to the first that is not free, and returns their number. */
    int tryAcquire(List<LockItem> items) {
        int done = 0;
        while (done < items.size()) {
            List<LockItem> some = chunk(items, done);
            int granted = send(some, LockCall.Policy.NO_WAIT, 0);
            done += granted;
            if (granted < some.size()) {
                break;
            }
        }
        return done;
    }

    /** Acquires items in order. After an exception the caller must roll back to a mark, which also ends the wait. */
    void acquire(List<LockItem> items, LockCall.Policy policy) {
        int lossesBefore;
        // An owner that is replaced midway has lost the items before that point.
        do {
            lossesBefore = lossCount;
            int done = tryAcquire(items);
            if (done < items.size()) {
                List<LockItem> rest = items.subList(done, items.size());
                waitCount++;
                if (isInCountedWait) {
                    await(rest, policy);
                } else {
                    runWait(() -> await(rest, policy));
                }
            }
        } while (lossCount != lossesBefore);
    }

    /** Runs a wait for any kind of lock, counts it, and reports if it ends in a deadlock. */
    void runWait(Runnable wait) {
        node.countWait();
        isInCountedWait = true;
        try {
            showingAdvisoryLocks(wait);
        } catch (SqlException e) {
            if (e.state() == SqlState.DEADLOCK_DETECTED) {
                node.reportDeadlock(session.processId(), cycle);
            }
            throw e;
        } finally {
            isInCountedWait = false;
            cycle = List.of();
        }
    }

    private void await(List<LockItem> items, LockCall.Policy policy) {
        long timeoutMillis = session.lockTimeoutMillis();
        long startNanos = node.environment().nanoTime();
        int done = 0;
        try {
            while (done < items.size()) {
                session.setAwaitedLock(LockResources.type(items.get(done).resource()));
                session.checkDeadline();
                long waitedMillis =
                        TimeUnit.NANOSECONDS.toMillis(node.environment().nanoTime() - startNanos);
                long leftMillis = timeoutMillis == 0 ? POLL_MILLIS : timeoutMillis - waitedMillis;
                if (leftMillis <= 0) {
                    throw timedOut();
                }
                int granted = send(chunk(items, done), policy, (int) Math.min(POLL_MILLIS, leftMillis));
                if (granted > 0) {
                    done += granted;
                    startNanos = node.environment().nanoTime();
                }
            }
        } finally {
            session.setAwaitedLock(null);
            if (done < items.size()) {
                // The table may grant them after the last poll.
                chunk(items, done).forEach(this::record);
            }
        }
    }

    /**
     * Waits for an item for a limited time, and gives way in a deadlock. If it returns false, the owner may still be in
     * the queue, until {@link #withdraw} or {@link #end}.
     */
    boolean acquireIfSoon(LockItem item, int waitMillis) {
        session.setAwaitedLock(LockResources.type(item.resource()));
        try {
            boolean isGranted = send(List.of(item), LockCall.Policy.WAIT_YIELDING, waitMillis) == 1;
            if (!isGranted) {
                // The table may still grant it, so a release to an earlier mark must name it.
                acquired.add(lacking(item));
            }
            return isGranted;
        } finally {
            session.setAwaitedLock(null);
        }
    }

    /**
     * Acquires an item without keeping others in the queue for long. It alternates between a short time in the queue
     * and a longer wait as an {@code observer}, which has the same conflicts but holds up no writer.
     */
    void acquireInGap(LockItem item, LockItem observer) {
        if (tryAcquire(List.of(item)) == 1) {
            return;
        }
        waitCount++;
        long startNanos = node.environment().nanoTime();
        runWait(() -> {
            int mark = mark();
            while (true) {
                session.checkDeadline();
                long waitedMillis =
                        TimeUnit.NANOSECONDS.toMillis(node.environment().nanoTime() - startNanos);
                if (session.lockTimeoutMillis() > 0 && waitedMillis >= session.lockTimeoutMillis()) {
                    throw timedOut();
                }
                // Transactions that always overlap leave no gap, so the time in the queue grows with the wait.
                int queueMillis = Math.clamp(waitedMillis / 100, MIN_QUEUE_MILLIS, MAX_QUEUE_MILLIS);
                if (acquireIfSoon(item, queueMillis)) {
                    return;
                }
                releaseTo(mark, 0);
                boolean _ = acquireIfSoon(observer, 4 * queueMillis);
                releaseTo(mark, 0);
            }
        });
    }

    void withdraw(LockItem item) {
        release(List.of(lacking(item)), 0);
    }

    /** Waits until some items could be acquired, and leaves the owner's locks as they were. */
    void awaitFree(List<LockItem> items) {
        LockReply reply =
                call(new LockCall.Acquire(id, sequence, session.processId(), items, LockCall.Policy.PROBE, 0));
        if (reply instanceof LockReply.Granted(var granted)) {
            revision = Math.max(revision, granted);
        } else {
            int mark = mark();
            try {
                acquire(items, LockCall.Policy.WAIT);
            } finally {
                releaseTo(mark, 0);
            }
        }
    }

    /** Runs a wait during which the table knows the session's advisory locks. */
    private void showingAdvisoryLocks(Runnable wait) {
        List<LockItem> items =
                session.advisoryLocks().stream().map(AdvisoryLockName::held).toList();
        try {
            await(items, LockCall.Policy.WAIT);
            wait.run();
        } finally {
            release(items, 0);
        }
    }

    /** Makes one call, and returns the number of leading items that it acquired. */
    private int send(List<LockItem> items, LockCall.Policy policy, int waitMillis) {
        if (isLost) {
            throw lost();
        }
        boolean isFirst = sequence == 0;
        if (isFirst) {
            id = node.environment().random().nextLong();
        }
        LockReply reply;
        try {
            reply = call(new LockCall.Acquire(id, sequence++, session.processId(), items, policy, waitMillis));
        } catch (SqlException unanswered) {
            items.forEach(this::record);
            throw unanswered;
        } finally {
            if (isFirst) {
                node.register(id, isLocal);
            }
        }
        return switch (reply) {
            case LockReply.Granted(var granted) -> granted(items, granted);
            case LockReply.Blocked(var count, var granted) -> granted(items.subList(0, count), granted);
            case LockReply.Deadlock(var count, var processIds) -> {
                if (policy == LockCall.Policy.WAIT_YIELDING) {
                    yield count;
                }
                cycle = processIds;
                throw deadlock(processIds);
            }
            case LockReply.Full _ -> {
                if (isFirst) {
                    abandon(0);
                }
                throw new SqlException(SqlState.OUT_OF_MEMORY, "the lock table is full")
                        .withHint("Lock fewer rows at once, or give the store's members a larger heap.");
            }
            case LockReply.Lost _, LockReply.Unsupported _, LockReply.Listing _ -> {
                lose();
                if (isFirst) {
                    throw lost();
                }
                yield send(items, policy, waitMillis);
            }
        };
    }

    /** Calls the table that has this owner. An owner without locks uses the node's table if the store has none. */
    private LockReply call(LockCall call) {
        // Giving up the processor for a method call would put a lock's holder behind all other statements.
        return call.waitMillis() == 0 && node.respondsAtOnce()
                ? callNow(call)
                : session.whileWaiting(() -> callNow(call));
    }

    private LockReply callNow(LockCall call) {
        long startNanos = node.environment().nanoTime();
        try {
            return StoreErrors.translating(() -> {
                LockReply reply = node.call(call, isLocal);
                if (reply instanceof LockReply.Unsupported && held.isEmpty()) {
                    isLocal = true;
                    return node.call(call, isLocal);
                }
                return reply;
            });
        } finally {
            if (call.waitMillis() == 0) {
                node.recordResponseTime(node.environment().nanoTime() - startNanos);
            }
        }
    }

    private int granted(List<LockItem> items, long grantRevision) {
        revision = Math.max(revision, grantRevision);
        items.forEach(this::record);
        return items.size();
    }

    private void record(LockItem item) {
        LockItem added = lacking(item);
        if (added.modes() != 0) {
            held.merge(item.resource(), added.modes(), (a, b) -> a | b);
            acquired.add(added);
        }
    }

    /** Returns the part of an item that this owner does not hold. */
    private LockItem lacking(LockItem item) {
        return without(item, held.getOrDefault(item.resource(), 0));
    }

    private static LockItem without(LockItem item, int modes) {
        return (item.modes() & modes) == 0
                ? item
                : new LockItem(item.resource(), item.modes() & ~modes, item.conflicts(), item.isFair());
    }

    private static List<LockItem> chunk(List<LockItem> items, int from) {
        return items.subList(from, Math.min(items.size(), from + LockCall.MAX_ITEMS));
    }

    /** Returns whether the store's table has had this owner's locks without interruption. */
    boolean confirm() {
        return sequence > 0
                && !isLocal
                && call(new LockCall.Acquire(
                                id, sequence++, session.processId(), List.of(), LockCall.Policy.NO_WAIT, 0))
                        instanceof LockReply.Granted;
    }

    void pin(LockItem item) {
        pinned.merge(item.resource(), item.modes(), (a, b) -> a | b);
    }

    int mark() {
        return acquired.size();
    }

    /** Releases the locks that were acquired after a mark, except the pinned ones. */
    void releaseTo(int mark, long committedRevision) {
        if (mark < acquired.size()) {
            List<LockItem> later = acquired.subList(mark, acquired.size());
            List<LockItem> items = later.stream()
                    .map(item -> without(item, pinned.getOrDefault(item.resource(), 0)))
                    .toList();
            later.clear();
            release(items, committedRevision);
        }
    }

    /** Releases modes and ends a wait. It does not throw: an owner that cannot be reached is given up. */
    void release(List<LockItem> items, long committedRevision) {
        for (LockItem item : items) {
            held.computeIfPresent(
                    item.resource(), (_, modes) -> (modes & ~item.modes()) == 0 ? null : modes & ~item.modes());
        }
        try {
            for (int from = 0; from < items.size() && sequence > 0; from += LockCall.MAX_ITEMS) {
                if (!(call(new LockCall.Release(id, sequence++, chunk(items, from), committedRevision))
                        instanceof LockReply.Granted)) {
                    lose();
                }
            }
        } catch (SqlException _) {
            lose();
        }
    }

    private void lose() {
        if (isReliedOn) {
            isLost = true;
            node.reportLoss(session.processId());
        }
        lossCount++;
        node.unregister(id);
        sequence = 0;
        isLocal = false;
        held.clear();
    }

    /** Removes an owner that only a wait for an advisory lock has needed, possibly outside any transaction. */
    void endIfUnused() {
        if (held.isEmpty()) {
            abandon(0);
        }
    }

    /** Releases all locks. The next holders will read at the given revision or later. */
    void end(long committedRevision) {
        abandon(committedRevision);
        if (!acquired.isEmpty() || !held.isEmpty()) {
            // A cleared map would keep the capacity of the largest transaction.
            held = new HashMap<>();
            acquired = new ArrayList<>();
        }
        pinned.clear();
        isReliedOn = false;
        isLost = false;
        revision = 0;
    }

    private void abandon(long committedRevision) {
        if (sequence > 0) {
            node.unregister(id);
            sequence = 0;
            try {
                call(new LockCall.End(id, committedRevision));
            } catch (SqlException _) {
                // The owner expires.
            }
        }
        isLocal = false;
    }

    private static SqlException timedOut() {
        return new SqlException(SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
    }

    private static SqlException lost() {
        return new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "could not serialize access: the transaction has lost its locks")
                .withDetail("The store's leader changed, or this node could not reach it.")
                .withHint("The transaction might succeed if retried.");
    }

    private static SqlException deadlock(List<Integer> processIds) {
        var detail = new StringJoiner("\n");
        for (int i = 0; i < processIds.size(); i++) {
            detail.add("Process " + processIds.get(i) + " waits for a lock; blocked by process "
                    + processIds.get((i + 1) % processIds.size()) + ".");
        }
        return new SqlException(SqlState.DEADLOCK_DETECTED, "deadlock detected").withDetail(detail.toString());
    }
}
