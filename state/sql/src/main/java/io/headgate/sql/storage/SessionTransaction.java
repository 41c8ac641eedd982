package io.headgate.sql.storage;

import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.lock.RowLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.transaction.KeyScan;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.SqlIsolation;
import io.headgate.sql.storage.transaction.StagedStorage;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of a session, and the state that outlives it: temporary objects and the values for {@code currval}.
 * Failures of the store come as {@link SqlException}s. Confined to the session's thread.
 */
public final class SessionTransaction implements AutoCloseable {
    private final SqlStorage storage;
    private final TransactionKeys keys;
    private final SessionCatalog catalog;
    private final SessionSequences sequences;
    private final ConstraintQueue constraints;
    private final RowNumbers rowNumbers;
    private final TransactionLocks locks;
    private final TableLocker tables;
    private final LockEscalation escalation;
    private final RowLocker rows;
    private final LockRequests requests;
    private final SessionJobs jobs;

    /** The start of the running statement, if it may be started again. */
    private @Nullable Savepoint restartPoint;

    /** The indexes to build after the commit. */
    private List<IndexEntries> onlineBuilds = List.of();

    private boolean isOpen;
    private boolean isInBlock;

    /** Whether no mark is older than the running command, and whether that will hold for the next one. */
    private boolean isUnmarked;

    private boolean isNextUnmarked;

    /** The number of writes that {@link #undoTo} cannot undo, and whether it was asked to. */
    private int irreversibleWrites;

    private boolean isBroken;

    /** A state that {@link #undoTo} restores. */
    public static final class Savepoint {
        private final TransactionKeys.Mark keys;
        private final SessionCatalog.State catalog;
        private final ConstraintQueue.State constraints;
        private final int locks;
        private final int irreversibleWrites;
        private final List<IndexEntries> onlineBuilds;

        private Savepoint(SessionTransaction of) {
            keys = of.keys.mark();
            catalog = of.catalog.state();
            constraints = of.constraints.state();
            locks = of.locks.mark();
            irreversibleWrites = of.irreversibleWrites;
            onlineBuilds = of.onlineBuilds;
        }
    }

    SessionTransaction(SqlStorage storage, SessionHooks hooks, TransactionLocks locks) {
        this.storage = storage;
        this.locks = locks;
        constraints = new ConstraintQueue(storage.checkSpace());
        catalog = new SessionCatalog(storage);
        tables = new TableLocker(this, storage, catalog, locks, hooks);
        keys = new TransactionKeys(hooks, tables, storage.temporarySpace());
        escalation = new LockEscalation(this, keys, locks, tables);
        rows = new RowLocker(this, escalation);
        requests = new LockRequests(this, escalation);
        sequences = new SessionSequences(storage, keys, catalog, hooks);
        jobs = new SessionJobs(storage, hooks, locks);
        rowNumbers = new RowNumbers(storage.environment());
    }

    /** Begins a transaction. Without a store, or while it is unavailable, only the statements that need it fail. */
    public void begin(SqlIsolation level) {
        if (!storage.hasStore()) {
            beginWithoutStore();
            return;
        }
        isOpen = true;
        try {
            IsolationLevel first = level == SqlIsolation.READ_COMMITTED ? IsolationLevel.STRICT : level.inStore();
            keys.begin(storage.services().store(), storage.begin(first), level);
            catalog.begin(storage.catalog(keys.revision()));
            tables.begin();
        } catch (Unavailable unavailable) {
            continueWithout(() -> StoreErrors.of(unavailable));
        } catch (RefusedException refused) {
            continueWithout(() -> StoreErrors.of(refused));
        } catch (SqlException unreadable) {
            continueWithout(() -> new SqlException(unreadable.state(), String.valueOf(unreadable.getMessage())));
        }
    }

    private void continueWithout(Supplier<SqlException> error) {
        keys.beginWithoutStore(error);
        catalog.beginUnreadable(error);
    }

    /** Begins to read a past revision. If it is not available, the statements that need it fail. */
    public void beginAt(long pastRevision) {
        Store store = storage.services().store();
        isOpen = true;
        try {
            keys.beginAt(store, pastRevision);
            catalog.begin(StoreErrors.translating(() -> storage.catalog(pastRevision)));
        } catch (SqlException unreadable) {
            continueWithout(() -> new SqlException(unreadable.state(), String.valueOf(unreadable.getMessage())));
        }
    }

    /** Begins without asking the store, and so without its tables. */
    public void beginWithoutStore() {
        isOpen = true;
        keys.beginWithoutStore(StoreErrors::noStore);
        catalog.begin(SqlStorage.CatalogVersion.ABSENT);
    }

    public boolean isOpen() {
        return isOpen;
    }

    public TableLocker tables() {
        return tables;
    }

    public RowLocker rows() {
        return rows;
    }

    public TransactionLocks locks() {
        return locks;
    }

    /** Returns whether each statement has its own snapshot. */
    public boolean isReadCommitted() {
        return keys.hasLevel(SqlIsolation.READ_COMMITTED);
    }

    /** Gives the next statement of a {@code READ COMMITTED} transaction all acknowledged commits. */
    public void renewSnapshot() {
        if (tables.refresh()) {
            sequences.forgetEpochs();
        }
        keys.committed().moveCatalog();
    }

    /** Moves to the newest snapshot, and returns false if that would change what the transaction has read. */
    public boolean advance() {
        return !keys.isLive() || keys.advance();
    }

    public boolean hasStore() {
        return storage.hasStore();
    }

    /** Returns the revision that is read, or 0 without the store. */
    public long revision() {
        return keys.revision();
    }

    public boolean isChanged() {
        return keys.isChanged() || catalog.isChanged();
    }

    public boolean hasReadRows() {
        return keys.hasRead();
    }

    /** Records whether more statements may follow the next one in this transaction. */
    public void setInBlock(boolean isInBlock) {
        this.isInBlock = isInBlock;
    }

    public boolean isInBlock() {
        return isInBlock;
    }

    /**
     * Returns the session's view, which is the same instance while the objects and the arguments are the same. Between
     * transactions it has the newest stored objects that this node has seen, and does not read the store.
     *
     * @param upgrade completes a catalog that was stored in format 1
     */
    public SchemaCatalog catalog(
            RelationIndex virtualTables, List<String> searchPath, UnaryOperator<SchemaCatalog> upgrade) {
        if (!isOpen) {
            catalog.begin(storage.newestCatalog());
        }
        return catalog.view(virtualTables, searchPath, upgrade);
    }

    /** Replaces the definitions. The storage that they no longer name is dropped at the end of the command. */
    public void changeCatalog(StoredCatalog stored, StoredCatalog temporary) {
        if (!stored.equals(catalog.stored())) {
            keys.checkMayWrite();
            tables.lockForChange(catalog.stored(), stored);
        }
        catalog.change(stored, temporary);
    }

    /** Returns an unused number for an object or its storage, which is negative for a temporary one. */
    public int newId(boolean isTemporary) {
        return catalog.newId(isTemporary);
    }

    /** Returns whether the stored catalog is in format 1, which nodes of older releases may be using. */
    boolean isInFormat1() {
        return catalog.storedFormat() == 1;
    }

    /** Returns whether such nodes are registered. The first call in a transaction may read the store. */
    boolean hasOlderNodes() {
        return catalog.formatToWrite() == 1;
    }

    /** Returns the format of the keys of a new index. */
    public int keyFormat(boolean isTemporary) {
        return isTemporary ? CatalogCodec.FORMAT : catalog.formatToWrite();
    }

    /** Makes other writers of a table wait, and the commit fail if one changes its rows nevertheless. */
    void dependOn(TableDefinition table) {
        if (keys.recordsDependencies()) {
            tables.lockForScan(table);
            rows.lockAll(table, RowLockMode.SHARE);
        }
    }

    /**
     * Runs a check of all rows of a table. Other writers wait, unless they already enforce the constraint: rows that
     * satisfy it in one snapshot then do so in all later ones.
     */
    public void checkRows(TableDefinition table, Runnable check) {
        if (tables.isValidating(table)) {
            keys.withoutDependencies(check);
        } else {
            check.run();
        }
    }

    /** Returns whether other transactions can lock and change a table's rows. */
    boolean isShared(TableDefinition table) {
        return !table.isTemporary() && keys.isLive() && !isCreatedHere(StorageId.of(table));
    }

    /** Returns whether this transaction has created or truncated a table. */
    public boolean isNew(TableDefinition table) {
        return table.isTemporary()
                ? !catalog.isCommittedTemporary(StorageId.of(table))
                : isCreatedHere(StorageId.of(table));
    }

    /** Returns whether deferred constraint checks involve a table. */
    public boolean hasPendingChecks(TableDefinition table) {
        return constraints.involves(table.oid());
    }

    /** Starts a statement, and returns its snapshot, which sees neither its own writes nor later ones. */
    public int beginCommand() {
        isUnmarked = isNextUnmarked;
        isNextUnmarked = false;
        forbidRestart();
        tables.setSchemaMode(null, /* isConcurrent= */ false);
        rowNumbers.beginStatement();
        return keys.nextCommand();
    }

    /** Declares that the running statement has had no effect so far, and that a {@link StatementRestart} is handled. */
    public void allowRestart() {
        if (keys.isLive()) {
            restartPoint = mark();
            keys.scanned().clear();
            keys.committed().beginTentativeReads();
        }
    }

    boolean mayRestart() {
        return restartPoint != null;
    }

    void forbidRestart() {
        if (restartPoint != null) {
            restartPoint = null;
            keys.committed().keepTentativeReads();
        }
    }

    /** Undoes the running statement, and moves to a snapshot on which it can succeed. */
    public void restart(StatementRestart restart) {
        Savepoint start = Objects.requireNonNull(restartPoint);
        restartPoint = null;
        keys.committed().forgetTentativeReads();
        undoChanges(start);
        if (restart.locking != null) {
            locks.releaseTo(start.locks);
            restart.locking.run();
        }
        // If this fails, only the table that was locked is known to be current. The commit checks the others.
        if (!keys.advance() && restart.locking == null) {
            throw StoreErrors.conflict();
        }
    }

    /** Runs the statement's foreign key actions and the checks that are not deferred. */
    public void endCommand(QueryContext context) {
        requests.acquireRequested();
        constraints.runImmediate(context);
        requests.acquireRequested();
        forbidRestart();
        catalog.finishChange(keys);
    }

    public Savepoint mark() {
        return new Savepoint(this);
    }

    public void undoTo(Savepoint savepoint) {
        forbidRestart();
        undoChanges(savepoint);
        locks.releaseTo(savepoint.locks);
    }

    private void undoChanges(Savepoint savepoint) {
        requests.undo();
        keys.undoTo(savepoint.keys);
        catalog.restore(savepoint.catalog);
        constraints.restore(savepoint.constraints);
        onlineBuilds = savepoint.onlineBuilds;
        isBroken |= savepoint.irreversibleWrites != irreversibleWrites;
    }

    /** Declares that no savepoint and no cursor is open, so older versions of buffered writes can go. */
    public void forgetMarks() {
        keys.forgetMarks();
        isNextUnmarked = true;
    }

    /** Executes {@code SET CONSTRAINTS}. An empty list is {@code ALL}. */
    public void setConstraints(QueryContext context, List<QualifiedName> names, boolean isDeferred) {
        constraints.setMode(context, names, isDeferred);
    }

    /**
     * Runs the deferred checks, commits, and ends the transaction in any case. Then it builds the indexes that the
     * transaction left to a schema job, and fails if one of them cannot be built.
     */
    public void commit(QueryContext context) {
        List<IndexEntries> builds = onlineBuilds;
        long revision = 0;
        try {
            List<Overlay> overlays;
            try {
                overlays = prepareCommit(context);
                revision = send(overlays);
            } finally {
                forgetTransaction();
            }
            revision = jobs.mergeAll(overlays, revision);
            jobs.buildAll(builds, revision);
        } finally {
            locks.end(revision);
        }
    }

    /** Runs the deferred checks, and returns the overlays of the tables and indexes that still exist. */
    private List<Overlay> prepareCommit(QueryContext context) {
        if (isBroken) {
            throw new SqlException(SqlState.TRANSACTION_ROLLBACK, "a bulk load of the transaction has failed");
        }
        forbidRestart();
        constraints.runAll(context);
        requests.acquireRequested();
        List<Overlay> overlays = keys.completeOverlays(
                catalog.isStoredChanged() ? sequences.createdValues().size() : 0);
        return overlays.isEmpty()
                ? overlays
                : overlays.stream()
                        .filter(overlay ->
                                tables.tableOf(overlay.target().number()).isPresent())
                        .toList();
    }

    private long send(List<Overlay> overlays) {
        boolean isDefining = catalog.isStoredChanged();
        Map<Bytes, Bytes> more = isDefining ? definitionWrites() : new TreeMap<>();
        for (Overlay overlay : overlays) {
            more.put(StoreKeys.job(overlay.source().number()), new SchemaJob.Merge(overlay, Bytes.EMPTY).encode());
        }
        tables.addMutexWrites(more);
        boolean recordsMoves =
                keys.hasMovedRows() && StoreErrors.translating(() -> storage.mayWriteFormat(StoreKeys.LOCKING_FORMAT));
        long revision = keys.commit(more, /* publishesOverlays= */ !overlays.isEmpty(), recordsMoves);
        sequences.committed();
        catalog.committed(keys);
        if (isDefining) {
            storage.services().maintenance().wake();
        }
        return revision;
    }

    void merge(Overlay overlay, Runnable beforeStep) {
        jobs.merge(overlay, beforeStep);
    }

    private Map<Bytes, Bytes> definitionWrites() {
        var writes = new TreeMap<>(sequences.createdValues());
        writes.put(StoreKeys.CATALOG, catalog.encode());
        return writes;
    }

    public void rollback() {
        forgetTransaction();
        locks.end(0);
    }

    private void forgetTransaction() {
        restartPoint = null;
        requests.undo();
        escalation.end();
        keys.end();
        catalog.end();
        sequences.ended();
        constraints.clear();
        onlineBuilds = List.of();
        isOpen = false;
        isBroken = false;
        isNextUnmarked = false;
    }

    /** Drops all temporary objects, as part of the transaction if one is open. */
    public void discardTemporary() {
        catalog.change(catalog.stored(), StoredCatalog.EMPTY);
        catalog.finishChange(keys);
        if (!isOpen) {
            keys.commit(Map.of(), /* publishesOverlays= */ false, /* recordsMoves= */ false);
            catalog.committed(keys);
            rollback();
        }
    }

    /** Forgets the values for {@code currval} and {@code lastval}. */
    public void discardSequences() {
        sequences.discard();
    }

    /** Rolls back, and frees the session's temporary tables. */
    @Override
    public void close() {
        rollback();
        discardTemporary();
    }

    TransactionKeys keys() {
        return keys;
    }

    LockRequests requests() {
        return requests;
    }

    SessionSequences sequences() {
        return sequences;
    }

    ConstraintQueue constraints() {
        return constraints;
    }

    RowNumbers rowNumbers() {
        return rowNumbers;
    }

    boolean isCreatedHere(StorageId id) {
        return catalog.isCreatedHere(id.number()) || keys.isStaged(id);
    }

    void buildAfterCommit(IndexEntries entries) {
        keys.put(
                StoreKeys.job(entries.index().storageId()),
                new SchemaJob.Build(entries.table().storageId(), Bytes.EMPTY).encode());
        onlineBuilds = Stream.concat(onlineBuilds.stream(), Stream.of(entries)).toList();
    }

    /**
     * Returns a staged storage with the keys that a storage has, to which a bulk load can add. That is the storage
     * itself if it is staged and no savepoint needs its present state, and otherwise a copy.
     */
    StorageId stage(StorageId source) {
        forbidRestart();
        if (keys.isStaged(source) && isUnmarked && !keys.isSpilled(source)) {
            irreversibleWrites++;
            keys.flush(source);
            return source;
        }
        StagedStorage staged = keys.staged();
        StorageId copy = staged.create(source.isIndex());
        if (!isCreatedHere(source)) {
            keys.dependOn(source.range());
        }
        for (KeyScan scan = keys.scan(source); scan.next(); ) {
            staged.put(copy.key(StoreKeys.suffix(scan.key())), scan.value());
        }
        return copy;
    }
}
