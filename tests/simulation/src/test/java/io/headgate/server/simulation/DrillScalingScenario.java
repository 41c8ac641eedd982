package io.headgate.server.simulation;

import static io.headgate.property.Generators.integers;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.CapacityFloor;
import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.ScalingController;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.TargetCapacity;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.property.Generator;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.EventLedger;
import io.headgate.replica.Machines;
import io.headgate.replica.SimulatedMember;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates drills that request capacity at west for east's load, while nodes, the scaling leader and the drill's
 * runner crash, pause and lose messages. Any node may run the drill. A drill is rolled back, or abandoned like one
 * whose runner has died. Confined to one run.
 */
public class DrillScalingScenario implements Scenario<ClusterMessage, Boolean, Long>, ScaledSystem {
    private static final List<ScalingPlan> PLANS = ScalingNode.plans("""
            listeners: { web: { bind: "127.0.0.1:80" } }
            sites: { east: {}, west: {} }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools: { api: { endpoints: { east: ["127.0.0.1:81"], west: %2$s } } }
            scaling:
              east: { pool: api, site: east, %1$s }
              west: { pool: api, site: west, %1$s }
            """.formatted(
                    """
            reserve: false, max-replicas: 9, replica: { requests: 10 }, actuator: { exec: { command: [machines] } },
                behavior: { small-window: 1m, large-window: 1m, evaluate: 5s, cool-down: 0s, drain: 5s, ready: 1h }""",
                    IntStream.rangeClosed(1, 9)
                            .mapToObj(port -> "'127.0.0.2:" + port + "'")
                            .toList()));

    /** The requests in flight at each node of east. West has none of its own. */
    private static final int LOAD = 15;

    private static final long START_NANOS = Duration.ofSeconds(7).toNanos();

    /** Less than a request lasts, by more than the clocks can differ. */
    private static final long GUARANTEED_NANOS = Duration.ofMinutes(4).toNanos();

    private final EventLedger ledger = new EventLedger();
    private final Map<String, Replicas> sites = new TreeMap<>(Map.of("east", new Replicas(), "west", new Replicas()));
    private final Queue<Boolean> wanted = new ArrayDeque<>();
    private @Nullable Machines machines;
    private @Nullable Drill drill;
    private int drills;
    private long nowNanos;
    private boolean wasReady;

    /** The machines of one site. They start and stop whatever becomes of the node that asked for them. */
    private static final class Replicas {
        long newest = -1;
        int ordered = 1;
        int running = 1;
        long orderedNanos;
    }

    /** The state that a real run has in its journal. */
    private static final class Drill {
        final String id;
        final boolean rollsBack;
        final long begunNanos;

        @Nullable
        CapacityRequest request;

        boolean isStored;

        /** The size that the drill was told that it has; 0 before that, and from the start of its rollback. */
        int promised;

        boolean isEnding;

        Drill(String id, boolean rollsBack, long begunNanos) {
            this.id = id;
            this.rollsBack = rollsBack;
            this.begunNanos = begunNanos;
        }
    }

    /** For campaigns. */
    public DrillScalingScenario() {}

    @Override
    public Terms terms() {
        return Terms.nodes(3, 4)
                .clients(1)
                .operations(3)
                .safety(Duration.ofMinutes(4))
                .liveness(Duration.ofMinutes(14))
                .faults(ScalingScenario.FAULTS);
    }

    /** Returns whether each drill is rolled back; otherwise it is abandoned. */
    @Override
    public Generator<Boolean> operations() {
        return integers(0, 2).map(each -> each > 0);
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        wanted.clear();
        boolean hasWest =
                cluster.core().stream().anyMatch(node -> ScalingWorld.site(node).equals("west"));
        // Without a node at west, its load is unknown, and it does not scale down.
        demands.eventually("the capacity is released", () -> drill == null && (west().running == 1 || !hasWest));
    }

    private Replicas west() {
        return Objects.requireNonNull(sites.get("west"));
    }

    @Override
    public List<ScalingPlan> plans() {
        return PLANS;
    }

    @Override
    public int tell(int node) {
        return ScalingWorld.site(node).equals("east") ? LOAD : 0;
    }

    @Override
    public int readyReplicas(ScalingPlan plan) {
        return Objects.requireNonNull(sites.get(plan.name())).running;
    }

    @Override
    public Actuator actuator(int node, ScalingPlan plan) {
        Replicas site = Objects.requireNonNull(sites.get(plan.name()));
        return new Actuator() {
            @Override
            public ActuationStatus follow(ScalingDecision decision) {
                if (decision.isUnderWay() && decision.number() > site.newest) {
                    site.newest = decision.number();
                    site.ordered = decision.size();
                    site.orderedNanos = nowNanos;
                }
                return decision.isUnderWay() && site.running != decision.size()
                        ? ActuationStatus.WORKING
                        : ActuationStatus.DONE;
            }

            @Override
            public Integer found() {
                return 1;
            }

            @Override
            public boolean become(ScalingPlan next) {
                return true;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void writeRequests(int node, Store store, long wallMillis) {
        if (drill == null && !wanted.isEmpty()) {
            drill = new Drill("drill " + ++drills, wanted.remove(), nowNanos);
        }
        Drill current = drill;
        if (current == null) {
            return;
        }
        try (LeaseHold hold = store.lease(Duration.ofSeconds(10))) {
            LeaderLease lease =
                    LeaderLease.tryAcquire(store, "drill", "n" + node, hold.id(), Instant.ofEpochMilli(wallMillis));
            if (lease != null && current.equals(drill)) {
                advance(current, store, lease);
            }
        } catch (LeaderLease.LostException _) {
            // Another node continues the drill.
        }
    }

    private void advance(Drill current, Store store, LeaderLease lease) {
        var capacity = new FailoverCapacity(store, PLANS);
        CapacityRequest request = Objects.requireNonNullElseGet(
                current.request,
                () -> CapacityRequest.of(current.id, "east", "west", 100, /* isReturn= */ false, lease.time()));
        current.request = request;
        if (current.isEnding) {
            if (current.rollsBack) {
                FailoverCapacity.release(lease, current.id, /* hasClients= */ false);
            }
            drill = current.equals(drill) ? null : drill;
        } else if (!current.isStored) {
            capacity.request(lease, request, lease.time());
            current.isStored = true;
        } else if (current.promised == 0
                && capacity.progress(request, NodeReport.all(store)).getFirst().state() == TargetCapacity.State.READY) {
            // Two replicas serve one of east's nodes. With all of them down, the leader may know of no load.
            CapacityFloor floor = Objects.requireNonNull(
                            ScalingController.orders(store).get("west"))
                    .floor();
            current.promised = floor == null ? 2 : Math.max(floor.size(), floor.load() > 0 ? 2 : 1);
        }
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> environment) {
        Machines known = Objects.requireNonNullElseGet(machines, () -> new Machines(environment.nodes()));
        machines = known;
        return new ScalingNode(
                environment, new SimulatedMember(environment, known, FrontScenario.SETTINGS, ledger), this);
    }

    @Override
    public Client<ClusterMessage, Boolean> client(ClientEnvironment<ClusterMessage, Long> environment) {
        return new Client<>() {
            @Override
            public void invoke(Boolean rollsBack) {
                environment.after(Duration.ofSeconds(40).toNanos(), "pause", () -> {
                    wanted.add(rollsBack);
                    environment.returned(0L);
                });
            }

            @Override
            public void receive(int from, ClusterMessage message) {
                throw new IllegalStateException("clients were sent " + message);
            }
        };
    }

    @Override
    public void observe(Cluster<ClusterMessage> cluster, Probes probes) {
        nowNanos = cluster.nowNanos();
        for (Replicas site : sites.values()) {
            if (site.ordered < site.running || nowNanos - site.orderedNanos >= START_NANOS) {
                site.running = site.ordered;
            }
        }
        Drill current = drill;
        if (current != null && !current.isEnding) {
            probes.always(
                    west().running >= current.promised,
                    "a site that was reported ready keeps its replicas",
                    () -> west().running + " of " + current.promised);
            wasReady |= current.promised > 1;
            current.isEnding =
                    nowNanos - current.begunNanos >= (current.rollsBack ? GUARANTEED_NANOS / 3 : GUARANTEED_NANOS);
        }
        probes.sometimes(wasReady, "a drill gets its capacity");
    }
}
