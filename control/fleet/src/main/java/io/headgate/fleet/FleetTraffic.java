package io.headgate.fleet;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.clock.FleetClock;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.config.RevisionDrains;
import io.headgate.fleet.leader.SiteEvidence;
import io.headgate.fleet.membership.HealthGossipNode;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.PresenceFollower;
import io.headgate.fleet.membership.ServingGossip;
import io.headgate.fleet.membership.ServingState;
import io.headgate.fleet.membership.SiteAvailability;
import io.headgate.fleet.membership.SitePresence;
import io.headgate.fleet.membership.WriterFollower;
import io.headgate.fleet.secrets.NodeKeyring;
import io.headgate.proxy.Proxy;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The state, apart from the configuration, by which a node of a fleet directs clients: which nodes serve, where the
 * writers are, and the fleet's time. It also publishes this node's own part. The node's main thread calls the lifecycle
 * methods, the {@link ConfigFollower} those with a {@link ConfigSync}, and any thread the accessors.
 */
public final class FleetTraffic implements AutoCloseable {
    /** Long enough for the store's first response, and for peers to push their writer records several times. */
    private static final Duration FIRST_READ_TIMEOUT = Duration.ofSeconds(3);

    /** The further wait for a first attempt that is still running, as on a machine that is busy with its boot. */
    private static final Duration FIRST_ATTEMPT_TIMEOUT = Duration.ofSeconds(7);

    private final NodeIdentity node;
    private final Supplier<? extends NodeOverrides> overrides;
    private final EventLog events;
    private final TaskSupervisor tasks;
    private final PresenceFollower presence;
    private final WriterFollower writers;
    private final FleetClock clock;
    private final CountDownLatch firstRead = new CountDownLatch(1);
    private final CountDownLatch firstAttempt = new CountDownLatch(1);

    private volatile @Nullable HealthGossipNode gossip;
    private volatile Supplier<Set<String>> failingSites = Set::of;
    private volatile ServingGossip.Claim claim = new ServingGossip.Claim(ServingState.STARTING, List.of());
    private volatile boolean isStalled;
    private volatile List<String> nameServers = List.of();
    private volatile List<String> deadPools = List.of();
    private volatile RevisionDrains drains = RevisionDrains.NONE;

    private OwnAddresses addresses = OwnAddresses.NONE;
    private boolean hasServed;

    /** Whether the node's first configuration has to wait for a failover that it may have missed. */
    private boolean awaitsFirstRead;

    public FleetTraffic(
            NodeIdentity node,
            Supplier<? extends NodeOverrides> overrides,
            Path dataDirectory,
            EventLog events,
            TaskSupervisor tasks) {
        this.node = node;
        this.overrides = overrides;
        this.events = events;
        this.tasks = tasks;
        presence = new PresenceFollower(node.name(), node.site(), dataDirectory, events);
        writers = new WriterFollower(dataDirectory, events);
        clock = new FleetClock(node.name(), node.site(), events, InstantSource.system(), System::nanoTime);
    }

    /** Connects the node's DNS, which supplies {@link SiteEvidence#failing}. The listener must not block. */
    public void connect(Consumer<SiteAvailability> listener, Supplier<Set<String>> failing) {
        presence.listen(listener);
        failingSites = failing;
    }

    public WriterFollower writers() {
        return writers;
    }

    public FleetClock clock() {
        return clock;
    }

    public SiteAvailability availability() {
        return presence.read(SitePresence::availability);
    }

    public SiteEvidence evidence() {
        return SiteEvidence.of(claim.state(), availability(), failingSites.get());
    }

    /** Returns the drains that the node applies. */
    public RevisionDrains drains() {
        return drains;
    }

    NodeTraffic report() {
        ServingGossip.Claim current = claim;
        return new NodeTraffic(
                current.state(), current.addresses(), nameServers, deadPools, drains.revision(), writers.records());
    }

    /** Returns the nodes that respond to gossip, including this one; empty without gossip. */
    List<String> present() {
        HealthGossipNode joined = gossip;
        return joined == null ? List.of() : joined.present();
    }

    /** Reads the writer records that a revision needs. Must precede its activation. */
    void readWriters(ConfigSync sync, LocalConfigCopy newest) {
        writers.follow(newest.names(ObjectKind.DATA_STORES));
        if (writers.followsAny()) {
            writers.read(sync::writers);
        }
    }

    /** Records that the store's newest revision and writer records have been passed to the node. */
    void storeRead() {
        firstRead.countDown();
        firstAttempt.countDown();
    }

    /** Takes the reports that the store has now. */
    void updateNodes(ConfigSync sync, List<NodeReport> reports, @Nullable LocalConfigCopy newest) {
        presence.update(nodes -> nodes.reported(reports, System.nanoTime()));
        if (newest != null && presence.read(SitePresence::hasAbsentNodes)) {
            Set<String> undrained = newest.names(ObjectKind.SITES).stream()
                    .filter(site -> !newest.drains().isDrained(site)
                            || newest.drains().owners(site).contains(DrainOwner.AUTOMATIC))
                    .collect(Collectors.toSet());
            sync.registered().ifPresent(names -> presence.update(nodes -> nodes.registered(names, undrained)));
        }
        HealthGossipNode joined = gossip;
        if (joined != null) {
            joined.updatePeers();
        }
    }

    void storeLost() {
        firstAttempt.countDown();
        presence.update(SitePresence::storeLost);
    }

    /**
     * Starts gossip, if the node has an address for it. Before a saved configuration with several sites is served,
     * also waits briefly for newer drains and writer records.
     *
     * @throws IOException if the address cannot be bound
     */
    void join(NodeKeyring secrets, Proxy proxy) throws IOException, InterruptedException {
        InetSocketAddress address = node.gossip();
        if (address != null && gossip == null) {
            var joined = new HealthGossipNode(node.name(), address, secrets, proxy, presence, writers, events, tasks);
            joined.claim(gossipedClaim());
            gossip = joined;
            joined.updatePeers();
            proxy.shareHealth(joined);
        }
        if (awaitsFirstRead && !hasServed) {
            awaitsFirstRead = false;
            boolean _ = firstRead.await(FIRST_READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            boolean _ = firstAttempt.await(FIRST_ATTEMPT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Records the copy in the data directory. */
    void restored(LocalConfigCopy saved) {
        writers.follow(saved.names(ObjectKind.DATA_STORES));
        awaitsFirstRead = writers.followsAny() || saved.names(ObjectKind.SITES).size() > 1;
        starting(saved);
    }

    /** Records the newest copy of a node that has not activated one yet. */
    void starting(LocalConfigCopy copy) {
        addresses = OwnAddresses.of(node.site(), copy, /* active= */ null);
        publish(claim.state());
    }

    /** A wildcard includes the gossip address, at which other machines reach this one. */
    private InetSocketAddress reachable(InetSocketAddress bind) {
        InetSocketAddress gossip = node.gossip();
        return gossip != null && bind.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(gossip.getAddress(), bind.getPort())
                : bind;
    }

    void activated(LocalConfigCopy copy, Configuration configuration) {
        DnsConfig dns = configuration.dns();
        nameServers = dns == null
                ? List.of()
                : dns.bind().stream()
                        .map(this::reachable)
                        .map(BoundAddresses::shown)
                        .toList();
        addresses = OwnAddresses.of(node.site(), copy, configuration);
        drains = copy.drains();
        publish(hasServed ? claim.state() : ServingState.SERVING);
        hasServed = true;
    }

    void rejected(LocalConfigCopy copy) {
        drains = copy.drains();
        if (!hasServed) {
            publish(ServingState.NOT_SERVING);
        }
    }

    /** Sets {@link NodeTraffic#deadPools} of the next report. */
    public void reportDeadPools(List<String> pools) {
        deadPools = pools;
    }

    /** Publishes that the node is about to close its listeners. */
    public void stopServing() {
        publish(ServingState.NOT_SERVING);
    }

    /** Checks this node's addresses again, and saves the other nodes. */
    public void maintain() {
        publish(claim.state());
        presence.save();
    }

    private void publish(ServingState state) {
        List<String> configured =
                overrides.get().addresses().stream().map(IpAddress::toString).toList();
        var next = new ServingGossip.Claim(state, configured.isEmpty() ? addresses.find(node.gossip()) : configured);
        if (!next.equals(claim)) {
            claim = next;
            spreadClaim();
        }
    }

    /**
     * Publishes by gossip that the node does not serve while an event loop is stalled, so that DNS avoids it. Its
     * report is unchanged: a rollout whose candidate causes the stall must not lose that node. Any thread.
     */
    public void reportStall(boolean isStalled) {
        this.isStalled = isStalled;
        spreadClaim();
    }

    private ServingGossip.Claim gossipedClaim() {
        ServingGossip.Claim current = claim;
        return isStalled ? new ServingGossip.Claim(ServingState.NOT_SERVING, current.addresses()) : current;
    }

    /** Repeats if another thread has changed the claim meanwhile, so that the newest one is passed on last. */
    private void spreadClaim() {
        ServingGossip.Claim next = gossipedClaim();
        presence.update(nodes -> nodes.claim(next));
        HealthGossipNode joined = gossip;
        if (joined != null) {
            joined.claim(next);
        }
        if (!next.equals(gossipedClaim())) {
            spreadClaim();
        }
    }

    /** Stops gossip. */
    @Override
    public void close() {
        HealthGossipNode joined = gossip;
        if (joined != null) {
            joined.close();
        }
    }
}
