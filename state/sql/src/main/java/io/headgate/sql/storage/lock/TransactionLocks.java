package io.headgate.sql.storage.lock;

import io.headgate.store.Bytes;
import io.headgate.store.LockCall;
import io.headgate.store.LockItem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The locks of a session's transaction on tables, rows and the catalog. Tables are identified by their oids. Confined
 * to the session's thread.
 *
 * <p>Each row lock comes with an intention lock on its table's rows (Gray and others, 1976), so that a large
 * transaction can replace its row locks with one lock on all rows. The intention is requested after the first row. A
 * session that waits for that row then does not hold up the row's holder if it goes on to lock all rows.
 */
public final class TransactionLocks {
    private static final LockItem CATALOG = TableLockMode.EXCLUSIVE.on(LockResources.CATALOG);

    /** The time that {@link #holdUpWriters} gives the present writers of a table to finish. */
    private static final int HOLD_UP_MILLIS = 50;

    private final LockOwner owner;

    /** A lock on a table. */
    public record OnTable(int table, TableLockMode mode) {}

    /** A lock on a row or a unique key. Without a key it is only the intention, for a row that others cannot name. */
    public record OnRow(int table, @Nullable Bytes key, RowLockMode mode) {
        private LockItem item() {
            return key == null ? intention(/* isFair= */ true) : mode.onRow(LockResources.row(table, key));
        }

        private LockItem intention(boolean isFair) {
            return mode.onSomeRows(LockResources.rows(table), isFair);
        }
    }

    public TransactionLocks(NodeLocks node, LockSession session) {
        owner = new LockOwner(node, session);
    }

    /** Returns a revision that has the writes of all earlier holders of the locks so far. */
    public long revision() {
        return owner.revision();
    }

    /** Returns a number that rises whenever the session has had to wait. */
    public int waitCount() {
        return owner.waitCount();
    }

    /** Locks tables in order, and returns false if all were locked already. */
    public boolean lockTables(List<OnTable> tables) {
        var items = new ArrayList<LockItem>(tables.size());
        boolean isStrong = false;
        for (OnTable table : tables) {
            LockItem item = item(table);
            if (!owner.holds(item)) {
                items.add(item);
                isStrong |= table.mode().excludesWriters();
            }
        }
        owner.acquire(items, LockCall.Policy.WAIT);
        if (isStrong) {
            owner.relyOnLocks();
        }
        return !items.isEmpty();
    }

    /** Locks a table in a gap between its writers, which continue meanwhile. */
    public void lockTableInGap(OnTable table) {
        LockItem item = item(table);
        int harmless = item(new OnTable(table.table(), TableLockMode.SHARE_UPDATE_EXCLUSIVE))
                .modes();
        owner.acquireInGap(item, new LockItem(item.resource(), harmless, item.conflicts(), /* isFair= */ false));
        owner.relyOnLocks();
    }

    public boolean holds(OnTable table) {
        return owner.holds(item(table));
    }

    public boolean tryLockTable(OnTable table) {
        return tryAcquire(item(table));
    }

    private static LockItem item(OnTable table) {
        return table.mode().on(LockResources.table(table.table()));
    }

    public boolean holdsCatalog() {
        return owner.holds(CATALOG);
    }

    public void lockCatalog() {
        owner.acquire(List.of(CATALOG), LockCall.Policy.WAIT);
    }

    public boolean tryLockCatalog() {
        return tryAcquire(CATALOG);
    }

    public boolean holds(OnRow row) {
        return owner.holds(row.item());
    }

    /** Locks rows in order. */
    public void lockRows(Collection<OnRow> rows) {
        var items = new ArrayList<LockItem>(rows.size() + 1);
        OnRow previous = null;
        for (OnRow row : rows) {
            items.add(row.item());
            if (row.key() != null
                    && (previous == null || previous.table() != row.table() || previous.mode() != row.mode())) {
                LockItem intention = row.intention(/* isFair= */ true);
                if (!owner.holds(intention)) {
                    items.add(intention);
                }
            }
            previous = row;
        }
        owner.acquire(items, LockCall.Policy.WAIT);
        owner.relyOnLocks();
    }

    /** Locks rows of one table in one mode, up to the first that is not free, and returns their number. */
    public int tryLockRows(List<OnRow> rows) {
        var items = new ArrayList<LockItem>(rows.size() + 1);
        items.add(rows.getFirst().intention(/* isFair= */ false));
        rows.forEach(row -> items.add(row.item()));
        int count = Math.max(0, owner.tryAcquire(items) - 1);
        if (count > 0) {
            owner.relyOnLocks();
        }
        return count;
    }

    /** Releases the lock on a key that turned out to be of no use. The transaction must not have held it before. */
    public void unlock(OnRow row) {
        owner.release(List.of(row.item()), 0);
    }

    /** Keeps a row locked, but ends the waits of {@link #awaitWriters} for it. */
    public void markUnchanged(int table, Bytes key) {
        LockItem mark = RowLockMode.changeMark(LockResources.row(table, key));
        if (owner.holds(mark)) {
            owner.release(List.of(mark), 0);
        }
    }

    /** Waits for the transactions that have changed some keys of a table, but not for those that only locked them. */
    public void awaitWriters(int table, List<Bytes> keys) {
        var items = new ArrayList<LockItem>();
        keys.forEach(key -> items.add(RowLockMode.awaitingWriter(LockResources.row(table, key))));
        items.add(RowLockMode.SHARE.onSomeRows(LockResources.rows(table), /* isFair= */ false));
        owner.awaitFree(items);
    }

    public boolean holdsAllRows(int table, RowLockMode mode) {
        return owner.holds(allRows(table, mode));
    }

    /** Locks all rows of a table. In a deadlock the other transaction fails, because it has less work to lose. */
    public void lockAllRows(int table, RowLockMode mode) {
        owner.acquire(List.of(allRows(table, mode)), LockCall.Policy.WAIT_WITH_PRIORITY);
        owner.relyOnLocks();
    }

    public boolean tryLockAllRows(int table, RowLockMode mode) {
        return tryAcquire(allRows(table, mode));
    }

    /** Locks all rows of a table if that takes no longer than a given time, and causes no deadlock. */
    public boolean lockAllRowsIfSoon(int table, RowLockMode mode, int waitMillis) {
        LockItem item = allRows(table, mode);
        boolean isLocked = owner.acquireIfSoon(item, waitMillis);
        if (!isLocked) {
            owner.withdraw(item);
        }
        return isLocked;
    }

    /** Makes new writers of a table wait until this transaction ends, and gives the present ones a moment to finish. */
    public void holdUpWriters(int table) {
        boolean _ = owner.acquireIfSoon(allRows(table, RowLockMode.SHARE), HOLD_UP_MILLIS);
    }

    /** Keeps a lock on all rows even after a rollback to a savepoint. */
    public void pinAllRows(int table, RowLockMode mode) {
        owner.pin(allRows(table, mode));
        owner.pin(item(new OnTable(table, TableLockMode.ROW_EXCLUSIVE)));
    }

    private static LockItem allRows(int table, RowLockMode mode) {
        return mode.onAllRows(LockResources.rows(table));
    }

    private boolean tryAcquire(LockItem item) {
        boolean isLocked = owner.tryAcquire(List.of(item)) == 1;
        if (isLocked) {
            owner.relyOnLocks();
        }
        return isLocked;
    }

    /**
     * Runs a wait for an advisory lock. The argument of {@code wait} blocks while the lock's holder waits in turn, and
     * throws if that is a deadlock.
     */
    public void whileAwaiting(AdvisoryLockName lock, Consumer<Runnable> wait) {
        try {
            owner.runWait(() -> wait.accept(() -> {
                // A session without locks cannot be part of a cycle.
                if (!owner.isEmpty()) {
                    owner.awaitFree(List.of(lock.awaited()));
                }
            }));
        } finally {
            owner.endIfUnused();
        }
    }

    /** Returns whether all nodes have seen this transaction's locks without interruption. */
    public boolean areIntact() {
        return owner.confirm();
    }

    public int mark() {
        return owner.mark();
    }

    public void releaseTo(int mark) {
        owner.releaseTo(mark, 0);
    }

    /** Releases all locks but that on the catalog, after a commit. */
    public void keepOnlyCatalog(long committedRevision) {
        owner.pin(CATALOG);
        owner.releaseTo(0, committedRevision);
    }

    /** Releases all locks, after a commit at some revision or with 0 after a rollback. */
    public void end(long committedRevision) {
        owner.end(committedRevision);
    }
}
