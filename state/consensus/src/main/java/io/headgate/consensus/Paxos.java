package io.headgate.consensus;

import io.headgate.consensus.PaxosStatus.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Multi-Paxos state machine of one cluster member, which agrees with the others on a log. Sans-I/O; confined to one
 * owner. The same inputs, times and random numbers always produce the same effects.
 *
 * <h2>Replication</h2>
 *
 * Each slot of the log is decided by Paxos (L. Lamport, "Paxos Made Simple"; R. van Renesse and D. Altinbuken, "Paxos
 * Made Moderately Complex"). A candidate runs phase 1 once for all slots after its commit index. It adopts the reported
 * votes, fills gaps with no-ops, and appends a no-op of its own, the opening entry. From then on it is the leader and
 * runs only phase 2: it sends entries to all members, batched and pipelined, and an entry is chosen once a quorum has
 * voted for it.
 *
 * <p>Members vote in slot order without gaps, so one match index acknowledges all their votes in a ballot, and
 * acknowledgements are idempotent. The implementation follows the TLA+ specifications Paxos, MultiPaxos, Lease and
 * Reconfig in proof/specs/spec. The package documentation defines the terms.
 *
 * <h2>Durability before sending</h2>
 *
 * The state machine holds a message back until the promises and votes that it reports are durable, so the shell cannot
 * send it too early. There is one exception: a leader sends entries in parallel with persisting its own vote for them.
 * This is safe because only one incarnation of one member ever proposes in a ballot: a candidate's own promise is
 * durable before it sends a prepare request, so after a restart it campaigns in a higher ballot. The leader's vote,
 * like any other, counts only when it is durable.
 *
 * <h2>Leader election</h2>
 *
 * A voter that has recently received a message from a leader grants other members neither a promise nor a
 * {@link PaxosMessage.PreVote} (leader stickiness). A partitioned or removed member therefore cannot disrupt the
 * cluster when it returns. A leader steps down if no quorum has responded for {@link PaxosSettings#electionNanos}
 * (quorum check). Neither rule needs synchronized clocks.
 *
 * <h2>Commit notices</h2>
 *
 * Every accept message carries the commit index. If no further entries follow, a member whose clients are waiting for
 * an entry is notified in the step in which that entry is chosen, with one message for the whole step. The other
 * members are notified after {@link PaxosSettings#noticeNanos}, so that one message can cover many entries.
 *
 * <h2>Reads</h2>
 *
 * A read waits until a quorum has acknowledged a heartbeat round that started after the read arrived (ReadIndex). This
 * proves that no other leader was elected before its arrival. Reads that arrive during a round share the next one. With
 * {@link PaxosSettings#leaseReads}, a leader responds immediately while leader stickiness binds a quorum to it. That
 * assumes bounded clock drift: while one member's monotonic clock advances by a second, no other's advances by more
 * than a second plus {@link PaxosSettings#driftPpm} millionths. Because the process may pause between the response and
 * the actual read, the shell must check {@link #holdsLease} again after reading.
 *
 * <h2>Membership changes</h2>
 *
 * A membership is a log entry, and a member uses the last one in its log, chosen or not, as specified in
 * proof/specs/spec/Reconfig.tla. Changes happen one at a time: the leader rejects a change until the previous one and
 * its own opening entry are chosen.
 *
 * <h2>Storage faults</h2>
 *
 * A persisted entry that cannot be read is a {@link FaultyVote}. It is reported to candidates as faulty
 * ({@link Candidacy}), never as absent, and is repaired by the next leader's entries. Lost promises cannot be repaired;
 * see {@link RecoveredState#withAmnesia}.
 */
public final class Paxos {
    private final long self;
    private final PaxosSettings settings;
    private final RandomGenerator random;
    private final Outbox outbox = new Outbox();
    private final Acceptor acceptor;
    private final LogCatchUp catchUp;

    private Role role = Role.FOLLOWER;

    /** The id of the leader of {@link Acceptor#following}, possibly this member; 0 if no leader is known. */
    private long leader;

    /** The highest ballot round seen, promised or not. Never decreases. */
    private long highestRound;

    /** All slots through this one have been emitted as chosen or are in the checkpoint. Never decreases. */
    private long emittedThrough;

    // Voter state.

    /**
     * The end of leader stickiness. Until then the voter promises only to the target of a leadership transfer from a
     * ballot at or above {@link #stickyBallot}.
     */
    private long stickyUntilNanos;

    private Ballot stickyBallot;

    /** The time at which this member campaigns unless a leader contacts it, and the randomized election timeout. */
    private long electionDeadlineNanos;

    private long randomizedTimeoutNanos;

    // Follower state: the next acknowledgement to the leader, and the last one sent.
    private boolean isAckDue;
    private long resendFrom;
    private long round;
    private long ackedRound;
    private long ackedThrough;

    // Pre-candidate and candidate state.
    private Ballot campaignBallot = Ballot.NONE;
    private final SortedSet<Long> preVotes = new TreeSet<>();
    private @Nullable Candidacy candidacy;
    private long resendAtNanos;

    // Leader state.
    private @Nullable Leadership leadership;

    /** The target of a transfer that was pending when this member stepped down, until a leader is known; else 0. */
    private long transferTarget;

    private long lastNanos;

    /**
     * Creates a member from its durable state.
     *
     * @param self the member's id, 1 or more
     * @param random randomizes election timeouts; must produce a different sequence on each member
     * @param nowNanos monotonic nanoseconds
     */
    public Paxos(long self, PaxosSettings settings, RecoveredState recovered, RandomGenerator random, long nowNanos) {
        if (self < 1) {
            throw new IllegalArgumentException("self: " + self + " (expected: 1 or more)");
        }
        this.self = self;
        this.settings = settings;
        this.random = random;
        acceptor = new Acceptor(recovered, settings.limits(), outbox);
        catchUp = new LogCatchUp(self, settings, acceptor, outbox);
        emittedThrough = recovered.compactedThrough();
        lastNanos = nowNanos;
        // A leader's lease may depend on an acknowledgement that this member sent just before it restarted.
        stickyBallot = acceptor.promised();
        stickyUntilNanos = nowNanos + (settings.leaseReads() ? settings.electionNanos() : 0);
        randomizedTimeoutNanos = randomElectionTimeout();
        // An early campaign is not disruptive, because voters that have a leader deny the pre-vote.
        electionDeadlineNanos = Leadership.later(stickyUntilNanos, nowNanos + settings.startNanos())
                + random.nextLong(settings.startNanos());
    }

    /**
     * Processes the inputs since the last step and emits the resulting effects. The inputs of one step are batched:
     * proposals become one {@link PaxosEffect.Persist} and one message to each member, as far as the limits allow.
     *
     * @param inputs in the order in which they occurred
     * @param nowNanos monotonic nanoseconds, not earlier than in the previous call
     * @param effects receives the effects in execution order, before this method returns
     */
    public void step(List<? extends PaxosInput> inputs, long nowNanos, Consumer<? super PaxosEffect> effects) {
        lastNanos = nowNanos;
        for (PaxosInput input : inputs) {
            handleInput(input, nowNanos);
        }
        tick(nowNanos);
        finish(nowNanos);
        outbox.drainTo(effects, acceptor.hardState());
        checkInvariants();
    }

    /**
     * Returns the deadline for the next step, with {@link PaxosInput.Tick} if there is no other input. The deadline has
     * already passed if work remains.
     */
    public long nextTickNanos() {
        if (emittedThrough < acceptor.chosenThrough()) {
            return lastNanos;
        }
        if (leadership != null) {
            return leadership.nextTickNanos();
        }
        long next = mayCampaign() ? electionDeadlineNanos : lastNanos + settings.electionNanos();
        if (role != Role.FOLLOWER) {
            return Leadership.earlier(next, resendAtNanos);
        }
        return catchUp.nextTickNanos(next);
    }

    /** Returns whether this member is a leader with a valid lease. Must be checked again after a lease read. */
    public boolean holdsLease(long nowNanos) {
        return leadership != null && leadership.isServing() && leadership.holdsLease(nowNanos);
    }

    /** Returns the member's current role, leader and log positions. */
    public PaxosStatus status() {
        return new PaxosStatus(
                self,
                role,
                leader,
                acceptor.following(),
                leadership != null && leadership.isServing(),
                acceptor.hardState(),
                acceptor.chosenThrough(),
                acceptor.log.last(),
                acceptor.log.compactedThrough(),
                acceptor.log.firstFaulty(),
                acceptor.hasAmnesia(),
                acceptor.memberships.latest());
    }

    private void handleInput(PaxosInput input, long nowNanos) {
        switch (input) {
            case PaxosInput.Tick _ -> {}
            case PaxosInput.Received(var from, var message) -> receive(from, message, nowNanos);
            case PaxosInput.Propose(var tag, var commands, var origin) -> {
                if (leadership != null) {
                    leadership.propose(tag, commands, origin);
                } else {
                    rejectAsNotLeader(tag);
                }
            }
            case PaxosInput.Read(var tag, var origin) -> {
                if (leadership != null) {
                    leadership.read(tag, origin, nowNanos);
                } else {
                    rejectAsNotLeader(tag);
                }
            }
            case PaxosInput.ChangeMembership(var tag, var next) -> {
                if (leadership != null) {
                    leadership.changeMembership(tag, next);
                } else {
                    rejectAsNotLeader(tag);
                }
            }
            case PaxosInput.TransferLeadership(var to) -> {
                if (leadership != null) {
                    leadership.transfer(to, nowNanos);
                } else {
                    outbox.effect(new PaxosEffect.TransferEnded(to, /* isDone= */ false));
                }
            }
            case PaxosInput.StepAside() -> {
                if (leadership != null) {
                    leadership.stepAside(nowNanos);
                }
            }
            case PaxosInput.RolledBack() -> {
                acceptor.recordAmnesia();
                becomeLeaderless(nowNanos);
            }
            case PaxosInput.Persisted(var sequence) -> {
                outbox.persisted(sequence);
                acceptor.advanceDurableMatched();
            }
            case PaxosInput.Compacted(var through) -> compacted(through);
            case PaxosInput.Checkpointed(var through) -> acceptor.log.checkpointed(through);
            case PaxosInput.Evicted(var through) -> evicted(through);
            case PaxosInput.SnapshotRead(var to, var part) -> {
                if (leadership == null || !leadership.snapshotRead(to, part)) {
                    outbox.send(to, new PaxosMessage.Part(acceptor.promised(), part));
                }
            }
            case PaxosInput.PartStored(var slot, var end) -> partStored(slot, end);
        }
    }

    private void rejectAsNotLeader(long tag) {
        outbox.effect(new PaxosEffect.Refused(tag, PaxosRejection.NOT_LEADER, leader));
    }

    private void compacted(long through) {
        if (through > emittedThrough) {
            throw new IllegalArgumentException("compacted: " + through + " (expected: up to " + emittedThrough + ")");
        }
        if (through > acceptor.log.compactedThrough()) {
            acceptor.compact(through);
        }
    }

    private void evicted(long through) {
        if (through > emittedThrough) {
            throw new IllegalArgumentException("evicted: " + through + " (expected: up to " + emittedThrough + ")");
        }
        acceptor.log.evict(through);
    }

    private void receive(long from, PaxosMessage message, long nowNanos) {
        highestRound = Math.max(highestRound, message.ballot().round());
        switch (message) {
            case PaxosMessage.PreVote preVote -> preVote(from, preVote, nowNanos);
            case PaxosMessage.PreVoteResponse answer -> preVoteAnswer(from, answer, nowNanos);
            case PaxosMessage.Prepare prepare -> prepare(from, prepare, nowNanos);
            case PaxosMessage.Promise promise -> promise(from, promise, nowNanos);
            case PaxosMessage.Reject reject -> rejected(reject, nowNanos);
            case PaxosMessage.Accept accept -> accept(from, accept, nowNanos);
            case PaxosMessage.Voted voted -> {
                if (leadership != null) {
                    leadership.voted(from, voted);
                }
            }
            case PaxosMessage.Fetch fetch -> catchUp.handleFetch(from, fetch);
            case PaxosMessage.Learn learn -> learn(from, learn);
            case PaxosMessage.Part part -> receivePart(from, part.part(), nowNanos);
            case PaxosMessage.TimeoutNow standNow -> standNow(standNow, nowNanos);
            case PaxosMessage.Install install -> install(from, install, nowNanos);
            case PaxosMessage.Stored stored -> {
                if (leadership != null) {
                    leadership.stored(from, stored, nowNanos);
                }
            }
        }
    }

    // Voter.

    private boolean isStickyToLeader(Ballot released, long nowNanos) {
        boolean isReleased = !released.equals(Ballot.NONE) && !stickyBallot.isAbove(released);
        return !isReleased && (leadership != null || stickyUntilNanos - nowNanos > 0);
    }

    private void preVote(long from, PaxosMessage.PreVote asked, long nowNanos) {
        boolean isGranted = !acceptor.hasAmnesia()
                && asked.ballot().isAbove(acceptor.promised())
                && asked.from() > acceptor.log.compactedThrough()
                && !isStickyToLeader(Ballot.NONE, nowNanos);
        outbox.sendAfter(
                acceptor.promiseSequence(),
                from,
                new PaxosMessage.PreVoteResponse(
                        asked.ballot(), isGranted, acceptor.promised(), acceptor.chosenThrough()));
    }

    private void prepare(long from, PaxosMessage.Prepare asked, long nowNanos) {
        Ballot ballot = asked.ballot();
        boolean isTooFarBehind = asked.from() <= acceptor.log.compactedThrough();
        if (acceptor.hasAmnesia() || isTooFarBehind || ballot.equals(acceptor.following())) {
            return;
        }
        if (acceptor.promised().isAbove(ballot)) {
            reject(from, ballot);
            return;
        }
        if (ballot.isAbove(acceptor.promised())) {
            if (isStickyToLeader(asked.released(), nowNanos)) {
                return;
            }
            acceptor.promise(ballot);
            becomeLeaderless(nowNanos);
        }
        outbox.sendAfter(outbox.sequence(), from, buildPromise(ballot, asked.from()));
    }

    /** Builds a promise with as many votes, from a slot on, as fit in one message. */
    private PaxosMessage.Promise buildPromise(Ballot ballot, long from) {
        List<Vote> votes = new ArrayList<>();
        int bytes = 0;
        long slot = from;
        for (; slot <= acceptor.log.last() && bytes < settings.limits().messageBytes(); slot++) {
            Vote vote = acceptor.log.get(slot);
            if (vote != null) {
                votes.add(vote);
                bytes += vote instanceof LogEntry entry ? entry.weightBytes() : LogEntry.OVERHEAD_BYTES;
            }
        }
        return new PaxosMessage.Promise(
                ballot,
                from,
                slot,
                acceptor.log.last(),
                acceptor.logBallot(),
                acceptor.opening(),
                acceptor.chosenThrough(),
                votes);
    }

    private void reject(long from, Ballot ballot) {
        outbox.sendAfter(acceptor.promiseSequence(), from, new PaxosMessage.Reject(ballot, acceptor.promised()));
    }

    // Follower.

    /** Follows the sender and resets the election timer. If its ballot is stale, rejects it and returns false. */
    private boolean recognizeLeader(long from, Ballot ballot, long opening, long nowNanos) {
        if (acceptor.promised().isAbove(ballot)) {
            reject(from, ballot);
            return false;
        }
        if (!ballot.equals(acceptor.following())) {
            becomeFollower();
            acceptor.follow(ballot, opening);
            round = 0;
            ackedRound = 0;
            ackedThrough = 0;
            resendFrom = 0;
        }
        if (role != Role.FOLLOWER) {
            becomeFollower();
        }
        setLeader(from);
        stickyBallot = ballot;
        stickyUntilNanos = nowNanos + settings.electionNanos();
        electionDeadlineNanos = nowNanos + randomizedTimeoutNanos;
        return true;
    }

    private void accept(long from, PaxosMessage.Accept accept, long nowNanos) {
        if (!recognizeLeader(from, accept.ballot(), accept.opening(), nowNanos)) {
            return;
        }
        long before = acceptor.matched();
        resendFrom = acceptor.accept(accept.first(), accept.entries());
        acceptor.learnChosen(accept.chosenThrough());
        catchUp.onLeaderCommit(accept.chosenThrough(), /* isAdvancing= */ acceptor.matched() > before, nowNanos);
        // New votes are acknowledged when they are durable, and any other message immediately.
        isAckDue |= acceptor.matched() == before;
        round = Math.max(round, accept.round());
    }

    private void acknowledge() {
        boolean isDue = isAckDue || round > ackedRound || acceptor.durableMatched() > ackedThrough;
        if (leader == 0 || leader == self || !isDue || acceptor.promiseSequence() > outbox.durable()) {
            return;
        }
        isAckDue = false;
        ackedRound = round;
        ackedThrough = acceptor.durableMatched();
        outbox.send(
                leader,
                new PaxosMessage.Voted(acceptor.following(), ackedThrough, resendFrom, round, !acceptor.hasAmnesia()));
        resendFrom = 0;
    }

    private void install(long from, PaxosMessage.Install install, long nowNanos) {
        if (!recognizeLeader(from, install.ballot(), install.opening(), nowNanos)) {
            return;
        }
        if (install.part().slot() <= emittedThrough) {
            isAckDue = true;
        } else {
            receivePart(from, install.part(), nowNanos);
        }
    }

    private void receivePart(long from, SnapshotPart part, long nowNanos) {
        if (part.slot() > emittedThrough && role != Role.LEADER && role != Role.CANDIDATE) {
            catchUp.receivePart(from, part, leader, nowNanos);
        }
    }

    private void partStored(long slot, long end) {
        SnapshotPart last = catchUp.stored(slot, end, leader, lastNanos);
        if (last != null && slot > emittedThrough) {
            acceptor.install(slot, last.membership());
            emittedThrough = slot;
        }
    }

    // Catch-up: learning chosen entries from any member.

    private void learn(long from, PaxosMessage.Learn learn) {
        if (role == Role.LEADER || role == Role.CANDIDATE) {
            return;
        }
        long before = acceptor.chosenThrough();
        Ballot followed = acceptor.following();
        acceptor.learn(learn.entries());
        if (!acceptor.following().equals(followed)) {
            // The entries show that the followed leader has been deposed.
            setLeader(0);
        }
        if (role == Role.PRE_CANDIDATE && !campaignBallot.isAbove(acceptor.promised())) {
            // Learning raised the promise, so the campaign's ballot is stale. The next campaign uses a higher one.
            becomeFollower();
        }
        if (acceptor.chosenThrough() > before && acceptor.chosenThrough() < learn.chosenThrough()) {
            catchUp.fetchFrom(from);
        }
    }

    // Candidate.

    private boolean mayCampaign() {
        return !acceptor.hasAmnesia() && acceptor.memberships.latest().isVoter(self);
    }

    private void standNow(PaxosMessage.TimeoutNow request, long nowNanos) {
        if (role == Role.FOLLOWER && request.ballot().equals(acceptor.following()) && leader != 0 && mayCampaign()) {
            resetCampaign(nowNanos);
            becomeCandidate(request.ballot(), nowNanos);
        }
    }

    private void startPreVote(long nowNanos) {
        resetCampaign(nowNanos);
        role = Role.PRE_CANDIDATE;
        preVotes.clear();
        if (!recordPreVote(self, nowNanos)) {
            sendPreVotes(nowNanos);
        }
    }

    private void resetCampaign(long nowNanos) {
        becomeFollower();
        catchUp.abortSnapshot();
        setLeader(0);
        randomizedTimeoutNanos = randomElectionTimeout();
        electionDeadlineNanos = nowNanos + randomizedTimeoutNanos;
        highestRound = Math.max(highestRound, acceptor.promised().round());
        campaignBallot = new Ballot(highestRound + 1, self);
    }

    private void sendPreVotes(long nowNanos) {
        resendAtNanos = nowNanos + settings.heartbeatNanos();
        for (long voter : acceptor.memberships.latest().voters()) {
            if (!preVotes.contains(voter)) {
                outbox.send(voter, new PaxosMessage.PreVote(campaignBallot, acceptor.chosenThrough() + 1));
            }
        }
    }

    private void preVoteAnswer(long from, PaxosMessage.PreVoteResponse answer, long nowNanos) {
        highestRound = Math.max(highestRound, answer.promised().round());
        if (leader == 0 && role != Role.CANDIDATE && answer.chosenThrough() > acceptor.chosenThrough()) {
            catchUp.fetchFrom(from);
        }
        if (role == Role.PRE_CANDIDATE && answer.isGranted() && answer.ballot().equals(campaignBallot)) {
            recordPreVote(from, nowNanos);
        }
    }

    /** Records a granted pre-vote. If that completes a quorum, starts phase 1 and returns true. */
    private boolean recordPreVote(long voter, long nowNanos) {
        preVotes.add(voter);
        Membership membership = acceptor.memberships.latest();
        int mask = 0;
        for (long each : preVotes) {
            mask |= membership.bit(each);
        }
        boolean isEnough = membership.elects(mask);
        if (isEnough) {
            becomeCandidate(Ballot.NONE, nowNanos);
        }
        return isEnough;
    }

    private void becomeCandidate(Ballot released, long nowNanos) {
        role = Role.CANDIDATE;
        acceptor.promise(campaignBallot);
        candidacy = new Candidacy(
                campaignBallot,
                acceptor.chosenThrough() + 1,
                released,
                acceptor.memberships.at(acceptor.chosenThrough()));
        sendPrepares(candidacy, nowNanos);
    }

    private void sendPrepares(Candidacy candidate, long nowNanos) {
        resendAtNanos = nowNanos + settings.heartbeatNanos();
        for (long voter : candidate.recipients()) {
            sendPrepare(candidate, voter);
        }
    }

    private void sendPrepare(Candidacy candidate, long voter) {
        PaxosMessage.Prepare nextPrepare = candidate.nextPrepare(voter);
        if (nextPrepare != null && voter != self) {
            outbox.sendAfter(acceptor.promiseSequence(), voter, nextPrepare);
        }
    }

    private void promise(long from, PaxosMessage.Promise promise, long nowNanos) {
        Candidacy candidate = candidacy;
        if (candidate == null || !promise.ballot().equals(candidate.ballot())) {
            return;
        }
        SortedSet<Long> asked = candidate.recipients();
        if (candidate.add(from, promise)) {
            sendPrepare(candidate, from);
            if (!candidate.recipients().equals(asked)) {
                sendPrepares(candidate, nowNanos);
            }
        }
    }

    /** Counts the candidate's own promise like any other, once it is durable. */
    private void addOwnPromise(Candidacy candidate) {
        PaxosMessage.Prepare nextPrepare = candidate.nextPrepare(self);
        while (nextPrepare != null && acceptor.promiseSequence() <= outbox.durable()) {
            candidate.add(self, buildPromise(candidate.ballot(), nextPrepare.from()));
            nextPrepare = candidate.nextPrepare(self);
        }
    }

    private void rejected(PaxosMessage.Reject reject, long nowNanos) {
        highestRound = Math.max(highestRound, reject.promised().round());
        boolean isMine = reject.ballot().member() == self && reject.ballot().equals(acceptor.promised());
        if (isMine && reject.promised().isAbove(reject.ballot()) && (leadership != null || candidacy != null)) {
            becomeLeaderless(nowNanos);
        }
    }

    // Leader.

    private void becomeLeader(Candidacy won, long nowNanos) {
        List<LogEntry> entries = won.recoveredEntries();
        long opening = acceptor.chosenThrough() + entries.size() + 1;
        entries.add(LogEntry.noop(opening, won.ballot()));
        acceptor.lead(entries);
        candidacy = null;
        role = Role.LEADER;
        leadership = new Leadership(self, settings, acceptor, outbox, nowNanos);
        setLeader(self);
        stickyBallot = won.ballot();
    }

    // All roles.

    private void tick(long nowNanos) {
        if (leadership != null) {
            if (!leadership.tick(nowNanos)) {
                becomeLeaderless(nowNanos);
            }
        } else if (mayCampaign() && electionDeadlineNanos - nowNanos <= 0) {
            startPreVote(nowNanos);
        } else if (role != Role.FOLLOWER && resendAtNanos - nowNanos <= 0) {
            if (candidacy != null) {
                sendPrepares(candidacy, nowNanos);
            } else {
                sendPreVotes(nowNanos);
            }
        }
    }

    private void finish(long nowNanos) {
        if (role == Role.FOLLOWER) {
            catchUp.fetchIfBehind(nowNanos);
        }
        if (candidacy != null) {
            addOwnPromise(candidacy);
            if (candidacy.isWon()) {
                becomeLeader(candidacy, nowNanos);
            }
        }
        if (leadership != null) {
            leadership.finish(nowNanos);
            if (leadership.isRemoved()) {
                leadership.notifySuccessor();
                becomeLeaderless(nowNanos);
            }
        } else {
            acknowledge();
        }
        emitChosen();
    }

    private void emitChosen() {
        long through = Math.min(
                acceptor.chosenThrough(), emittedThrough + settings.limits().chosenPerStep());
        while (emittedThrough < through) {
            outbox.effect(new PaxosEffect.Chosen(acceptor.log.entry(++emittedThrough)));
        }
    }

    private void becomeLeaderless(long nowNanos) {
        becomeFollower();
        setLeader(0);
        electionDeadlineNanos = nowNanos + randomizedTimeoutNanos;
    }

    private void becomeFollower() {
        role = Role.FOLLOWER;
        candidacy = null;
        if (leadership != null) {
            transferTarget = leadership.transferTo();
            leadership.rejectReads(0);
            leadership = null;
        }
    }

    private void setLeader(long newLeader) {
        if (leader == newLeader) {
            return;
        }
        leader = newLeader;
        outbox.effect(new PaxosEffect.LeadershipChanged(leader, acceptor.following()));
        if (transferTarget != 0 && leader != 0) {
            outbox.effect(new PaxosEffect.TransferEnded(transferTarget, leader == transferTarget));
            transferTarget = 0;
        }
    }

    private long randomElectionTimeout() {
        return settings.electionNanos() + random.nextLong(settings.electionNanos());
    }

    private void checkInvariants() {
        acceptor.checkInvariants();
        boolean isConsistent = switch (role) {
            case FOLLOWER, PRE_CANDIDATE -> candidacy == null && leadership == null;
            case CANDIDATE -> candidacy != null && acceptor.promised().equals(candidacy.ballot());
            case LEADER ->
                leadership != null && leader == self && acceptor.promised().equals(acceptor.following());
        };
        if (!isConsistent
                || emittedThrough > acceptor.chosenThrough()
                || emittedThrough < acceptor.log.compactedThrough()) {
            throw new IllegalStateException(status() + ", handed out through " + emittedThrough);
        }
    }
}
