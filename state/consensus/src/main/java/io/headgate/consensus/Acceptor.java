package io.headgate.consensus;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The Paxos acceptor: holds a member's promise and its votes. Confined to its {@link Paxos} state machine.
 *
 * <p>The acceptor votes for a leader's entries in slot order and without gaps, so one number, the match index,
 * describes all its votes in a ballot. The votes start after the chosen prefix, which needs no further votes. A vote of
 * a lower ballot stays in the log until the leader's entry for that slot arrives, because a later candidate may need it
 * to recover a chosen entry.
 *
 * <p>Once the acceptor has voted for the leader's opening entry, it holds everything that the leader recovered in phase
 * 1. It has then adopted the leader's log, and records that in {@link HardState#logBallot}. Lower-ballot votes in later
 * slots are dead and are dropped. Until then the log keeps its previous log ballot, although individual votes are
 * newer.
 */
final class Acceptor {
    private record Milestone(long sequence, long matched) {}

    private final PaxosSettings.Limits limits;
    private final Outbox outbox;

    /** See {@link HardState#hasAmnesia}. Never becomes false again. */
    private boolean hasAmnesia;

    final VoteLog log;
    final MembershipHistory memberships;

    /** The highest promised ballot. The acceptor votes in no lower ballot. Never decreases. */
    private Ballot promised;

    /** The {@link Outbox} sequence number of the write that makes {@link #promised} durable. */
    private long promiseSequence;

    /** See {@link HardState#logBallot}. Never decreases. */
    private Ballot logBallot;

    /** The slot of the opening entry of {@link #logBallot}. */
    private long opening;

    /** The commit index. Never decreases, and is at most {@link VoteLog#intactThrough}. */
    private long chosenThrough;

    /** The followed leader's ballot, to which {@link #matched} refers, and the slot of its opening entry. */
    private Ballot following = Ballot.NONE;

    private long followingOpening;

    /** The match index: the log equals the followed leader's through this slot. Never decreases within a ballot. */
    private long matched;

    /** The highest value of {@link #matched} that is durable. */
    private long durableMatched;

    /** The values that {@link #durableMatched} takes as pending writes complete, oldest first. */
    private final Deque<Milestone> milestones = new ArrayDeque<>();

    Acceptor(RecoveredState recovered, PaxosSettings.Limits limits, Outbox outbox) {
        this.limits = limits;
        this.outbox = outbox;
        HardState state = recovered.hardState();
        hasAmnesia = state.hasAmnesia();
        promised = state.promised();
        logBallot = state.logBallot();
        opening = state.opening();
        log = new VoteLog(recovered.logStart());
        log.retain(recovered.retained());
        memberships = new MembershipHistory(recovered.membership());
        if (!hasAmnesia) {
            recovered.votes().stream()
                    .filter(vote -> vote.slot() > recovered.compactedThrough())
                    .forEach(this::recover);
        }
        chosenThrough = Math.max(recovered.compactedThrough(), Math.min(state.chosenThrough(), log.intactThrough()));
    }

    private void recover(Vote vote) {
        boolean isDead = vote.slot() >= opening && logBallot.isAbove(vote.ballot());
        if (isDead) {
            return;
        }
        log.set(vote);
        // A vote implies a promise of its ballot.
        promised = vote.ballot().isAbove(promised) ? vote.ballot() : promised;
        if (vote instanceof LogEntry entry) {
            memberships.set(entry);
        }
    }

    boolean hasAmnesia() {
        return hasAmnesia;
    }

    /** Records that promises and votes are missing. Those that remain are genuine, but no longer count. */
    void recordAmnesia() {
        hasAmnesia = true;
        outbox.persistHardState();
    }

    Ballot promised() {
        return promised;
    }

    long promiseSequence() {
        return promiseSequence;
    }

    Ballot logBallot() {
        return logBallot;
    }

    long opening() {
        return opening;
    }

    long chosenThrough() {
        return chosenThrough;
    }

    Ballot following() {
        return following;
    }

    long matched() {
        return matched;
    }

    long durableMatched() {
        return durableMatched;
    }

    HardState hardState() {
        return new HardState(promised, logBallot, opening, chosenThrough, hasAmnesia);
    }

    /** Promises a higher ballot. */
    void promise(Ballot ballot) {
        if (!ballot.isAbove(promised)) {
            throw new IllegalStateException("promise " + ballot + " (expected: above " + promised + ")");
        }
        promised = ballot;
        outbox.persistHardState();
        promiseSequence = outbox.sequence();
    }

    /** Starts to follow the leader of a ballot, which must not be below the promised one. */
    void follow(Ballot ballot, long leaderOpening) {
        if (ballot.equals(following)) {
            return;
        }
        if (ballot.isAbove(promised)) {
            promise(ballot);
        }
        following = ballot;
        followingOpening = leaderOpening;
        durableMatched = 0;
        milestones.clear();
        // If the log was adopted from this leader before a restart, its whole intact prefix matches.
        matched(ballot.equals(logBallot) ? log.intactThrough() : chosenThrough);
    }

    /**
     * Votes for a leader's entries.
     *
     * @return the slot from which the leader must resend if these entries would leave a gap, otherwise 0
     */
    long accept(long first, List<LogEntry> entries) {
        if (first > matched + 1) {
            return matched + 1;
        }
        long through = matched;
        for (LogEntry entry : entries) {
            if (entry.slot() > through) {
                if (isFullFor(entry)) {
                    break;
                }
                put(entry);
                through = entry.slot();
            }
        }
        matched(through);
        return 0;
    }

    /** Votes, as the leader of the promised ballot, for the recovered entries and the opening entry after them. */
    void lead(List<LogEntry> entries) {
        follow(promised, entries.getLast().slot());
        entries.forEach(this::append);
    }

    /** Votes, as a leader, for its next entry. */
    void append(LogEntry entry) {
        if (entry.slot() != matched + 1) {
            throw new IllegalStateException("append " + entry + " (expected: slot " + (matched + 1) + ")");
        }
        put(entry);
        matched(entry.slot());
    }

    /** Advances the commit index to the leader's, but not beyond the match index. */
    void learnChosen(long through) {
        chosenThrough = Math.max(chosenThrough, Math.min(through, matched));
    }

    /** Stores chosen entries from another member, as far as they extend the chosen prefix without a gap. */
    void learn(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.slot() == chosenThrough + 1 && !isFullFor(entry)) {
                learn(entry);
            }
        }
    }

    /**
     * Stores one chosen entry. Its ballot is at or above the ballot in which it was chosen. So if it is not above the
     * followed ballot, the followed leader has the same entry; otherwise that leader has been deposed. By the same
     * argument, a stored vote with at least the entry's ballot is for the same entry.
     */
    private void learn(LogEntry entry) {
        if (entry.ballot().isAbove(following)) {
            following = Ballot.NONE;
            matched(chosenThrough);
        }
        if (entry.slot() > matched) {
            boolean isStored = log.get(entry.slot()) instanceof LogEntry held
                    && !entry.ballot().isAbove(held.ballot());
            if (!isStored) {
                // Voting for a chosen entry is always safe, but the vote implies a promise of its ballot.
                if (entry.ballot().isAbove(promised)) {
                    promise(entry.ballot());
                }
                put(entry);
            }
            matched(entry.slot());
        }
        chosenThrough = entry.slot();
    }

    /** Advances {@link #durableMatched} over the writes that have become durable. */
    void advanceDurableMatched() {
        while (!milestones.isEmpty() && milestones.getFirst().sequence <= outbox.durable()) {
            durableMatched = milestones.removeFirst().matched;
        }
    }

    /** Replaces the log through a slot with a snapshot from another member. */
    void install(long slot, Membership membership) {
        outbox.install(slot, membership, hardState());
        log.compact(slot);
        memberships.compact(slot, membership);
        chosenThrough = Math.max(chosenThrough, slot);
        matched(Math.max(matched, slot));
    }

    /** Discards the entries through a slot. */
    void compact(long through) {
        memberships.compact(through, memberships.at(through));
        log.compact(through);
    }

    /** Returns whether the log's limits exclude an entry. One that overwrites a slot or fills a gap always fits. */
    private boolean isFullFor(LogEntry entry) {
        return entry.slot() > log.last() && (log.slots() >= limits.logSlots() || log.bytes() >= limits.logBytes());
    }

    private void put(LogEntry entry) {
        if (entry.slot() <= chosenThrough) {
            throw new IllegalStateException(
                    "vote for " + entry + " (expected: a slot after " + chosenThrough + ", up to which all is chosen)");
        }
        log.set(entry);
        memberships.set(entry);
        outbox.persist(entry);
    }

    private void matched(long through) {
        matched = through;
        if (matched >= followingOpening && following.isAbove(logBallot)) {
            logBallot = following;
            opening = followingOpening;
            log.dropDead(matched + 1, following);
            memberships.dropAfter(log.last());
            outbox.persistHardState();
        }
        Milestone newest = milestones.peekLast();
        if (newest != null && newest.sequence == outbox.sequence()) {
            milestones.removeLast();
        }
        milestones.addLast(new Milestone(outbox.sequence(), matched));
        advanceDurableMatched();
    }

    /** Throws if an invariant is violated. */
    void checkInvariants() {
        if (logBallot.isAbove(promised)
                || following.isAbove(promised)
                || chosenThrough > log.intactThrough()
                || chosenThrough < log.compactedThrough()
                || durableMatched > matched
                || matched > log.intactThrough()) {
            throw new IllegalStateException("promised " + promised + ", log ballot " + logBallot + ", following "
                    + following + ", compacted through " + log.compactedThrough() + ", chosen through " + chosenThrough
                    + ", intact through " + log.intactThrough() + ", matched " + matched + ", of it durable "
                    + durableMatched);
        }
    }
}
