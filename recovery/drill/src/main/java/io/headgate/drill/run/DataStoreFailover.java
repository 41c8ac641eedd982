package io.headgate.drill.run;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.failover.ActionResult;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves one data store between sites. The order of its calls keeps two sites from taking writes: the source is fenced
 * before the target is promoted, and the target is fenced before the source comes back. Thread-safe.
 *
 * @param old the source site
 * @param next the target site
 */
public record DataStoreFailover(DataStore store, String old, String next) {
    /** The journal's key for the position at which the source site stopped. */
    private String fenced() {
        return store.name() + ".fenced";
    }

    /** The journal's key for the position at which the target site's own writes begin. */
    private String promoted() {
        return store.name() + ".promoted";
    }

    /** The journal's key for the value of {@link #fenced} at the time of the promotion. */
    private String taken() {
        return store.name() + ".taken";
    }

    private static @Nullable ReplicationPosition position(Map<String, String> facts, String name) {
        String text = facts.get(name);
        return text == null ? null : new ReplicationPosition(text);
    }

    boolean isSourceWriting() {
        return store.standing(old).role() == Role.PRIMARY;
    }

    /** Returns why a rollback of the fence or the promotion might fail; null if nothing speaks against it. */
    @Nullable
    String undoProblem() {
        List<String> problems = Stream.of(old, next)
                .flatMap(site -> store.undoProblems(site).stream().map(problem -> site + " (" + problem + ")"))
                .toList();
        return problems.isEmpty()
                ? null
                : "a rollback might be unable to restart " + String.join(" and ", problems)
                        + ". --force skips this check.";
    }

    /** Returns why the promotion would fail, so that the fence would only cause an outage; null if it would not. */
    @Nullable
    String promotionProblem(Map<String, String> facts) {
        if (facts.containsKey(taken())) {
            return null; // A rollback has stopped the target, and the promotion restarts it.
        }
        return store.promotionFindings(next).stream()
                .map(finding -> old + " was not fenced, because " + next + " cannot take over: " + finding.message()
                        + ". Fix: " + finding.expected())
                .findFirst()
                .orElse(null);
    }

    /**
     * Ends the writes at the source site.
     *
     * @param isPresumedGone whether this is a disaster, which continues without the site
     */
    public StepOutcome fence(long epoch, boolean isPresumedGone) {
        ActionResult done;
        try {
            done = store.fence(old, epoch);
        } catch (DataStoreException e) {
            if (isPresumedGone && e.kind() != DataStoreException.Kind.REFUSED) {
                return new StepOutcome.Done(old + " is presumed lost and was not fenced: " + e.getMessage());
            }
            throw e;
        }
        ReplicationPosition last = done.position();
        if (last != null) {
            return new StepOutcome.Done(done.said(), Map.of(fenced(), last.text()));
        }
        if (isPresumedGone) {
            return new StepOutcome.Done(done.said());
        }
        return store.standing(old).role() == Role.STANDBY
                ? new StepOutcome.Failed(done.said()
                        + ". The source site is not the primary; to move the other way, run headgate drill failback.")
                : new StepOutcome.Failed(done.said() + ", so it may have writes that " + next
                        + " lacks. Start it, or abandon it with headgate drill disaster.");
    }

    /**
     * Returns the writes to the source site, which the target then follows again.
     *
     * @param isPresumedGone whether the source site may be lost, which leaves only the way forward
     */
    StepOutcome unfence(long epoch, boolean isPresumedGone, Map<String, String> facts) {
        if (!facts.containsKey(fenced())
                && store.standing(next).role() == Role.PRIMARY
                && store.standing(old).role() == Role.STANDBY) {
            return new StepOutcome.Done(next + " is still the primary, and " + old + " is still a standby");
        }
        ActionResult done;
        try {
            done = store.unfence(old, epoch);
        } catch (DataStoreException e) {
            if (isPresumedGone && e.kind() != DataStoreException.Kind.REFUSED) {
                return new StepOutcome.TooLate(old + " is lost: " + e.getMessage());
            }
            throw e;
        }
        Role role = store.standing(next).role();
        if (role == Role.FENCED || role == Role.DOWN || (role == Role.STANDBY && store.needsRejoinAfterRollback())) {
            try {
                done = done.and(List.of(store.rejoin(next, old).said()));
            } catch (DataStoreException e) {
                // The writes are back, and the earlier steps must be rolled back too. The checks after the run report
                // it.
                done = done.and(List.of(next + " did not rejoin: " + e.getMessage()));
            }
        }
        return new StepOutcome.Done(done.said());
    }

    /** Makes the target site take the writes, once it has all that the source site took. */
    public StepOutcome promote(long epoch, Map<String, String> facts, Duration timeout) {
        ReplicationPosition last = position(facts, fenced());
        String had = last == null ? "" : last.text();
        if (had.equals(facts.get(taken())) && store.standing(next).role() == Role.FENCED) {
            // It was promoted, and fenced for a rollback that did not complete. The source has taken nothing since.
            return new StepOutcome.Done(store.unfence(next, epoch).said());
        }
        if (last != null) {
            store.await(next, last, timeout);
        }
        ActionResult done = store.promote(next, epoch).and(store.repointStandbys(next));
        ReplicationPosition since = done.position();
        return new StepOutcome.Done(
                done.said(), since == null ? Map.of() : Map.of(promoted(), since.text(), taken(), had));
    }

    /**
     * Ends the writes at the target site, unless it has taken some.
     *
     * @param epoch this and the next one are used: a data store lets writes begin and end once in each
     */
    StepOutcome demote(long epoch, Map<String, String> facts) {
        Role role = store.settlePromotion(next, epoch);
        ReplicationPosition since = position(facts, promoted());
        if (since == null && role == Role.STANDBY) {
            return new StepOutcome.Done(next + " was not promoted");
        }
        if (since == null) {
            // The promotion did not reach the journal. A primary reports the same position again, and a fenced one has
            // no writes of its own if it has nothing beyond the source site's.
            since = role == Role.FENCED
                    ? position(facts, fenced())
                    : store.promote(next, epoch).position();
        }
        if (role == Role.PRIMARY && (since == null || store.hasTakenWrites(next, since))) {
            return tooLate();
        }
        store.fence(next, epoch + 1);
        if (since != null && isStillUnwritten(since)) {
            return new StepOutcome.Done(next + " no longer accepts writes, and had taken none");
        }
        store.unfence(next, epoch + 1);
        return tooLate();
    }

    /** A write may have arrived just before the fence. If that cannot be ruled out, it has. */
    private boolean isStillUnwritten(ReplicationPosition since) {
        try {
            return !store.hasTakenWrites(next, since);
        } catch (DataStoreException _) {
            return false;
        }
    }

    private StepOutcome tooLate() {
        return new StepOutcome.TooLate(store.name() + " has already accepted writes at " + next);
    }

    /**
     * Makes the site that takes no writes follow the one that does.
     *
     * @param mayFence whether, of two primaries, the one that Headgate did not promote last is fenced. Timelines cannot
     *     tell: a manager starts a new one when it restarts a stale primary.
     */
    public StepOutcome rejoin(long epoch, boolean mayFence) {
        ReplicationStatus target = store.standing(next);
        ReplicationStatus source = store.standing(old);
        if (target.role() != Role.PRIMARY && source.role() != Role.PRIMARY) {
            return new StepOutcome.Failed("no site of " + store.name() + " accepts writes. Start the primary at " + old
                    + " or " + next + ".");
        }
        if (target.role() != source.role()) {
            boolean isTarget = target.role() == Role.PRIMARY;
            return new StepOutcome.Done(
                    store.rejoin(isTarget ? old : next, isTarget ? next : old).said());
        }
        String both = "both sites of " + store.name() + " accept writes";
        String primary =
                store.lastPromoted().filter(List.of(old, next)::contains).orElse(null);
        if (primary == null) {
            return new StepOutcome.Failed(both + ". Stop the one whose writes you want to discard.");
        }
        String stale = primary.equals(next) ? old : next;
        if (!mayFence) {
            return new StepOutcome.Failed(both + ", and Headgate promoted " + primary
                    + " last. headgate drill rejoin --force stops " + stale + " and discards its writes.");
        }
        store.fence(stale, epoch);
        return new StepOutcome.Done(store.rejoin(stale, primary).said());
    }

    /**
     * Returns why the standby is not within a lag; null if it is.
     *
     * @param isPresumedGone whether this is a disaster, in which there is no primary to compare with
     */
    public @Nullable String lagProblem(Duration maximum, boolean isPresumedGone) {
        for (String site : List.of(next, old)) {
            ReplicationStatus standing = store.standing(site);
            ReplicationStatus.Lag lag = standing.lag();
            if (standing.role() == Role.STANDBY && lag != null) {
                return lag.time().compareTo(maximum) <= 0
                        ? null
                        : store.name() + " at " + site + " is " + lag.time().toSeconds()
                                + "s behind (expected: at most " + DurationBounds.format(maximum) + ")";
            }
            if (isPresumedGone) {
                return null;
            }
        }
        return store.name() + ": no standby is replicating from the primary";
    }

    /** Returns whether the target site has taken writes since its promotion; false if it was not promoted. */
    boolean hasTakenWrites(Map<String, String> facts) {
        ReplicationPosition since = position(facts, promoted());
        return since != null && store.hasTakenWrites(next, since);
    }
}
