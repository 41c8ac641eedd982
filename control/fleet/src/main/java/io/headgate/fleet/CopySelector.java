package io.headgate.fleet;

import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the copy of the shared configuration that a node loads next: the newest revision, that revision with a
 * candidate, or an earlier one if the node rejects the newest and has nothing else to serve. Sans-I/O; confined to the
 * thread that loads configurations, except for {@link #accepted}.
 */
public final class CopySelector {
    private final CandidateSlot candidates;
    private final Runnable onChange;

    /** Written by the owner's thread, read by any. */
    private volatile @Nullable LocalConfigCopy accepted;

    /** The last revision that was active without a candidate. */
    private @Nullable LocalConfigCopy acceptedAlone;

    /** The last result of {@link #next}, without its candidate. */
    private @Nullable LocalConfigCopy selected;

    /** Whether the node has rejected the revision that it loaded last without a candidate. */
    private boolean isRevisionRejected;

    /** The copy to serve if the newest one is rejected, until it has been selected or another is active. */
    private @Nullable LocalConfigCopy fallback;

    /** The last revision that has been a fallback since a candidate was last activated. */
    private @Nullable ConfigRevision lastFallback;

    /**
     * @param saved the copy in the node's data directory; null if there is none
     * @param onChange called when the node has to load its configuration again; must not block
     */
    public CopySelector(CandidateSlot candidates, @Nullable LocalConfigCopy saved, Runnable onChange) {
        this.candidates = candidates;
        this.onChange = onChange;
        fallback = saved;
    }

    /** Returns whether the node has yet to load this revision, a candidate or a fallback. */
    public boolean hasNext(LocalConfigCopy newest) {
        return fallback != null || !newest.equals(selected) || !Objects.equals(wanted(newest), candidates.loading());
    }

    /** A node without an accepted revision would have nothing to revert to. */
    private CandidateSlot.@Nullable Offer wanted(LocalConfigCopy newest) {
        return accepted == null ? null : candidates.wanted(newest);
    }

    /** Returns the copy to load, which includes the candidate if there is one. Call {@link #ended} afterwards. */
    public LocalConfigCopy next(LocalConfigCopy newest) {
        LocalConfigCopy copy = newest;
        CandidateSlot.Offer candidate = wanted(newest);
        if (fallback != null && fallback.revision().equals(newest.revision())) {
            fallback = null;
        } else if (fallback != null && selected != null) {
            // This node has rejected the newest revision, and serves nothing or a withdrawn candidate.
            copy = fallback.with(newest.drains());
            candidate = null;
            fallback = null;
            onChange.run();
        }
        selected = copy;
        return candidates.load(copy, candidate);
    }

    /** Returns the copy for a restart: a revision with the newest drains, and never a candidate. Null at first. */
    public @Nullable LocalConfigCopy accepted() {
        return accepted;
    }

    /** Records whether the node has activated the last result of {@link #next}, or has found these problems in it. */
    public void ended(List<String> problems) {
        LocalConfigCopy copy = Objects.requireNonNull(selected);
        CandidateSlot.Offer candidate = candidates.loading();
        candidates.ended(problems);
        if (problems.isEmpty()) {
            activated(copy, candidate);
        } else if (candidate == null) {
            rejected(copy);
        }
    }

    private void activated(LocalConfigCopy copy, CandidateSlot.@Nullable Offer candidate) {
        LocalConfigCopy before = accepted;
        fallback = null;
        if (candidate == null) {
            isRevisionRejected = false;
            acceptedAlone = copy;
        } else {
            lastFallback = null;
        }
        // A revision that works only with the candidate must not replace the last one that works alone.
        accepted = isRevisionRejected && before != null ? before.with(copy.drains()) : copy;
    }

    private void rejected(LocalConfigCopy copy) {
        isRevisionRejected = true;
        LocalConfigCopy before = accepted;
        if (before == null) {
            return;
        }
        // A revision that arrived during a rollout has been loaded only with the candidate until now.
        LocalConfigCopy last =
                before.revision().equals(copy.revision()) ? Objects.requireNonNull(acceptedAlone) : before;
        accepted = last.with(copy.drains());
        if (candidates.active() != null && !last.revision().equals(lastFallback)) {
            // Keeping the active configuration would keep a candidate that has been withdrawn.
            lastFallback = last.revision();
            fallback = last;
            onChange.run();
        }
    }
}
