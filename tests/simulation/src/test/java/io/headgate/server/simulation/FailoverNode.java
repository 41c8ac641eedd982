package io.headgate.server.simulation;

import io.headgate.balance.EndpointHealth;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.certificates.order.PolledCertificates;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.ConfigSource;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.clock.FleetClock;
import io.headgate.fleet.config.RevisionDrains;
import io.headgate.fleet.leader.SiteEvidence;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingGossip;
import io.headgate.fleet.membership.ServingState;
import io.headgate.fleet.membership.SitePresence;
import io.headgate.gossip.Gossip;
import io.headgate.gossip.Message;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.replica.ClusterMessage;
import io.headgate.simulation.Environment;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import io.headgate.writer.KnownWriters;
import io.headgate.writer.WriterGossip;
import io.headgate.writer.WriterRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link FailoverScenario}. It connects the real state machines as {@code ConfigFollower}, {@code
 * SharedConfigSource}, {@code FleetTraffic} and {@code HealthGossipNode} do, but polls instead of watching. Confined to
 * its machine.
 */
final class FailoverNode {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Short enough for a renewal in a long run, and longer than twice any outage of the store. */
    private static final Duration CERTIFICATE_LIFETIME = Duration.ofMinutes(30);

    /** A gossip datagram, without its encoding and encryption. */
    sealed interface Datagram {
        record Health(Message message) implements Datagram {}

        record Writers(SortedMap<String, WriterRecord> records) implements Datagram {}
    }

    /** The data directory, whose writes are atomic and durable. */
    static final class SavedState {
        private @Nullable LocalConfigCopy copy;
        private KnownWriters writers = KnownWriters.NONE;
        private List<SitePresence.KnownNode> nodes = List.of();

        private boolean isRestored;

        /** Returns a snapshot, with which a node has forgotten all that it learnt later. */
        SavedState snapshot() {
            var snapshot = new SavedState();
            snapshot.copy = copy;
            snapshot.writers = writers;
            snapshot.nodes = nodes;
            snapshot.isRestored = true;
            return snapshot;
        }

        boolean hasMet(int peers) {
            return copy != null && nodes.size() == peers;
        }
    }

    private final Environment<ClusterMessage> environment;
    private final StrandStore.Member client;
    private final FailoverWorld world;
    private final FailoverInvariants invariants;
    private final String name;
    private final String site;
    private final SavedState disk;
    private final Gossip gossip;
    private final WriterGossip writerGossip = new WriterGossip();
    private final SitePresence presence;
    private final FailoverDataPlane dataPlane;
    private final ConfigReloader reloader;
    private final FleetClock clock;
    private final PolledCertificates certificates;
    private ServingGossip serving;
    private ServingState state = ServingState.STARTING;
    private @Nullable LocalConfigCopy newest;
    private NodeReport report;
    private boolean isNameTaken;
    private boolean isListed;
    private boolean hasHadWrongClock;

    FailoverNode(
            Environment<ClusterMessage> environment,
            StrandStore.Member client,
            FailoverWorld world,
            FailoverInvariants invariants) {
        this.environment = environment;
        this.client = client;
        this.world = world;
        this.invariants = invariants;
        name = "n" + environment.self();
        site = world.site(environment.self());
        disk = world.disk(environment.self());
        gossip = new Gossip(name, Gossip.incarnation(environment.wallMillis(), environment.random()));
        serving = ServingGossip.of(gossip);
        presence = new SitePresence(name, site, disk.nodes);
        dataPlane = new FailoverDataPlane(environment, site);
        report = NodeReport.starting(name, site, name, name + ":7946");
        InstantSource system = () -> Instant.ofEpochMilli(environment.wallMillis());
        clock = new FleetClock(name, site, new EventLog(system), system, environment::nanoTime);
        certificates = new PolledCertificates(world.openCertificates(name), clock, CERTIFICATE_LIFETIME);
        var activation = new Activation();
        reloader = new ConfigReloader(activation, site, PersistenceSecretSource.lasting(new byte[32]), activation);
    }

    String name() {
        return name;
    }

    String site() {
        return site;
    }

    boolean isServing() {
        return dataPlane.isServing();
    }

    Optional<IssuedCertificate> certificate() {
        return certificates.served();
    }

    boolean isOutvoted() {
        return clock.reading().problem() != null;
    }

    /** Returns whether the machine's clock has been right since the node started. */
    boolean hasHadOnlyTheRightTime() {
        hasHadWrongClock |= !world.clockError(environment.self()).isZero();
        return !hasHadWrongClock;
    }

    FailoverDataPlane dataPlane() {
        return dataPlane;
    }

    /** Returns the drains of the newest revision that the node has read. */
    RevisionDrains drains() {
        return newest == null ? RevisionDrains.NONE : newest.drains();
    }

    void start() {
        invariants.restarted(name);
        if (disk.isRestored) {
            disk.isRestored = false;
            invariants.restored(name);
        }
        dataPlane.followWriters(disk.writers.sites());
        claim(ServingState.STARTING);
        updatePeers();
        load(disk.copy);
        tickGossip();
        maintain();
        Strand.start(this::follow);
    }

    void startClone() {
        var clone = new ClonedNode(
                environment,
                client,
                report,
                new SitePresence(name, site, disk.nodes),
                this::send,
                () -> isNameTaken || !world.has(SiteEvent.Kind.CLONE, site));
        var _ = environment.after(0, "clone", clone::start);
    }

    private Instant now() {
        return clock.instant();
    }

    private void follow(Strand strand) {
        var controller = new SiteFailoverController(
                () -> SiteEvidence.of(state, presence.availability(), dataPlane.failingSites()),
                decision -> invariants.automationActed(this, decision));
        while (true) {
            try (var sync = new ConfigSync(
                    name,
                    new StrandStore(strand, environment, client),
                    List.of(controller),
                    environment.random(),
                    new TaskSupervisor())) {
                while (true) {
                    synchronize(sync);
                    strand.sleep(environment, PERIOD);
                }
            } catch (Unavailable | AbortedException | RefusedException failed) {
                environment.log(failed.toString());
                isListed = false;
                presence.storeLost();
                dataPlane.followNodes(presence.availability());
            }
            strand.sleep(environment, PAUSE);
        }
    }

    private void synchronize(ConfigSync sync) {
        LocalConfigCopy found = sync.newest(newest, /* watched= */ null);
        SortedMap<String, WriterRecord> records = sync.writers();
        learn(records, disk.writers.fromStore(records));
        load(found);
        if (!(sync.isLeaseHeld() && isListed)) {
            clock.connect(NodeReport.clocks(sync.nodes()));
        }
        isListed = sync.report(report.withClock(clock.reading())
                .withTraffic(new NodeTraffic(
                        state,
                        List.of(),
                        List.of(),
                        dataPlane.deadPools(),
                        drains().revision(),
                        disk.writers.records())));
        isNameTaken = !isListed;
        List<NodeReport> reports = sync.nodes();
        presence.reported(reports, environment.nanoTime());
        updatePeers();
        boolean _ = clock.poll(NodeReport.clocks(reports), () -> world.memberClocks(environment.self()));
        if (found != null && clock.isSettled()) {
            sync.runControllers(found, reports, environment.nanoTime(), now());
        }
    }

    private void learn(Map<String, WriterRecord> received, KnownWriters next) {
        received.values().forEach(record -> invariants.received(this, record));
        if (!next.equals(disk.writers)) {
            disk.writers = next;
            dataPlane.followWriters(next.sites());
        }
    }

    private void load(@Nullable LocalConfigCopy copy) {
        if (copy != null && !copy.equals(newest)) {
            newest = copy;
            boolean _ = reloader.load();
        }
    }

    private final class Activation implements ConfigSource, ConfigReloader.Owner {
        private LocalConfigCopy copy() {
            return Objects.requireNonNull(newest);
        }

        @Override
        public ConfigResult read(Consumer<Path> opening, ConfigCache accepted) {
            return FrontNode.parse(copy(), opening, accepted);
        }

        @Override
        public Configuration withDrains(Configuration configuration) {
            return drains().applyTo(configuration);
        }

        @Override
        public long revision(long before) {
            return copy().revision().number();
        }

        @Override
        public void apply(Configuration next, ProxySnapshot snapshot) throws IOException {
            if (world.cannotListen(environment.self())
                    || next.listeners().stream()
                            .anyMatch(listener -> listener.name().equals(FailoverFiles.unbindableAt(site)))) {
                throw new IOException("address in use");
            }
            dataPlane.activate(next, snapshot.pools().getFirst(), FailoverNode.this::checkEndpoint);
        }

        @Override
        public void ended(List<String> problems) {
            if (problems.isEmpty()) {
                report = report.serving(copy().revision(), now());
                disk.copy = copy();
            } else {
                report = report.rejecting(copy().revision(), problems);
                if (isServing()) {
                    disk.copy = Objects.requireNonNull(disk.copy).with(drains());
                }
            }
            if (isServing()) {
                invariants.read(FailoverNode.this, drains().revision());
            }
            claim(isServing() ? ServingState.SERVING : ServingState.NOT_SERVING);
        }

        @Override
        public void report(ConfigProblem problem) {}

        @Override
        public void refused(List<String> problems, long revision) {
            environment
                    .probes()
                    .always(
                            problems.toString().contains("address in use"),
                            "only injected faults reject a revision",
                            problems::toString);
            environment.probes().sometimes(isServing(), FailoverInvariants.REJECTED);
        }
    }

    /** Checks a site's endpoint, and combines the result with those of the other nodes. */
    private EndpointHealth checkEndpoint(String at) {
        String subject = "shop/" + at;
        step(new Gossip.Input.Found(
                subject, world.hasEndpoints(at) && world.connects(FailoverWorld.Channel.DATA, site, at)));
        return Objects.requireNonNull(gossip.opinion(subject).isUp())
                ? EndpointHealth.HEALTHY
                : EndpointHealth.UNHEALTHY;
    }

    private void maintain() {
        dataPlane.checkHealth(this::checkEndpoint);
        certificates.poll(isListed, clock.isSettled());
        disk.nodes = presence.remembered();
        var _ = environment.after(PERIOD.toNanos(), "maintain", this::maintain);
    }

    private void claim(ServingState next) {
        state = next;
        var claim = new ServingGossip.Claim(next, List.of());
        presence.claim(claim);
        ServingGossip.publish(gossip, name, claim).forEach(this::step);
        dataPlane.followNodes(presence.availability());
    }

    private void updatePeers() {
        step(new Gossip.Input.Nodes(peers()));
        dataPlane.followNodes(presence.availability());
    }

    private Set<String> peers() {
        return presence.peersOf(Objects.requireNonNull(report.gossip())).keySet();
    }

    private void tickGossip() {
        step(new Gossip.Input.Tick());
        ServingGossip current = ServingGossip.of(gossip);
        if (!current.equals(serving)) {
            serving = current;
            presence.gossiped(current, environment.nanoTime());
            dataPlane.followNodes(presence.availability());
        }
        SortedMap<String, WriterRecord> records = disk.writers.forPeers();
        writerGossip
                .targets(records, peers(), environment.nanoTime(), environment.random())
                .forEach(peer -> send(peer, new Datagram.Writers(records)));
        var _ = environment.after(Gossip.TICK_NANOS, "gossip", this::tickGossip);
    }

    private void step(Gossip.Input input) {
        for (Gossip.Effect effect : gossip.step(input, environment.nanoTime(), environment.random())) {
            if (effect instanceof Gossip.Effect.Send(var to, var message)) {
                send(to, new Datagram.Health(message));
            }
        }
    }

    private void send(String peer, Datagram datagram) {
        if (!ClonedNode.address(peer).equals(presence.gossipAddresses().get(peer))) {
            environment.send(Integer.parseInt(peer.substring(1)), new ClusterMessage.Beside(datagram));
        }
    }

    void receive(Datagram datagram) {
        switch (datagram) {
            case Datagram.Health(var message) -> step(new Gossip.Input.Received(message));
            case Datagram.Writers(var records) -> learn(records, disk.writers.fromPeer(records));
        }
    }
}
