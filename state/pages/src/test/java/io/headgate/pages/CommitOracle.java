package io.headgate.pages;

import io.headgate.simulation.Probes;
import java.util.ArrayList;
import java.util.List;

/** Remembers the commits of a simulated page file across crashes. A commit's metadata is its index here. */
final class CommitOracle {
    /** Whether the disk may return what was not written. Commits may then be lost, but never changed. */
    final boolean corrupts;

    private final List<TreesModel> commits = new ArrayList<>();
    private int reported = -1;
    private long stamp;

    CommitOracle(boolean corrupts) {
        this.corrupts = corrupts;
    }

    long nextStamp() {
        return ++stamp;
    }

    int begin(TreesModel contents) {
        commits.add(contents);
        return commits.size() - 1;
    }

    void reportDurable(int commit) {
        reported = commit;
    }

    /** Checks the commit at which the file opened, -1 for none, and returns its contents. */
    TreesModel opened(int commit, Probes probes) {
        probes.always(
                corrupts || commit >= reported,
                "a reported commit survives",
                () -> "opened at " + commit + " after " + reported + " was reported");
        probes.sometimes(commit > reported, "the file opens at an unreported commit");
        return commit < 0 ? new TreesModel() : commits.get(commit);
    }
}
