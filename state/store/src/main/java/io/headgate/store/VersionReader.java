package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.EntryView;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the versions of keys from the trees of one snapshot or edit. Revisions must not be compacted. */
final class VersionReader {
    /** Receives the keys of a range. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Bytes key, StoredVersion version);
    }

    /**
     * A key at one position of the history.
     *
     * @param version its version there, which may be a tombstone; null if it had none
     * @param next the position of its next change; null if there is none
     */
    record Moment(@Nullable StoredVersion version, @Nullable ChangePosition next) {}

    private final PageReader pages;

    VersionReader(PageReader pages) {
        this.pages = pages;
    }

    PageReader pages() {
        return pages;
    }

    /** Returns a key as it was at a revision, or null if it was absent. */
    @Nullable
    StoredVersion find(Bytes key, long revision) {
        TreeEntry entry = pages.get(StoreTrees.KEYS, key.array());
        return entry == null ? null : liveAt(entry, revision);
    }

    /** Like {@link #find}, for the key of an entry of {@link StoreTrees#KEYS}. */
    @Nullable
    StoredVersion liveAt(TreeEntry entry, long revision) {
        if (entry.stamp() <= revision) {
            return entry.isCounted() ? StoredVersion.of(entry) : null;
        }
        StoredVersion version = momentAt(StoredVersion.of(entry), ChangePosition.endOf(revision))
                .version();
        return version == null || version.isTombstone() ? null : version;
    }

    /** Searches a key's history backwards from its newest version, with a logarithmic number of lookups. */
    Moment momentAt(StoredVersion newest, ChangePosition position) {
        StoredVersion version = newest;
        ChangePosition next = null;
        while (version != null && version.position().isAfter(position)) {
            next = version.position();
            for (ChangePosition ancestor : version.ancestors()) {
                if (ancestor.isAfter(position)) {
                    next = ancestor;
                    break;
                }
            }
            version = changeAt(next).previous();
        }
        return new Moment(version, next);
    }

    StoredChange changeAt(ChangePosition position) {
        return StoredChange.of(existing(StoreTrees.CHANGES, position.key()));
    }

    /** Returns the version that a change wrote. */
    KeyValue resultOf(StoredChange change) {
        if (change.isDelete()) {
            return StoredVersion.tombstone(change.key(), change.position().revision());
        }
        var newest = StoredVersion.of(existing(StoreTrees.KEYS, change.key().array()));
        return load(
                change.key(),
                Objects.requireNonNull(momentAt(newest, change.position()).version()));
    }

    /** Returns a version with its value. */
    KeyValue load(Bytes key, StoredVersion version) {
        return version.toKeyValue(key, value(version));
    }

    Bytes value(StoredVersion version) {
        if (version.isInline()) {
            return version.inlineValue();
        }
        TreeEntry entry = existing(StoreTrees.VALUES, StoreTrees.numberKey(version.valueId));
        boolean isWholeArray = entry.to() - entry.from() == entry.data().length;
        return Bytes.wrap(isWholeArray ? entry.data() : Arrays.copyOfRange(entry.data(), entry.from(), entry.to()));
    }

    private TreeEntry existing(int tree, byte[] key) {
        TreeEntry entry = pages.get(tree, key);
        if (entry == null) {
            throw new IllegalStateException("tree " + tree + " lacks the referenced key " + Bytes.wrap(key));
        }
        return entry;
    }

    /** Visits the keys that a range had at a revision, in order. Returns false if the visitor stopped. */
    boolean visit(KeyRange range, long revision, Visitor visitor) {
        if (range.isPoint()) {
            StoredVersion version = find(range.from(), revision);
            return version == null || visitor.visit(range.from(), version);
        }
        return visit(StoreTrees.scanOf(range), revision, visitor);
    }

    /** Like {@link #visit(KeyRange, long, Visitor)}, from the last key down. */
    boolean visitDescending(KeyRange range, long revision, Visitor visitor) {
        return visit(StoreTrees.scanOf(range).descending(), revision, visitor);
    }

    private boolean visit(TreeScan scan, long revision, Visitor visitor) {
        EntryCursor cursor = pages.scan(StoreTrees.KEYS, scan);
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            StoredVersion version = liveAt(entry, revision);
            if (version != null && !visitor.visit(Bytes.wrap(entry.key()), version)) {
                return false;
            }
        }
        return true;
    }

    /** Replaces the contents of a batch with the first keys that a scan had at a revision. */
    void read(TreeScan scan, long revision, int limit, KeyValueBatch batch) {
        batch.clear();
        EntryCursor cursor = pages.scan(StoreTrees.KEYS, scan);
        var entry = new EntryView();
        while (!batch.isFull(limit)) {
            if (!cursor.next(entry)) {
                batch.markComplete();
                return;
            }
            if (entry.stamp() > revision || (entry.isCounted() && !StoredVersion.addInline(entry, batch))) {
                StoredVersion version = liveAt(entry.toEntry(), revision);
                if (version != null) {
                    Bytes value = value(version);
                    batch.add(entry, value.array(), 0, value.size());
                }
            }
        }
    }

    /** Counts the keys that a range had at a revision. Reads only the keys that have changed since. */
    long count(KeyRange range, long revision) {
        if (range.isEmpty()) {
            return 0;
        }
        long count = pages.count(StoreTrees.KEYS, range.from().array(), StoreTrees.end(range));
        EntryCursor changed = changedAfter(range, revision);
        for (TreeEntry entry = changed.next(); entry != null; entry = changed.next()) {
            if (!entry.isCounted() || StoredVersion.of(entry).createRevision > revision) {
                count += (liveAt(entry, revision) == null ? 0 : 1) - (entry.isCounted() ? 1 : 0);
            }
        }
        return count;
    }

    /** Scans the keys of a range whose newest version, which may be a tombstone, is later than a revision. */
    EntryCursor changedAfter(KeyRange range, long revision) {
        return pages.scan(StoreTrees.KEYS, StoreTrees.scanOf(range).stampedAfter(revision));
    }

    /** Scans the history from a position through a revision. */
    EntryCursor changes(ChangePosition from, long lastRevision) {
        return pages.scan(
                StoreTrees.CHANGES,
                TreeScan.of(from.key(), ChangePosition.endOf(lastRevision).key()));
    }

    /** Visits the keys that are attached to a lease, in order. */
    void visitAttached(long lease, Consumer<Bytes> visitor) {
        KeyRange range = KeyRange.prefix(Bytes.wrap(StoreTrees.numberKey(lease)));
        EntryCursor cursor = pages.scan(StoreTrees.LEASE_KEYS, StoreTrees.scanOf(range));
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            visitor.accept(Bytes.wrap(Arrays.copyOfRange(entry.key(), Long.BYTES, entry.key().length)));
        }
    }
}
