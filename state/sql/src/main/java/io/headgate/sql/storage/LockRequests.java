package io.headgate.sql.storage;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.lock.TransactionLocks.OnRow;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.StoreView;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the row and key locks whose outcome a statement does not need, and acquires them together at its end,
 * because each call of the lock table may be a round trip to another site. Confined to the session's thread.
 */
final class LockRequests {
    /** @param ifTaken the error if another transaction has inserted this key; null unless it is a new key */
    private record Request(TableDefinition table, @Nullable Supplier<SqlException> ifTaken) {}

    /** The use of a row by a foreign key. */
    private record Reference(int constraint, Bytes row) {}

    private final SessionTransaction transaction;
    private final TransactionKeys keys;
    private final TransactionLocks locks;
    private final TableLocker tables;
    private final RowLocker locker;
    private final LockEscalation escalation;
    private Map<OnRow, Request> requests = new LinkedHashMap<>();
    private Set<Reference> references = new HashSet<>();

    /** The checks to repeat because they have locked the wrong row; null unless new locks are being verified. */
    private @Nullable List<Runnable> repeats;

    LockRequests(SessionTransaction transaction, LockEscalation escalation) {
        this.transaction = transaction;
        this.escalation = escalation;
        keys = transaction.keys();
        locks = transaction.locks();
        tables = transaction.tables();
        locker = transaction.rows();
    }

    /** Locks a row or an index entry by the end of the statement. */
    void request(TableDefinition table, Bytes key, RowLockMode mode) {
        if (escalation.needsRowLocks(table, mode)) {
            add(table, new OnRow(table.oid(), key, mode), null);
        }
    }

    /** Locks a unique key that is unused in the latest view, and fails if another transaction inserts it first. */
    void requestNew(TableDefinition table, Bytes key, Supplier<SqlException> ifTaken) {
        if (escalation.needsRowLocks(table, RowLockMode.WRITE) && !keys.isWritten(key)) {
            recheckOnChange(KeyRange.of(key), () -> {
                if (locker.committedValue(key) != null) {
                    throw ifTaken.get();
                }
            });
            add(table, new OnRow(table.oid(), key, RowLockMode.WRITE), ifTaken);
        }
    }

    /** Registers a new row of a table without a primary key, which needs no lock of its own. */
    void requestNumbered(TableDefinition table, Bytes key) {
        if (escalation.needsRowLocks(table, RowLockMode.WRITE)) {
            if (locker.isReadCommitted()) {
                keys.dependOn(KeyRange.of(key));
            }
            add(table, new OnRow(table.oid(), /* key= */ null, RowLockMode.WRITE), null);
        }
    }

    /** Keeps a referenced row from being deleted. {@code recheck} throws unless the reference is still valid. */
    void requestReferenced(TableDefinition table, Bytes key, int constraint, Runnable recheck) {
        if (escalation.needsRowLocks(table, RowLockMode.KEY_SHARE)
                && !keys.isWritten(key)
                && references.add(new Reference(constraint, key))) {
            recheckOnChange(KeyRange.of(key), recheck);
            add(table, new OnRow(table.oid(), key, RowLockMode.KEY_SHARE), null);
        }
    }

    private void add(TableDefinition table, OnRow row, @Nullable Supplier<SqlException> ifTaken) {
        if (!locks.holds(row) && requests.putIfAbsent(row, new Request(table, ifTaken)) == null) {
            escalation.count(table, row.mode(), 1);
        }
    }

    /** At {@code READ COMMITTED}, makes a change of a range run a check, which throws if the change matters. */
    void dependOn(TableDefinition table, KeyRange range, Runnable recheck) {
        if (locker.isReadCommitted() && escalation.needsRowLocks(table, RowLockMode.SHARE)) {
            recheckOnChange(range, recheck);
            escalation.count(table, RowLockMode.SHARE, 1);
        }
    }

    private void recheckOnChange(KeyRange range, Runnable recheck) {
        if (locker.isReadCommitted()) {
            keys.committed().recheckOnChange(range, keys.committed().viewOf(TransactionKeys.LATEST), recheck);
        }
    }

    /** Acquires the requested locks, and fails if their previous holders have made the statement's changes invalid. */
    void acquireRequested() {
        if (requests.isEmpty()) {
            return;
        }
        if (!locker.isReadCommitted() && transaction.mayRestart()) {
            protectBackfill();
        }
        Map<OnRow, Request> all = requests;
        requests = new LinkedHashMap<>();
        all.entrySet()
                .removeIf(each -> !escalation.needsRowLocks(
                        each.getValue().table(), each.getKey().mode()));
        var byTable = new LinkedHashMap<Integer, List<OnRow>>();
        all.keySet()
                .forEach(row -> byTable.computeIfAbsent(row.table(), _ -> new ArrayList<>())
                        .add(row));
        for (List<OnRow> rows : byTable.values()) {
            TableDefinition table =
                    Objects.requireNonNull(all.get(rows.getFirst())).table();
            RowLockMode strongest = rows.stream()
                    .map(OnRow::mode)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            locker.acquire(table, rows, strongest);
            StoreView view = tables.afterGrant(table, strongest);
            if (!locker.isReadCommitted() && view.revision() > keys.revision()) {
                locker.checkUnchanged(
                        rows, view, row -> Objects.requireNonNull(all.get(row)).ifTaken());
            }
        }
        if (locker.isReadCommitted()) {
            verifyNew();
        }
    }

    private void verifyNew() {
        var checks = new ArrayList<Runnable>();
        repeats = checks;
        try {
            keys.committed().verifyNew();
        } finally {
            repeats = null;
        }
        checks.forEach(Runnable::run);
        acquireRequested();
    }

    /**
     * Lets a recheck run a check again that requests other locks.
     *
     * @throws SqlException if it is too late for that, because the recheck follows the loss of a lock
     */
    void repeat(Runnable check) {
        if (repeats == null) {
            throw StoreErrors.conflict();
        }
        repeats.add(check);
    }

    private void protectBackfill() {
        var changed = new LinkedHashMap<TableDefinition, Integer>();
        if (requests.size() >= LockEscalation.BACKFILL_ROWS) {
            requests.forEach((row, request) -> {
                if (request.ifTaken() == null && row.mode() != RowLockMode.KEY_SHARE) {
                    changed.merge(request.table(), 1, Integer::sum);
                }
            });
        }
        escalation.protectBackfill(changed, requests.keySet());
    }

    /** Forgets the requests of a statement that has failed, and the references that a rollback may have undone. */
    void undo() {
        if (!requests.isEmpty()) {
            requests = new LinkedHashMap<>();
        }
        if (!references.isEmpty()) {
            references = new HashSet<>();
        }
    }
}
