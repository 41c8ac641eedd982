package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyValueBatch;
import io.headgate.store.Limits;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a session reads and writes: a revision of the store, its staged storage, its buffered writes, and its
 * temporary tables, which are writes that are never sent. Confined to the session's thread.
 */
public final class TransactionKeys {
    /** The snapshot that sees all writes. */
    public static final int LATEST = Integer.MAX_VALUE;

    /** Roughly the heap that a buffered key takes beyond its bytes. */
    private static final int ENTRY_HEAP = 160;

    private final SessionHooks hooks;
    private final TemporarySpace.Share temporarySpace;
    private final PendingWrites writes = new PendingWrites();
    private final PendingWrites temporary = new PendingWrites();
    private final LockedRows locked = new LockedRows();

    private @Nullable StoreSnapshot snapshot;

    /** The error for work that needs the store, while there is no snapshot. */
    private Supplier<SqlException> absence = StoreErrors::noStore;

    private @Nullable StagedStorage staged;
    private int command;
    private boolean hasRead;

    /** A state of the buffered writes. */
    public record Mark(int writes, int temporary) {}

    public TransactionKeys(SessionHooks hooks, TemporarySpace space) {
        this.hooks = hooks;
        temporarySpace = space.newShare();
    }

    public void begin(Store store, Transaction transaction, IsolationLevel level) {
        snapshot = new StoreSnapshot(store, transaction, level);
    }

    public void beginAt(Store store, long pastRevision) {
        snapshot = new StoreSnapshot(store, pastRevision);
    }

    /** Continues with temporary tables only. */
    public void beginWithoutStore(Supplier<SqlException> error) {
        snapshot = null;
        absence = error;
    }

    /** Returns the revision that is read, or 0. */
    public long revision() {
        return snapshot == null ? 0 : snapshot.revision();
    }

    private StoreSnapshot snapshot() {
        if (snapshot == null) {
            throw absence.get();
        }
        return snapshot;
    }

    /** Starts a command, and returns the snapshot that sees the writes of all earlier ones. */
    public int nextCommand() {
        return ++command;
    }

    public boolean isChanged() {
        return !writes.all().isEmpty() || !locked.isEmpty() || temporary.mark() > 0 || staged != null;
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

    /** Reads all keys of a short range, without the buffered writes. */
    private List<KeyValue> readStored(KeyRange range) {
        if (StoreKeys.storageNumber(range.from()) < 0) {
            return List.of();
        }
        List<KeyValue> found = snapshot().read(revisionOf(range), range, 0);
        recordRead(range);
        return found;
    }

    /** Reads the first keys of a range without the buffered writes. Returns false if the range has no others. */
    boolean readStored(KeyRange range, int limit, KeyScan.Mode mode, KeyValueBatch batch) {
        if (StoreKeys.storageNumber(range.from()) < 0) {
            return false;
        }
        boolean isBackward = mode == KeyScan.Mode.BACKWARD;
        snapshot().readBatch(revisionOf(range), range, limit, isBackward, batch);
        if (mode == KeyScan.Mode.UNCHECKED) {
            hasRead |= isShared(range.from());
        } else if (batch.isComplete()) {
            recordRead(range);
        } else {
            Bytes last = batch.key(batch.size() - 1);
            recordRead(isBackward ? new KeyRange(last, range.to()) : new KeyRange(range.from(), StoreKeys.after(last)));
        }
        return !batch.isComplete();
    }

    private long revisionOf(KeyRange range) {
        return isShared(range.from())
                ? snapshot().revision()
                : Objects.requireNonNull(staged).revision();
    }

    private void recordRead(KeyRange range) {
        if (isShared(range.from())) {
            hasRead = true;
            snapshot().recordRead(range);
        }
    }

    /** Reads a key at the transaction's revision, without depending on it. */
    public @Nullable KeyValue peek(Bytes key) {
        List<KeyValue> found = snapshot().read(revision(), KeyRange.of(key), 0);
        return found.isEmpty() ? null : found.getFirst();
    }

    public @Nullable Bytes get(Bytes key, int atSnapshot) {
        PendingWrites.Version newest = pending(key).all().get(key);
        PendingWrites.Version visible = newest == null ? null : newest.at(atSnapshot);
        if (visible != null) {
            return visible.value();
        }
        List<KeyValue> found = readStored(KeyRange.of(key));
        return found.isEmpty() ? null : found.getFirst().value();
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
        return !pending(range.from()).all().containsKey(range.from()) && isUnusedInStore(range);
    }

    /** Returns whether a key has no value after all writes so far. Cheap for ascending keys that have none. */
    public boolean isUnused(Bytes key) {
        return pending(key).all().containsKey(key) ? get(key, LATEST) == null : isUnusedInStore(KeyRange.of(key));
    }

    /** Checks a range whose only possible key is its first. */
    private boolean isUnusedInStore(KeyRange range) {
        if (!isShared(range.from())) {
            return readStored(range).isEmpty();
        }
        boolean isUnused = snapshot().isUnused(range.from());
        recordRead(range);
        return isUnused;
    }

    public boolean isWrittenByThisCommand(Bytes key) {
        PendingWrites.Version newest = pending(key).all().get(key);
        return newest != null && newest.command() == command;
    }

    /** Makes the commit fail, at every level, if another transaction changes a range first. */
    public void dependOn(KeyRange range) {
        if (isShared(range.from())) {
            snapshot().dependOn(range);
        }
    }

    /** Makes the commit fail if another transaction first changes a row, or commits an exclusive lock on it. */
    public void lock(Bytes key, boolean isExclusive) {
        dependOn(KeyRange.of(key));
        if (isExclusive
                && isShared(key)
                && !snapshot().isPast()
                && !writes.all().containsKey(key)) {
            Bytes value = get(key, LATEST);
            if (value != null) {
                locked.add(key, value);
            }
        }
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
        if (writes.all().size() > Limits.MAX_COMMIT_WRITES || writes.bytes() > Limits.MAX_REQUEST_BYTES) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the transaction changes more than one commit can hold: " + Limits.MAX_COMMIT_WRITES
                                    + " rows and index entries, or " + Limits.MAX_REQUEST_BYTES + " bytes")
                    .withHint("Change fewer rows at a time, or COPY into an empty table.");
        }
        if (writes.undoBytes() > SqlLimits.MAX_UNDO_BYTES) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "too much was changed since a savepoint: more than " + SqlLimits.MAX_UNDO_BYTES + " bytes")
                    .withHint("RELEASE savepoints that are not needed.");
        }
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
        pending(range.from()).discard(range);
        if (!isShared(range.from())) {
            return;
        }
        List<KeyValue> stored = snapshot().read(revision(), range, SqlLimits.MAX_KEYS_DROPPED_AT_ONCE);
        hasRead = true;
        if (stored.size() == SqlLimits.MAX_KEYS_DROPPED_AT_ONCE || (isHalfFull() && !stored.isEmpty())) {
            put(StoreKeys.job(storage.number()), new SchemaJob.Clear(storage.isIndex()).encode());
        } else {
            dependOn(range);
            stored.forEach(each -> put(each.key(), null));
        }
    }

    /** Returns the transaction's staged storage. */
    public StagedStorage staged(StorageClaims claims) {
        checkMayWrite();
        if (staged == null) {
            staged = new StagedStorage(claims, snapshot(), writes.all().keySet(), hooks);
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
        writes.discard(storage.range());
    }

    public Mark mark() {
        return new Mark(writes.mark(), temporary.mark());
    }

    public void undoTo(Mark mark) {
        writes.undoTo(mark.writes());
        temporary.undoTo(mark.temporary());
        if (staged != null) {
            staged.discardUnsent();
        }
    }

    /** Frees the versions that only earlier marks and snapshots need. */
    public void forgetMarks() {
        writes.settle(/* keepsDeletions= */ true);
    }

    /** Commits the writes with some more, and keeps the changes to temporary tables. {@link #end} must follow. */
    public void commit(Map<Bytes, Bytes> more, CatalogCheck catalogCheck) {
        if (staged != null) {
            // In the final commit they would conflict with the load's own steps.
            staged.all().forEach(this::flush);
        }
        if (!writes.all().isEmpty() || !locked.isEmpty() || !more.isEmpty()) {
            var all = new TreeMap<Bytes, @Nullable Bytes>(lockWrites());
            writes.all().forEach((key, version) -> all.put(key, version.value()));
            all.putAll(more);
            StoreSnapshot ending = snapshot();

            hooks.whileWaiting(() -> StoreErrors.translating(() -> {
                ending.commit(all, catalogCheck);
                return true;
            }));
        }
        temporary.settle(/* keepsDeletions= */ false);
    }

    /**
     * Returns the writes that make row locks conflict. For too many rows, these are the catalog, on which every
     * transaction depends, and a key that distinguishes this write from a change of other tables.
     */
    private Map<Bytes, Bytes> lockWrites() {
        if (locked.isEmpty()) {
            return Map.of();
        }
        return locked.besides(writes, maxCommitWrites())
                .orElseGet(() -> Map.of(
                        StoreKeys.LOCK_OF_ALL_ROWS,
                        Bytes.EMPTY,
                        StoreKeys.CATALOG,
                        Objects.requireNonNull(peek(StoreKeys.CATALOG)).value()));
    }

    /** Forgets the keys of a temporary storage between transactions. */
    public void dropTemporary(StorageId storage) {
        temporary.discard(storage.range());
        temporary.settle(/* keepsDeletions= */ false);
        temporarySpace.resize(temporaryHeap());
    }

    /** Ends the transaction, undoing what was not committed. */
    public void end() {
        writes.clear();
        locked.clear();
        temporary.undoTo(0);
        temporarySpace.resize(temporaryHeap());
        snapshot = null;
        command = 0;
        hasRead = false;
        if (staged != null) {
            staged.release();
            staged = null;
        }
    }
}
