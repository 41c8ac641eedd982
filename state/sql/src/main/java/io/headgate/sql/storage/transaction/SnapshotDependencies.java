package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Limits;
import io.headgate.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The keys that must not change between one revision and a commit. Confined to the session's thread. */
final class SnapshotDependencies {
    private final boolean isSerializable;

    /** The reads at {@code REPEATABLE READ}, which a commit does not depend on. */
    private final ReadRanges uncheckedReads = new ReadRanges();

    private final ReadRanges ranges = new ReadRanges();

    /** Kept apart from the ranges, because the store checks many more single keys exactly. */
    private final TreeSet<Bytes> points = new TreeSet<>();

    /** The new keys that were found unused. Joined, they would include those that others insert between them. */
    private final List<KeyRange> reserved = new ArrayList<>();

    /** The reads of a statement that may be started again, or null if the running one cannot. */
    private @Nullable ReadRanges tentativeReads;

    SnapshotDependencies(boolean isSerializable) {
        this.isSerializable = isSerializable;
    }

    void recordRead(KeyRange range) {
        (tentativeReads != null ? tentativeReads : reads()).add(range);
    }

    /** Records that a key was unused. At {@code REPEATABLE READ} the check of the written keys covers that. */
    void recordUnused(KeyRange range) {
        if (isSerializable) {
            reserved.add(range);
            if (reserved.size() > 2 * Limits.MAX_COMMIT_WRITES) {
                joinReserved();
            }
        }
    }

    private void joinReserved() {
        reserved.forEach(ranges::add);
        reserved.clear();
    }

    private ReadRanges reads() {
        return isSerializable ? ranges : uncheckedReads;
    }

    /** Keeps the following reads apart, until {@link #keepTentativeReads} or {@link #forgetTentativeReads}. */
    void beginTentativeReads() {
        keepTentativeReads();
        tentativeReads = new ReadRanges();
    }

    void keepTentativeReads() {
        if (tentativeReads != null) {
            reads().addAll(tentativeReads);
            tentativeReads = null;
        }
    }

    void forgetTentativeReads() {
        tentativeReads = null;
    }

    /** Makes the commit fail, at every level, if another transaction changes a range first. */
    void dependOn(KeyRange range) {
        if (!isSerializable && range.isPoint() && points.size() < Limits.MAX_PROMOTED_KEYS - 1) {
            points.add(range.from());
        } else if (!range.isEmpty()) {
            ranges.add(range);
        }
    }

    /** Returns the ranges that the commit depends on, with all other reads if {@code includesReads}. */
    List<KeyRange> all(boolean includesReads) {
        var all = new ArrayList<>(ranges.compacted());
        all.addAll(reserved);
        points.forEach(key -> all.add(KeyRange.of(key)));
        if (includesReads) {
            all.addAll(uncheckedReads.compacted());
        }
        if (tentativeReads != null) {
            all.addAll(tentativeReads.compacted());
        }
        return all;
    }

    /**
     * Declares the dependencies, and that on the catalog, in a transaction of the store.
     *
     * @param prefersRanges whether the store checks a range as cheaply as a key, which must be read first
     */
    void addTo(Transaction transaction, Set<Bytes> written, boolean prefersRanges) {
        keepTentativeReads();
        joinReserved();
        boolean usesRanges = isSerializable || (prefersRanges && points.size() + written.size() < ReadRanges.MOST);
        ReadRanges checked = ranges;
        if (!isSerializable && (usesRanges || !ranges.isEmpty())) {
            // The store then checks the writes as ranges too.
            checked = new ReadRanges();
            checked.addAll(ranges);
            for (Bytes key : written) {
                checked.add(KeyRange.of(key));
            }
        }
        for (Bytes key : points) {
            if (!written.contains(key)) {
                add(transaction, key, usesRanges);
            }
        }
        add(transaction, StoreKeys.CATALOG, usesRanges);
        checked.compacted().forEach(transaction::dependOn);
    }

    private static void add(Transaction transaction, Bytes key, boolean asRange) {
        if (asRange) {
            transaction.dependOn(KeyRange.of(key));
        } else {
            Optional<KeyValue> _ = transaction.getForUpdate(key);
        }
    }
}
