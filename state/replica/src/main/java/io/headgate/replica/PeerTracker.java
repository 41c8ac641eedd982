package io.headgate.replica;

import io.headgate.consensus.Membership;
import io.headgate.replica.policy.FullDiskTracker;
import io.headgate.replica.policy.PeerRoutes;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Tracks the other members and sends messages to them. It knows their addresses, the route to each, and the status that
 * each reports periodically: which members it hears, which format it supports, and whether its disk is full.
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
    private final PeerRoutes routes;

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
     * @param disk this member's disk id
     * @param scheduleStep schedules a step of the replica, which flushes outgoing messages
     * @param handler receives each message with its sender, except status reports and messages to relay
     */
    PeerTracker(
            MemberIdentity identity,
            ReplicaSettings settings,
            MemberEnvironment environment,
            long disk,
            Runnable scheduleStep,
            BiConsumer<Long, PeerMessage> handler) {
        this.identity = identity;
        this.environment = environment;
        this.scheduleStep = scheduleStep;
        this.handler = handler;
        silenceNanos = MAX_MISSED_REPORTS * settings.repeatAfter().toNanos();
        routes = new PeerRoutes(identity.memberId(), silenceNanos);
        logSpace = new FullDiskTracker(silenceNanos);
        pageSpace = new FullDiskTracker(silenceNanos);
        environment.setDiskId(disk);
        identity.others().forEach(member -> connectPeer(new MemberDirectoryEntry(member, 0)));
    }

    /** Updates the peers and their addresses from the member directory. */
    void follow(Map<Long, MemberDirectoryEntry> directory) {
        environment.retainPeers(directory.keySet());
        routes.keepOnly(directory.keySet());
        supportedFormats.keySet().retainAll(directory.keySet());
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
        switch (message) {
            case PeerMessage.Reachability(var members, var reached, var format) -> {
                routes.recordReport(from, members, reached);
                supportedFormats.put(from, new ReportedFormat(format, now));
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

    List<Long> unreached() {
        return unreached;
    }

    boolean isAlive(long member) {
        return routes.isAlive(member, environment.nanoTime());
    }

    /** Sends a message, which may be lost, directly or through a relay. */
    void send(long to, PeerMessage message) {
        routes.relayFor(to, environment.nanoTime())
                .ifPresentOrElse(
                        by -> environment.send(by, new PeerMessage.Relayed(identity.memberId(), to, message)),
                        () -> environment.send(to, message));
    }

    /** Sends the periodic status reports to all peers, and re-evaluates whether a quorum has disk space. */
    void broadcastStatus(AppliedState state, boolean isFull, boolean arePagesFull) {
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
        unreached = others(state).stream()
                .filter(member -> !reached.contains(member))
                .toList();
        PeerMessage reachability = new PeerMessage.Reachability(routes.heard(now), reached, environment.newestFormat());
        for (long member : others(state)) {
            environment.send(member, reachability);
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
    private List<Long> others(AppliedState state) {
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
