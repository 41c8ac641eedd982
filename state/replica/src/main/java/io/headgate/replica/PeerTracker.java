package io.headgate.replica;

import io.headgate.consensus.Membership;
import io.headgate.replica.policy.DiskGenerations;
import io.headgate.replica.policy.FullDiskTracker;
import io.headgate.replica.policy.MajorityTime;
import io.headgate.replica.policy.PeerRoutes;
import io.headgate.replica.protocol.GenerationReport;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.MemberInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Tracks the other members and sends messages to them. It knows their addresses, the route to each, and the status that
 * each reports periodically: which members it hears, which format it supports, its time, the generation of its
 * disk, and whether that is full.
 *
 * <p>Confined to the replica's thread.
 */
final class PeerTracker {
    /** After this many silent report intervals, a peer's direct link counts as down and its reports expire. */
    private static final int MAX_MISSED_REPORTS = 3;

    private final MemberIdentity identity;
    private final MemberEnvironment environment;
    private final Runnable scheduleStep;
    private final BiConsumer<Long, PeerMessage> handler;
    private final BiConsumer<Long, GenerationReport> rolledBack;
    private final PeerRoutes routes;
    private final AppliedState state;
    private final DiskGenerations generations;
    private final boolean isRestart;
    private final MajorityTime time = new MajorityTime();

    /** The peers whose report has arrived since this member started. */
    private final Set<Long> reporters = new HashSet<>();

    private final Set<Long> withAmnesia = new HashSet<>();

    /** The peers from which this member has requested a report since its last {@link #broadcastStatus}. */
    private final Set<Long> requested = new HashSet<>();

    /** As of the last status report. Written by the replica's thread, and read by any. */
    private volatile List<Long> unreached = List.of();

    private final FullDiskTracker logSpace;
    private final FullDiskTracker pageSpace;
    private final long silenceNanos;

    /** The newest format that each member has reported, and the time of its last report. */
    private final Map<Long, ReportedFormat> supportedFormats = new TreeMap<>();

    /** As of the last {@link #broadcastStatus}. */
    private boolean quorumHasLogSpace = true;

    private boolean canStoreGrow = true;

    private record ReportedFormat(int format, long atNanos) {}

    /**
     * Creates a tracker and connects to the initially configured peers.
     *
     * @param scheduleStep schedules a step of the replica, which flushes outgoing messages
     * @param handler receives each message with its sender, except status reports and messages to relay
     * @param rolledBack receives each report that shows this member's disk to be an old copy, with its sender
     */
    PeerTracker(
            MemberIdentity identity,
            ReplicaSettings settings,
            MemberEnvironment environment,
            ReplicaLoader.Opened opened,
            Runnable scheduleStep,
            BiConsumer<Long, PeerMessage> handler,
            BiConsumer<Long, GenerationReport> rolledBack) {
        this.identity = identity;
        this.environment = environment;
        this.scheduleStep = scheduleStep;
        this.handler = handler;
        this.rolledBack = rolledBack;
        state = opened.state();
        generations = opened.generations();
        isRestart = opened.isRestart();
        silenceNanos = MAX_MISSED_REPORTS * settings.repeatAfter().toNanos();
        routes = new PeerRoutes(identity.memberId(), silenceNanos);
        logSpace = new FullDiskTracker(silenceNanos);
        pageSpace = new FullDiskTracker(silenceNanos);
        environment.setDiskId(opened.disk());
        identity.others().forEach(member -> connectPeer(new MemberDirectoryEntry(member, 0)));
    }

    /** Updates the peers and their addresses from the member directory. */
    void follow(Map<Long, MemberDirectoryEntry> directory) {
        environment.retainPeers(directory.keySet());
        routes.keepOnly(directory.keySet());
        time.keepOnly(directory.keySet());
        withAmnesia.retainAll(directory.keySet());
        supportedFormats.keySet().retainAll(directory.keySet());
        generations.forgetRemoved(directory.keySet(), state.membership().highestId());
        directory.values().forEach(this::connectPeer);
    }

    void connectPeer(MemberDirectoryEntry entry) {
        if (entry.member().id() != identity.memberId()) {
            environment.connectPeer(entry.member(), entry.disk());
        }
    }

    /** Handles a message that arrived on a direct connection with a peer. */
    void receive(long from, PeerMessage message) {
        long now = environment.nanoTime();
        routes.heard(from, now);
        if (isRestart && !reporters.contains(from) && isConsensusForThisMember(message)) {
            // This member may have been restored from a snapshot, and the sender may know it.
            if (requested.add(from)) {
                sendReport(from, /* wantsReply= */ true);
                scheduleStep.run();
            }
            return;
        }
        switch (message) {
            case PeerMessage.Reachability(var members, var reached, var format, var report, var wallMillis) -> {
                time.record(from, wallMillis, now);
                routes.recordReport(from, members, reached);
                supportedFormats.put(from, new ReportedFormat(format, now));
                receive(from, report);
            }
            case PeerMessage.Full() -> logSpace.recordFull(from, now);
            case PeerMessage.PagesFull() -> pageSpace.recordFull(from, now);
            case PeerMessage.Relayed(var sender, var to, var inner)
            when to == identity.memberId() -> {
                routes.recordRelayed(sender, now);
                handler.accept(sender, inner);
            }
            case PeerMessage.Relayed(var sender, var to, var _) -> {
                if (sender == from) {
                    environment.send(to, message);
                    scheduleStep.run();
                }
            }
            case PeerMessage.Consensus _,
                    PeerMessage.Forward _,
                    PeerMessage.LeaderRequest _,
                    PeerMessage.LeaderResponse _,
                    PeerMessage.LockRequest _,
                    PeerMessage.LockResponse _,
                    PeerMessage.FetchState _,
                    PeerMessage.FetchedState _,
                    PeerMessage.Removed _ -> handler.accept(from, message);
        }
    }

    private boolean isConsensusForThisMember(PeerMessage message) {
        return message instanceof PeerMessage.Consensus
                || (message instanceof PeerMessage.Relayed(var _, var to, PeerMessage.Consensus _)
                        && to == identity.memberId());
    }

    private void receive(long from, GenerationReport report) {
        reporters.add(from);
        if (generations.revealsRollback(from, report)) {
            rolledBack.accept(from, report);
        }
        if (report.wantsReply()) {
            sendReport(from, /* wantsReply= */ false);
            scheduleStep.run();
        }
    }

    private void sendReport(long to, boolean wantsReply) {
        long now = environment.nanoTime();
        Membership membership = state.membership();
        boolean isOneOfTwoVoters = membership.voters().size() == 2 && membership.isVoter(to);
        environment.send(
                to,
                new PeerMessage.Reachability(
                        routes.heard(now),
                        routes.reached(now),
                        environment.newestFormat(),
                        generations.reportFor(to, isOneOfTwoVoters, wantsReply),
                        environment.wallMillis()));
    }

    /** Returns whether this member needs others for a quorum, and none has reported since it started. */
    boolean awaitsFirstReport() {
        return reporters.isEmpty() && state.membership().voters().stream().anyMatch(id -> id != identity.memberId());
    }

    long wallMillis() {
        return time.millis(environment.wallMillis(), environment.nanoTime());
    }

    List<Long> unreached() {
        return unreached;
    }

    /** Records that a member has lost its durable state, and so never votes again. */
    void recordAmnesia(long member) {
        withAmnesia.add(member);
    }

    /** Returns whether a member has been heard recently, and is not known to have lost its vote. */
    boolean canVote(long member) {
        return routes.isAlive(member, environment.nanoTime()) && !withAmnesia.contains(member);
    }

    /** Sends a message, which may be lost, directly or through a relay. */
    void send(long to, PeerMessage message) {
        routes.relayFor(to, environment.nanoTime())
                .ifPresentOrElse(
                        by -> environment.send(by, new PeerMessage.Relayed(identity.memberId(), to, message)),
                        () -> environment.send(to, message));
    }

    /** Sends the periodic status reports to all peers, and re-evaluates whether a quorum has disk space. */
    void broadcastStatus(boolean isFull, boolean arePagesFull) {
        long now = environment.nanoTime();
        if (isFull) {
            logSpace.recordFull(identity.memberId(), now);
        }
        if (arePagesFull) {
            pageSpace.recordFull(identity.memberId(), now);
        }
        quorumHasLogSpace = logSpace.quorumHasSpace(state.membership(), now);
        canStoreGrow = pageSpace.quorumHasSpace(state.membership(), now);
        Set<Long> reached = routes.reached(now);
        unreached =
                others().stream().filter(member -> !reached.contains(member)).toList();
        requested.clear();
        for (long member : others()) {
            sendReport(member, /* wantsReply= */ false);
            if (isFull) {
                environment.send(member, new PeerMessage.Full());
            }
            if (arePagesFull && state.isPaged()) {
                environment.send(member, new PeerMessage.PagesFull());
            }
        }
    }

    /**
     * Returns the peers' ids. A joining member has no directory yet and uses its configured peers. It must contact them
     * first, because it may have been removed before it received any state.
     */
    private List<Long> others() {
        return state.directory().isEmpty()
                ? identity.others().stream().map(MemberInfo::id).toList()
                : state.directory().keySet().stream()
                        .filter(member -> member != identity.memberId())
                        .toList();
    }

    /**
     * Returns the other members that have not recently reported support for a format: they run an older release or are
     * unreachable. An old report does not count, because the member may return with the previous release.
     */
    List<Long> withoutFormat(int format, Membership members) {
        long now = environment.nanoTime();
        List<Long> without = new ArrayList<>(members.voters());
        without.addAll(members.learners());
        without.removeIf(member -> member == identity.memberId() || supports(member, format, now));
        return without;
    }

    /** Returns whether the latest report of some member lacks support for a format. */
    boolean hasReportBelow(int format) {
        return supportedFormats.values().stream().anyMatch(reported -> reported.format < format);
    }

    private boolean supports(long member, int format, long nowNanos) {
        ReportedFormat reported = supportedFormats.get(member);
        return reported != null && reported.format >= format && nowNanos - reported.atNanos <= silenceNanos;
    }

    /** Returns whether the logs of a quorum have disk space, as far as is known. */
    boolean quorumHasLogSpace() {
        return quorumHasLogSpace;
    }

    /** Returns whether the page files of a quorum have room, as far as is known. */
    boolean canStoreGrow() {
        return canStoreGrow;
    }

    /** Returns whether a member has recently reported that its page file has no room. */
    boolean arePagesFullAt(long member) {
        return pageSpace.isFull(member);
    }
}
