package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.lock.TransactionLocks.OnTable;
import io.headgate.sql.storage.transaction.CommittedKeys;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.SqlIsolation;
import io.headgate.sql.storage.transaction.StorageClaims;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.StoreView;
import io.headgate.sql.storage.transaction.TableDirectory;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks tables and the catalog for one session's transaction, and decides when it may continue with definitions that
 * others have changed. Confined to the session's thread.
 *
 * <p>The catalog is one key, so a transaction that changes it holds the catalog's lock until it ends. It also locks
 * each table whose definition it changes, which makes it wait for the table's writers.
 */
public final class TableLocker implements TableDirectory {

    private final SessionTransaction transaction;
    private final SqlStorage storage;
    private final SessionCatalog catalog;
    private final TransactionLocks locks;
    private final SessionHooks hooks;

    /** The oids of the tables whose definitions must not change. */
    private final Set<Integer> inUse = new HashSet<>();

    /** The locks of {@code LOCK TABLE} that a client may use as a mutex, with the storage id of each table. */
    private final Map<OnTable, Integer> mutexes = new HashMap<>();

    private long firstCatalogRevision;

    /** The mode in which the running statement locks the tables that it changes; null unless it is a schema change. */
    private @Nullable TableLockMode schemaMode;

    /** Whether the running statement has {@code CONCURRENTLY}. */
    private boolean isConcurrent;

    TableLocker(
            SessionTransaction transaction,
            SqlStorage storage,
            SessionCatalog catalog,
            TransactionLocks locks,
            SessionHooks hooks) {
        this.transaction = transaction;
        this.storage = storage;
        this.catalog = catalog;
        this.locks = locks;
        this.hooks = hooks;
    }

    private TransactionKeys keys() {
        return transaction.keys();
    }

    void begin() {
        inUse.clear();
        mutexes.clear();
        firstCatalogRevision = catalog.modRevision();
    }

    /**
     * Locks stored tables for a statement. If it returns true, the transaction has moved to a later snapshot or
     * catalog, and the caller must look up the tables again.
     *
     * @param isFirstQuery whether the client cannot have noticed the transaction's snapshot yet
     */
    public boolean lock(List<OnTable> tables, boolean isFirstQuery) {
        if (tables.isEmpty() || !keys().isLive()) {
            return false;
        }
        boolean isReadCommitted = keys().hasLevel(SqlIsolation.READ_COMMITTED);
        int waitCount = locks.waitCount();
        if (locks.lockTables(tables) && locks.revision() > keys().revision()) {
            boolean hasWaited = locks.waitCount() != waitCount;
            boolean isChanged = isChanged(tables, /* includesReads= */ isReadCommitted || isFirstQuery);
            if (isReadCommitted && (hasWaited || isChanged)) {
                catchUp();
                return true;
            }
            if (((hasWaited && isFirstQuery) || isChanged) && keys().advance()) {
                return true;
            }
        }
        for (OnTable table : tables) {
            if (!isReadCommitted || table.mode() == TableLockMode.ROW_EXCLUSIVE) {
                inUse.add(table.table());
            }
        }
        return false;
    }

    /** Locks a table in the middle of a statement, which then uses the table's current definition. */
    void lock(int table, TableLockMode mode) {
        List<OnTable> tables = table >= ObjectIds.FIRST_TEMPORARY ? List.of() : List.of(new OnTable(table, mode));
        if (lock(tables, /* isFirstQuery= */ false)) {
            lock(tables, /* isFirstQuery= */ false);
        }
    }

    private boolean isChanged(List<OnTable> tables, boolean includesReads) {
        List<TableDefinition> changed =
                catalog.changedIn(StoreErrors.translating(() -> storage.catalog(locks.revision())));
        return !changed.isEmpty()
                && tables.stream()
                        .filter(table -> includesReads || table.mode() != TableLockMode.ACCESS_SHARE)
                        .anyMatch(table -> changed.stream().anyMatch(other -> other.oid() == table.table()));
    }

    /** Moves a {@code READ COMMITTED} transaction past the commits that its locks have waited for. */
    private void catchUp() {
        CommittedKeys committed = keys().committed();
        committed.moveTo(committed.viewAtLeast(locks.revision()));
        committed.moveCatalog();
    }

    /** Executes {@code LOCK TABLE}, and returns true if the caller must look up the table again. */
    public boolean lockExplicitly(TableDefinition table, TableLockMode mode, boolean mayWait, boolean isFirstQuery) {
        if (!transaction.isShared(table)) {
            return false;
        }
        var lock = new OnTable(table.oid(), mode);
        if (!mayWait && !locks.tryLockTable(lock)) {
            throw new SqlException(
                    SqlState.LOCK_NOT_AVAILABLE, "could not obtain lock on relation \"" + table.name() + "\"");
        }
        if (lock(List.of(lock), isFirstQuery)) {
            return true;
        }
        if (mode.excludesWriters() && keys().hasLevel(SqlIsolation.READ_COMMITTED)) {
            transaction.rows().lockAll(table, RowLockMode.SHARE);
        } else if (mode.excludesWriters()) {
            if (isFirstQuery) {
                catchUpWith(table, RowLockMode.SHARE);
            }
            keys().dependOn(StorageId.of(table).range());
        }
        if (mode.excludesItself()) {
            mutexes.put(lock, table.storageId());
            if (isFirstQuery && locks.revision() > keys().revision()) {
                keys().advance();
            }
            // A snapshot that the client has fixed may be older than the previous holder's commit.
            if (keys().hasLevel(SqlIsolation.READ_COMMITTED) || isFirstQuery) {
                afterGrant(table, RowLockMode.KEY_SHARE);
                keys().dependOn(KeyRange.of(StoreKeys.tableLock(table.storageId())));
            }
        }
        return false;
    }

    /** Adds the writes that make two holders of an exclusive table lock conflict, even if neither changes it. */
    void addMutexWrites(Map<Bytes, Bytes> writes) {
        if (!mutexes.isEmpty()
                && keys().isChanged()
                && StoreErrors.translating(() -> storage.mayWriteFormat(StoreKeys.LOCKING_FORMAT))) {
            mutexes.forEach((lock, storageId) -> {
                if (locks.holds(lock) && tableOf(storageId).isPresent()) {
                    writes.put(StoreKeys.tableLock(storageId), Bytes.EMPTY);
                }
            });
        }
    }

    /** Declares the running statement a schema change, or with null any other statement. */
    public void setSchemaMode(@Nullable TableLockMode mode, boolean isConcurrent) {
        schemaMode = mode;
        this.isConcurrent = isConcurrent;
    }

    boolean isConcurrent() {
        return isConcurrent;
    }

    /** Returns whether the statement only validates constraints that all of a table's writers already enforce. */
    boolean isValidating(TableDefinition table) {
        return schemaMode == TableLockMode.SHARE_UPDATE_EXCLUSIVE
                && catalog.base().relation(table.oid()).orElse(null) instanceof TableDefinition committed
                && SessionCatalog.asEnforced(committed).equals(SessionCatalog.asEnforced(table));
    }

    /** Locks the catalog. If another transaction has changed it, the statement starts again or fails. */
    void lockCatalog() {
        lockCatalogAnd(List.of());
    }

    private void lockCatalogAnd(List<OnTable> tables) {
        if (locks.holdsCatalog()) {
            locks.lockTables(tables);
        } else {
            acquireTogether(tables);
            if (!isCatalogCurrent()) {
                throw transaction.mayRestart() ? new StatementRestart(null) : StoreErrors.conflict();
            }
        }
        transaction.forbidRestart();
    }

    /**
     * Waits for the catalog without the tables, and for the tables without the catalog. The holder of either may need
     * the other next, which PostgreSQL allows because it has no lock on the whole catalog.
     */
    private void acquireTogether(List<OnTable> tables) {
        int mark = locks.mark();
        while (true) {
            locks.lockCatalog();
            if (tables.stream().allMatch(locks::tryLockTable)) {
                return;
            }
            locks.releaseTo(mark);
            if (isConcurrent) {
                tables.forEach(locks::lockTableInGap);
            } else {
                locks.lockTables(tables);
            }
            if (locks.tryLockCatalog()) {
                return;
            }
            locks.releaseTo(mark);
        }
    }

    /** Locks the table that a schema change names, before the statement looks at its definition. */
    public void lockForSchemaChange(TableDefinition table) {
        if (transaction.isShared(table)) {
            lockCatalogAnd(List.of(new OnTable(table.oid(), Objects.requireNonNull(schemaMode))));
        }
    }

    private boolean isCatalogCurrent() {
        return catalog.isSame(StoreErrors.translating(() -> storage.catalog(newestRevision())));
    }

    private long newestRevision() {
        return hooks.whileWaiting(() -> StoreErrors.translating(() -> storage.begin(IsolationLevel.STRICT)))
                .startedAt();
    }

    /** Locks the catalog and a table for a bulk load that replaces the table's storage, unless that has to wait. */
    boolean tryLockForLoad(TableDefinition table) {
        int mark = locks.mark();
        boolean isFree = locks.tryLockCatalog()
                && (!transaction.isShared(table) || locks.tryLockTable(new OnTable(table.oid(), TableLockMode.SHARE)))
                && (isCatalogCurrent() || (keys().advance() && isCatalogCurrent()));
        if (!isFree) {
            locks.releaseTo(mark);
        }
        return isFree;
    }

    /** Keeps writers out of a table whose rows a schema change is about to read, and moves past their commits. */
    void lockForScan(TableDefinition table) {
        if (transaction.isShared(table)) {
            if (schemaMode != null) {
                lockForSchemaChange(table);
            }
            catchUpWith(table, RowLockMode.SHARE);
        }
    }

    /** Locks the catalog, and each table whose definition or references differ in a changed one. */
    void lockForChange(StoredCatalog before, StoredCatalog after) {
        TableLockMode mode = Objects.requireNonNullElse(schemaMode, TableLockMode.SHARE);
        var changed = new LinkedHashMap<OnTable, TableDefinition>();
        for (TableDefinition table : before.all(TableDefinition.class)) {
            boolean isSame = after.relation(table.oid()).filter(table::equals).isPresent();
            if (transaction.isShared(table)
                    && mode.excludesWriters()
                    && !(isSame
                            && SessionCatalog.referencingKeys(before, table)
                                    .equals(SessionCatalog.referencingKeys(after, table)))) {
                changed.put(new OnTable(table.oid(), isSame ? TableLockMode.SHARE_ROW_EXCLUSIVE : mode), table);
            }
        }
        lockCatalogAnd(List.copyOf(changed.keySet()));
        // A later statement could not change the rows that the tables' last writers have committed.
        changed.values().forEach(table -> catchUpWith(table, RowLockMode.SHARE));
    }

    /**
     * Returns a view with the commits that the locks on a table have waited for. At {@code READ COMMITTED} that becomes
     * the latest one. An overlay whose session has not merged it is merged first.
     */
    StoreView afterGrant(TableDefinition table, RowLockMode mode) {
        CommittedKeys committed = keys().committed();
        StoreView view = committed.viewAtLeast(locks.revision());
        if (mode != RowLockMode.KEY_SHARE && !view.overlays().isEmpty()) {
            for (StorageId each : StorageId.allOf(table)) {
                Overlay overlay = view.overlays().get(each.number());
                if (overlay != null) {
                    transaction.merge(overlay, hooks::checkCancelled);
                    view = committed.viewAtLeast(newestRevision());
                }
            }
        }
        if (keys().hasLevel(SqlIsolation.READ_COMMITTED)) {
            committed.moveTo(view);
        }
        return view;
    }

    /** Moves to a snapshot with all commits to a locked table, and returns false if earlier reads prevent that. */
    boolean catchUpWith(TableDefinition table, RowLockMode mode) {
        StoreView view = afterGrant(table, mode);
        return keys().hasLevel(SqlIsolation.READ_COMMITTED)
                || keys().committed().isUnchanged(StorageId.of(table), view)
                || keys().advance();
    }

    /** Makes a {@code READ COMMITTED} transaction see all acknowledged commits. Returns whether there were new ones. */
    boolean refresh() {
        if (!keys().hasLevel(SqlIsolation.READ_COMMITTED)) {
            return false;
        }
        long before = keys().revision();
        keys().committed().moveTo(keys().committed().viewAtLeast(newestRevision()));
        return keys().revision() > before;
    }

    /** Returns the table that has a storage. */
    Optional<TableDefinition> tableOf(int storageNumber) {
        return tableOf(catalog.stored(), storageNumber);
    }

    private static Optional<TableDefinition> tableOf(StoredCatalog catalog, int storageNumber) {
        return catalog.all(TableDefinition.class).stream()
                .filter(table -> StorageId.allOf(table).stream().anyMatch(id -> id.number() == storageNumber))
                .findFirst();
    }

    @Override
    public StoreView viewAt(long revision) {
        return new StoreView(revision, storage.catalog(revision).overlays());
    }

    @Override
    public StorageClaims claims() {
        return storage.services().maintenance().claims();
    }

    @Override
    public boolean moveCatalog(long revision, Supplier<Set<Integer>> storageNumbers) {
        SqlStorage.CatalogVersion newer = storage.catalog(revision);
        if (!catalog.isSame(newer)) {
            Set<Integer> used = storageNumbers.get();
            if (catalog.isStoredChanged()
                    || catalog.changedIn(newer).stream().anyMatch(table -> isInUse(table, used, newer.catalog()))) {
                return false;
            }
            transaction.sequences().ended();
        }
        catalog.moveTo(newer);
        return true;
    }

    /** At {@code READ COMMITTED}, a table whose rows are only locked may change, unless that moves them. */
    private boolean isInUse(TableDefinition table, Set<Integer> used, StoredCatalog newer) {
        boolean mayChange = keys().hasLevel(SqlIsolation.READ_COMMITTED);
        return inUse.contains(table.oid())
                || StorageId.allOf(table).stream()
                        .anyMatch(id -> used.contains(id.number())
                                && !(mayChange && tableOf(newer, id.number()).isPresent()));
    }

    @Override
    public boolean hasCatalogMoved() {
        return catalog.modRevision() != firstCatalogRevision;
    }

    @Override
    public boolean isRedefined(StorageId id) {
        return !tableOf(catalog.base(), id.number()).equals(tableOf(id.number()));
    }

    /** Returns whether a transaction may exceed one commit. This reads the store. */
    boolean maySpill() {
        return keys().maxCommitWrites() == Limits.MAX_COMMIT_WRITES && storage.mayWriteFormat(StoreKeys.LOCKING_FORMAT);
    }

    @Override
    public boolean prepareSpill(StorageId id) {
        TableDefinition table = tableOf(id.number()).orElse(null);
        if (table == null || !hooks.whileWaiting(() -> StoreErrors.translating(this::maySpill))) {
            return false;
        }
        if (!awaitIndexes(table)) {
            // The job that builds the index reads the table without its overlay.
            throw new SqlException(
                            SqlState.SERIALIZATION_FAILURE,
                            "could not serialize access: an index of \"" + table.name() + "\" is being built")
                    .withHint("Retry this large change when the index is complete.");
        }
        if (transaction.isShared(table)) {
            transaction.rows().lockAll(table, RowLockMode.WRITE);
            locks.pinAllRows(table.oid(), RowLockMode.WRITE);
            keys().committed().dependOnPermanently(StorageId.of(table).range());
        }
        return true;
    }

    /** Waits for the session that builds an index of a table, and returns whether all its indexes are ready then. */
    private boolean awaitIndexes(TableDefinition table) {
        if (table.indexes().stream().allMatch(IndexDefinition::isReady)) {
            return true;
        }
        int mark = locks.mark();
        locks.lockCatalog();
        locks.releaseTo(mark);
        StoredCatalog newest =
                StoreErrors.translating(() -> storage.catalog(newestRevision())).catalog();
        return newest.relation(table.oid()).orElse(null) instanceof TableDefinition built
                && built.indexes().stream().allMatch(IndexDefinition::isReady);
    }

    @Override
    public void holdUpWriters(Bytes key) {
        tableOf(StoreKeys.storageNumber(key)).ifPresent(table -> locks.holdUpWriters(table.oid()));
    }

    @Override
    public boolean areLocksIntact() {
        return locks.areIntact();
    }
}
