package io.headgate.sql.storage;

import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.lock.TransactionLocks.OnRow;
import io.headgate.sql.storage.transaction.CommittedKeys;
import io.headgate.sql.storage.transaction.SqlIsolation;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.StoreView;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.SqlQuery.LockWait;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks rows and unique keys for one session's transaction, and finds out what their previous holders have changed.
 * Confined to the session's thread.
 *
 * <p>Rows that {@code READ COMMITTED} must evaluate again, and those of a locking clause, are {@linkplain #lock locked}
 * a batch at a time. Locks whose outcome the statement does not need go through {@link LockRequests}.
 */
public final class RowLocker {
    /** The state of a row after an attempt to lock it. */
    public sealed interface Outcome {
        Outcome CURRENT = new Current();
        Outcome SKIPPED = new Skipped();
        Outcome DELETED = new Deleted();

        /** The row is locked, and is as the statement read it. */
        record Current() implements Outcome {}

        /** The row is locked by another transaction, and the statement has {@code SKIP LOCKED}. */
        record Skipped() implements Outcome {}

        /** Another transaction has deleted the row. */
        record Deleted() implements Outcome {}

        /** The row is locked, and another transaction has updated it. */
        record Updated(StoredRow row) implements Outcome {}
    }

    /** The key and value that other transactions have given a row. The value is null if they have deleted it. */
    private record Change(Bytes key, @Nullable Bytes value) {
        boolean isAt(Bytes id) {
            return value != null && key.equals(id);
        }

        Outcome outcome(TableDefinition table) {
            return value == null
                    ? Outcome.DELETED
                    : new Outcome.Updated(new StoredRow(key, new WholeRows(table).decode(value), false));
        }
    }

    private final SessionTransaction transaction;
    private final TransactionKeys keys;
    private final TransactionLocks locks;
    private final TableLocker tables;
    private final LockEscalation escalation;

    RowLocker(SessionTransaction transaction, LockEscalation escalation) {
        this.transaction = transaction;
        this.escalation = escalation;
        keys = transaction.keys();
        locks = transaction.locks();
        tables = transaction.tables();
    }

    /** Returns whether a statement continues with the newest version of a row that it has waited for. */
    public boolean isReadCommitted() {
        return keys.hasLevel(SqlIsolation.READ_COMMITTED);
    }

    private boolean needsLocks(TableDefinition table, RowLockMode mode) {
        return escalation.needsRowLocks(table, mode);
    }

    /** Returns the committed value of a key in the latest view, whatever this transaction has written. */
    @Nullable
    Bytes committedValue(Bytes key) {
        CommittedKeys committed = keys.committed();
        return committed.get(committed.viewOf(TransactionKeys.LATEST), key);
    }

    /** Locks rows, or all rows of the table if the lock table has no room for them. */
    void acquire(TableDefinition table, List<OnRow> rows, RowLockMode strongest) {
        try {
            locks.lockRows(rows);
        } catch (SqlException failed) {
            if (failed.state() != SqlState.OUT_OF_MEMORY) {
                throw failed;
            }
            lockAll(table, strongest);
        }
    }

    /** Fails a transaction with one snapshot if rows that it has locked have changed since. */
    void checkUnchanged(List<OnRow> rows, StoreView view, Function<OnRow, @Nullable Supplier<SqlException>> ifTaken) {
        CommittedKeys committed = keys.committed();
        List<Bytes> named =
                rows.stream().map(OnRow::key).filter(Objects::nonNull).toList();
        Set<Bytes> changed = Set.copyOf(committed.changed(named, committed.viewOf(TransactionKeys.LATEST), view));
        for (OnRow row : rows) {
            Bytes key = row.key();
            if (key == null || !changed.contains(key)) {
                continue;
            }
            boolean exists = committed.get(view, key) != null;
            if (exists && row.mode() == RowLockMode.KEY_SHARE) {
                continue;
            }
            if (transaction.mayRestart() && !transaction.isInBlock()) {
                // The locks stay, so the next attempt cannot lose these rows again.
                throw new StatementRestart(null);
            }
            Supplier<SqlException> taken = ifTaken.apply(row);
            throw exists && taken != null && keys.hasLevel(SqlIsolation.REPEATABLE_READ)
                    ? taken.get()
                    : StoreErrors.conflict();
        }
    }

    /** Locks all rows of a table, and makes the commit depend on all of them. The statement may start again. */
    void lockAll(TableDefinition table, RowLockMode mode) {
        escalation.lockAll(table, mode);
    }

    /**
     * Locks rows that a snapshot has read, and returns the outcome for each.
     *
     * @throws SqlException unless at {@code READ COMMITTED}, if one of them has changed
     */
    public List<Outcome> lock(TableDefinition table, List<Bytes> ids, RowLockMode mode, LockWait wait, int snapshot) {
        if (!transaction.isShared(table)) {
            return Collections.nCopies(ids.size(), Outcome.CURRENT);
        }
        return lock(table, ids, mode, wait, keys.committed().viewOf(snapshot));
    }

    private List<Outcome> lock(
            TableDefinition table, List<Bytes> ids, RowLockMode mode, LockWait wait, StoreView since) {
        if (wait == LockWait.WAIT && needsLocks(table, mode)) {
            escalation.count(table, mode, (int) ids.stream()
                    .filter(id -> !locks.holds(new OnRow(table.oid(), id, mode)))
                    .count());
        }
        var added = new LinkedHashSet<OnRow>();
        if (needsLocks(table, mode)) {
            ids.stream()
                    .map(id -> new OnRow(table.oid(), id, mode))
                    .filter(row -> !locks.holds(row))
                    .forEach(added::add);
        }
        Set<Bytes> skipped = acquire(table, List.copyOf(added), mode, wait);
        StoreView view = tables.afterGrant(table, mode);
        List<Bytes> locked = skipped.isEmpty()
                ? ids
                : ids.stream().filter(id -> !skipped.contains(id)).toList();
        List<Bytes> changed = List.of();
        if (isReadCommitted()) {
            changed = keys.committed().changed(locked, since, view);
        } else if (view.revision() > keys.revision()) {
            checkUnchanged(
                    locked.stream().map(id -> new OnRow(table.oid(), id, mode)).toList(), view, _ -> null);
        }
        Map<Bytes, Change> changes = changed.isEmpty() ? Map.of() : changes(changed, since, view);
        // This comes first, because another row of the batch may have moved to such a key.
        changes.forEach((id, change) -> {
            var row = new OnRow(table.oid(), id, mode);
            if (!change.isAt(id) && added.remove(row)) {
                locks.unlock(row);
            }
        });
        var outcomes = new ArrayList<Outcome>(ids.size());
        for (Bytes id : ids) {
            Change change = changes.get(id);
            if (skipped.contains(id)) {
                outcomes.add(Outcome.SKIPPED);
            } else if (change != null && !change.isAt(id)) {
                outcomes.add(follow(table, change, mode, wait, view));
            } else {
                dependOnLocked(id, mode, /* isNew= */ added.remove(new OnRow(table.oid(), id, mode)), view);
                outcomes.add(change == null || keys.isWritten(id) ? Outcome.CURRENT : change.outcome(table));
            }
        }
        return outcomes;
    }

    private Map<Bytes, Change> changes(List<Bytes> ids, StoreView since, StoreView view) {
        CommittedKeys committed = keys.committed();
        var changes = new LinkedHashMap<Bytes, Change>();
        for (Bytes id : ids) {
            Bytes key = committed.follow(id, since, view);
            changes.put(id, new Change(key, key.isEmpty() ? null : committed.get(view, key)));
        }
        return changes;
    }

    /** Acquires locks at once, and returns the keys of the rows that it has skipped. */
    private Set<Bytes> acquire(TableDefinition table, List<OnRow> rows, RowLockMode mode, LockWait wait) {
        if (rows.isEmpty()) {
            return Set.of();
        }
        if (wait == LockWait.WAIT) {
            acquire(table, rows, mode);
            return Set.of();
        }
        var skipped = new HashSet<Bytes>();
        for (int next = 0; next < rows.size(); next++) {
            next += locks.tryLockRows(rows.subList(next, rows.size()));
            if (next < rows.size() && wait == LockWait.NOWAIT) {
                throw new SqlException(
                        SqlState.LOCK_NOT_AVAILABLE,
                        "could not obtain lock on row in relation \"" + table.name() + "\"");
            } else if (next < rows.size()) {
                skipped.add(Objects.requireNonNull(rows.get(next).key()));
            }
        }
        return Collections.unmodifiableSet(skipped);
    }

    private void dependOnLocked(Bytes id, RowLockMode mode, boolean isNew, StoreView view) {
        KeyRange range = KeyRange.of(id);
        if (!isReadCommitted()) {
            keys.dependOn(range);
        } else if (isNew && mode == RowLockMode.KEY_SHARE && !keys.isWritten(id)) {
            keys.committed().recheckOnChange(range, view, () -> {
                if (committedValue(id) == null) {
                    throw StoreErrors.conflict();
                }
            });
        } else if (isNew) {
            keys.committed().recheckOnChange(range, view, /* recheck= */ null);
        }
        if (mode.isExclusiveRead()) {
            keys.writeBack(id);
        }
    }

    /** Locks the successor of a row that is no longer under its key, if its primary key was changed. */
    private Outcome follow(TableDefinition table, Change change, RowLockMode mode, LockWait wait, StoreView view) {
        if (change.value() == null || keys.isWritten(change.key())) {
            return Outcome.DELETED;
        }
        Outcome outcome = lock(table, List.of(change.key()), mode, wait, view).getFirst();
        return outcome instanceof Outcome.Current ? change.outcome(table) : outcome;
    }

    /** Declares that a row that was locked for a change stays as it is, so an insert of its keys need not wait. */
    public void leaveUnchanged(TableDefinition table, Bytes id) {
        if (isReadCommitted() && transaction.isShared(table) && !keys.isWritten(id)) {
            locks.markUnchanged(table.oid(), id);
        }
    }

    /** Locks a row that the latest view has, and returns false if it has changed meanwhile. */
    boolean lockIfCurrent(TableDefinition table, Bytes id, RowLockMode mode) {
        return lock(table, List.of(id), mode, LockWait.WAIT, TransactionKeys.LATEST)
                        .getFirst()
                instanceof Outcome.Current;
    }

    /** At {@code READ COMMITTED}, waits until no other transaction is changing some keys, and moves past its commit. */
    void awaitWriters(TableDefinition table, List<Bytes> ids) {
        if (isReadCommitted() && needsLocks(table, RowLockMode.SHARE)) {
            locks.awaitWriters(table.oid(), ids);
            tables.afterGrant(table, RowLockMode.SHARE);
        }
    }

    /**
     * At {@code READ COMMITTED}, locks unique keys at once, and moves past the commits of their previous holders.
     *
     * @return an action that releases them, if they are not going to be inserted
     */
    Runnable lockKeys(TableDefinition table, List<Bytes> uniqueKeys) {
        if (!isReadCommitted() || !needsLocks(table, RowLockMode.WRITE)) {
            return () -> {};
        }
        List<OnRow> added = uniqueKeys.stream()
                .map(key -> new OnRow(table.oid(), key, RowLockMode.WRITE))
                .filter(row -> !locks.holds(row))
                .toList();
        escalation.count(table, RowLockMode.WRITE, added.size());
        acquire(table, added, RowLockMode.WRITE, LockWait.WAIT);
        tables.afterGrant(table, RowLockMode.WRITE);
        return () -> added.forEach(locks::unlock);
    }
}
