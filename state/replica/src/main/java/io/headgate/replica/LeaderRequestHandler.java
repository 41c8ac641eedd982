package io.headgate.replica;

import io.headgate.consensus.EntryKind;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.MembershipEntry;
import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.PaxosRejection;
import io.headgate.consensus.Payload;
import io.headgate.consensus.QuorumSystem;
import io.headgate.replica.protocol.DirectoryCodec;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.ChangeRefused;
import io.headgate.store.Command;
import io.headgate.store.LeaseClock;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Refusal;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that only the leader can serve: read indexes, lease operations, membership changes and
 * leadership transfers. It never relies on local state alone: a read or lease request waits until a quorum has
 * confirmed, after the request arrived, that this member leads.
 *
 * <p>If this member loses leadership, it drops pending requests without a response. Their senders retry them with the
 * next leader.
 *
 * <p>Confined to the replica's thread.
 */
final class LeaderRequestHandler {
    /** The number of mutating requests whose ids and responses are kept to deduplicate retries. */
    private static final int MAX_REMEMBERED = 1_024;

    /** The limit on deferred membership changes, well above the number that operators request concurrently. */
    private static final int MAX_DEFERRED_CHANGES = 100;

    /** Spreads a mass expiry of leases over time, because each lease may delete many keys. */
    private static final int MAX_EXPIRED_AT_ONCE = 500;

    private final RequestTags tags;
    private final Consumer<PaxosInput> consensus;
    private final Consumer<MemberDirectoryEntry> directory;
    private final LongPredicate canVote;
    private LeaseClock leases = new LeaseClock();

    /** The requests that wait for a quorum to confirm this member's leadership, by tag. */
    private final Map<Long, Confirmed> reads = new HashMap<>();

    /** The membership changes that wait for Paxos to assign a slot, by tag. */
    private final Map<Long, Change> changes = new HashMap<>();

    /** The membership changes that wait to be chosen, by slot. */
    private final TreeMap<Long, Change> proposed = new TreeMap<>();

    /** The membership changes that wait for one in progress, which an earlier leader may have proposed. */
    private final List<DeferredChange> deferred = new ArrayList<>();

    /** The requests that wait for a directory entry to be applied. */
    private final Map<MemberDirectoryEntry, Consumer<ResponseBody>> announced = new LinkedHashMap<>();

    private final Map<RequestId, CachedResponse> remembered = new LinkedHashMap<>();
    private @Nullable Consumer<ResponseBody> transfer;
    private long transferTo;

    /** Identifies a request by its sender and the sender's request id. */
    record RequestId(long from, long id) {}

    private record Confirmed(RequestBody request, Consumer<ResponseBody> responder) {}

    private record DeferredChange(MembershipChange requested, Consumer<ResponseBody> responder) {}

    /**
     * A proposed membership change.
     *
     * @param requested the client's request; null for an automatic promotion
     */
    private record Change(
            @Nullable MembershipChange requested, MembershipEntry next, Consumer<ResponseBody> responder) {
        Change(@Nullable MembershipChange requested, Membership next, Consumer<ResponseBody> responder) {
            this(requested, new MembershipEntry(next, Payload.EMPTY), responder);
        }
    }

    private static final class CachedResponse implements Consumer<ResponseBody> {
        Consumer<ResponseBody> responder;

        @Nullable
        ResponseBody response;

        CachedResponse(Consumer<ResponseBody> responder) {
            this.responder = responder;
        }

        @Override
        public void accept(ResponseBody given) {
            response = given;
            responder.accept(given);
        }
    }

    /**
     * Creates a handler with no pending requests.
     *
     * @param consensus receives inputs for Paxos
     * @param directory proposes an entry for the replicated member directory
     * @param canVote whether a member has been heard recently, and has not lost its vote
     */
    LeaderRequestHandler(
            RequestTags tags,
            Consumer<PaxosInput> consensus,
            Consumer<MemberDirectoryEntry> directory,
            LongPredicate canVote) {
        this.canVote = canVote;
        this.tags = tags;
        this.consensus = consensus;
        this.directory = directory;
    }

    /**
     * Resets the handler when this member becomes the leader.
     *
     * @param running all leases, restarted with their full TTL
     */
    void lead(LeaseClock running) {
        clearPending();
        proposed.clear();
        leases = running;
    }

    /**
     * Drops pending requests when this member loses leadership. Proposed membership changes are kept, because they may
     * still be applied: a leader steps down before it applies its own removal. A transfer is kept too; Paxos reports
     * its result once the next leader is known.
     */
    void stopLeading() {
        clearPending();
    }

    private void clearPending() {
        reads.clear();
        changes.clear();
        deferred.clear();
        announced.clear();
        // A retry must not restart a transfer whose result is still unknown.
        remembered.values().removeIf(each -> each != transfer);
    }

    /** Handles a request. This member must be the leader. */
    void handle(AppliedState state, RequestId requestId, RequestBody request, Consumer<ResponseBody> responder) {
        switch (request) {
            case RequestBody.ReadIndex _, RequestBody.KeepAlive _, RequestBody.TimeToLive _ -> {
                long tag = tags.next();
                reads.put(tag, new Confirmed(request, responder));
                consensus.accept(new PaxosInput.Read(tag, requestId.from));
            }
            case RequestBody.Change(var change) -> once(requestId, responder, once -> change(state, change, once));
            case RequestBody.Transfer(var to) -> once(requestId, responder, once -> transfer(state, to, once));
        }
    }

    /** Executes a mutating request once. Retries receive the response of that execution. */
    private void once(RequestId requestId, Consumer<ResponseBody> responder, Consumer<Consumer<ResponseBody>> action) {
        CachedResponse before = remembered.get(requestId);
        if (before != null) {
            before.responder = responder;
            if (before.response != null) {
                responder.accept(before.response);
            }
            return;
        }
        CachedResponse now = new CachedResponse(responder);
        remembered.put(requestId, now);
        if (remembered.size() > MAX_REMEMBERED) {
            remembered.remove(remembered.keySet().iterator().next());
        }
        action.accept(now);
    }

    // Reads and leases.

    /** Returns whether the response to a confirmed request depends on the entries that were chosen before it. */
    boolean needsAppliedState(long tag) {
        Confirmed confirmed = reads.get(tag);
        return confirmed != null && !(confirmed.request instanceof RequestBody.ReadIndex);
    }

    /** Replaces the leases' deadlines, after the applied state was replaced. */
    void restartLeases(LeaseClock running) {
        leases = running;
    }

    void readReady(long tag, long slot, long nowNanos) {
        Confirmed confirmed = reads.remove(tag);
        if (confirmed == null) {
            return;
        }
        long value = switch (confirmed.request) {
            case RequestBody.KeepAlive(var lease) -> leases.renew(lease, nowNanos);
            case RequestBody.TimeToLive(var lease) -> leases.timeToLive(lease, nowNanos);
            case RequestBody.ReadIndex _, RequestBody.Change _, RequestBody.Transfer _ -> 0;
        };
        confirmed.responder.accept(new ResponseBody.Done(slot, value));
    }

    // Membership changes.

    private void change(AppliedState state, MembershipChange change, Consumer<ResponseBody> responder) {
        Membership now = state.membership();
        switch (change) {
            case MembershipChange.Add(var peerUrls, var learner) -> {
                if (isTaken(state, peerUrls, 0)) {
                    responder.accept(refused(ChangeRefused.Reason.PEER_URL_TAKEN, "peer URLs " + peerUrls));
                } else if (now.learners().size() >= Membership.MAX_LEARNERS
                        || now.nextId() > MemberIdentity.MAX_MEMBER_ID
                        || (!learner && now.voters().size() >= Membership.MAX_VOTERS)) {
                    responder.accept(refused(ChangeRefused.Reason.TOO_MANY, now.toString()));
                } else {
                    MemberInfo added = new MemberInfo(now.nextId(), "", peerUrls, List.of(), learner);
                    Payload note = DirectoryCodec.toPayload(new MemberDirectoryEntry(added, 0));
                    propose(new Change(change, new MembershipEntry(now.withLearner(added.id()), note), responder));
                }
            }
            case MembershipChange.Remove(var member) -> {
                if (!now.contains(member)) {
                    responder.accept(unknown(member));
                } else if (now.isVoter(member) && now.voters().size() == 1) {
                    responder.accept(refused(ChangeRefused.Reason.LAST_VOTER, "the last voter cannot be removed"));
                } else {
                    remove(state, new Change(change, now.without(member, without(now.quorums(), member)), responder));
                }
            }
            case MembershipChange.Promote(var member) -> {
                if (!now.contains(member)) {
                    responder.accept(unknown(member));
                } else if (now.isVoter(member)) {
                    responder.accept(refused(ChangeRefused.Reason.NOT_A_LEARNER, "member " + member));
                } else {
                    propose(new Change(change, now.withVoter(member, with(now.quorums(), member)), responder));
                }
            }
            case MembershipChange.Update(var member, var peerUrls) -> {
                MemberDirectoryEntry known = state.directory().get(member);
                if (known == null || !now.contains(member)) {
                    responder.accept(unknown(member));
                } else if (isTaken(state, peerUrls, member)) {
                    responder.accept(refused(ChangeRefused.Reason.PEER_URL_TAKEN, "peer URLs " + peerUrls));
                } else {
                    MemberInfo before = known.member();
                    MemberInfo moved =
                            new MemberInfo(member, before.name(), peerUrls, before.clientUrls(), before.learner());
                    announce(new MemberDirectoryEntry(moved, known.disk()), responder);
                }
            }
        }
    }

    /** A membership counts as soon as it is proposed, so one without a running quorum could not even be undone. */
    private void remove(AppliedState state, Change change) {
        Membership next = change.next.membership();
        Set<Long> alive = next.voters().stream().filter(canVote::test).collect(Collectors.toSet());
        if (next.voters().equals(state.membership().voters())
                || (next.quorums().elects(alive, next.voters())
                        && next.quorums().decides(alive, next.voters()))) {
            propose(change);
            return;
        }
        String silent = next.voters().stream()
                .filter(voter -> !alive.contains(voter))
                .map(voter -> nameOf(state, voter))
                .collect(Collectors.joining(", "));
        change.responder.accept(refused(
                ChangeRefused.Reason.LAST_VOTER,
                "the removal would leave no quorum, because there is no response or no vote from " + silent
                        + ". Start or remove those members first."));
    }

    /** A member has no name until it has announced one. */
    private static String nameOf(AppliedState state, long member) {
        MemberDirectoryEntry known = state.directory().get(member);
        return known == null || known.member().name().isEmpty()
                ? "member " + Long.toHexString(member)
                : known.member().name();
    }

    /** Returns whether the state reflects a change. False for an update, which {@link #announced} completes. */
    static boolean isApplied(MembershipChange change, AppliedState state) {
        Membership membership = state.membership();
        return switch (change) {
            case MembershipChange.Add(var peerUrls, var _) -> isMember(state, peerUrls);
            case MembershipChange.Remove(var member) -> !membership.contains(member);
            case MembershipChange.Promote(var member) -> membership.isVoter(member);
            case MembershipChange.Update _ -> false;
        };
    }

    private static boolean isMember(AppliedState state, List<String> peerUrls) {
        return state.directory().values().stream()
                .map(MemberDirectoryEntry::member)
                .anyMatch(member -> member.peerUrls().equals(peerUrls));
    }

    /**
     * Proposes to promote the learners that were added as voters. Paxos accepts one at a time; a later call retries the
     * rest, including those that have not caught up.
     */
    void promote(AppliedState state) {
        Membership now = state.membership();
        for (long learner : now.learners()) {
            MemberDirectoryEntry known = state.directory().get(learner);
            if (known != null && !known.member().learner() && now.voters().size() < Membership.MAX_VOTERS) {
                propose(new Change(null, now.withVoter(learner, with(now.quorums(), learner)), none -> {}));
            }
        }
    }

    private void propose(Change change) {
        long tag = tags.next();
        changes.put(tag, change);
        consensus.accept(new PaxosInput.ChangeMembership(tag, change.next));
    }

    private void announce(MemberDirectoryEntry entry, Consumer<ResponseBody> responder) {
        announced.put(entry, responder);
        directory.accept(entry);
    }

    /** Adds a voter to a quorum system. In a weighted system it has weight 1; other weights are set manually. */
    private static QuorumSystem with(QuorumSystem quorums, long member) {
        if (!(quorums instanceof QuorumSystem.Weighted(var weights))) {
            return quorums;
        }
        Map<Long, Integer> more = new TreeMap<>(weights);
        more.put(member, 1);
        return new QuorumSystem.Weighted(more);
    }

    private static QuorumSystem without(QuorumSystem quorums, long member) {
        if (!(quorums instanceof QuorumSystem.Weighted(var weights))) {
            return quorums;
        }
        Map<Long, Integer> fewer = new TreeMap<>(weights);
        fewer.remove(member);
        return new QuorumSystem.Weighted(fewer);
    }

    private static boolean isTaken(AppliedState state, List<String> peerUrls, long exceptMember) {
        return state.directory().values().stream()
                .map(MemberDirectoryEntry::member)
                .filter(member -> member.id() != exceptMember)
                .anyMatch(member -> member.peerUrls().stream().anyMatch(peerUrls::contains));
    }

    private static ResponseBody unknown(long member) {
        return refused(ChangeRefused.Reason.UNKNOWN_MEMBER, "member " + Long.toHexString(member));
    }

    private static ResponseBody refused(ChangeRefused.Reason reason, String why) {
        return new ResponseBody.Refused(reason, why);
    }

    // Paxos effects.

    /** Records the slot of a change. The change succeeds if it is the entry chosen in that slot. */
    void proposed(long tag, long slot) {
        Change change = changes.remove(tag);
        if (change != null) {
            proposed.put(slot, change);
        }
    }

    /** Handles a definite rejection by Paxos. */
    void refused(long tag, PaxosRejection reason) {
        Confirmed read = reads.remove(tag);
        if (read != null && reason == PaxosRejection.OVERLOADED) {
            read.responder.accept(failed(Unavailable.Reason.OVERLOADED, "too many pending reads"));
        }
        Change change = changes.remove(tag);
        if (change == null) {
            return;
        }
        switch (reason) {
            case NOT_CAUGHT_UP ->
                change.responder.accept(
                        refused(ChangeRefused.Reason.NOT_CAUGHT_UP, "the learner has not caught up yet"));
            case CHANGE_UNDER_WAY -> defer(change);
            case NOT_ADJACENT ->
                change.responder.accept(
                        failed(Unavailable.Reason.OVERLOADED, "another membership change is in progress"));
            case OVERLOADED, TRANSFERRING ->
                change.responder.accept(failed(Unavailable.Reason.OVERLOADED, "the leader is busy: " + reason));
            case NOT_LEADER -> {}
        }
    }

    /** Defers a change instead of rejecting it: the one in progress may be the same, from an earlier leader. */
    private void defer(Change change) {
        MembershipChange requested = change.requested;
        if (requested == null) {
            return; // periodic maintenance retries the promotion
        }
        if (deferred.size() < MAX_DEFERRED_CHANGES) {
            deferred.add(new DeferredChange(requested, change.responder));
        } else {
            change.responder.accept(
                    failed(Unavailable.Reason.OVERLOADED, MAX_DEFERRED_CHANGES + " membership changes are pending"));
        }
    }

    private static ResponseBody failed(Unavailable.Reason reason, String why) {
        return new ResponseBody.Failed(reason, /* definite= */ true, why);
    }

    /** Records that an entry was applied. */
    void chosen(LogEntry entry) {
        Change change = proposed.remove(entry.slot());
        if (change != null
                && entry.kind() == EntryKind.MEMBERSHIP
                && change.next.equals(MembershipEntry.of(entry.payload()))) {
            change.responder.accept(new ResponseBody.Done(entry.slot(), 0));
        }
    }

    /** Retries the membership changes that wait for another one. The state has the newest chosen membership. */
    void retryChanges(AppliedState state) {
        if (!deferred.isEmpty()) {
            List<DeferredChange> again = List.copyOf(deferred);
            deferred.clear();
            again.forEach(each -> retry(state, each));
        }
    }

    /** Completes a deferred change if it has been applied in the meantime, and otherwise proposes it again. */
    private void retry(AppliedState state, DeferredChange change) {
        if (isApplied(change.requested, state)) {
            change.responder.accept(new ResponseBody.Done(state.slot(), 0));
        } else {
            change(state, change.requested, change.responder);
        }
    }

    /** Updates the lease deadlines after a command is applied. */
    void applied(Command command, Reply reply, long nowNanos) {
        if (reply.response() instanceof Response.LeaseGranted(var id, var ttlSeconds, var _)) {
            leases.granted(id, ttlSeconds, nowNanos);
        } else if (command.withoutPrincipal() instanceof Command.RevokeLease(var id)
                && !(reply.response() instanceof Response.Refused(Refusal.Auth _))) {
            leases.revoked(id);
        }
    }

    /** Returns leases that have expired on this leader's clock. */
    List<Long> expiredLeases(long nowNanos) {
        return leases.expired(nowNanos, MAX_EXPIRED_AT_ONCE);
    }

    /** Completes the request, if any, that waits for this directory entry to be applied. */
    void announced(long slot, MemberDirectoryEntry entry) {
        Consumer<ResponseBody> responder = announced.remove(entry);
        if (responder != null) {
            responder.accept(new ResponseBody.Done(slot, 0));
        }
    }

    // Leadership transfer.

    private void transfer(AppliedState state, long to, Consumer<ResponseBody> responder) {
        if (transfer != null) {
            responder.accept(failed(
                    Unavailable.Reason.OVERLOADED,
                    "leadership is being transferred to member " + Long.toHexString(transferTo)));
            return;
        }
        if (!state.membership().isVoter(to)) {
            responder.accept(refused(ChangeRefused.Reason.NOT_A_VOTER, "member " + Long.toHexString(to)));
            return;
        }
        transfer = responder;
        transferTo = to;
        consensus.accept(new PaxosInput.TransferLeadership(to));
    }

    void transferEnded(long to, boolean isDone) {
        if (transfer == null || to != transferTo) {
            return;
        }
        Consumer<ResponseBody> responder = transfer;
        transfer = null;
        responder.accept(
                isDone
                        ? new ResponseBody.Done(0, 0)
                        : failed(
                                Unavailable.Reason.TIMEOUT,
                                "member " + Long.toHexString(to) + " did not become the leader in time"));
    }
}
