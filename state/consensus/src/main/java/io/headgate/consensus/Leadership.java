package io.headgate.consensus;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs Paxos phase 2 (log replication) on the leader, for one ballot, starting with the leader's no-op entry (the
 * opening entry). Confined to its {@link Paxos} state machine.
 */
final class Leadership {
    /** The number of heartbeat rounds whose start time is kept. Confirming an older round extends no lease. */
    private static final int ROUNDS = 16;

    private final long self;
    private final PaxosSettings settings;
    private final Acceptor acceptor;
    private final Outbox outbox;
    private final Ballot ballot;
    private final long opening;
    private final PendingReads reads = new PendingReads();

    /** The progress of every other member of the latest and of the chosen membership, ordered by id. */
    private List<FollowerProgress> peers = new ArrayList<>();

    /** The latest membership, and the progress of its voters in id order, with null for this member. */
    private Membership membership;

    private @Nullable FollowerProgress[] voters = new FollowerProgress[0];

    /** Scratch space for {@link Membership#decided}: one value per voter, in id order. */
    private long[] values = new long[0];

    /** The last heartbeat round started, and the last one that a quorum has acknowledged. Neither decreases. */
    private long round;

    private long confirmedRound;
    private final long[] roundBeganNanos = new long[ROUNDS];

    /** The expiry of the leader lease, during which reads need no round. Valid only while {@link #hasLease}. */
    private long leaseEndNanos;

    private boolean hasLease;

    private long heartbeatAtNanos;
    private long quorumCheckAtNanos;

    /**
     * The deadline for sending the commit index to followers that lack it but have no client waiting for it. Valid only
     * while {@link #isNoticeDue}.
     */
    private long noticeAtNanos;

    private boolean isNoticeDue;

    /** The target of the leadership transfer in progress; 0 if there is none. */
    private long transferTo;

    private boolean isStandNowSent;
    private long transferEndNanos;

    /** Whether a transfer has sent {@link PaxosMessage.TimeoutNow}, which rules out further leases in this ballot. */
    private boolean isReleased;

    /** The entries last sent in this step, reused for followers with the same next slot. */
    private List<LogEntry> batch = List.of();

    Leadership(long self, PaxosSettings settings, Acceptor acceptor, Outbox outbox, long nowNanos) {
        this.self = self;
        this.settings = settings;
        this.acceptor = acceptor;
        this.outbox = outbox;
        ballot = acceptor.following();
        opening = acceptor.opening();
        membership = acceptor.memberships.latest();
        quorumCheckAtNanos = nowNanos + settings.electionNanos();
        heartbeat(nowNanos);
        rebuildProgress();
    }

    /** Returns whether the opening entry is chosen. Until then the commit index may be behind an earlier leader's. */
    boolean isServing() {
        return acceptor.chosenThrough() >= opening;
    }

    boolean holdsLease(long nowNanos) {
        return settings.leaseReads() && hasLease && leaseEndNanos - nowNanos > 0;
    }

    long transferTo() {
        return transferTo;
    }

    // Requests.

    void propose(long tag, Payload commands, long origin) {
        PaxosRejection rejection = rejection();
        if (rejection != null) {
            outbox.effect(new PaxosEffect.Refused(tag, rejection, self));
        } else {
            append(tag, EntryKind.COMMANDS, commands);
            FollowerProgress peer = peer(origin);
            if (peer != null) {
                peer.awaits(acceptor.matched());
            }
        }
    }

    void changeMembership(long tag, MembershipEntry next) {
        PaxosRejection rejection = rejection();
        if (rejection == null) {
            rejection = rejectionOf(next.membership());
        }
        if (rejection != null) {
            outbox.effect(new PaxosEffect.Refused(tag, rejection, self));
            return;
        }
        append(tag, EntryKind.MEMBERSHIP, next.toPayload());
        rebuildProgress();
    }

    void read(long tag, long origin, long nowNanos) {
        if (isServing() && holdsLease(nowNanos)) {
            FollowerProgress peer = peer(origin);
            if (peer != null) {
                // A read without a lease needs no notice: its heartbeat round carries the commit index.
                peer.needsCommitNotice |= peer.sentChosenThrough < acceptor.chosenThrough();
            }
            outbox.effect(new PaxosEffect.ReadReady(tag, acceptor.chosenThrough()));
        } else if (reads.count() >= settings.limits().waitingReads()) {
            outbox.effect(new PaxosEffect.Refused(tag, PaxosRejection.OVERLOADED, self));
        } else {
            reads.add(tag);
        }
    }

    /** Starts a leadership transfer. The target is sent {@link PaxosMessage.TimeoutNow} once it has the whole log. */
    void transfer(long to, long nowNanos) {
        if (transferTo != 0 || to == self || !membership.isVoter(to)) {
            outbox.effect(new PaxosEffect.TransferEnded(to, /* isDone= */ to == self));
            return;
        }
        transferTo = to;
        isStandNowSent = false;
        transferEndNanos = nowNanos + settings.electionNanos();
    }

    /**
     * Starts a transfer to the voter with the highest match index, provided that exceeds this member's durable log,
     * which shows that the voter had disk space.
     */
    void stepAside(long nowNanos) {
        if (transferTo == 0) {
            peers.stream()
                    .filter(peer -> membership.isVoter(peer.id)
                            && peer.countsTowardQuorum
                            && peer.matched > acceptor.durableMatched())
                    .max(Comparator.comparingLong(peer -> peer.matched))
                    .ifPresent(peer -> transfer(peer.id, nowNanos));
        }
    }

    void rejectReads(long leader) {
        reads.rejectAll(outbox, leader);
    }

    private @Nullable PaxosRejection rejection() {
        PaxosSettings.Limits limits = settings.limits();
        if (transferTo != 0) {
            return PaxosRejection.TRANSFERRING;
        }
        boolean isFull = acceptor.log.last() - acceptor.chosenThrough() >= limits.windowSlots()
                || acceptor.log.slots() >= limits.logSlots()
                || acceptor.log.bytes() >= limits.logBytes();
        return isFull ? PaxosRejection.OVERLOADED : null;
    }

    private @Nullable PaxosRejection rejectionOf(Membership next) {
        if (!isServing() || acceptor.memberships.latestSlot() > acceptor.chosenThrough()) {
            return PaxosRejection.CHANGE_UNDER_WAY;
        }
        if (next.equals(membership) || next.problemAfter(membership).isPresent()) {
            return PaxosRejection.NOT_ADJACENT;
        }
        for (FollowerProgress peer : peers) {
            boolean isPromoted = next.isVoter(peer.id) && !membership.isVoter(peer.id);
            if (isPromoted && !isCaughtUp(peer)) {
                return PaxosRejection.NOT_CAUGHT_UP;
            }
        }
        return null;
    }

    /**
     * Returns whether a learner is within one window of the end of the log. It must also have acknowledged a slot: with
     * a log shorter than the window, even a learner that never started would otherwise qualify.
     */
    private boolean isCaughtUp(FollowerProgress peer) {
        return peer.countsTowardQuorum
                && peer.matched > 0
                && peer.matched + settings.limits().windowSlots() >= acceptor.log.last();
    }

    private void append(long tag, EntryKind kind, Payload payload) {
        long slot = acceptor.matched() + 1;
        acceptor.append(new LogEntry(slot, ballot, kind, payload));
        outbox.effect(new PaxosEffect.Proposed(tag, slot, ballot));
    }

    // Responses from followers.

    void voted(long from, PaxosMessage.Voted voted) {
        FollowerProgress peer = peer(from);
        if (peer == null || !voted.ballot().equals(ballot)) {
            return;
        }
        peer.isRecentlyActive = true;
        peer.countsTowardQuorum = voted.counts();
        peer.ackedRound = Math.max(peer.ackedRound, voted.round());
        peer.matched = Math.max(peer.matched, voted.through());
        peer.freeAcknowledged();
        switch (peer.state) {
            case SNAPSHOT -> {
                if (Math.max(peer.matched, voted.wanted() - 1) >= acceptor.log.compactedThrough()) {
                    peer.becomeProbe(Math.max(peer.matched + 1, voted.wanted()));
                }
            }
            case PROBE, REPLICATE -> {
                if (voted.wanted() == 0) {
                    peer.isPaused = false;
                    peer.becomeReplicate();
                } else if (peer.state == FollowerProgress.State.REPLICATE || peer.next != voted.wanted()) {
                    // A probe from that slot is not restarted: responses to earlier messages may still be arriving.
                    peer.becomeProbe(voted.wanted());
                }
            }
        }
    }

    /** Sends a snapshot part that the shell has read. Returns false if the recipient is not in SNAPSHOT. */
    boolean snapshotRead(long to, SnapshotPart part) {
        FollowerProgress peer = peer(to);
        if (peer == null || peer.state != FollowerProgress.State.SNAPSHOT) {
            return false;
        }
        boolean isOther = part.slot() != peer.snapshotSlot;
        if (part.offset() == (isOther ? 0 : peer.snapshotOffset)) {
            peer.snapshotSlot = part.slot();
            peer.snapshotOffset = part.offset();
            outbox.send(to, new PaxosMessage.Install(ballot, opening, part));
        }
        return true;
    }

    void stored(long from, PaxosMessage.Stored stored, long nowNanos) {
        FollowerProgress peer = peer(from);
        if (peer == null || !stored.ballot().equals(ballot)) {
            return;
        }
        peer.isRecentlyActive = true;
        boolean hasOffsetChanged = peer.state == FollowerProgress.State.SNAPSHOT
                && stored.slot() == peer.snapshotSlot
                && stored.end() != peer.snapshotOffset;
        if (hasOffsetChanged
                && (stored.end() > peer.snapshotOffset
                        || peer.tryRewindSnapshot(nowNanos, settings.heartbeatNanos()))) {
            peer.snapshotOffset = stored.end();
            readSnapshot(peer, nowNanos);
        }
    }

    // Timers.

    /**
     * Runs the timers that are due: quorum check, heartbeat and transfer timeout.
     *
     * @return false if no quorum has responded for an election timeout, so that the leader must step down
     */
    boolean tick(long nowNanos) {
        if (quorumCheckAtNanos - nowNanos <= 0) {
            if (!isQuorumActive()) {
                return false;
            }
            peers.forEach(peer -> peer.isRecentlyActive = false);
            quorumCheckAtNanos = nowNanos + settings.electionNanos();
        }
        if (heartbeatAtNanos - nowNanos <= 0) {
            heartbeat(nowNanos);
            for (FollowerProgress peer : peers) {
                peer.isPaused = false;
                if (peer.state == FollowerProgress.State.SNAPSHOT && peer.retryAtNanos - nowNanos <= 0) {
                    readSnapshot(peer, nowNanos);
                }
            }
        }
        if (transferTo != 0 && transferEndNanos - nowNanos <= 0) {
            outbox.effect(new PaxosEffect.TransferEnded(transferTo, /* isDone= */ false));
            transferTo = 0;
        }
        return true;
    }

    long nextTickNanos() {
        long next = earlier(heartbeatAtNanos, quorumCheckAtNanos);
        next = transferTo == 0 ? next : earlier(next, transferEndNanos);
        return isNoticeDue ? earlier(next, noticeAtNanos) : next;
    }

    /** Ends a step: advances the commit index, confirms reads, replicates entries and continues a transfer. */
    void finish(long nowNanos) {
        advanceChosen();
        confirmRounds();
        if (isServing() && reads.needsRound()) {
            beginRound(nowNanos);
            confirmRounds();
        }
        boolean isLate = isNoticeDue && noticeAtNanos - nowNanos <= 0;
        boolean isBehind = false;
        for (FollowerProgress peer : peers) {
            replicateTo(peer, nowNanos);
            if (peer.sentRound < round
                    || peer.needsCommitNotice
                    || (isLate && peer.sentChosenThrough < acceptor.chosenThrough())) {
                send(peer, List.of());
            }
            isBehind |= peer.sentChosenThrough < acceptor.chosenThrough();
        }
        batch = List.of();
        if (isBehind && (isLate || !isNoticeDue)) {
            noticeAtNanos = nowNanos + settings.noticeNanos();
        }
        isNoticeDue = isBehind;
        continueTransfer();
    }

    private void advanceChosen() {
        for (int i = 0; i < voters.length; i++) {
            FollowerProgress peer = voters[i];
            values[i] = peer == null ? acceptor.durableMatched() : peer.countsTowardQuorum ? peer.matched : 0;
        }
        long decided = membership.decided(values);
        // Votes in this ballot cannot choose a recovered entry before they choose the opening entry, because until then
        // the voters may not have adopted this leader's whole log.
        if (decided >= opening && decided > acceptor.chosenThrough()) {
            boolean changes = acceptor.memberships.latestSlot() > acceptor.chosenThrough();
            acceptor.learnChosen(decided);
            for (FollowerProgress peer : peers) {
                peer.chosen(decided);
            }
            if (changes && acceptor.memberships.latestSlot() <= decided) {
                notifyRemoved();
                rebuildProgress();
            }
        }
    }

    private void confirmRounds() {
        for (int i = 0; i < voters.length; i++) {
            FollowerProgress peer = voters[i];
            values[i] = peer == null ? round : peer.countsTowardQuorum ? peer.ackedRound : 0;
        }
        long decided = membership.decided(values);
        if (decided > confirmedRound) {
            confirmedRound = decided;
            if (round - decided < ROUNDS) {
                leaseEndNanos = roundBeganNanos[(int) (decided % ROUNDS)] + settings.leaseNanos();
                hasLease = !isReleased;
            }
        }
        if (isServing()) {
            reads.confirmed(confirmedRound, outbox);
        }
    }

    private void heartbeat(long nowNanos) {
        heartbeatAtNanos = nowNanos + settings.heartbeatNanos();
        beginRound(nowNanos);
    }

    private void beginRound(long nowNanos) {
        round++;
        roundBeganNanos[(int) (round % ROUNDS)] = nowNanos;
        if (isServing()) {
            reads.begin(round, acceptor.chosenThrough());
        }
    }

    /** Returns whether this leader's own removal is chosen, so that it must step down. */
    boolean isRemoved() {
        return isServing()
                && !membership.isVoter(self)
                && acceptor.memberships.latestSlot() <= acceptor.chosenThrough();
    }

    /** Requests that the voter with the highest match index campaign immediately. */
    void notifySuccessor() {
        peers.stream()
                .filter(peer -> membership.isVoter(peer.id))
                .max(Comparator.comparingLong(peer -> peer.matched))
                .ifPresent(peer -> outbox.send(peer.id, new PaxosMessage.TimeoutNow(ballot)));
    }

    private boolean isQuorumActive() {
        int active = membership.bit(self);
        for (FollowerProgress peer : peers) {
            active |= peer.isRecentlyActive ? membership.bit(peer.id) : 0;
        }
        return membership.decides(active);
    }

    private void continueTransfer() {
        FollowerProgress peer = transferTo == 0 || isStandNowSent ? null : peer(transferTo);
        if (peer != null && peer.matched == acceptor.log.last()) {
            // This message overrides the voters' leader stickiness however late it arrives, so no lease is safe.
            isReleased = true;
            hasLease = false;
            isStandNowSent = true;
            outbox.send(peer.id, new PaxosMessage.TimeoutNow(ballot));
        }
    }

    // Peers.

    private void rebuildProgress() {
        membership = acceptor.memberships.latest();
        // The lease was confirmed by a quorum of the previous membership.
        hasLease = false;
        Set<Long> ids = new TreeSet<>();
        for (Membership each : List.of(membership, acceptor.memberships.at(acceptor.chosenThrough()))) {
            ids.addAll(each.voters());
            ids.addAll(each.learners());
        }
        ids.remove(self);
        List<FollowerProgress> before = peers;
        peers = new ArrayList<>();
        for (long id : ids) {
            peers.add(before.stream()
                    .filter(peer -> peer.id == id)
                    .findAny()
                    .orElseGet(() -> new FollowerProgress(
                            id, acceptor.log.last() + 1, settings.limits().flights())));
        }
        voters = new FollowerProgress[membership.voterCount()];
        values = new long[voters.length];
        for (int i = 0; i < voters.length; i++) {
            voters[i] = peer(membership.voterAt(i));
        }
    }

    /** Sends removed members a last message, whose commit index covers their removal. */
    private void notifyRemoved() {
        for (FollowerProgress peer : peers) {
            if (!membership.contains(peer.id)) {
                send(peer, List.of());
            }
        }
    }

    private @Nullable FollowerProgress peer(long id) {
        for (FollowerProgress peer : peers) {
            if (peer.id == id) {
                return peer;
            }
        }
        return null;
    }

    private void replicateTo(FollowerProgress peer, long nowNanos) {
        switch (peer.state) {
            case SNAPSHOT -> {}
            case PROBE -> {
                if (!peer.isPaused && sendEntries(peer, nowNanos)) {
                    peer.isPaused = true;
                }
            }
            case REPLICATE -> {
                boolean canSend = true;
                while (canSend && peer.next <= acceptor.log.last() && peer.hasInflightCapacity()) {
                    canSend = sendEntries(peer, nowNanos);
                }
            }
        }
    }

    /** Sends one message of entries from the follower's next slot. Returns false if it needs a snapshot first. */
    private boolean sendEntries(FollowerProgress peer, long nowNanos) {
        if (peer.next <= acceptor.log.compactedThrough()) {
            peer.becomeSnapshot();
            readSnapshot(peer, nowNanos);
            return false;
        }
        if (batch.isEmpty() || batch.getFirst().slot() != peer.next) {
            batch = entriesFrom(peer.next);
        }
        List<LogEntry> entries = batch;
        send(peer, entries);
        if (!entries.isEmpty()) {
            peer.next += entries.size();
            peer.sent(peer.next - 1);
        }
        return true;
    }

    private List<LogEntry> entriesFrom(long slot) {
        List<LogEntry> entries = new ArrayList<>();
        int bytes = 0;
        for (long next = slot;
                next <= acceptor.log.last() && bytes < settings.limits().messageBytes();
                next++) {
            LogEntry entry = acceptor.log.entry(next);
            bytes += entry.weightBytes();
            entries.add(entry.at(ballot));
        }
        return List.copyOf(entries);
    }

    private void send(FollowerProgress peer, List<LogEntry> entries) {
        peer.sentRound = round;
        peer.sentChosenThrough = acceptor.chosenThrough();
        peer.needsCommitNotice = false;
        outbox.send(
                peer.id, new PaxosMessage.Accept(ballot, opening, acceptor.chosenThrough(), round, peer.next, entries));
    }

    private void readSnapshot(FollowerProgress peer, long nowNanos) {
        peer.retryAtNanos = nowNanos + settings.electionNanos();
        outbox.effect(new PaxosEffect.ReadSnapshot(
                peer.id,
                peer.snapshotSlot,
                peer.snapshotOffset,
                settings.limits().snapshotBytes()));
    }

    static long earlier(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos <= 0 ? oneNanos : otherNanos;
    }

    static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos <= 0 ? otherNanos : oneNanos;
    }
}
