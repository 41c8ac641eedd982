package io.headgate.server.simulation;

import io.headgate.certificates.order.MemoryStorage;
import io.headgate.failover.ReplicationStatus;
import io.headgate.replica.ClusterMessage;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Probes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The true state of the machines, links and databases of a {@link FailoverScenario}. Confined to the run's thread. */
final class FailoverWorld {
    static final List<String> SITES = List.of("east", "west");
    static final String WITNESS = "witness";
    static final String DATA_STORE = "orders";

    /** The first machines are the store members of east, west and the witness. */
    static final List<Integer> MEMBERS = List.of(0, 1, 2);

    /** Much more than the lifetime of a certificate. */
    private static final Duration CLOCK_ERROR = Duration.ofDays(40);

    enum Channel {
        STORE,
        GOSSIP,
        DATA
    }

    final boolean isGuarded;
    final ModelStoreClient.Selection selection;
    final List<SiteEvent> faults = new ArrayList<>();
    private final MemoryStorage certificates = new MemoryStorage();
    private final Map<String, MemoryStorage> certificateViews = new HashMap<>();

    private final List<ModelDatabase> databases = List.of(
            new ModelDatabase(ReplicationStatus.Role.PRIMARY), new ModelDatabase(ReplicationStatus.Role.STANDBY));
    private final Map<Integer, FailoverNode.SavedState> disks = new HashMap<>();
    private final Map<Integer, FailoverNode.SavedState> snapshots = new HashMap<>();
    private final List<String> history = new ArrayList<>();
    private @Nullable Cluster<ClusterMessage> cluster;
    private @Nullable Probes probes;
    private long ids;

    FailoverWorld(boolean isGuarded, ModelStoreClient.Selection selection) {
        this.selection = selection;
        this.isGuarded = isGuarded;
    }

    void observe(Cluster<ClusterMessage> observed, Probes runProbes) {
        cluster = observed;
        probes = runProbes;
    }

    Probes probes() {
        return Objects.requireNonNull(probes);
    }

    /** Adds a line to the short history that accompanies a violation. */
    void log(String line) {
        history.add(Duration.ofNanos(nowNanos()).toMillis() + " ms: " + line);
    }

    String history() {
        return String.join("\n", history);
    }

    /** Returns whether every node has served, and has heard every other one. */
    boolean haveNodesMet() {
        return disks.values().stream().allMatch(disk -> disk.hasMet(disks.size() - 1));
    }

    long nowNanos() {
        return cluster == null ? 0 : cluster.nowNanos();
    }

    /** Returns whether the simulator's own faults have ended, so that {@link #faults} lists all that is wrong. */
    boolean areFaultsKnown() {
        return cluster != null && !cluster.core().isEmpty();
    }

    static String other(String site) {
        return SITES.get(1 - SITES.indexOf(site));
    }

    /** Returns a participant's site. The operator works at the witness. */
    String site(int participant) {
        return cluster != null && participant >= cluster.nodes()
                ? WITNESS
                : Objects.requireNonNullElse(FrontWorld.site(participant), WITNESS);
    }

    boolean has(Kind kind, String site) {
        for (SiteEvent fault : faults) {
            if (fault.kind() == kind && fault.site().equals(site)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the time by which a machine's wall clock is ahead. */
    Duration clockError(int machine) {
        for (SiteEvent fault : faults) {
            if (fault.kind() == Kind.CLOCK_AHEAD || fault.kind() == Kind.CLOCK_BEHIND) {
                return MEMBERS.contains(machine) && site(machine).equals(fault.site())
                        ? CLOCK_ERROR.multipliedBy(fault.kind() == Kind.CLOCK_AHEAD ? 1 : -1)
                        : Duration.ZERO;
            }
        }
        return Duration.ZERO;
    }

    /** Returns the offsets from a machine's clock of the members that it reaches. */
    List<Duration> memberClocks(int from) {
        return MEMBERS.stream()
                .filter(member -> machine(member) != null && connects(Channel.STORE, site(from), site(member)))
                .map(member -> clockError(member).minus(clockError(from)))
                .toList();
    }

    /** Returns a starting node's view of the stored certificates, and closes that of its previous process. */
    MemoryStorage openCertificates(String node) {
        MemoryStorage view = certificateViews.compute(
                node, (_, previous) -> previous == null ? certificates.join(node) : previous.restart());
        view.setReachable(false);
        return view;
    }

    /** Takes the right to write certificates from the nodes that are down, as the expiry of their leases does. */
    void expireCertificateLeases() {
        List<String> running = nodes().stream().map(FailoverNode::name).toList();
        certificateViews.forEach((node, view) -> {
            if (!running.contains(node)) {
                view.close();
            }
        });
    }

    boolean cannotListen(int machine) {
        return MEMBERS.contains(machine) && has(Kind.NO_LISTENERS, site(machine));
    }

    boolean isOff(int machine) {
        return has(Kind.POWER_OFF, site(machine))
                || (MEMBERS.contains(machine) && has(Kind.MACHINE_OFF, site(machine)));
    }

    /** Returns a machine, or null while it is down. */
    @Nullable
    FailoverMachine machine(int number) {
        return cluster != null && cluster.node(number) instanceof FailoverMachine machine && machine.isRunning()
                ? machine
                : null;
    }

    /** Returns the running nodes. */
    List<FailoverNode> nodes() {
        List<FailoverNode> nodes = new ArrayList<>();
        for (int number = 0; cluster != null && number < cluster.nodes(); number++) {
            FailoverMachine machine = machine(number);
            if (machine != null) {
                machine.node().ifPresent(nodes::add);
            }
        }
        return nodes;
    }

    List<FailoverNode> servingNodes(String site) {
        return nodes().stream()
                .filter(node -> node.site().equals(site) && node.isServing())
                .toList();
    }

    boolean hasEndpoints(String site) {
        return !has(Kind.DEAD_ENDPOINTS, site) && !has(Kind.POWER_OFF, site);
    }

    boolean works(String site) {
        return hasEndpoints(site) && !servingNodes(site).isEmpty();
    }

    boolean delivers(Channel channel, String from, String to) {
        return from.equals(to)
                || faults.stream().noneMatch(fault -> {
                    boolean isEnd = fault.site().equals(from) || fault.site().equals(to);
                    return switch (fault.kind()) {
                        case SILENCE -> isEnd;
                        case CUT_INBOUND -> fault.site().equals(to);
                        case CUT_OUTBOUND -> fault.site().equals(from);
                        case CUT_BETWEEN_OTHERS -> !isEnd;
                        case CUT_STORE, RESTART_WITHOUT_STORE -> isEnd && channel == Channel.STORE;
                        case CUT_GOSSIP -> isEnd && channel == Channel.GOSSIP;
                        default -> false;
                    };
                });
    }

    boolean connects(Channel channel, String one, String other) {
        return delivers(channel, one, other) && delivers(channel, other, one);
    }

    ModelDatabase database(String site) {
        return databases.get(SITES.indexOf(site));
    }

    boolean reachesDatabase(String from, String site) {
        return machine(SITES.indexOf(site)) != null && connects(Channel.DATA, from, site);
    }

    boolean acceptsWrites(String site) {
        return database(site).isPrimary() && reachesDatabase(site, site);
    }

    /** Copies the primary's log to the standby, if they are connected. */
    void replicate(String from) {
        if (acceptsWrites(from) && reachesDatabase(from, other(from))) {
            database(other(from)).replay(database(from));
        }
    }

    FailoverNode.SavedState disk(int machine) {
        return disks.computeIfAbsent(machine, _ -> new FailoverNode.SavedState());
    }

    /** Takes a snapshot of each node's data directory, unless there is one. */
    void takeSnapshots() {
        disks.forEach((machine, disk) -> snapshots.computeIfAbsent(machine, _ -> disk.snapshot()));
    }

    /** Has the nodes of a site use their snapshots from their next start. */
    void restoreSnapshots(String site) {
        snapshots.forEach((machine, snapshot) -> {
            if (site(machine).equals(site)) {
                disks.put(machine, snapshot.snapshot());
            }
        });
    }

    long nextId() {
        return ++ids;
    }
}
