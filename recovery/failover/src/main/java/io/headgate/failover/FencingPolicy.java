package io.headgate.failover;

import org.jspecify.annotations.Nullable;

/**
 * Decides the next action of a PostgreSQL fencing agent from its observations. Stateless; time is an argument.
 *
 * <p>What must hold: a server takes writes only while its site's key is in the store, and there is one such key at
 * most. The right to write ends on the server's machine, by {@link WritePermit#untilNanos}, before it ends in the
 * store. What has been seen of the store may be old; only {@link FailoverLedger#claim}, a transaction, relies on it.
 */
public final class FencingPolicy {
    private FencingPolicy() {}

    /** What the server does. */
    public enum Server {
        PRIMARY,
        STANDBY,
        /** Whoever starts it has a primary: an administrator has stopped it, or it has crashed. */
        DOWN,
        /** Whoever starts it has a standby. */
        FENCED,
        /** It cannot be looked at, or its disk takes nothing: it may be any of the others. */
        UNKNOWN
    }

    /**
     * That the server may take writes. It ends with the lease, and also when nobody could say for as long as a lease is
     * that the server is well.
     *
     * @param epoch in which it was given
     * @param isInherited whether an earlier guard has it, which is gone, so that nobody renews it
     */
    public record WritePermit(long epoch, long untilNanos, boolean isInherited) {}

    /**
     * What the guard sees.
     *
     * @param right null if it has none
     * @param known null if the store does not answer
     * @param isPromoted whether a standby was told to become a primary, which it may do at any moment
     */
    public record Observation(
            String site,
            Server server,
            @Nullable WritePermit right,
            FailoverLedger.@Nullable Snapshot known,
            boolean isPromoted) {}

    /** What to do. */
    public enum Step {
        /** Nothing. */
        WAIT,
        /** Ask for the right to write. */
        CLAIM,
        /** Make the server a primary. */
        LEAD,
        /** Shut the server down, so that standbys get everything, then {@link #RELEASE}. */
        STOP,
        /** End the server's processes: there is no time for anything else. */
        KILL,
        /** Give the right back. */
        RELEASE
    }

    /**
     * Decides the next step of an agent that has seen {@code newest}. An older record comes from a restored backup, and
     * may name a former primary: it can stop the server, but never makes it the writer.
     */
    public static Step next(Observation sight, WriterVersion newest, long nowNanos, long marginNanos) {
        Step step = next(sight, nowNanos, marginNanos);
        FailoverLedger.Snapshot known = sight.known();
        boolean isOutdated = known != null && known.version().isOlderThan(newest);
        return isOutdated && (step == Step.CLAIM || step == Step.LEAD) ? Step.WAIT : step;
    }

    /**
     * Decides the fencing agent's next step.
     *
     * @param marginNanos how long before its right ends a server is killed
     */
    public static Step next(Observation sight, long nowNanos, long marginNanos) {
        WritePermit right = sight.right();
        if (right == null) {
            return withoutRight(sight);
        }
        // Nobody knows what an earlier guard has told the server.
        boolean mayWrite = sight.server() == Server.PRIMARY
                || sight.server() == Server.UNKNOWN
                || (sight.server() == Server.STANDBY && (sight.isPromoted() || right.isInherited()));
        if (right.untilNanos() - nowNanos <= marginNanos) {
            return mayWrite ? Step.KILL : Step.RELEASE;
        }
        FailoverLedger.Snapshot known = sight.known();
        if (known == null || sight.server() == Server.UNKNOWN) {
            return Step.WAIT;
        }
        if (!sight.site().equals(known.writer().site())) {
            return mayWrite ? Step.STOP : Step.RELEASE;
        }
        if (right.isInherited() || right.epoch() != known.writer().epoch()) {
            return Step.CLAIM;
        }
        return sight.server() == Server.STANDBY || sight.server() == Server.FENCED ? Step.LEAD : Step.WAIT;
    }

    /**
     * A primary without a right was never guarded, as one that was is a standby when it starts again. It gets a guard
     * without being stopped, unless another site writes.
     */
    private static Step withoutRight(Observation sight) {
        FailoverLedger.Snapshot known = sight.known();
        if (known == null || sight.server() == Server.UNKNOWN) {
            return Step.WAIT;
        }
        if (sight.server() == Server.PRIMARY) {
            return mayClaim(sight.site(), known, /* mustBeHeld= */ false) ? Step.CLAIM : Step.KILL;
        }
        boolean isChosen = sight.site().equals(known.writer().site());
        return isChosen && mayClaim(sight.site(), known, /* mustBeHeld= */ false) ? Step.CLAIM : Step.WAIT;
    }

    /** Returns whether the ledger still shows a promotion of this site, although its server accepts writes. */
    public static boolean hasFinishedPromotion(Observation sight) {
        FailoverLedger.Snapshot known = sight.known();
        return known != null
                && known.isPromoting()
                && sight.site().equals(known.writer().site())
                && sight.server() == Server.PRIMARY
                && sight.right() != null;
    }

    /** Whether a site may take the right to write, by what the store says. */
    static boolean mayClaim(String site, FailoverLedger.Snapshot known, boolean mustBeHeld) {
        boolean isChosen = known.writer().equals(WriterAssignment.UNDECIDED)
                || site.equals(known.writer().site());
        boolean isHeld = known.guards().contains(site);
        boolean isFree = known.guards().stream().allMatch(site::equals);
        return isChosen && isFree && (isHeld || !mustBeHeld);
    }
}
