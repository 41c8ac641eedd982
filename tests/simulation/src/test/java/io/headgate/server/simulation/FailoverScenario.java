package io.headgate.server.simulation;

import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.consensus.PaxosSettings;
import io.headgate.drill.plan.RunKind;
import io.headgate.log.LogSettings;
import io.headgate.property.Generator;
import io.headgate.property.TestCase;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.EventLedger;
import io.headgate.replica.Machines;
import io.headgate.replica.ReplicaSettings;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.SiteEvent.Kind;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Simulates two sites and a witness with drains, writer records, fencing agents, automatic failover and drills
 * together. {@link FailoverInvariants} has the checks, and docs/internals/testing.md lists what is real and what is
 * modelled.
 */
public class FailoverScenario implements Scenario<ClusterMessage, List<SiteEvent>, Boolean> {
    /** Production's election timeout, on which a write lease depends, with fewer heartbeats. */
    static final ReplicaSettings SETTINGS = new ReplicaSettings(
            new PaxosSettings(
                    /* heartbeatNanos= */ 200_000_000,
                    PaxosSettings.DEFAULT.electionNanos(),
                    /* startNanos= */ 100_000_000,
                    /* noticeNanos= */ 10_000_000,
                    /* leaseReads= */ false,
                    /* driftPpm= */ 1_000,
                    PaxosSettings.Limits.DEFAULT),
            new LogSettings(64 << 10),
            /* requestTimeout= */ Duration.ofSeconds(4),
            /* repeatAfter= */ Duration.ofMillis(500),
            /* checkpointBytes= */ 32 << 10,
            /* quotaBytes= */ 1 << 30);

    private static final Generator<Kind> FAULTS =
            sampledFrom(List.copyOf(EnumSet.range(Kind.SILENCE, Kind.OPERATOR_DRAIN)));
    private static final Generator<Kind> SEQUELS =
            sampledFrom(Kind.DISASTER_RUN, Kind.PLANNED_RUN, Kind.DEAD_ENDPOINTS, Kind.SET_WRITER);

    private final FailoverWorld world;
    private final FailoverInvariants invariants;
    private final List<SiteEvent> script;
    private final Machines machines = new Machines(FailoverWorld.MEMBERS.size());
    private final EventLedger ledger = new EventLedger();
    private @Nullable FailoverDirector director;

    /** With fencing agents and generated events. */
    public FailoverScenario() {
        this(/* isGuarded= */ true, ModelStoreClient.Selection.PROBING, List.of());
    }

    /** @param script the only events and faults of the run; empty to generate them */
    FailoverScenario(boolean isGuarded, ModelStoreClient.Selection selection, List<SiteEvent> script) {
        this.script = script;
        world = new FailoverWorld(isGuarded, selection);
        invariants = new FailoverInvariants(world);
    }

    /** Without fencing agents. */
    public static final class Unguarded extends FailoverScenario {
        public Unguarded() {
            super(/* isGuarded= */ false, ModelStoreClient.Selection.PROBING, List.of());
        }
    }

    @Override
    public Terms terms() {
        // The events continue after the simulator's faults, and the director has its own deadline for the recovery.
        Terms terms = Terms.nodes(script.isEmpty() ? 3 : 5, 5)
                .clients(1)
                .operations(8)
                .core(nodes -> nodes)
                .liveness(Duration.ofHours(1));
        // No pauses: a machine that freezes as a whole can write after its lease, which is a limit of fencing agents.
        return script.isEmpty()
                ? terms.safety(Duration.ofMinutes(3))
                        .faults(EnumSet.of(
                                FaultKind.CRASH,
                                FaultKind.PARTITION,
                                FaultKind.CLOG,
                                FaultKind.DELAY,
                                FaultKind.LOSS,
                                FaultKind.CLOCK_RATE))
                : terms.faults(Set.of()).safety(Duration.ofSeconds(1));
    }

    /** Generates a fault and an event that follows it. */
    @Override
    public Generator<List<SiteEvent>> operations() {
        return script.isEmpty() ? composite(tc -> List.of(event(tc, FAULTS), event(tc, SEQUELS))) : just(List.of());
    }

    private static SiteEvent event(TestCase tc, Generator<Kind> kinds) {
        return new SiteEvent(
                millis(tc, sampledFrom(0, 2, 10, 30)),
                tc.draw(kinds),
                tc.draw(sampledFrom("east", "west", "east", "west", FailoverWorld.WITNESS)),
                millis(tc, sampledFrom(1, 8, 30, 60, 90)));
    }

    private static int millis(TestCase tc, Generator<Integer> seconds) {
        return 1_000 * tc.draw(seconds) + tc.draw(integers(0, 5_000));
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> real) {
        var environment = new WrongClockEnvironment<>(real, world);
        boolean isMember = FailoverWorld.MEMBERS.contains(environment.self());
        return new FailoverMachine(
                environment,
                isMember ? new SimulatedMember(environment, machines, SETTINGS, ledger) : null,
                world,
                invariants);
    }

    @Override
    public Client<ClusterMessage, List<SiteEvent>> client(ClientEnvironment<ClusterMessage, Boolean> environment) {
        director = new FailoverDirector(environment, world, invariants, script);
        return director;
    }

    @Override
    public void observe(Cluster<ClusterMessage> cluster, Probes probes) {
        world.observe(cluster, probes);
        invariants.checkWriters();
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        demands.eventually("all events are played", Objects.requireNonNull(director)::isFinished);
    }

    @Override
    public List<String> situations() {
        return List.of(
                FrontWorld.LOST,
                FrontWorld.BACK,
                FailoverInvariants.REJECTED,
                FailoverInvariants.OUTVOTED,
                CachingShopper.STALE_ANSWER,
                FailoverOperator.ROLLED_BACK,
                FailoverOperator.completed(RunKind.FAILOVER),
                FailoverOperator.completed(RunKind.FAILBACK),
                FailoverOperator.completed(RunKind.DISASTER),
                world.isGuarded ? FailoverInvariants.LEASE_ENDS : FailoverInvariants.TWO_WRITERS);
    }
}
