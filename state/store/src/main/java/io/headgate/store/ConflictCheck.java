package io.headgate.store;

import io.headgate.pages.TreeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether any key that a transaction depends on was modified after the transaction began.
 *
 * <p>Source: Yabandeh and Gómez Ferro, "A Critique of Snapshot Isolation" (EuroSys 2012). At SERIALIZABLE and STRICT
 * what was <em>read</em> is looked at, gaps of ranges included, at SNAPSHOT what is <em>written</em>; promoted keys at
 * every level. An addition commutes and counts as neither. Tombstones are modifications. A key that was modified in the
 * very revision the transaction began at was seen by it: later means greater.
 *
 * <p>The tree of keys records the newest revision in each subtree, so a range is checked by descending along its two
 * ends, however many keys it contains.
 */
final class ConflictCheck {
    private ConflictCheck() {}

    /** The ranges that must not have been modified: in order, none touching the next. */
    static List<KeyRange> dependencies(Command.Commit commit) {
        var ranges = new ArrayList<KeyRange>();
        switch (commit.level()) {
            case SNAPSHOT -> {
                for (Write write : commit.writes()) {
                    if (!(write instanceof Write.Add)) {
                        ranges.add(KeyRange.of(write.key()));
                    }
                }
            }
            case SERIALIZABLE, STRICT -> ranges.addAll(commit.reads());
        }
        commit.promoted().forEach(key -> ranges.add(KeyRange.of(key)));
        return merged(ranges);
    }

    private static List<KeyRange> merged(List<KeyRange> ranges) {
        ranges.removeIf(KeyRange::isEmpty);
        ranges.sort(Comparator.comparing(KeyRange::from));
        var merged = new ArrayList<KeyRange>(ranges.size());
        for (KeyRange range : ranges) {
            if (!merged.isEmpty() && merged.getLast().touches(range.from())) {
                merged.add(merged.removeLast().joined(range));
            } else {
                merged.add(range);
            }
        }
        return merged;
    }

    /** Returns the conflict with the lowest key of these ranges that was modified after a revision, or null. */
    static CommitOutcome.@Nullable Conflict find(VersionReader versions, List<KeyRange> dependencies, long startedAt) {
        for (KeyRange range : dependencies) {
            TreeEntry modified = versions.changedAfter(range, startedAt).next();
            if (modified != null) {
                return new CommitOutcome.Conflict(Bytes.wrap(modified.key()), modified.stamp(), startedAt);
            }
        }
        return null;
    }
}
