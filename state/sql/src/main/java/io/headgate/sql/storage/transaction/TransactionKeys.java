package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyValueBatch;
import io.headgate.store.Limits;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a session reads and writes: a revision of the store, its staged storage, its buffered and spilled
 * writes, and its temporary tables, which are writes that are never sent. Confined to the session's thread.
 */
public final class TransactionKeys {
    /** The snapshot that sees all writes. */
    public static final int LATEST = Integer.MAX_VALUE;

    /** Roughly the heap that a buffered key takes beyond its bytes. */
    private static final int ENTRY_HEAP = 160;

    /** The catalog, {@link StoreKeys#LOCK_OF_ALL_ROWS} and {@link StoreKeys#MOVED_ROWS}. */
    private static final int KEYS_ADDED_BY_COMMIT = 3;

    private final SessionHooks hooks;
    private final TemporarySpace.Share temporarySpace;
    private final PendingWrites writes = new PendingWrites();
    private final PendingWrites temporary = new PendingWrites();
    private final LockedRows locked = new LockedRows();
    private final MovedRows moved = new MovedRows();
    private final SpilledWrites spilled;
    private final TableDirectory tables;

    /** The keys that the running statement has scanned, by storage number. */
    private final Map<Integer, Integer> scanned = new HashMap<>();

    private @Nullable StoreSnapshot snapshot;

    /** The error for work that needs the store, while there is no snapshot. */
    private Supplier<SqlException> absence = StoreErrors::noStore;

    private @Nullable StagedStorage staged;
    private int command;

    /** The first command that a savepoint or a running statement may not see. */
    private int settled;

    private boolean hasRead;
    private boolean recordsDependencies = true;

    /** A state of the writes and of the dependencies that locks have added. */
    public record Mark(int command, int lockedRows, int movedRows, int dependencies) {}

    public TransactionKeys(SessionHooks hooks, TableDirectory tables, TemporarySpace space) {
        this.hooks = hooks;
        this.tables = tables;
        temporarySpace = space.newShare();
        spilled = new SpilledWrites(writes, tables, this::staged, hooks);
    }

    public void begin(Store store, Transaction transaction, SqlIsolation level) {
        snapshot = new StoreSnapshot(store, tables, level, transaction, transaction.startedAt());
    }

    public void beginAt(Store store, long pastRevision) {
        snapshot =
                new StoreSnapshot(store, tables, SqlIsolation.REPEATABLE_READ, /* transaction= */ null, pastRevision);
    }

    /** Continues with temporary tables only. */
    public void beginWithoutStore(Supplier<SqlException> error) {
        snapshot = null;
        absence = error;
    }

    /** Returns whether the transaction reads the present state of a store, and so can lock rows. */
    public boolean isLive() {
        return snapshot != null && !snapshot.isPast();
    }

    public boolean hasLevel(SqlIsolation level) {
        return snapshot != null && snapshot.level() == level;
    }

    /** Returns the transaction's access to what others have committed. */
    public CommittedKeys committed() {
        return snapshot().committed();
    }

    /** Returns the latest revision that is read, or 0. */
    public long revision() {
        return snapshot == null ? 0 : snapshot.latest().revision();
    }

    private StoreSnapshot snapshot() {
        if (snapshot == null) {
            throw absence.get();
        }
        return snapshot;
    }

    /** Starts a command, and returns the snapshot that sees the writes of all earlier ones. */
    public int nextCommand() {
        command++;
        if (snapshot != null) {
            snapshot.beginCommand(command);
        }
        return command;
    }

    public boolean isChanged() {
        return !writes.all().isEmpty() || !locked.isEmpty() || temporary.hasUndo() || staged != null;
    }

    public boolean hasRead() {
        return hasRead;
    }

    void checkCancelled() {
        hooks.checkCancelled();
    }

    private PendingWrites pending(Bytes key) {
        return StoreKeys.storageNumber(key) < 0 ? temporary : writes;
    }

    /** Returns whether other transactions can change a key. */
    private boolean isShared(Bytes key) {
        int number = StoreKeys.storageNumber(key);
        return number >= 0 && (staged == null || !staged.contains(number));
    }

    int spillCount() {
        return spilled.count();
    }

    /** Returns the view in which a snapshot finds a key. */
    private StoreView viewOf(Bytes key, int atSnapshot) {
        return isShared(key)
                ? snapshot().viewOf(atSnapshot)
                : new StoreView(Objects.requireNonNull(staged).revision(), Map.of());
    }

    /** Reads the first keys of a range without the writes in the heap, and returns the rest of the range or null. */
    @Nullable
    KeyRange readStored(KeyRange range, int atSnapshot, int limit, KeyScan.Mode mode, KeyValueBatch batch) {
        Bytes first = range.from();
        if (StoreKeys.storageNumber(first) < 0) {
            return null;
        }
        boolean isBackward = mode == KeyScan.Mode.BACKWARD;
        StoreView view = viewOf(first, atSnapshot);
        KeyRange rest = snapshot()
                .reader()
                .readBatch(view.revision(), layers(view, first, atSnapshot), range, limit, isBackward, batch);
        if (mode == KeyScan.Mode.UNCHECKED) {
            hasRead |= isShared(first);
            return rest;
        }
        if (rest == null) {
            recordRead(range);
        } else {
            recordRead(
                    isBackward
                            ? new KeyRange(Objects.requireNonNull(rest.to()), range.to())
                            : new KeyRange(first, rest.from()));
        }
        if (batch.size() > 1) {
            scanned.merge(StoreKeys.storageNumber(first), batch.size(), Integer::sum);
        }
        return rest;
    }

    private List<StoreReader.Layer> layers(StoreView view, Bytes key, int atSnapshot) {
        Overlay committed = view.overlayOf(key);
        StoreReader.Layer own = spilled.layerOf(key, atSnapshot);
        if (committed == null) {
            return own == null ? List.of() : List.of(own);
        }
        var layer = new StoreReader.Layer(committed, view.revision(), LATEST);
        return own == null ? List.of(layer) : List.of(layer, own);
    }

    /** Returns the numbers of keys that the running statement has scanned, by storage number. */
    public Map<Integer, Integer> scanned() {
        return scanned;
    }

    /** Runs reads that the commit does not depend on, at any level. */
    public void withoutDependencies(Runnable reads) {
        recordsDependencies = false;
        try {
            reads.run();
        } finally {
            recordsDependencies = true;
        }
    }

    public boolean recordsDependencies() {
        return recordsDependencies;
    }

    private void recordRead(KeyRange range) {
        if (recordsDependencies && isShared(range.from())) {
            hasRead = true;
            snapshot().recordRead(range);
        }
    }

    /** Reads a key at the transaction's revision, without depending on it. */
    public @Nullable KeyValue peek(Bytes key) {
        return snapshot().reader().read(revision(), key);
    }

    public @Nullable Bytes get(Bytes key, int atSnapshot) {
        Overlay.Version own = written(key, atSnapshot);
        if (own != null || StoreKeys.storageNumber(key) < 0) {
            return own == null ? null : own.value();
        }
        Bytes value = snapshot().reader().get(viewOf(key, atSnapshot), key);
        recordRead(KeyRange.of(key));
        return value;
    }

    /** Returns the transaction's own version of a key that a snapshot sees, or null. */
    private Overlay.@Nullable Version written(Bytes key, int atSnapshot) {
        PendingWrites.Version newest = pending(key).all().get(key);
        PendingWrites.Version visible = newest == null ? null : newest.at(atSnapshot);
        if (visible != null) {
            return new Overlay.Version(visible.command(), visible.value());
        }
        return spilled.get(key, atSnapshot);
    }

    public boolean isWritten(Bytes key) {
        return written(key, LATEST) != null;
    }

    /** Scans a range within one table or index. */
    public KeyScan scan(KeyRange range, int atSnapshot, boolean isBackward) {
        return new KeyScan(
                this,
                pending(range.from()),
                range,
                atSnapshot,
                isBackward ? KeyScan.Mode.BACKWARD : KeyScan.Mode.FORWARD);
    }

    /** Scans a table or index as it is after all writes so far. */
    public KeyScan scan(StorageId storage) {
        return scan(storage.range(), LATEST, false);
    }

    /** Scans like {@link #scan(StorageId)}, but at no isolation level does the commit depend on it. */
    public KeyScan scanUnchecked(StorageId storage) {
        KeyRange range = storage.range();
        return new KeyScan(this, pending(range.from()), range, LATEST, KeyScan.Mode.UNCHECKED);
    }

    /** Returns whether a storage has no keys, without depending on that. */
    public boolean isEmpty(StorageId storage) {
        return !scanUnchecked(storage).next();
    }

    /**
     * Returns whether the only possible key of a range is unused. If another transaction writes it too, one of the
     * commits fails. The ranges of consecutive row numbers touch, and so count as one.
     */
    public boolean reserve(KeyRange range) {
        return !isWritten(range.from()) && isUnusedInStore(range);
    }

    /** Returns whether a key has no value after all writes so far. Cheap for ascending keys that have none. */
    public boolean isUnused(Bytes key) {
        Overlay.Version own = written(key, LATEST);
        return own == null ? isUnusedInStore(KeyRange.of(key)) : own.value() == null;
    }

    /** Checks a range whose only possible key is its first. */
    private boolean isUnusedInStore(KeyRange range) {
        if (!isShared(range.from())) {
            return get(range.from(), LATEST) == null;
        }
        boolean isUnused = snapshot().isUnused(range.from());
        if (isUnused) {
            hasRead = true;
            snapshot().dependencies().recordUnused(range);
        } else {
            recordRead(range);
        }
        return isUnused;
    }

    public boolean isWrittenByThisCommand(Bytes key) {
        Overlay.Version own = written(key, LATEST);
        return own != null && own.command() == command;
    }

    /** Makes the commit fail, at every level, if another transaction changes a range first. */
    public void dependOn(KeyRange range) {
        if (recordsDependencies && isShared(range.from())) {
            snapshot().dependOn(range, /* isPermanent= */ false);
        }
    }

    /** Makes the commit write a row back unchanged, so that it conflicts with others that have locked the row. */
    public void writeBack(Bytes key) {
        Bytes value = isWritten(key) ? null : get(key, LATEST);
        if (value != null) {
            locked.add(key, value);
        }
    }

    /** Records a change of a row's primary key, for the transactions that wait for the row. */
    public void recordMove(Bytes from, Bytes to) {
        moved.add(from, to);
    }

    /** Moves to the newest revision, and returns false if that would change what the transaction has read. */
    public boolean advance() {
        return hooks.whileWaiting(() -> snapshot().advance(sharedWrites()));
    }

    private List<Bytes> sharedWrites() {
        return writes.all().keySet().stream().filter(this::isShared).toList();
    }

    /** Throws unless the transaction may change the store. */
    public void checkMayWrite() {
        hooks.checkMayWrite();
        if (snapshot().isPast()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION, "the past cannot be changed (headgate.revision is set)");
        }
    }

    /** Writes a key, or deletes it if the value is null. */
    public void put(Bytes key, @Nullable Bytes value) {
        if (StoreKeys.storageNumber(key) < 0) {
            temporary.put(key, value, command);
            temporarySpace.resize(temporaryHeap());
            return;
        }
        checkMayWrite();
        writes.put(key, value, command);
        if (!spilled.makeRoom(command, settled)) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the transaction changes more than one commit can hold: " + Limits.MAX_COMMIT_WRITES
                                    + " rows and index entries, or " + Limits.MAX_REQUEST_BYTES + " bytes")
                    .withDetail(
                            "Larger transactions need the embedded store, with all nodes upgraded and no format hold.")
                    .withHint("Change fewer rows at a time, or COPY into an empty table.");
        }
        if (writes.undoBytes() > SqlLimits.MAX_UNDO_BYTES) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "too much was changed since a savepoint: more than " + SqlLimits.MAX_UNDO_BYTES + " bytes")
                    .withHint("RELEASE savepoints that are not needed.");
        }
    }

    public boolean isSpilled(StorageId storage) {
        return spilled.contains(storage);
    }

    /**
     * Spills the remaining writes to the storage that has an overlay, and returns the overlays for the commit.
     *
     * @param moreKeys the number of keys that the commit will write besides those of rows, entries and overlays
     */
    public List<Overlay> completeOverlays(int moreKeys) {
        return spilled.complete(moreKeys + KEYS_ADDED_BY_COMMIT, command, settled);
    }

    private long temporaryHeap() {
        return temporary.bytes()
                + temporary.undoBytes()
                + (long) ENTRY_HEAP * temporary.all().size();
    }

    /** Returns the most keys that the store commits at once. */
    public int maxCommitWrites() {
        return snapshot().maxCommitWrites();
    }

    /** Returns whether the buffered writes take more than half of a commit. */
    public boolean isHalfFull() {
        return snapshot != null
                && (writes.all().size() > snapshot.maxCommitWrites() / 2
                        || writes.bytes() > Limits.MAX_REQUEST_BYTES / 2);
    }

    /** Removes all keys of a storage that the catalog no longer names: at the commit if they are few, else by a job. */
    public void drop(StorageId storage) {
        KeyRange range = storage.range();
        pending(range.from()).discard(range, command);
        if (!isShared(range.from())) {
            return;
        }
        List<KeyValue> stored = snapshot().reader().read(revision(), range, SqlLimits.MAX_KEYS_DROPPED_AT_ONCE);
        hasRead = true;
        if (!storage.isIndex() && peek(StoreKeys.tableLock(storage.number())) != null) {
            put(StoreKeys.tableLock(storage.number()), null);
        }
        // Deletions in a spilled storage would go to its overlay, which is dropped too.
        boolean needsJob = !stored.isEmpty() && (isHalfFull() || isSpilled(storage));
        if (needsJob || stored.size() == SqlLimits.MAX_KEYS_DROPPED_AT_ONCE) {
            put(StoreKeys.job(storage.number()), new SchemaJob.Clear(storage.isIndex()).encode());
        } else {
            dependOn(range);
            stored.forEach(each -> put(each.key(), null));
        }
    }

    /** Returns the transaction's staged storage. */
    public StagedStorage staged() {
        checkMayWrite();
        if (staged == null) {
            staged = new StagedStorage(tables.claims(), snapshot(), this::advance, hooks);
        }
        return staged;
    }

    public boolean isStaged(StorageId storage) {
        return staged != null && staged.contains(storage.number());
    }

    /** Moves the buffered writes to a staged storage into the store, which cannot be undone. */
    public void flush(StorageId storage) {
        StagedStorage target = Objects.requireNonNull(staged);
        writes.within(storage.range()).forEach((key, version) -> target.put(key, version.value()));
        target.flush();
        writes.discard(storage.range(), command);
    }

    /** Returns a mark before all later writes, which belong to a new command. */
    public Mark mark() {
        return new Mark(
                ++command,
                locked.mark(),
                moved.mark(),
                snapshot == null ? 0 : snapshot.locked().mark());
    }

    public void undoTo(Mark mark) {
        writes.undoTo(mark.command());
        temporary.undoTo(mark.command());
        locked.undoTo(mark.lockedRows());
        moved.undoTo(mark.movedRows());
        if (snapshot != null) {
            snapshot.locked().undoTo(mark.dependencies());
        }
        if (!spilled.isEmpty()) {
            spilled.undo(mark.command(), command++);
        }
        if (staged != null) {
            staged.discardUnsent();
        }
    }

    /** Frees the versions and views that only earlier marks and snapshots need. */
    public void forgetMarks() {
        writes.settle(/* keepsDeletions= */ true);
        settled = command + 1;
        if (snapshot != null) {
            snapshot.forgetCommands();
        }
    }

    public boolean hasMovedRows() {
        return !moved.isEmpty();
    }

    /**
     * Commits the writes with some more, and keeps the changes to temporary tables. {@link #end} must follow.
     *
     * @param publishesOverlays whether {@code more} has jobs to merge overlays
     * @param recordsMoves whether the changes of primary keys are stored
     * @return the revision, or 0 if the store had nothing to commit
     */
    public long commit(Map<Bytes, Bytes> more, boolean publishesOverlays, boolean recordsMoves) {
        if (staged != null) {
            // In the final commit they would conflict with the load's own steps.
            staged.all().forEach(this::flush);
        }
        long revision = 0;
        if (!writes.all().isEmpty() || !locked.isEmpty() || !more.isEmpty()) {
            Optional<Map<Bytes, Bytes>> rows = locked.besides(writes, maxCommitWrites());
            var all = new TreeMap<Bytes, @Nullable Bytes>(rows.orElse(Map.of()));
            writes.all().forEach((key, version) -> all.put(key, version.value()));
            List<Bytes> checked = List.copyOf(all.keySet());
            all.putAll(more);
            if (rows.isEmpty()) {
                // Too many rows are locked to write them back. Every transaction depends on the catalog instead, and
                // this key distinguishes that write from a change of other tables.
                all.put(StoreKeys.LOCK_OF_ALL_ROWS, Bytes.EMPTY);
            }
            if (recordsMoves && all.size() < maxCommitWrites()) {
                all.put(StoreKeys.MOVED_ROWS, moved.encode());
            }
            boolean touchesCatalog = (rows.isEmpty() || publishesOverlays) && !more.containsKey(StoreKeys.CATALOG);
            StoreSnapshot ending = snapshot();
            revision = hooks.whileWaiting(
                    () -> StoreErrors.translating(() -> ending.commit(all, checked, touchesCatalog)));
        }
        temporary.settle(/* keepsDeletions= */ false);
        return revision;
    }

    /** Forgets the keys of a temporary storage between transactions. */
    public void dropTemporary(StorageId storage) {
        temporary.discard(storage.range(), command);
        temporary.settle(/* keepsDeletions= */ false);
        temporarySpace.resize(temporaryHeap());
    }

    /** Ends the transaction, undoing what was not committed. */
    public void end() {
        writes.clear();
        locked.clear();
        temporary.undoTo(0);
        temporarySpace.resize(temporaryHeap());
        moved.undoTo(0);
        scanned.clear();
        snapshot = null;
        spilled.clear();
        command = 0;
        settled = 0;
        hasRead = false;
        if (staged != null) {
            staged.release();
            staged = null;
        }
    }
}
