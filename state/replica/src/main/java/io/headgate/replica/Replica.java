package io.headgate.replica;

import io.headgate.consensus.EntryKind;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.MembershipEntry;
import io.headgate.consensus.Paxos;
import io.headgate.consensus.PaxosEffect;
import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.PaxosRejection;
import io.headgate.consensus.PaxosStatus;
import io.headgate.consensus.Payload;
import io.headgate.replica.lock.LockRouter;
import io.headgate.replica.policy.DiskGenerations;
import io.headgate.replica.policy.MajorityTime;
import io.headgate.replica.policy.StoreCapacity;
import io.headgate.replica.policy.WarningThrottle;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.CommandBatch;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.replica.protocol.DirectoryCodec;
import io.headgate.replica.protocol.GenerationReport;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.CommandCodec;
import io.headgate.store.Keyspace;
import io.headgate.store.LeaseClock;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.LogClock;
import io.headgate.store.MemberInfo;
import io.headgate.store.MemberStatus;
import io.headgate.store.Refusal;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import io.headgate.store.auth.AuthPrincipal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of a replicated store: connects Paxos, the durable log and the key-value store.
 *
 * <h2>Steps</h2>
 *
 * The events of one event loop iteration (client commands, peer messages, completed syncs) are collected and passed to
 * Paxos in one step at its end. The commands of an iteration thus become one batch, the batch one entry, and the entry
 * one write and one message to each peer. The messages are flushed together. Under load, iterations are longer and
 * batches larger, so batching needs no timer.
 *
 * <h2>Writes</h2>
 *
 * A command is added to this member's open batch ({@link PendingBatches}). The leader proposes its batches, and a
 * follower forwards them to the leader. The leader may change at any time, so a batch is resent until this member
 * applies it; batch ids ensure that it is applied at most once. A leader change therefore fails a request only if it
 * outlasts the request's timeout.
 *
 * <h2>Reads</h2>
 *
 * A linearizable read needs only a read index. All reads of one iteration share one request to the leader
 * ({@link LeaderRequestHandler}), and complete when this member has applied the log through that index.
 *
 * <h2>The disk</h2>
 *
 * Consensus never waits for the page file. Chosen entries pass through an {@link ApplyQueue}, so the applied state may
 * lag behind them while a worker reads a page.
 *
 * <p>Confined to the owner's thread, except for the keyspace, which other threads read.
 */
final class Replica {
    static final long MAINTENANCE_NANOS = 1_000_000_000;

    /** The error with which a removed member rejects requests. */
    static final String REMOVED = "this member was permanently removed from the cluster";

    /**
     * A removed member keeps running for this long, so that the client that requested the removal gets its response
     * and, if the member was the leader, the others learn its commit index.
     */
    private static final long REMOVAL_GRACE_NANOS = 1_000_000_000;

    static final String BUFFER_FULL = "the write buffer is full and the disk has no room for it, so the member applies"
            + " no more writes or deletes. Free disk space.";

    static final String RESTORED = "the member was restored from an old snapshot. It has forgotten later votes, so it "
            + MemberStatus.DOES_NOT_VOTE
            + ". To rejoin, run headgate cluster remove with its name, move its node file and data"
            + " directory aside, and run headgate cluster join with a new token. In a cluster that was set up by hand,"
            + " run headgate store member replace. If the other members have no quorum, restore a backup.";

    /** The log counts as idle after this time, which exceeds the gap between the puts of a sequential client. */
    private static final long QUIET_NANOS = 20_000_000;

    /** With this many batches in flight, a partial batch stays open. They suffice to keep disk and links busy. */
    private static final int PIPELINE = 4;

    private final MemberIdentity identity;
    private final ReplicaSettings settings;
    private final MemberEnvironment environment;
    private final Paxos paxos;
    private final MemberStorage storage;
    private final AppliedEntryReader appliedEntries = new AppliedEntryReader(this::readEvicted);
    private final ApplyQueue queue = new ApplyQueue(this::mustWaitToApply);
    private final EntryApplier applier;
    private final StatePersistence persistence;
    private final StoreMaintenance maintenance;
    private final CommandAdmission admission;
    private final LeaderRequestHandler leaderRequests;
    private final PendingBatches batches;
    private final EventTraffic events = new EventTraffic();
    private final BatchProposer proposals;
    private final PeerTracker peers;
    private final FormatUpgrader formats;
    private final LogReplay replay;
    private final WarningThrottle warnings = new WarningThrottle();
    private final PendingLeaderRequests pendingRequests;
    private final StartupDamage startupDamage;

    /** The voters that were offered the leadership since applying has stalled at a damaged page. */
    private final Set<Long> offeredWhileStalled = new HashSet<>();

    /** The requests that are repeated {@link #later}. Their timers do not fire once the member has stopped. */
    private final Queue<CompletableFuture<Void>> postponed = new ArrayDeque<>();

    /** The disk id; see {@link MemberDirectoryEntry}. */
    private final long disk;

    private final DiskGenerations generations;

    /** Whether a peer has shown that this member's disk is an old copy, so that it must not vote. */
    private boolean isRestored;

    private final AppliedState state;

    /** The keyspace of {@code state}, which is never replaced. Read by any thread. */
    private final Keyspace keyspace;

    /** Written by the owner at the end of each step, read by any thread. */
    private volatile View view;

    /**
     * The member list of {@link #state}. Written by the owner before it completes a read or a change, so that a
     * linearizable member list need not wait for the next {@link #view}; read by any thread.
     */
    private volatile List<MemberInfo> members;

    /** The inputs for the next Paxos step. */
    private List<PaxosInput> inputs = new ArrayList<>();

    /** The read index request that the reads of this iteration share; null if there are none. */
    private @Nullable CompletableFuture<Long> sharedRead;

    /**
     * Whether every acknowledged write, past or future, is applied here, so that reads need no read index. This holds
     * for the only member of a cluster once one read has completed: from then on it alone acknowledges writes, and only
     * after applying them. Written by the owner, read by any thread.
     */
    private volatile boolean canReadLocally;

    private boolean isStepScheduled;

    /** Whether Paxos is emitting its effects, so that the end of a step is about to follow. */
    private boolean isStepping;

    private boolean isStopped;

    /** The reason why new requests are rejected; empty while they are accepted. */
    private String stopReason = "";

    /** Completes when this member learns that it was removed. */
    private final CompletableFuture<Void> leaving = new CompletableFuture<>();

    /** Completes when this member has stopped permanently after its removal from the cluster. */
    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** Null until locks are used. Written by the owner, read by any thread. */
    private volatile @Nullable LockRouter locks;

    private long leader;

    private long scheduledTickNanos;
    private boolean isTickScheduled;

    private final RequestTags tags = new RequestTags();
    private final MemberCounters counters = new MemberCounters();

    /** The time of the last completed sync. Valid only while {@link #isDurabilityMarkScheduled}. */
    private long lastPersistedNanos;

    private boolean isDurabilityMarkScheduled;

    /** Whether a check for expired leases waits in the {@link #queue}. */
    private boolean isExpiryQueued;

    Replica(
            MemberIdentity identity,
            ReplicaSettings settings,
            MemberEnvironment environment,
            ReplicaLoader.Opened opened) {
        this.identity = identity;
        this.settings = settings;
        this.environment = environment;
        disk = opened.disk();
        state = opened.state();
        keyspace = state.keyspace();
        members = state.members();
        generations = opened.generations();
        peers = new PeerTracker(
                identity, settings, environment, opened, this::scheduleStep, this::handle, this::rolledBack);
        long heapBytes = environment.heap().maxBytes();
        keyspace.limitWriteBuffer(StoreCapacity.maxBufferBytes(heapBytes, settings.pages()));
        batches =
                new PendingBatches(identity.memberId(), opened.incarnation(), StoreCapacity.maxRequestBytes(heapBytes));
        pendingRequests = new PendingLeaderRequests(opened.incarnation());
        storage = new MemberStorage(identity.clusterId(), opened.log(), generations, environment, this::persisted);
        paxos = new Paxos(
                identity.memberId(),
                settings.consensus(),
                opened.recovered(),
                environment.random(),
                environment.nanoTime());
        replay = new LogReplay(identity, state, paxos.status());
        replay.damage().ifPresent(damage -> {
            counters.damaged();
            environment.warn(damage);
        });
        proposals = new BatchProposer(
                identity.memberId(),
                batches,
                StoreCapacity.maxProposedBytes(heapBytes),
                tags,
                environment,
                input -> inputs.add(input),
                peers::send);
        leaderRequests = new LeaderRequestHandler(tags, this::input, this::announce, peers::canVote);
        applier = new EntryApplier(state, queue, batches, environment, new AppliedEntries());
        var links = new StatePersistence.Links(
                queue, storage, counters, this::input, this::sendSoon, applier::chosenSlot, this::stateReplaced);
        persistence = new StatePersistence(identity, settings, environment, opened, links);
        startupDamage = new StartupDamage(opened, storage, environment, () -> {
            var _ = persistence.checkpoint();
        });
        maintenance = new StoreMaintenance(
                identity.memberId(),
                settings,
                state,
                queue,
                persistence,
                () -> batches.heapBytes() - events.heapBytes(),
                environment,
                this::submitInternal);
        admission = new CommandAdmission(settings, state, storage, peers, maintenance, environment, counters);
        formats = new FormatUpgrader(environment, storage, peers, batches);
        formats.follow(state.format());
        formats.refreshOutdatedMembers(state.membership());
        state.directory().values().forEach(peers::connectPeer);
        environment.after(settings.repeatAfter().toNanos(), "repeat", this::retransmit);
        environment.after(MAINTENANCE_NANOS, "maintain", this::maintain);
        persistence.start(opened.recovered().logStart());
        view = buildView();
        leaveIfRemoved();
        scheduleStep();
    }

    // Client requests. All futures complete on the owner's thread.

    CompletableFuture<Reply> submit(Command command) {
        return submit(command, ClusterFormats.since(command));
    }

    /** @param since the lowest cluster format that supports the command */
    CompletableFuture<Reply> submit(Command command, int since) {
        return whenAccepting(since, () -> admit(command));
    }

    /** Runs a request if the member is intact, and its cluster has a format or reaches it soon. */
    <T> CompletableFuture<T> whenAccepting(int format, Supplier<CompletableFuture<T>> request) {
        if (!stopReason.isEmpty()) {
            return CompletableFuture.failedFuture(stoppedError());
        }
        if (applier.isStalled()) {
            return diskFailure(persistence.damage().orElse("a page is damaged"));
        }
        Optional<String> rejection = replay.clientRejection();
        if (rejection.isPresent()) {
            return diskFailure(rejection.get());
        }
        if (applier.awaitsDiskSpace()) {
            admission.rejectedForDisk();
            return diskFailure(BUFFER_FULL);
        }
        if (admission.awaits(format)) {
            return later(() -> whenAccepting(format, request));
        }
        Optional<Unavailable> tooNew = admission.checkFormat(format);
        return tooNew.isPresent() ? CompletableFuture.failedFuture(tooNew.get()) : request.get();
    }

    private <T> CompletableFuture<T> later(Supplier<CompletableFuture<T>> request) {
        var due = new CompletableFuture<Void>();
        postponed.add(due);
        environment.after(
                settings.repeatAfter().toNanos(),
                "repeat request",
                () -> postponed.remove().complete(null));
        return due.thenCompose(_ -> request.get());
    }

    private static <T> CompletableFuture<T> diskFailure(String message) {
        return CompletableFuture.failedFuture(
                Unavailable.answer(Unavailable.Reason.DISK, /* definite= */ true, message));
    }

    /**
     * Completes when a backup may start: once the member has caught up, or has found that no quorum can provide a read
     * index. Fails if its state is known to lack writes that it has acknowledged.
     */
    CompletableFuture<Void> prepareBackup() {
        Optional<String> damage =
                replay.damage().or(() -> applier.isStalled() ? persistence.damage() : Optional.empty());
        if (damage.isPresent()) {
            return diskFailure(damage.get());
        }
        if (leader == 0 && !replay.isAlone() && state.slot() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        return readIndex()
                .handle((_, failure) -> failure == null || replay.isComplete())
                .thenCompose(isComplete -> isComplete
                        ? CompletableFuture.<Void>completedFuture(null)
                        : diskFailure("the member has not applied its whole log since it started, so a backup would be"
                                + " incomplete. Check headgate store status, or stop the member and run headgate store"
                                + " salvage."));
    }

    private CompletableFuture<Reply> admit(Command command) {
        int bytes = CommandCodec.size(command);
        Optional<Refusal> refusal = admission.check(command, bytes, leads());
        if (refusal.isPresent()) {
            return CompletableFuture.completedFuture(
                    new Reply(state.slot(), keyspace.revision(), new Response.Refused(refusal.get())));
        }
        counters.command();
        return put(new Content.ForStore(command), bytes);
    }

    /** Implements {@link io.headgate.events.member.EventMember#submitEventCommand}. */
    CompletableFuture<Object> submitEventCommand(Bytes command, int appendedEvents) {
        return submitDated(command, appendedEvents, deadlineNanos());
    }

    /** A member that has just started waits for a peer's time, because its own clock may be wrong. */
    private CompletableFuture<Object> submitDated(Bytes command, int appendedEvents, long deadlineNanos) {
        if (!peers.awaitsFirstReport() || !stopReason.isEmpty()) {
            return submit(new Content.ForEvents(wallMillis(), command), appendedEvents);
        }
        return environment.nanoTime() - deadlineNanos < 0
                ? later(() -> submitDated(command, appendedEvents, deadlineNanos))
                : CompletableFuture.failedFuture(Unavailable.answer(
                        Unavailable.Reason.NO_LEADER, /* definite= */ true, "no other member is reachable"));
    }

    CompletableFuture<Object> submit(Content.ForEvents command, int appendedEvents) {
        return whenAccepting(ClusterFormats.since(command), () -> {
            Optional<Unavailable> full = admission.checkEventRoom(command.size(), appendedEvents > 0, leads());
            if (full.isPresent()) {
                return CompletableFuture.failedFuture(full.get());
            }
            return events.admit(command.size(), appendedEvents, () -> {
                counters.command();
                return put(command, command.size());
            });
        });
    }

    /** Implements {@link io.headgate.events.member.EventMember#nextEventChange}. Any thread. */
    CompletableFuture<Void> nextEventChange() {
        return events.nextChange();
    }

    private Unavailable stoppedError() {
        return Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, stopReason);
    }

    private <R> CompletableFuture<R> put(Content content, int bytes) {
        scheduleStep();
        return batches.add(content, bytes, deadlineNanos());
    }

    private long deadlineNanos() {
        return environment.nanoTime() + settings.requestTimeout().toNanos();
    }

    /** Submits a maintenance command of the member itself, without admission checks. */
    private CompletableFuture<Reply> submitInternal(Command command) {
        return stopReason.isEmpty()
                ? put(new Content.ForStore(command), CommandCodec.size(command))
                : CompletableFuture.failedFuture(stoppedError());
    }

    /** Completes with the revision once all writes acknowledged before this call have been applied here. */
    CompletableFuture<Long> readIndex() {
        if (!stopReason.isEmpty()) {
            return CompletableFuture.failedFuture(stoppedError());
        }
        counters.read();
        if (canReadLocally) {
            return CompletableFuture.completedFuture(keyspace.revision());
        }
        if (sharedRead == null) {
            sharedRead = new CompletableFuture<>();
            scheduleStep();
        }
        return sharedRead.thenApply(none -> keyspace.revision());
    }

    /** Returns the revision for a read on a sole member, or 0 if {@link #readIndex} is needed. Thread-safe. */
    long localReadIndex() {
        if (!canReadLocally) {
            return 0;
        }
        counters.localRead();
        return keyspace.revision();
    }

    private boolean isAlone() {
        Membership membership = state.membership();
        return stopReason.isEmpty()
                && applier.isMembershipCurrent()
                && membership.learners().isEmpty()
                && membership.voters().size() == 1
                && membership.isVoter(identity.memberId());
    }

    CompletableFuture<Long> requestFromLeader(RequestBody request) {
        if (!stopReason.isEmpty()) {
            return CompletableFuture.failedFuture(stoppedError());
        }
        CompletableFuture<Long> future = new CompletableFuture<>();
        requestFromLeader(request, future);
        return future;
    }

    private void requestFromLeader(RequestBody request, CompletableFuture<Long> future) {
        long id = pendingRequests.add(request, deadlineNanos(), future);
        if (id != 0) {
            put(id, request);
        }
    }

    /** Implements {@link io.headgate.store.Member#lock}. */
    CompletableFuture<LockReply> lock(LockCall call) {
        return stopReason.isEmpty() ? locks().call(call) : CompletableFuture.failedFuture(stoppedError());
    }

    /** Returns {@link LockRouter#table}. Thread-safe. */
    @Nullable
    LockService lockTable() {
        LockRouter router = locks;
        return router == null ? null : router.table();
    }

    private LockRouter locks() {
        LockRouter router = locks;
        if (router == null) {
            var host = new MemberLocks(environment, state, admission, peers, this::isAlone, this::scheduleStep);
            long firstId = environment.random().nextLong();
            router = new LockRouter(
                    identity.memberId(), firstId, settings.requestTimeout(), settings.repeatAfter(), host);
            router.follow(leader);
            locks = router;
        }
        return router;
    }

    private void rerouteLocks() {
        if (locks != null) {
            locks.follow(leader);
        }
    }

    Keyspace keyspace() {
        return keyspace;
    }

    /** Returns the member list of the applied state. Thread-safe. */
    List<MemberInfo> members() {
        return members;
    }

    /** Returns the member's status as of the end of the last step. Thread-safe. */
    View view() {
        return view;
    }

    /** Returns the members without a direct link in both directions. Thread-safe. */
    List<Long> unreached() {
        return peers.unreached();
    }

    /** Implements {@link io.headgate.store.Member#time}. */
    Optional<Instant> time() {
        return peers.awaitsFirstReport() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(wallMillis()));
    }

    /** Returns the time with which to date events; see {@link MajorityTime}. */
    long wallMillis() {
        return peers.wallMillis();
    }

    /**
     * A member's status at the end of a step.
     *
     * @param members the member list of the applied state
     * @param isDiskFull whether the log or the page file lacks disk space
     * @param format the cluster format
     * @param withoutFormat the other members that have not recently reported support for the newest format
     */
    record View(
            PaxosStatus consensus,
            Keyspace keyspace,
            long appliedSlot,
            List<MemberInfo> members,
            boolean isDiskFull,
            boolean isDamaged,
            long quotaBytes,
            int format,
            List<Long> withoutFormat,
            List<String> errors) {}

    MemberCounters counters() {
        return counters;
    }

    private View buildView() {
        counters.pending(batches.waiting());
        counters.failed(batches.failedCommands());
        List<String> problems = new ArrayList<>();
        startupDamage.addErrorsTo(problems);
        if (stopReason.equals(REMOVED)) {
            problems.add(REMOVED);
        }
        PaxosStatus consensus = paxos.status();
        if (isRestored) {
            problems.add(RESTORED);
        } else if (consensus.hasAmnesia() && replay.clientRejection().isEmpty()) {
            problems.add("the member has lost its durable state and " + MemberStatus.DOES_NOT_VOTE
                    + ". Replace it with headgate store member replace.");
        }
        boolean isDiskFull = isDiskFull();
        if (isDiskFull) {
            problems.add(environment.shortage().statusError);
        }
        maintenance.statusError().ifPresent(problems::add);
        if (applier.awaitsDiskSpace()) {
            problems.add(BUFFER_FULL);
        }
        Optional<String> damage = persistence.damage().or(replay::damage).or(persistence::logDamage);
        damage.ifPresent(problems::add);
        return new View(
                consensus,
                state.keyspace(),
                state.slot(),
                members,
                isDiskFull,
                damage.isPresent(),
                maintenance.quotaBytes(),
                state.format(),
                formats.outdatedMembers(),
                List.copyOf(problems));
    }

    private boolean isDiskFull() {
        return storage.isFull() || arePagesFull();
    }

    private boolean arePagesFull() {
        return persistence.isDiskFull() || applier.awaitsDiskSpace();
    }

    private void warnOfFullDisk() {
        if (isDiskFull()) {
            String problem = applier.awaitsDiskSpace() ? BUFFER_FULL : environment.shortage().statusError;
            if (warnings.shouldLog(problem, environment.nanoTime())) {
                environment.warn(problem);
            }
        }
    }

    /** Returns {@link AppliedState#hash}. */
    long hash() {
        return state.hash();
    }

    /** Writes a checkpoint now. */
    CompletableFuture<Void> checkpoint() {
        return persistence.checkpoint();
    }

    /** Fails all in-flight requests, because the process is about to exit. */
    void stop() {
        isStopped = true;
        canReadLocally = false;
        if (stopReason.isEmpty()) {
            stopReason = "the member is stopping";
        }
        batches.stop(Unavailable.Reason.STOPPED, stopReason);
        pendingRequests.stop(Unavailable.Reason.STOPPED, stopReason);
        if (locks != null) {
            locks.stop(stopReason);
        }
        persistence.stop(stopReason);
        events.stop(stoppedError());
        List.copyOf(postponed).forEach(wait -> wait.completeExceptionally(stoppedError()));
        if (sharedRead != null) {
            sharedRead.completeExceptionally(stoppedError());
            sharedRead = null;
        }
    }

    /** Completes when this member learns of its removal. It then rejects new requests and stops soon afterwards. */
    CompletableFuture<Void> leaving() {
        return leaving;
    }

    /** Completes when this member has stopped permanently after its removal from the cluster. */
    CompletableFuture<Void> removed() {
        return removed;
    }

    // Removal from the cluster.

    /** Ids are assigned in ascending order and never reused, so an assigned id that is absent was removed. */
    private boolean wasRemoved(long member) {
        return member <= state.membership().highestId() && !state.membership().contains(member);
    }

    private void leaveIfRemoved() {
        if (wasRemoved(identity.memberId())) {
            leave("according to its log");
        }
    }

    /** Starts to reject new requests, and stops after a grace period for those in flight. */
    private void leave(String how) {
        if (!stopReason.isEmpty()) {
            return;
        }
        stopReason = REMOVED;
        environment.log(REMOVED + ", " + how);
        leaving.complete(null);
        environment.after(REMOVAL_GRACE_NANOS, "leave", () -> {
            stop();
            removed.complete(null);
        });
    }

    // Network, disk and timer events.

    /** Handles a message that arrived on a direct connection with a peer. */
    void receive(long from, PeerMessage message) {
        if (isStopped) {
            return;
        }
        if (wasRemoved(from) && !isAllowedFromRemoved(message)) {
            environment.reply(from, new PeerMessage.Removed());
            return;
        }
        peers.receive(from, message);
    }

    /** A removed leader may still send a response, and any removed member may report this member's own removal. */
    private static boolean isAllowedFromRemoved(PeerMessage message) {
        return message instanceof PeerMessage.LeaderResponse || message instanceof PeerMessage.Removed;
    }

    /** Handles a message addressed to this member, whether direct or relayed. */
    private void handle(long from, PeerMessage message) {
        switch (message) {
            case PeerMessage.Consensus(var inner) -> {
                if (inner instanceof PaxosMessage.Voted voted && !voted.counts()) {
                    peers.recordAmnesia(from);
                }
                input(new PaxosInput.Received(from, inner));
            }
            case PeerMessage.Forward(var name, var contents) -> proposals.forwarded(from, name, contents);
            case PeerMessage.LeaderRequest(var id, var request) ->
                handleAsLeader(
                        new LeaderRequestHandler.RequestId(from, id),
                        request,
                        response -> peers.send(from, new PeerMessage.LeaderResponse(id, response)));
            case PeerMessage.LeaderResponse(var id, var response) ->
                pendingRequests.handleResponse(id, response, state.slot());
            case PeerMessage.LockRequest request -> locks().receive(from, request);
            case PeerMessage.LockResponse response -> locks().receive(from, response);
            case PeerMessage.FetchState request -> persistence.fetch(from, request);
            case PeerMessage.FetchedState(var part) -> persistence.fetched(from, part);
            case PeerMessage.Removed() -> leave("according to member " + from);
            // PeerTracker handles these, and they are never relayed.
            case PeerMessage.Reachability _, PeerMessage.Full _, PeerMessage.PagesFull _, PeerMessage.Relayed _ -> {}
        }
        scheduleStep();
    }

    /** Handles a peer's report of a generation that this member's disk no longer has; see {@link DiskGenerations}. */
    private void rolledBack(long from, GenerationReport report) {
        if (report.isOneOfTwoVoters()) {
            // Every quorum includes the other voter, which has forgotten nothing. Without this one there is no quorum.
            generations.skipTo(report.ofRecipient());
            environment.warn("the member was restored from an old snapshot, according to member " + from
                    + ". It catches up and keeps its vote, because the only other voter has every write.");
        } else if (!isRestored) {
            isRestored = true;
            environment.warn(RESTORED);
            input(new PaxosInput.RolledBack());
        }
    }

    /** Continues above an incarnation that this member's disk has lost, because batches of a lower one are skipped. */
    private void overtake(BatchId own) {
        if (own.incarnation() > batches.incarnation()) {
            batches.restartAs(own.incarnation() + 1 + environment.random().nextLong(ReplicaLoader.INCARNATION_STEP));
            storage.keepIncarnation(batches.incarnation());
        }
    }

    private void persisted(long sequence) {
        input(new PaxosInput.Persisted(sequence));
        lastPersistedNanos = environment.nanoTime();
        if (!isDurabilityMarkScheduled) {
            isDurabilityMarkScheduled = true;
            environment.after(QUIET_NANOS, "evidence", this::markDurableIfIdle);
        }
    }

    /** Makes an idle log record that its last write is durable. In a busy log the next write records that. */
    private void markDurableIfIdle() {
        isDurabilityMarkScheduled = false;
        if (isStopped) {
            return;
        }
        long quietNanos = environment.nanoTime() - lastPersistedNanos;
        if (quietNanos >= QUIET_NANOS) {
            storage.maintain();
        } else {
            isDurabilityMarkScheduled = true;
            environment.after(QUIET_NANOS - quietNanos, "evidence", this::markDurableIfIdle);
        }
    }

    private void input(PaxosInput input) {
        inputs.add(input);
        scheduleStep();
    }

    private void scheduleStep() {
        if (!isStepScheduled && !isStopped) {
            isStepScheduled = true;
            environment.soon(this::runStep);
        }
    }

    private void runStep() {
        isStepScheduled = false;
        if (isStopped) {
            return;
        }
        if (sharedRead != null) {
            CompletableFuture<Long> pendingRead = sharedRead;
            sharedRead = null;
            if (isAlone()) {
                var _ = pendingRead.thenRun(() -> canReadLocally = isAlone());
            }
            requestFromLeader(new RequestBody.ReadIndex(), pendingRead);
        }
        if (mayCloseBatch()) {
            batches.close(deadlineNanos());
        }
        proposals.sendPending();
        long now = environment.nanoTime();
        if (paxos.nextTickNanos() - now <= 0) {
            inputs.add(new PaxosInput.Tick());
        }
        if (storage.hasWrittenAll()) {
            inputs.add(new PaxosInput.Evicted(Math.min(state.slot(), applier.chosenSlot())));
        }
        List<PaxosInput> step = inputs;
        inputs = new ArrayList<>();
        isStepping = true;
        paxos.step(step, now, this::execute);
        isStepping = false;
        proposals.stepped();
        storage.sync();
        environment.flush();
        view = buildView();
        scheduleTick();
        if (mayCloseBatch()) {
            scheduleStep();
        }
    }

    private void scheduleTick() {
        long next = paxos.nextTickNanos();
        if (isTickScheduled && next - scheduledTickNanos >= 0) {
            return;
        }
        isTickScheduled = true;
        scheduledTickNanos = next;
        environment.after(Math.max(0, next - environment.nanoTime()), "tick", () -> {
            if (scheduledTickNanos == next) {
                isTickScheduled = false;
                scheduleStep();
            }
        });
    }

    // Paxos effects.

    private void execute(PaxosEffect effect) {
        switch (effect) {
            case PaxosEffect.Persist persist -> storage.persist(persist);
            case PaxosEffect.Send(var to, var message) -> send(to, message);
            case PaxosEffect.Chosen(var entry) -> chosen(entry);
            case PaxosEffect.Proposed(var tag, var slot, var _) -> leaderRequests.proposed(tag, slot);
            case PaxosEffect.Refused(var tag, var reason, var _) -> refused(tag, reason);
            case PaxosEffect.ReadReady(var tag, var slot) -> readReady(tag, slot);
            case PaxosEffect.LeadershipChanged(var now, var _) -> follow(now);
            case PaxosEffect.TransferEnded(var to, var isDone) -> leaderRequests.transferEnded(to, isDone);
            case PaxosEffect.ReadSnapshot read -> persistence.read(read);
            case PaxosEffect.StorePart(var part) -> persistence.store(part);
            case PaxosEffect.InstallSnapshot(var sequence, var slot, var _) -> install(sequence, slot);
        }
    }

    private void send(long to, PaxosMessage message) {
        PaxosMessage filled = appliedEntries.fill(message);
        if (filled != null) {
            peers.send(to, new PeerMessage.Consensus(filled));
        }
    }

    /** Reads an entry from disk. If it is unreadable, starts a checkpoint, which lagging members receive instead. */
    private @Nullable LogEntry readEvicted(LogEntry entry) {
        LogEntry read = storage.read(entry);
        if (read == null && !storage.isTruncated(entry.slot())) {
            persistence.replaceUnreadable(entry.slot());
        }
        return read;
    }

    private void refused(long tag, PaxosRejection reason) {
        if (!proposals.rejected(tag)) {
            leaderRequests.refused(tag, reason);
        }
    }

    private void sendSoon(long to, PeerMessage message) {
        peers.send(to, message);
        scheduleStep();
    }

    private void readReady(long tag, long slot) {
        if (leaderRequests.needsAppliedState(tag)) {
            queue.add(() -> {
                leaderRequests.readReady(tag, slot, environment.nanoTime());
                scheduleStep();
            });
        } else {
            leaderRequests.readReady(tag, slot, environment.nanoTime());
        }
    }

    // Applying.

    private void chosen(LogEntry entry) {
        if (entry.kind() == EntryKind.MEMBERSHIP) {
            canReadLocally = false;
        }
        applier.chosen(entry);
    }

    private boolean mustWaitToApply() {
        return isStopped || applier.isStalled() || persistence.delaysApplying();
    }

    /** Passes the effects of applied entries to the rest of the member. */
    private final class AppliedEntries implements EntryApplier.Listener {
        @Override
        public void adopt(long slot, MembershipEntry change) {
            Membership next = change.membership();
            environment.log("members after slot " + slot + ": " + next);
            Set<Long> unmade = pendingRequests.unapplied(state);
            Payload note = change.note();
            state.adopt(slot, next, note.size() == 0 ? null : DirectoryCodec.decode(note.buffer()));
            followDirectory();
            pendingRequests.adopted(unmade, state);
            leaveIfRemoved();
        }

        @Override
        public void applied(CommandBatch batch, @Nullable List<Object> replies) {
            maintenance.applied();
            boolean hasEvents = false;
            for (int i = 0; replies != null && i < replies.size(); i++) {
                if (replies.get(i) instanceof Reply reply) {
                    applied(batch.contents().get(i), reply);
                } else {
                    hasEvents = true;
                }
            }
            if (hasEvents) {
                events.signalChange();
            }
            if (batch.name().origin() == identity.memberId()) {
                if (proposals.isHoldingBack()) {
                    scheduleStep();
                }
                batches.applied(batch.name(), replies);
                overtake(batch.name());
            }
        }

        private void applied(Content content, Reply reply) {
            switch (content) {
                case Content.ForStore(var command) -> leaderRequests.applied(command, reply, environment.nanoTime());
                case Content.ForEvents _ -> throw new IllegalStateException("the event store has returned " + reply);
                case Content.ForDirectory(var entry) -> {
                    followDirectory();
                    leaderRequests.announced(reply.slot(), entry);
                }
                case Content.ForFormat(var later) -> {
                    if (state.format() >= later) {
                        formats.upgraded(state);
                        rerouteLocks();
                    } else {
                        // The format is held, so the member may return to a release that cannot read this entry.
                        persistence.coverLastEntry();
                    }
                }
            }
        }

        @Override
        public void completed(LogEntry entry) {
            persistence.applied(entry);
            leaderRequests.chosen(entry);
            if (applier.isMembershipCurrent()) {
                leaderRequests.retryChanges(state);
            }
            pendingRequests.applied(state.slot());
            if (!isStepping) {
                scheduleStep();
            }
        }
    }

    private void install(long sequence, long slot) {
        applier.skipTo(slot);
        persistence.install(slot);
        storage.installed(sequence);
    }

    private void stateReplaced() {
        applier.stateReplaced();
        replay.stateReplaced();
        startupDamage.stateReplaced();
        offeredWhileStalled.clear();
        canReadLocally = false;
        BatchId last = state.lastBatches().get(identity.memberId());
        if (last != null) {
            batches.installed(last);
            overtake(last);
        }
        if (leads()) {
            leaderRequests.restartLeases(LeaseClock.over(keyspace, environment.nanoTime()));
        }
        followDirectory();
        formats.follow(state.format());
        pendingRequests.applied(state.slot());
        events.signalChange();
        leaveIfRemoved();
        scheduleStep();
    }

    /** Submits an entry for the replicated member directory. */
    private void announce(MemberDirectoryEntry entry) {
        var _ = put(new Content.ForDirectory(entry), DirectoryCodec.size(entry));
    }

    private void followDirectory() {
        members = state.members();
        peers.follow(state.directory());
    }

    // Leader changes and requests to the leader.

    private void follow(long next) {
        boolean wasLeading = leads();
        if (leader != next) {
            environment.log(
                    next == 0
                            ? "lost the leader"
                            : "the leader is now member " + next + ", previous leader: " + leader);
        }
        leader = next;
        counters.leaderChanged(next);
        if (next != 0) {
            replay.leaderFound();
        }
        if (leads()) {
            long now = environment.nanoTime();
            leaderRequests.lead(LeaseClock.over(state.keyspace(), now));
            proposals.lead(LogClock.over(state.keyspace(), now));
        } else {
            proposals.follow(next);
            if (wasLeading) {
                leaderRequests.stopLeading();
                batches.stopLeading();
            }
        }
        pendingRequests.unanswered().forEach(this::put);
        rerouteLocks();
        scheduleStep();
    }

    private boolean leads() {
        return leader == identity.memberId();
    }

    private void handleAsLeader(
            LeaderRequestHandler.RequestId name, RequestBody request, Consumer<ResponseBody> responder) {
        if (request instanceof RequestBody.Change && !applier.isMembershipCurrent()) {
            queue.add(() -> handleAsLeader(name, request, responder));
        } else if (leads()) {
            leaderRequests.handle(state, name, request, responder);
            scheduleStep();
        }
    }

    private void put(long id, RequestBody request) {
        if (leads()) {
            handleAsLeader(new LeaderRequestHandler.RequestId(identity.memberId(), id), request, response -> {
                pendingRequests.handleResponse(id, response, state.slot());
                scheduleStep();
            });
        } else if (leader != 0) {
            peers.send(leader, new PeerMessage.LeaderRequest(id, request));
            scheduleStep();
        }
    }

    private boolean mayCloseBatch() {
        return batches.isFilling() && batches.waiting() < PIPELINE;
    }

    /** Periodically expires requests and leases, resends pending requests, and broadcasts this member's status. */
    private void retransmit() {
        if (isStopped) {
            return;
        }
        long now = environment.nanoTime();
        batches.expire(now);
        pendingRequests.expire(now);
        if (locks != null) {
            locks.tick();
        }
        if (leads()) {
            queueExpiry(now);
        } else {
            pendingRequests.unanswered().forEach(this::put);
        }
        proposals.scheduleResend();
        peers.broadcastStatus(storage.isStuck(), arePagesFull());
        formats.refreshOutdatedMembers(state.membership());
        environment.after(settings.repeatAfter().toNanos(), "repeat", this::retransmit);
        scheduleStep();
    }

    /**
     * Publishes this member's name, client URLs and disk if the directory lacks them. The entry is replaced as a whole,
     * so the member catches up first: a stale copy would undo an update of its peer URLs.
     */
    private void publish() {
        if (state.correctedEntry(identity.self(), disk).isPresent()) {
            var _ = requestFromLeader(new RequestBody.ReadIndex())
                    .thenRun(() -> state.correctedEntry(identity.self(), disk).ifPresent(this::announce));
        }
    }

    /** Expiry waits in the queue behind the keep-alives that have arrived, so that a slow entry expires no lease. */
    private void queueExpiry(long nowNanos) {
        if (!isExpiryQueued) {
            isExpiryQueued = true;
            queue.add(() -> {
                isExpiryQueued = false;
                if (leads()) {
                    expireLeases(nowNanos);
                }
            });
        }
    }

    /**
     * Revokes expired leases. The revocations are not forwarded if this member loses leadership, because the next
     * leader may have extended the leases.
     */
    private void expireLeases(long nowNanos) {
        List<Content> revocations = new ArrayList<>();
        int bytes = 0;
        for (long lease : leaderRequests.expiredLeases(nowNanos)) {
            Command revoke = new Command.RevokeLease(lease)
                    .from(AuthPrincipal.TRUSTED, state.keyspace().auth());
            revocations.add(new Content.ForStore(revoke));
            bytes += CommandCodec.size(revoke);
        }
        if (!revocations.isEmpty()) {
            batches.closeAsLeader(revocations, bytes, deadlineNanos());
            scheduleStep();
        }
    }

    private void maintain() {
        if (isStopped) {
            return;
        }
        storage.maintain();
        storage.scheduleGeneration();
        if (leads() && storage.isFull()) {
            // Transfer leadership to a voter that has disk space.
            input(new PaxosInput.StepAside());
        }
        counters.log(storage.diskBytes());
        persistence.maintain();
        if (persistence.damage().isEmpty()) {
            startupDamage.maintain(paxos.status(), replay.isComplete());
        }
        warnOfFullDisk();
        if (leads() && (persistence.isRepairing() || arePagesFull())) {
            resign(Set.of());
        } else if (leads() && applier.isStalled()) {
            // Each voter gets one offer, because all of them may have stalled.
            resign(offeredWhileStalled).ifPresent(offeredWhileStalled::add);
        }
        maintenance.maintain(leads());
        events.signalChange();
        publish();
        if (leads()) {
            if (applier.isMembershipCurrent()) {
                leaderRequests.promote(state);
            }
            formats.raise(state, deadlineNanos());
        }
        environment.after(MAINTENANCE_NANOS, "maintain", this::maintain);
        scheduleStep();
    }

    /**
     * Hands the leadership to another voter, because a leader has to apply entries and write checkpoints.
     *
     * @return the voter that it was offered to
     */
    private Optional<Long> resign(Set<Long> excluded) {
        List<Long> others = state.membership().voters().stream()
                .filter(voter -> voter != identity.memberId() && !peers.arePagesFullAt(voter))
                .filter(voter -> !excluded.contains(voter))
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        long successor = others.get(environment.random().nextInt(others.size()));
        input(new PaxosInput.TransferLeadership(successor));
        return Optional.of(successor);
    }
}
