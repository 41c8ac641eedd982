package io.headgate.fleet;

import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The candidate that a node is to serve on top of the newest revision, and the result of loading it. A candidate exists
 * only here, in memory, so a node never starts with one. Thread-safe.
 */
public final class CandidateSlot {
    private final Runnable onChange;
    private final AtomicLong notices = new AtomicLong();

    private volatile @Nullable Offer offered;

    // Written by the thread that loads configurations.
    private volatile @Nullable Offer loading;
    private volatile @Nullable LocalConfigCopy loadingStable;
    private volatile @Nullable Offer active;
    private volatile @Nullable Rejection rejection;

    /** A candidate, and the id of its rollout. */
    public record Offer(String id, Candidate candidate) {}

    private record Rejection(String id, List<String> problems) {}

    /** @param onChange called when the node has to load its configuration again; must not block */
    public CandidateSlot(Runnable onChange) {
        this.onChange = onChange;
    }

    /** Makes the node serve a candidate soon, or the newest revision alone if {@code offer} is null. */
    public void offer(@Nullable Offer offer) {
        if (!Objects.equals(offered, offer)) {
            offered = offer;
            onChange.run();
        }
    }

    /** Returns the candidate in the configuration that was read last, which components may be preparing; or null. */
    public @Nullable Offer loading() {
        return loading;
    }

    /** Returns the revision that was read last, without its candidate. */
    public ConfigRevision revision() {
        LocalConfigCopy stable = loadingStable;
        return stable == null ? ConfigRevision.NONE : stable.revision();
    }

    /** Returns whether the revision that was read last includes the changes of the {@link #active} candidate. */
    public boolean isActiveCommitted() {
        Offer served = active;
        LocalConfigCopy stable = loadingStable;
        return served != null && stable != null && served.candidate.isPartOf(stable.objects());
    }

    /** Returns the candidate that the node serves, or null. */
    public @Nullable Offer active() {
        return active;
    }

    /** Returns the reasons for which the node has rejected a rollout's candidate; empty if it has not. */
    public List<String> problems(String id) {
        Rejection last = rejection;
        return last != null && last.id.equals(id) ? last.problems : List.of();
    }

    /** Returns a number that changes whenever the keys that direct rollouts may have been written. */
    public long notices() {
        return notices.get();
    }

    /** Changes {@link #notices}. */
    public void notice() {
        notices.incrementAndGet();
    }

    /**
     * Returns the candidate to serve with a revision, or null. A revision that has changed one of its objects takes
     * precedence at once, so that an emergency change does not depend on the rollout's controller.
     */
    public @Nullable Offer wanted(LocalConfigCopy stable) {
        Offer offer = offered;
        return offer != null
                        && problems(offer.id).isEmpty()
                        && offer.candidate.conflicts(stable.objects()).isEmpty()
                ? offer
                : null;
    }

    /** Returns the copy to load for a revision, and remembers the candidate in it. */
    public LocalConfigCopy load(LocalConfigCopy stable, @Nullable Offer offer) {
        loading = offer;
        loadingStable = stable;
        return offer == null ? stable : stable.with(offer.id, offer.candidate);
    }

    /** Records the result of the last {@link #load}. A rejected candidate is not tried again. */
    public void ended(List<String> problems) {
        Offer offer = loading;
        if (problems.isEmpty()) {
            active = offer;
        } else if (offer != null) {
            rejection = new Rejection(offer.id, List.copyOf(problems));
            onChange.run();
        }
    }
}
