package io.headgate.consensus;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the chosen entries that a lagging member lacks, and serves such requests from other members. A member that
 * hears the leader may be unable to reach it, so it asks each voter in turn for entries, or for a checkpoint part by
 * part. Confined to its {@link Paxos} state machine.
 */
final class LogCatchUp {
    private final long self;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Outbox outbox;

    /** Whether it has not got all that its leader knows to be chosen; when it asks others for it. */
    private boolean isBehind;

    private long behindUntilNanos;

    /** Which of the voters was asked last. */
    private int nextAsked;

    /** The checkpoint that is coming in; null if none is. */
    private @Nullable Incoming incoming;

    /** The part that is being stored, perhaps of a checkpoint that is not wanted any more; null if none is. */
    private @Nullable SnapshotPart storing;

    /** A checkpoint that is coming in part by part. */
    private static final class Incoming {
        final long from;
        final long slot;

        /** The next part begins here. */
        long end;

        /** Until then it is not given up for another one. */
        long keptUntilNanos;

        Incoming(long from, long slot) {
            this.from = from;
            this.slot = slot;
        }
    }

    LogCatchUp(long self, PaxosSettings settings, Acceptor acceptor, Outbox outbox) {
        this.self = self;
        this.settings = settings;
        this.acceptor = acceptor;
        this.outbox = outbox;
    }

    /**
     * Its leader has said how much is chosen.
     *
     * @param isAdvancing whether it has got something by that
     */
    void told(long chosenThrough, boolean isAdvancing, long nowNanos) {
        boolean wasBehind = isBehind;
        isBehind = acceptor.chosenThrough() < chosenThrough;
        if (isBehind && (!wasBehind || isAdvancing)) {
            behindUntilNanos = nowNanos + settings.electionNanos();
        }
    }

    /** When a follower wants to be stepped if it wanted to be at {@code next} otherwise. */
    long nextTickNanos(long next) {
        return isBehind ? Leadership.earlier(next, behindUntilNanos) : next;
    }

    /** A follower that has been behind for long asks the voters, one after the other: its leader may not hear it. */
    void askIfBehind(long nowNanos) {
        if (!isBehind || behindUntilNanos - nowNanos > 0) {
            return;
        }
        behindUntilNanos = nowNanos + settings.electionNanos();
        Membership membership = acceptor.memberships.latest();
        if (!isTakingParts(nowNanos) && membership.voterCount() > 0) {
            nextAsked = (nextAsked + 1) % membership.voterCount();
            long voter = membership.voterAt(nextAsked);
            if (voter != self) {
                askFor(voter);
            }
        }
    }

    private boolean isTakingParts(long nowNanos) {
        return incoming != null && incoming.keptUntilNanos - nowNanos > 0;
    }

    /** Asks a member for what is chosen, or to go on with its checkpoint. */
    void askFor(long from) {
        boolean goesOn = incoming != null && incoming.from == from;
        outbox.send(
                from,
                new PaxosMessage.Fetch(
                        acceptor.promised(),
                        acceptor.chosenThrough() + 1,
                        goesOn && incoming != null ? incoming.slot : 0,
                        goesOn && incoming != null ? incoming.end : 0));
    }

    /** Takes a part of a checkpoint that is of use, unless it is busy with another one. */
    void take(long from, SnapshotPart part, long leader, long nowNanos) {
        if (storing != null) {
            return;
        }
        if (incoming == null || incoming.from != from || incoming.slot != part.slot()) {
            if (isTakingParts(nowNanos) && incoming != null && incoming.from != from) {
                return;
            }
            incoming = new Incoming(from, part.slot());
            incoming.keptUntilNanos = nowNanos + settings.electionNanos();
        }
        if (part.offset() == incoming.end) {
            storing = part;
            outbox.effect(new PaxosEffect.StorePart(part));
        } else if (from == leader) {
            // Others are asked again when nothing has come for a while: to ask for each part that came twice would
            // make more of them.
            wantPart(incoming, leader);
        }
    }

    private void wantPart(Incoming checkpoint, long leader) {
        if (checkpoint.from == leader) {
            outbox.send(leader, new PaxosMessage.Stored(acceptor.following(), checkpoint.slot, checkpoint.end));
        } else {
            askFor(checkpoint.from);
        }
    }

    /**
     * The part that was last taken is stored.
     *
     * @return the last part of a checkpoint that is there as a whole now; null if there is none
     */
    @Nullable
    SnapshotPart stored(long slot, long end, long leader, long nowNanos) {
        SnapshotPart stored = storing;
        storing = null;
        if (incoming == null || stored == null || incoming.slot != slot) {
            return null;
        }
        incoming.end = end;
        incoming.keptUntilNanos = nowNanos + settings.electionNanos();
        if (stored.isLast() && end == stored.end()) {
            incoming = null;
            return stored;
        }
        wantPart(incoming, leader);
        return null;
    }

    /** Wants the rest of what is coming in no more. */
    void giveUp() {
        incoming = null;
    }

    /** Gives another member what it asks for: chosen entries, or a part of a checkpoint where they begin too late. */
    void answer(long from, PaxosMessage.Fetch fetch) {
        if (fetch.from() > acceptor.log.compactedThrough()) {
            List<LogEntry> entries = new ArrayList<>();
            int bytes = 0;
            for (long slot = fetch.from();
                    slot <= acceptor.chosenThrough()
                            && bytes < settings.limits().messageBytes();
                    slot++) {
                LogEntry entry = acceptor.log.entry(slot);
                entries.add(entry);
                bytes += entry.weightBytes();
            }
            outbox.sendAfter(
                    outbox.sequence(), from, new PaxosMessage.Learn(fetch.ballot(), entries, acceptor.chosenThrough()));
        } else {
            outbox.effect(new PaxosEffect.ReadSnapshot(
                    from,
                    fetch.snapshotSlot(),
                    fetch.offset(),
                    settings.limits().snapshotBytes()));
        }
    }
}
