package io.headgate.sql.storage;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.lock.TransactionLocks.OnRow;
import io.headgate.sql.storage.transaction.SqlIsolation;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Replaces a transaction's row locks in a table with one lock on all rows. Confined to the session's thread. */
final class LockEscalation {
    /** The rows that a statement changes or scans in a table before it counts as a backfill. */
    static final int BACKFILL_ROWS = 1_000;

    /** The time for which a statement that has only scanned many rows holds up the table's writers. */
    private static final int SCAN_WAIT_MILLIS = 500;

    private final SessionTransaction transaction;
    private final TransactionKeys keys;
    private final TransactionLocks locks;
    private final TableLocker tables;

    /** The locks and dependencies in each table, by oid. */
    private final Map<Integer, Integer> counts = new HashMap<>();

    LockEscalation(SessionTransaction transaction, TransactionKeys keys, TransactionLocks locks, TableLocker tables) {
        this.transaction = transaction;
        this.keys = keys;
        this.locks = locks;
        this.tables = tables;
    }

    boolean needsRowLocks(TableDefinition table, RowLockMode mode) {
        return transaction.isShared(table) && !locks.holdsAllRows(table.oid(), mode);
    }

    /** Counts more locks or dependencies in a table, and locks all its rows if they are too many. */
    void count(TableDefinition table, RowLockMode mode, int more) {
        if (counts.merge(table.oid(), more, Integer::sum) > SqlLimits.MAX_ROW_LOCKS) {
            lockAll(table, mode);
        }
    }

    /**
     * A statement that changes many rows on one snapshot, or at {@code SERIALIZABLE} scans many, would nearly always
     * conflict with a table's other writers. It makes them wait instead.
     *
     * @param changed the number of existing rows that the statement changes in each table
     */
    void protectBackfill(Map<TableDefinition, Integer> changed, Collection<OnRow> requested) {
        changed.forEach((table, count) -> {
            if (count >= BACKFILL_ROWS) {
                lockAll(table, RowLockMode.WRITE);
            }
        });
        if (keys.hasLevel(SqlIsolation.SERIALIZABLE)) {
            keys.scanned().forEach((storage, count) -> {
                if (count >= BACKFILL_ROWS) {
                    tables.tableOf(storage).ifPresent(table -> protectScan(table, requested));
                }
            });
        }
    }

    private void protectScan(TableDefinition table, Collection<OnRow> requested) {
        boolean isWritten =
                requested.stream().anyMatch(row -> row.table() == table.oid() && row.mode() != RowLockMode.KEY_SHARE);
        RowLockMode mode = isWritten ? RowLockMode.WRITE : RowLockMode.SHARE;
        if (needsRowLocks(table, mode) && locks.lockAllRowsIfSoon(table.oid(), mode, SCAN_WAIT_MILLIS)) {
            if (!tables.catchUpWith(table, mode)) {
                throw new StatementRestart(null);
            }
            keys.dependOn(StorageId.of(table).range());
        }
    }

    /**
     * Locks all rows of a table, and makes the commit depend on all of them. If that has to wait, the statement starts
     * again where possible: writers that wait for its rows would otherwise be in a deadlock with it.
     */
    void lockAll(TableDefinition table, RowLockMode wanted) {
        RowLockMode mode = wanted == RowLockMode.KEY_SHARE ? RowLockMode.SHARE : wanted;
        if (!needsRowLocks(table, mode)) {
            return;
        }
        boolean isLocked = locks.tryLockAllRows(table.oid(), mode);
        if (!isLocked && !transaction.mayRestart()) {
            locks.lockAllRows(table.oid(), mode);
            isLocked = true;
        }
        if (!isLocked || !tables.catchUpWith(table, mode)) {
            throw transaction.mayRestart() ? new StatementRestart(() -> lockAll(table, mode)) : StoreErrors.conflict();
        }
        if (keys.hasLevel(SqlIsolation.READ_COMMITTED)) {
            keys.committed().verifyNew();
        }
        keys.dependOn(StorageId.of(table).range());
    }

    void end() {
        counts.clear();
    }
}
