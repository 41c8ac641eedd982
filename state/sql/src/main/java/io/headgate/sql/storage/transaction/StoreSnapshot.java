package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of the store that one transaction reads, and the keys that its commit depends on. Confined to the
 * session's thread.
 *
 * <p>At {@code READ COMMITTED} the <em>latest</em> view moves forward with each statement and each lock, and a command
 * keeps the view with which it began. At the other levels there is one view. It moves only if nothing that the
 * transaction has read has changed, which is the same as if the transaction had begun later.
 */
final class StoreSnapshot {
    /** The conflicts after which a {@code READ COMMITTED} commit makes the writers that cause them wait. */
    private static final int CONFLICTS_BEFORE_HOLDING_UP = 2;

    private final Store store;
    private final StoreReader reader;
    private final TableDirectory tables;
    private final SqlIsolation level;
    private final SnapshotDependencies dependencies;
    private final LockDependencies locked;
    private final CommittedKeys committed = new CommittedKeys(this);
    private final long firstRevision;

    /** The view of each command that has another than the one before. Empty unless {@code READ COMMITTED}. */
    private final TreeMap<Integer, StoreView> commandViews = new TreeMap<>();

    /** By storage number, for the latest view. */
    private final Map<Integer, UnusedKeys> unused = new HashMap<>();

    /** Null while a past revision is read. */
    private @Nullable Transaction transaction;

    private StoreView latest;

    /** 0 until it is needed. */
    private int maxCommitWrites;

    /** Begins to read at the revision of a transaction, or without one at a past revision. */
    StoreSnapshot(
            Store store, TableDirectory tables, SqlIsolation level, @Nullable Transaction transaction, long revision) {
        this.store = store;
        this.tables = tables;
        this.level = level;
        this.transaction = transaction;
        reader = new StoreReader(store, /* isPast= */ transaction == null);
        dependencies = new SnapshotDependencies(level == SqlIsolation.SERIALIZABLE);
        locked = new LockDependencies(reader);
        firstRevision = revision;
        latest = reader.translating(() -> tables.viewAt(revision));
    }

    StoreReader reader() {
        return reader;
    }

    CommittedKeys committed() {
        return committed;
    }

    SqlIsolation level() {
        return level;
    }

    private boolean isReadCommitted() {
        return level == SqlIsolation.READ_COMMITTED;
    }

    boolean isPast() {
        return transaction == null;
    }

    SnapshotDependencies dependencies() {
        return dependencies;
    }

    LockDependencies locked() {
        return locked;
    }

    int maxCommitWrites() {
        if (maxCommitWrites == 0) {
            maxCommitWrites = reader.translating(store::maxCommitWrites);
        }
        return maxCommitWrites;
    }

    StoreView latest() {
        return latest;
    }

    StoreView viewOf(int command) {
        Map.Entry<Integer, StoreView> entry =
                command == TransactionKeys.LATEST ? null : commandViews.floorEntry(command);
        return entry == null ? latest : entry.getValue();
    }

    /** Returns the view at a revision, or the latest one if that is later. */
    StoreView viewAtLeast(long revision) {
        return revision <= latest.revision() ? latest : reader.translating(() -> tables.viewAt(revision));
    }

    void beginCommand(int command) {
        if (isReadCommitted() && (commandViews.isEmpty() || viewOf(command).revision() != latest.revision())) {
            commandViews.put(command, latest);
        }
    }

    void forgetCommands() {
        commandViews.clear();
    }

    /** Makes a view the latest one, without any check. */
    void moveTo(StoreView view) {
        if (view.revision() > latest.revision()) {
            latest = view;
            unused.clear();
        }
    }

    /** Returns whether a key of a table or index is absent in the latest view, without depending on that. */
    boolean isUnused(Bytes key) {
        if (latest.overlayOf(key) != null) {
            return reader.get(latest, key) == null;
        }
        return unused.computeIfAbsent(
                        StoreKeys.storageNumber(key),
                        _ -> new UnusedKeys(range -> reader.read(latest.revision(), range, 1)))
                .isUnused(key);
    }

    /** Records a read, which {@code SERIALIZABLE} checks. */
    void recordRead(KeyRange range) {
        if (!isReadCommitted()) {
            dependencies.recordRead(range);
        }
    }

    /** Makes the commit fail, at every level, if another transaction changes a range of the latest view first. */
    void dependOn(KeyRange range, boolean isPermanent) {
        if (isReadCommitted()) {
            locked.add(range, latest.revision(), /* recheck= */ null, isPermanent);
        } else {
            dependencies.dependOn(range);
        }
    }

    /** Continues a {@code READ COMMITTED} transaction with the catalog of the latest view, or throws. */
    void moveCatalog() {
        if (!reader.translating(() -> tables.moveCatalog(latest.revision(), () -> storageOf(locked.ranges())))) {
            throw StoreErrors.conflict();
        }
    }

    /**
     * Moves to the newest revision, and returns false if something has changed that the transaction has read, depends
     * on or will write. At {@code READ COMMITTED} it throws instead.
     */
    boolean advance(Collection<Bytes> written) {
        return reader.translating(() -> {
            Transaction next = beginNewest();
            if (isReadCommitted()) {
                verifyLocked(next);
                return true;
            }
            return moveIfUnchanged(next, written, /* includesReads= */ true);
        });
    }

    private Transaction beginNewest() {
        if (level.inStore() != IsolationLevel.STRICT) {
            // This level begins at what the member has applied, which a read brings up to date.
            Optional<KeyValue> _ = store.get(StoreKeys.NEXT_STAGED_ID);
        }
        return store.begin(level.inStore());
    }

    private void verifyLocked(Transaction next) {
        moveTo(viewAtLeast(next.startedAt()));
        moveCatalog();
        locked.verifyAll(latest);
        transaction = next;
    }

    private boolean moveIfUnchanged(Transaction next, Collection<Bytes> written, boolean includesReads) {
        StoreView view = viewAtLeast(next.startedAt());
        List<KeyRange> checked = dependencies.all(includesReads);
        written.forEach(key -> checked.add(KeyRange.of(key)));
        for (KeyRange range : checked) {
            Overlay overlay = view.overlayOf(range.from());
            if (overlay != null && !overlay.equals(latest.overlayOf(range.from()))) {
                return false;
            }
        }
        Set<Integer> used = storageOf(checked);
        used.addAll(storageOf(dependencies.all(/* includesReads= */ true)));
        if (!checked.isEmpty()) {
            checked.add(KeyRange.of(StoreKeys.LOCK_OF_ALL_ROWS));
        }
        if (!reader.isUnchanged(checked, latest.revision(), view.revision())
                || !tables.moveCatalog(view.revision(), () -> used)) {
            return false;
        }
        transaction = next;
        moveTo(view);
        return true;
    }

    private static Set<Integer> storageOf(List<KeyRange> ranges) {
        var numbers = new HashSet<Integer>();
        ranges.forEach(range -> numbers.add(StoreKeys.storageNumber(range.from())));
        return numbers;
    }

    /**
     * Commits values, of which null is a deletion, and returns the revision. After a conflict that may be harmless, it
     * verifies the transaction at the newest revision, and commits again.
     *
     * @param checked the written keys that must not have changed
     * @param touchesCatalog whether to write the catalog back, so that every other transaction notices this commit
     */
    long commit(Map<Bytes, @Nullable Bytes> writes, Collection<Bytes> checked, boolean touchesCatalog) {
        for (int attempt = 1; ; attempt++) {
            if (isReadCommitted()) {
                prepareLocked(attempt == 1 ? store.begin(level.inStore()) : beginNewest());
            } else if ((attempt > 1 || !latest.overlays().isEmpty())
                    && !moveIfUnchanged(beginNewest(), checked, /* includesReads= */ false)) {
                throw StoreErrors.conflict();
            }
            checkOverlays(writes.keySet());
            if (touchesCatalog) {
                writes.put(
                        StoreKeys.CATALOG,
                        Objects.requireNonNull(reader.read(latest.revision(), StoreKeys.CATALOG))
                                .value());
            }
            CommitOutcome outcome = send(writes);
            if (attempt == SqlLimits.STATEMENT_ATTEMPTS || !mayBeHarmless(outcome)) {
                return StoreErrors.requireCommitted(outcome);
            }
            if (isReadCommitted()
                    && attempt >= CONFLICTS_BEFORE_HOLDING_UP
                    && outcome instanceof CommitOutcome.Conflict conflict) {
                tables.holdUpWriters(conflict.key());
            }
        }
    }

    private boolean mayBeHarmless(CommitOutcome outcome) {
        return switch (outcome) {
            case CommitOutcome.Conflict conflict ->
                isReadCommitted()
                        || conflict.key().equals(StoreKeys.CATALOG)
                        || conflict.key().equals(StoreKeys.MOVED_ROWS);
            case CommitOutcome.TooOld _ -> true;
            case CommitOutcome.Committed _, CommitOutcome.Unknown _ -> false;
        };
    }

    /** Verifies a {@code READ COMMITTED} transaction up to the start of its commit. */
    private void prepareLocked(Transaction next) {
        try {
            verifyLocked(next);
        } catch (SqlException failed) {
            // A constraint that held under its lock can be violated only if the lock was lost.
            throw failed.state().code().startsWith("23") ? StoreErrors.conflict() : failed;
        }
        if (tables.hasCatalogMoved()
                && store.modRevisionAt(latest.revision(), StoreKeys.LOCK_OF_ALL_ROWS) > firstRevision
                && !tables.areLocksIntact()) {
            throw StoreErrors.conflict();
        }
    }

    /** Until an overlay has been merged, a write beneath it would be lost. */
    private void checkOverlays(Set<Bytes> written) {
        if (!latest.overlays().isEmpty()
                && (written.stream().anyMatch(key -> latest.overlayOf(key) != null)
                        || latest.overlays().values().stream()
                                .anyMatch(overlay -> tables.isRedefined(overlay.target())))) {
            throw StoreErrors.conflict();
        }
    }

    private CommitOutcome send(Map<Bytes, @Nullable Bytes> writes) {
        Transaction ending = Objects.requireNonNull(transaction);
        SnapshotDependencies all = dependencies;
        if (isReadCommitted()) {
            all = new SnapshotDependencies(/* isSerializable= */ false);
            locked.ranges().forEach(all::dependOn);
        }
        try {
            all.addTo(ending, writes.keySet(), /* prefersRanges= */ maxCommitWrites() == Limits.MAX_COMMIT_WRITES);
        } catch (RefusedException refused) {
            throw refused.refusal() instanceof Refusal.Compacted ? StoreErrors.tooOld() : refused;
        }
        write(ending, writes);
        return StoreErrors.commit(ending);
    }

    static void write(Transaction transaction, Map<Bytes, @Nullable Bytes> writes) {
        for (Map.Entry<Bytes, @Nullable Bytes> write : writes.entrySet()) {
            Bytes value = write.getValue();
            if (value == null) {
                transaction.delete(write.getKey());
            } else {
                transaction.put(write.getKey(), value);
            }
        }
    }
}
