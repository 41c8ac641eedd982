package io.headgate.server.simulation;

import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingController;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.fleet.ConfigSync;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.SimulatedMember;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A simulated node that is a store member and runs autoscaling together with the other nodes. */
final class ScalingNode implements Node<ClusterMessage> {
    private static final long ROUND_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final NodeEnvironment<ClusterMessage> environment;
    private final SimulatedMember member;
    private final OwnStore store;
    private final ScaledSystem world;
    private final String name;
    private final List<PoolLoad.Minute> minutes = new ArrayList<>();
    private final long begunMinute;

    ScalingNode(NodeEnvironment<ClusterMessage> environment, SimulatedMember member, ScaledSystem world) {
        this.environment = environment;
        this.member = member;
        this.world = world;
        name = "n" + environment.self();
        store = OwnStore.of(environment, member);
        begunMinute = minute();
    }

    static List<ScalingPlan> plans(String yaml) {
        return switch (ConfigReader.read("front.yaml", yaml)) {
            case ConfigResult.Valid(var configuration, var _) -> ScalingPlan.of(configuration);
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }

    private long minute() {
        return Math.floorDiv(environment.wallMillis(), 60_000L);
    }

    @Override
    public void start() {
        member.start();
        Strand.start(this::follow);
    }

    private void follow(Strand strand) {
        var loop = new ScalingController(name, new Scaled());
        NodeReport report = NodeReport.builder(name, name)
                .site(ScalingWorld.site(environment.self()))
                .revision(1)
                .build();
        LocalConfigCopy nothing = LocalConfigCopy.of(ConfigRevision.NONE, new TreeMap<>(), FleetSecrets.first(""));
        while (true) {
            try (var client = new StrandStore(strand, environment, store::ask);
                    var visit =
                            new ConfigSync(name, client, List.of(loop), environment.random(), new TaskSupervisor())) {
                while (true) {
                    boolean _ = visit.report(report);
                    world.writeRequests(environment.self(), client, environment.wallMillis());
                    visit.runControllers(
                            nothing,
                            visit.nodes(),
                            environment.nanoTime(),
                            Instant.ofEpochMilli(environment.wallMillis()));
                    sleep(strand, ROUND_NANOS);
                }
            } catch (Unavailable | AbortedException | RefusedException failed) {
                environment.log(failed.toString());
            }
            sleep(strand, PAUSE_NANOS);
        }
    }

    private void sleep(Strand strand, long nanos) {
        boolean _ = strand.await(done -> environment.after(nanos, "round", () -> done.accept(true)));
    }

    /** What the loop sees of this node. */
    private final class Scaled implements ScalingController.Node {
        @Override
        public TaskSupervisor tasks() {
            return new TaskSupervisor();
        }

        @Override
        public List<ScalingPlan> plans() {
            return world.plans();
        }

        @Override
        public Map<String, PoolLoad> uses() {
            int load = world.tell(environment.self());
            long now = minute();
            if (minutes.isEmpty() ? now > begunMinute : now > minutes.getLast().minute() + 1) {
                minutes.add(new PoolLoad.Minute(now - 1, load));
            }
            List<PoolLoad.Minute> latest = minutes.subList(Math.max(0, minutes.size() - 10), minutes.size());
            return Map.of("api", new PoolLoad(begunMinute, latest, load, environment.wallMillis(), 0, 0, 0, 0));
        }

        @Override
        public long process() {
            return begunMinute;
        }

        @Override
        public Map<String, List<ReplicaEndpoint>> replicas() {
            return Map.of();
        }

        @Override
        public int readyReplicas(ScalingPlan plan) {
            return world.readyReplicas(plan);
        }

        @Override
        public Actuator actuator(ScalingPlan plan) {
            return world.actuator(environment.self(), plan);
        }

        @Override
        public void hear(
                Map<String, ScalingDecision> orders, Map<String, Map<String, List<ReplicaEndpoint>>> replicas) {}

        @Override
        public void tell(ScalingPlan plan, ScalingDecision before, ScalingDecision now) {
            environment.log(now.toString());
            world.decided(environment.self(), before, now);
        }
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        store.receive(from, message);
    }
}
