package io.headgate.sql.storage.transaction;

import io.headgate.store.CommitOutcome;
import java.util.Collection;
import io.headgate.sql.storage.format.StoreKeys;
import java.util.stream.Stream;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One revision of the store, and the keys in it that a commit depends on. Confined to the session's thread. */
final class StoreSnapshot {
    private final Store store;
    
    private final IsolationLevel level;

    /** Null while a past revision is read. */
    private @Nullable Transaction transaction;

    private long revision;

    /** Whether {@link #advance} has failed, after which no commit is possible, even after a rollback to a savepoint. */
    private boolean isOutdated;

    /** The reads at the level {@code SNAPSHOT}, which only {@link #advance} checks. */
    private final ReadRanges uncheckedReads = new ReadRanges();

    private final ReadRanges ranges = new ReadRanges();

    /** Kept apart from the ranges, because the store checks many more single keys exactly. */
    private final TreeSet<Bytes> points = new TreeSet<>();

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

    boolean isPast() {
        return transaction == null;
    }

    /** Reads keys at this or a later revision, without depending on them. */
    List<KeyValue> read(long at, KeyRange range, int limit, boolean isBackward) {
        try {
            return isBackward ? store.lastAt(at, range, limit) : store.rangeAt(at, range, limit);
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
     * Moves to the newest revision, or fails with {@code 40001} if anything that the transaction has read, depends on
     * or will write has changed. The store forgets old revisions, so a long bulk load could not commit without this.
     */
    void advance(Collection<Bytes> written) {
        if (isOutdated) {
            throw StoreErrors.conflict();
        }
        Transaction checking = Objects.requireNonNull(transaction);
        Transaction next = store.begin(level);
        var all = new ReadRanges();
        Stream.of(ranges, uncheckedReads).forEach(some -> some.compacted().forEach(all::add));
        Stream.of(points, written, List.of(StoreKeys.CATALOG)).flatMap(Collection::stream).forEach(key -> all.add(KeyRange.of(key)));
        all.compacted().forEach(checking::dependOn);
        // The store checks only a commit that writes. No storage has the id 0.
        checking.delete(StoreKeys.job(0));
        transaction = next;
        isOutdated = true;
        if (!(StoreErrors.commit(checking) instanceof CommitOutcome.Committed)) {
            throw StoreErrors.conflict();
        }
        isOutdated = false;
        revision = next.startedAt();
    }

    /** Commits values, of which null is a deletion. */
    void commit(Map<Bytes, @Nullable Bytes> writes) {
        if (isOutdated) {
            throw StoreErrors.conflict();
        }
        Transaction ending = Objects.requireNonNull(transaction);
        if (level == IsolationLevel.SNAPSHOT && !ranges.isEmpty()) {
            // The store then checks the writes as ranges too.
            writes.keySet().forEach(key -> ranges.add(KeyRange.of(key)));
        }
        try {
            points.forEach(ending::getForUpdate);
        } catch (RefusedException refused) {
            throw refused.refusal() instanceof Refusal.Compacted ? StoreErrors.tooOld() : refused;
        }
        ranges.compacted().forEach(ending::dependOn);
        write(ending, writes);
        StoreErrors.requireCommitted(StoreErrors.commit(ending));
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
