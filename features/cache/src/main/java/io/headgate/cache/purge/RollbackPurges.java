package io.headgate.cache.purge;

import io.headgate.fleet.config.ConfigRevision.Rollback;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Purges the responses that were stored under a configuration that is being undone. Confined to the thread that changes
 * the configuration.
 *
 * <p>It purges before the proxy's swap, so that the restored configuration never serves them, and again after it, for
 * the fetches that began in between.
 */
public final class RollbackPurges {
    /** As many as the store keeps at least. */
    private static final int MAX_REVISIONS = 100;

    /**
     * A configuration that the node is about to serve.
     *
     * @param candidate the id of the rollout whose candidate it includes; null for none
     * @param rollback the latest rollback that it includes; null for none
     */
    public record Version(
            long revision,
            @Nullable String candidate,
            @Nullable Rollback rollback) {}

    private final PurgeJournal journal;

    /** The highest revision of earlier processes. This one may start with a lower one, from its local copy. */
    private final long inheritedRevision;

    /** Null before the first. */
    private @Nullable Version active;

    /** The sequence from which the node has served each revision, if this process has seen that begin. */
    private final NavigableMap<Long, Long> firstSequences = new TreeMap<>();

    /** The sequence from which it has served an accepted candidate that has no revision here yet. */
    private @Nullable Long acceptedSequence;

    public RollbackPurges(PurgeJournal journal) {
        this.journal = journal;
        inheritedRevision = journal.revision();
    }

    /** Keeps the entries of the active candidate, because it has been committed. */
    public void accept() {
        if (active != null && active.candidate() != null) {
            acceptedSequence = journal.candidateSequence();
            journal.endCandidate();
            active = new Version(active.revision(), /* candidate= */ null, /* rollback= */ null);
        }
    }

    /** Precedes the swap to {@code next}. Follow it with {@link #afterSwap} or {@link #abort}. */
    public void beforeSwap(Version next) {
        if (isNewRevision(next) && active != null) {
            firstSequences.tailMap(next.revision(), /* inclusive= */ true).clear();
            long now = journal.log().addAll(List.of()).sequence();
            firstSequences.put(next.revision(), Objects.requireNonNullElse(acceptedSequence, now));
            if (firstSequences.size() > MAX_REVISIONS) {
                firstSequences.put(firstSequences.higherKey(firstSequences.firstKey()), 0L);
                firstSequences.pollFirstEntry();
            }
        } else if (active == null) {
            firstSequences.put(next.revision(), 0L);
        }
        purgeUndoneRevisions(next);
        if (isOtherCandidate(next) && next.candidate() != null) {
            journal.beginCandidate();
        } else if (isOtherCandidate(next)) {
            journal.purgeCandidate();
        }
    }

    /** Follows the swap to {@code next}. */
    public void afterSwap(Version next) {
        purgeUndoneRevisions(next);
        if (isOtherCandidate(next) && active != null && active.candidate() != null) {
            restartCandidate(next);
        }
    }

    /** Notes that {@code next} is active. */
    public void commit(Version next) {
        active = next;
        journal.served(next.revision());
        acceptedSequence = null;
    }

    /** Notes that the previous configuration stays, although {@code next} may have been served for a moment. */
    public void abort(Version next) {
        if (isOtherCandidate(next)) {
            restartCandidate(active);
        }
    }

    private void restartCandidate(@Nullable Version served) {
        if (served != null && served.candidate() != null) {
            journal.beginCandidate();
        } else {
            journal.purgeCandidate();
            journal.endCandidate();
        }
    }

    private boolean isOtherCandidate(Version next) {
        return !Objects.equals(next.candidate(), active == null ? null : active.candidate());
    }

    private boolean isNewRevision(Version next) {
        return active == null || active.revision() != next.revision();
    }

    private void purgeUndoneRevisions(Version next) {
        Rollback rollback = next.rollback();
        if (rollback == null || (active != null && active.revision() >= rollback.number())) {
            return;
        }
        if (rollback.undoes(inheritedRevision)) {
            journal.purge(List.of(new Purge.Since(0)));
        } else if (active != null && rollback.undoes(active.revision())) {
            Map.Entry<Long, Long> firstUndone = firstSequences.higherEntry(rollback.restored());
            journal.purge(List.of(new Purge.Since(firstUndone == null ? 0 : firstUndone.getValue())));
        }
    }
}
