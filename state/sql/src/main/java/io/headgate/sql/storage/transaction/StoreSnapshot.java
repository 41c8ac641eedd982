package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.CommitOutcome;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyValueBatch;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One revision of the store, and the keys in it that a commit depends on. Confined to the session's thread. */
final class StoreSnapshot {
    private final Store store;

    private final IsolationLevel level;

    /** Null while a past revision is read. */
    private @Nullable Transaction transaction;

    private long revision;

    /** 0 until it is needed. */
    private int maxCommitWrites;

    /** The reads at the level {@code SNAPSHOT}, which a commit does not depend on. */
    private final ReadRanges uncheckedReads = new ReadRanges();

    private final ReadRanges ranges = new ReadRanges();

    /** Kept apart from the ranges, because the store checks many more single keys exactly. */
    private final TreeSet<Bytes> points = new TreeSet<>();

    /** By storage number, for the current revision. */
    private final Map<Integer, UnusedKeys> unused = new HashMap<>();

    StoreSnapshot(Store store, Transaction transaction, IsolationLevel level) {
        this.store = store;
        this.transaction = transaction;
        this.level = level;
        revision = transaction.startedAt();
    }

    StoreSnapshot(Store store, long pastRevision) {
        this.store = store;
        transaction = null;
        level = IsolationLevel.SNAPSHOT;
        revision = pastRevision;
    }

    long revision() {
        return revision;
    }

    int maxCommitWrites() {
        if (maxCommitWrites == 0) {
            maxCommitWrites = translating(store::maxCommitWrites);
        }
        return maxCommitWrites;
    }

    boolean isPast() {
        return transaction == null;
    }

    /** Reads keys at this or a later revision, without depending on them. */
    List<KeyValue> read(long at, KeyRange range, int limit) {
        return translating(() -> store.rangeAt(at, range, limit));
    }

    /** Returns whether a key of a table or index is absent at this revision, without depending on that. */
    boolean isUnused(Bytes key) {
        return unused.computeIfAbsent(
                        StoreKeys.storageNumber(key), _ -> new UnusedKeys(range -> read(revision, range, 1)))
                .isUnused(key);
    }

    /** Like {@link #read}, into a batch. */
    KeyValueBatch readBatch(long at, KeyRange range, int limit, boolean isBackward, KeyValueBatch batch) {
        return translating(() -> {
            store.readAt(at, range, limit, isBackward, batch);
            return batch;
        });
    }

    private <T> T translating(Supplier<T> read) {
        try {
            return read.get();
        } catch (RefusedException refused) {
            // A new transaction would not need what has been compacted.
            throw refused.refusal() instanceof Refusal.Compacted && !isPast()
                    ? StoreErrors.tooOld()
                    : StoreErrors.of(refused);
        } catch (Unavailable unavailable) {
            throw StoreErrors.of(unavailable);
        }
    }

    /** Records a read, which the serializable levels check. */
    void recordRead(KeyRange range) {
        (level == IsolationLevel.SNAPSHOT ? uncheckedReads : ranges).add(range);
    }

    /** Makes the commit fail, at every level, if another transaction changes a range first. */
    void dependOn(KeyRange range) {
        if (level == IsolationLevel.SNAPSHOT && range.isPoint() && points.size() < Limits.MAX_PROMOTED_KEYS - 1) {
            points.add(range.from());
        } else if (!range.isEmpty()) {
            ranges.add(range);
        }
    }

    /**
     * Moves to the newest revision, unless something has changed that the transaction has read, depends on or will
     * write. The store forgets old revisions, so a long bulk load could not commit without this.
     */
    void advance(Collection<Bytes> written) {
        Transaction next = store.begin(level);
        var checked = new ReadRanges();
        uncheckedReads.compacted().forEach(checked::add);
        checked.add(KeyRange.of(StoreKeys.CATALOG));
        moveIfUnchanged(next, checked, written);
    }

    /** Continues as a later transaction, if the dependencies, the written keys and some more ranges are unchanged. */
    private boolean moveIfUnchanged(Transaction next, ReadRanges checked, Collection<Bytes> written) {
        ranges.compacted().forEach(checked::add);
        Stream.concat(points.stream(), written.stream()).forEach(key -> checked.add(KeyRange.of(key)));
        Transaction check = store.begin(IsolationLevel.SERIALIZABLE).backdated(revision);
        checked.compacted().forEach(check::dependOn);
        // The store checks only a commit that writes. No storage has the id 0.
        check.delete(StoreKeys.job(0));
        if (!(StoreErrors.commit(check) instanceof CommitOutcome.Committed)) {
            return false;
        }
        transaction = next;
        revision = next.startedAt();
        unused.clear();
        return true;
    }

    /**
     * Commits values, of which null is a deletion. If only the catalog has changed meanwhile, and not in a way that
     * matters, it commits again at the newest revision.
     */
    void commit(Map<Bytes, @Nullable Bytes> writes, CatalogCheck catalogCheck) {
        CommitOutcome outcome = send(writes);
        for (int attempt = 1;
                attempt < SqlLimits.COMMIT_ATTEMPTS
                        && outcome instanceof CommitOutcome.Conflict conflict
                        && conflict.key().equals(StoreKeys.CATALOG)
                        && !writes.containsKey(StoreKeys.CATALOG);
                attempt++) {
            Transaction next = store.begin(level);
            Bytes catalog = store.getAt(next.startedAt(), StoreKeys.CATALOG)
                    .orElseThrow()
                    .value();
            var checked = new ReadRanges();
            checked.add(KeyRange.of(StoreKeys.LOCK_OF_ALL_ROWS));
            if (!catalogCheck.allowsCommit(catalog, usedStorage(writes.keySet()))
                    || !moveIfUnchanged(next, checked, writes.keySet())) {
                break;
            }
            outcome = send(writes);
        }
        StoreErrors.requireCommitted(outcome);
    }

    private Set<Integer> usedStorage(Set<Bytes> written) {
        Stream<Bytes> read = Stream.of(ranges, uncheckedReads)
                .flatMap(some -> some.compacted().stream())
                .map(KeyRange::from);
        return Stream.of(read, points.stream(), written.stream())
                .flatMap(keys -> keys)
                .map(StoreKeys::storageNumber)
                .collect(Collectors.toSet());
    }

    private CommitOutcome send(Map<Bytes, @Nullable Bytes> writes) {
        Transaction ending = Objects.requireNonNull(transaction);
        if (level == IsolationLevel.SNAPSHOT && !ranges.isEmpty()) {
            // The store then checks the writes as ranges too.
            writes.keySet().forEach(key -> ranges.add(KeyRange.of(key)));
        }
        try {
            points.forEach(ending::getForUpdate);
            if (level == IsolationLevel.SNAPSHOT) {
                ending.getForUpdate(StoreKeys.CATALOG);
            } else {
                ending.dependOn(KeyRange.of(StoreKeys.CATALOG));
            }
        } catch (RefusedException refused) {
            throw refused.refusal() instanceof Refusal.Compacted ? StoreErrors.tooOld() : refused;
        }
        ranges.compacted().forEach(ending::dependOn);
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
