package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Limits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The ranges that a commit depends on. Adding one is cheap, because most transactions only read and never need them.
 *
 * <p>When there are too many, neighbours are joined, but only within one table or index. The store would join any
 * neighbours, and so include the keys that the transaction's own sequences and bulk loads have changed.
 */
final class ReadRanges {
    /** Leaves room for the keys that a commit adds. */
    static final int MOST = Limits.MAX_READ_INTERVALS - 64;

    private List<KeyRange> ranges = new ArrayList<>();
    private int compactAt = 4 * MOST;

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    void add(KeyRange range) {
        ranges.add(range);
        if (ranges.size() >= compactAt) {
            compactAt = Math.max(compactAt, 2 * compacted().size());
        }
    }

    /** Returns disjoint ranges that cover all that were added. */
    List<KeyRange> compacted() {
        ranges.sort(Comparator.comparing(KeyRange::from));
        join(0);
        int before = Integer.MAX_VALUE;
        while (ranges.size() > MOST && ranges.size() < before) {
            before = ranges.size();
            join(before - MOST);
        }
        return ranges;
    }

    /** Joins the ranges that touch, and up to so many pairs that do not. */
    private void join(int gaps) {
        var joined = new ArrayList<KeyRange>();
        int gapsLeft = gaps;
        boolean isPair = false;
        for (KeyRange next : ranges) {
            KeyRange last = joined.isEmpty() ? null : joined.getLast();
            if (last != null && !StoreKeys.isSameStorage(last.from(), next.from())) {
                // Consecutive storages touch, and the commit has to know each one that was read.
                last = null;
            }
            if (last != null && end(last).compareTo(next.from()) >= 0) {
                joined.set(
                        joined.size() - 1,
                        end(last).compareTo(end(next)) >= 0 ? last : new KeyRange(last.from(), next.to()));
            } else if (last != null && gapsLeft > 0 && !isPair) {
                joined.set(joined.size() - 1, new KeyRange(last.from(), next.to()));
                gapsLeft--;
                isPair = true;
            } else {
                joined.add(next);
                isPair = false;
            }
        }
        ranges = joined;
    }

    private static Bytes end(KeyRange range) {
        return Objects.requireNonNull(range.to());
    }

    void addAll(ReadRanges other) {
        other.ranges.forEach(this::add);
    }
}
