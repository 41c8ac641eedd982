package io.headgate.sql.storage;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.sql.storage.transaction.KeyScan;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.storage.transaction.StagedStorage;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The transaction of a session, and the state that outlives it: temporary objects and the values for {@code currval}.
 * Failures of the store come as {@link SqlException}s. Confined to the session's thread.
 */
public final class SessionTransaction implements AutoCloseable {
    private final SqlStorage storage;
    private final SessionHooks hooks;
    private final TransactionKeys keys;
    private final SessionCatalog catalog;
    private final SessionSequences sequences;
    private final ConstraintQueue constraints;
    private final RowNumbers rowNumbers;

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
        private final int irreversibleWrites;
        private final List<IndexEntries> onlineBuilds;

        private Savepoint(SessionTransaction of) {
            keys = of.keys.mark();
            catalog = of.catalog.state();
            constraints = of.constraints.state();
            irreversibleWrites = of.irreversibleWrites;
            onlineBuilds = of.onlineBuilds;
        }
    }

    SessionTransaction(SqlStorage storage, SessionHooks hooks, TransactionKeys keys) {
        this.storage = storage;
        this.hooks = hooks;
        constraints = new ConstraintQueue(storage.checkSpace());
        this.keys = keys;
        catalog = new SessionCatalog(storage);
        sequences = new SessionSequences(storage, keys, catalog, hooks);
        rowNumbers = new RowNumbers(storage.environment());
    }

    /** Begins a transaction. Without a store, or while it is unavailable, only the statements that need it fail. */
    public void begin(IsolationLevel level) {
        if (!storage.hasStore()) {
            beginWithoutStore();
            return;
        }
        isOpen = true;
        try {
            keys.begin(storage.services().store(), storage.begin(level), level);
            catalog.begin(storage.catalog(keys));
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
        keys.beginAt(storage.services().store(), pastRevision);
        isOpen = true;
        try {
            catalog.begin(storage.catalog(keys));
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

    /** Makes the commit fail if another transaction changes a table's rows first. */
    public void dependOn(TableDefinition table) {
        keys.dependOn(StorageId.of(table).range());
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
        return keys.nextCommand();
    }

    /** Runs the statement's foreign key actions and the checks that are not deferred. */
    public void endCommand(QueryContext context) {
        constraints.runImmediate(context);
        catalog.finishChange(keys);
    }

    public Savepoint mark() {
        return new Savepoint(this);
    }

    public void undoTo(Savepoint savepoint) {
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
        try {
            if (isBroken) {
                throw new SqlException(SqlState.TRANSACTION_ROLLBACK, "a bulk load of the transaction has failed");
            }
            constraints.runAll(context);
            boolean isDefining = catalog.isStoredChanged();
            keys.commit(isDefining ? definitionWrites() : Map.of(), catalog::hasSameTables);
            sequences.committed();
            catalog.committed(keys);
            if (isDefining) {
                storage.services().maintenance().wake();
            }
        } finally {
            rollback();
        }
        builds.forEach(this::buildOnline);
    }

    private Map<Bytes, Bytes> definitionWrites() {
        var writes = new TreeMap<>(sequences.createdValues());
        writes.put(StoreKeys.CATALOG, catalog.encode());
        return writes;
    }

    private void buildOnline(IndexEntries entries) {
        SchemaJobs jobs = storage.services().jobs();
        IndexDefinition index = entries.index();
        Bytes job = StoreKeys.job(index.storageId());
        boolean isReady = StoreErrors.translating(() -> {
            try {
                jobs.finish(job, entries, hooks::checkCancelled);
            } catch (SqlException failure) {
                if (jobs.abandon(job)) {
                    throw failure;
                }
            } finally {
                storage.services().maintenance().wake();
            }
            return jobs.isReady(index);
        });
        if (!isReady) {
            throw index.isUnique()
                    ? ConstraintErrors.notUnique(entries.table(), index)
                    : new SqlException(
                            SqlState.UNDEFINED_OBJECT, "index \"" + index.name() + "\" was dropped while it was built");
        }
    }

    public void rollback() {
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
            keys.commit(Map.of(), catalog::hasSameTables);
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

    StagedStorage staged() {
        return keys.staged(storage.services().maintenance().claims());
    }

    /**
     * Returns a staged storage with the keys that a storage has, to which a bulk load can add. That is the storage
     * itself if it is staged and no savepoint needs its present state, and otherwise a copy.
     */
    StorageId stage(StorageId source) {
        if (keys.isStaged(source) && isUnmarked) {
            irreversibleWrites++;
            keys.flush(source);
            return source;
        }
        StagedStorage staged = staged();
        StorageId copy = staged.create(source.isIndex());
        keys.dependOn(source.range());
        for (KeyScan scan = keys.scan(source); scan.next(); ) {
            staged.put(copy.key(StoreKeys.suffix(scan.key())), scan.value());
        }
        return copy;
    }
}
