package io.headgate.sql.storage.transaction;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that a {@code READ COMMITTED} transaction depends on, each since the revision at which it was locked and
 * read. A commit of the store has only one revision, so all are verified up to that one first. Confined to the
 * session's thread.
 *
 * <p>While its locks last, no other transaction changes a row that this one has locked for an update. But a referenced
 * row may get other values, and a range without referencing rows may get unrelated ones. Such a dependency has a
 * <em>recheck</em>, which evaluates the constraint again if the range has changed.
 */
final class LockDependencies {
    private static final class Entry {
        final KeyRange range;
        final @Nullable Runnable recheck;
        final boolean isPermanent;
        long since;

        Entry(KeyRange range, long since, @Nullable Runnable recheck, boolean isPermanent) {
            this.range = range;
            this.since = since;
            this.recheck = recheck;
            this.isPermanent = isPermanent;
        }
    }

    private final StoreReader reader;
    private final List<Entry> entries = new ArrayList<>();

    /** The number of leading entries that {@link #verifyNew} has seen. */
    private int verified;

    LockDependencies(StoreReader reader) {
        this.reader = reader;
    }

    /**
     * Adds a range.
     *
     * @param recheck reads the latest view, adds no dependency, and throws if the change matters; null if any does
     * @param isPermanent whether it outlasts a rollback to a savepoint
     */
    void add(KeyRange range, long since, @Nullable Runnable recheck, boolean isPermanent) {
        entries.add(new Entry(range, since, recheck, isPermanent));
    }

    List<KeyRange> ranges() {
        var ranges = new ArrayList<KeyRange>(entries.size());
        entries.forEach(entry -> ranges.add(entry.range));
        return ranges;
    }

    /** Verifies the entries that were added since the last call, whose locks have just been granted. */
    void verifyNew(StoreView latest) {
        verify(verified, latest);
    }

    void verifyAll(StoreView latest) {
        verify(0, latest);
    }

    private void verify(int first, StoreView latest) {
        for (int from = first, to = first; from < entries.size(); from = to) {
            long since = entries.get(from).since;
            while (to < entries.size() && entries.get(to).since == since) {
                to++;
            }
            List<Entry> group = entries.subList(from, to);
            if (since < latest.revision() && !isUnchanged(group, latest)) {
                for (Entry entry : group) {
                    if (group.size() == 1 || !isUnchanged(List.of(entry), latest)) {
                        recheck(entry, latest);
                    }
                }
            }
            group.forEach(entry -> entry.since = latest.revision());
        }
        verified = entries.size();
    }

    private boolean isUnchanged(List<Entry> group, StoreView latest) {
        var ranges = new ArrayList<KeyRange>(group.size());
        for (Entry entry : group) {
            if (latest.overlayOf(entry.range.from()) != null) {
                return false;
            }
            ranges.add(entry.range);
        }
        return reader.isUnchanged(ranges, group.getFirst().since, latest.revision());
    }

    private void recheck(Entry entry, StoreView latest) {
        if (entry.recheck != null) {
            entry.recheck.run();
        } else if (!isSameVersion(entry, latest)) {
            // This throws a more exact error if the range counts as changed only because of a compaction.
            List<KeyValue> _ = reader.read(entry.since, entry.range, 1);
            throw StoreErrors.conflict();
        }
    }

    /** After a compaction the store cannot vouch for a range, but a row still has the revision that wrote it. */
    private boolean isSameVersion(Entry entry, StoreView latest) {
        Bytes key = entry.range.from();
        KeyValue stored =
                entry.range.isPoint() && latest.overlayOf(key) == null ? reader.read(latest.revision(), key) : null;
        return stored != null && stored.modRevision() <= entry.since;
    }

    int mark() {
        return entries.size();
    }

    void undoTo(int mark) {
        if (mark < entries.size()) {
            entries.subList(mark, entries.size()).removeIf(entry -> !entry.isPermanent);
            verified = Math.min(verified, mark);
        }
    }
}
