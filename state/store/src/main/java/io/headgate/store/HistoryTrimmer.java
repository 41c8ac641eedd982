package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageAccess;
import io.headgate.pages.PageSnapshot;
import io.headgate.pages.TreeEntry;

/**
 * Removes compacted versions from the trees, a bounded number at a time. A compaction itself only raises the compacted
 * revision, so no command waits for this work, and no response depends on its progress.
 *
 * <p>The changes of the compacted revision itself stay, with their tombstones, because a watch may start there.
 */
final class HistoryTrimmer {
    /**
     * The progress of trimming. It is not stored, because trimming a change twice is harmless.
     *
     * @param next the first change that has not been visited
     * @param completed the compacted revision that has been trimmed completely
     */
    record Progress(ChangePosition next, long completed) {
        static final Progress NONE = new Progress(ChangePosition.startOf(0), StoreSummary.NOT_COMPACTED);

        /** Returns the progress after a further compaction, which makes the previously compacted revision removable. */
        Progress recompacted() {
            return new Progress(ChangePosition.startOf(next.revision()), completed);
        }
    }

    private HistoryTrimmer() {}

    /** Visits at most {@code maxChanges} changes, and returns the new progress. */
    static Progress trim(StoreEdit edit, Progress progress, int maxChanges) {
        long compacted = edit.summary.compactedRevision;
        try (PageSnapshot before = edit.pages.snapshot()) {
            EntryCursor cursor =
                    new VersionReader(before.reader(PageAccess.BLOCKING)).changes(progress.next(), compacted);
            int visited = 0;
            for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
                StoredChange change = StoredChange.of(entry);
                if (visited++ == maxChanges) {
                    return new Progress(change.position(), progress.completed());
                }
                if (change.position().revision() < compacted) {
                    remove(edit, change);
                } else {
                    dropPrevious(edit, change);
                }
                edit.pages.spillIfFull();
            }
        }
        return new Progress(ChangePosition.endOf(compacted), compacted);
    }

    private static void remove(StoreEdit edit, StoredChange change) {
        edit.pages.delete(StoreTrees.CHANGES, change.position().key());
        if (change.previous() != null) {
            edit.discard(change.previous());
        }
        if (change.isDelete()) {
            removeTombstone(edit, change);
        }
    }

    /** Removes the tombstone of a delete, unless another compacted change supersedes it and therefore drops it. */
    private static void removeTombstone(StoreEdit edit, StoredChange delete) {
        TreeEntry newest = edit.current(delete.key());
        if (newest == null) {
            return;
        }
        VersionReader.Moment compacted =
                edit.versions.momentAt(StoredVersion.of(newest), ChangePosition.endOf(edit.summary.compactedRevision));
        if (compacted.version() == null || !compacted.version().position().equals(delete.position())) {
            return;
        }
        if (compacted.next() == null) {
            edit.remove(newest);
        } else {
            dropPrevious(edit, edit.versions.changeAt(compacted.next()));
        }
    }

    /** A previous version of the same revision stays: it is the result of an earlier change that can be watched. */
    private static void dropPrevious(StoreEdit edit, StoredChange change) {
        StoredVersion previous = change.previous();
        if (previous != null && previous.revision < change.position().revision()) {
            var trimmed = new StoredChange(change.position(), change.key(), change.isDelete(), null);
            edit.pages.put(StoreTrees.CHANGES, trimmed.toEntry());
            edit.discard(previous);
        }
    }
}
