package io.headgate.server.simulation;

import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.property.Generator;
import io.headgate.property.TestCase;
import io.headgate.replica.ClusterMessage;
import io.headgate.replica.EventLedger;
import io.headgate.replica.Machines;
import io.headgate.replica.SimulatedMember;
import io.headgate.server.simulation.RolloutEvent.Kind;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Simulates staged rollouts on three to five nodes at two sites, with operators' commands and faults at any store
 * request. docs/internals/testing.md lists the checks, and what is real and what is modelled.
 */
public class RolloutScenario implements Scenario<ClusterMessage, List<RolloutEvent>, Boolean> {
    /** More than any command or promotion takes. */
    static final int MAX_STEPS = 80;

    private static final Generator<Kind> CHANGES =
            sampledFrom(Kind.HARMLESS, Kind.HARMLESS, Kind.HARMLESS, Kind.HARMFUL, Kind.UNLOADABLE);
    private static final Generator<Kind> TRAPS =
            sampledFrom(Kind.KILL_CLI, Kind.STALL_CLI, Kind.KILL_PROMOTER, Kind.STALL_PROMOTER);
    private static final Generator<Kind> ANY = sampledFrom(List.of(Kind.values()));

    /** The seconds before a change. The longer ones let the previous rollout end. */
    private static final Generator<Integer> GAPS = sampledFrom(10, 30, 50);

    private final RolloutWorld world;
    private final List<RolloutEvent> script;
    private final Machines machines = new Machines(FailoverWorld.MEMBERS.size());
    private final EventLedger ledger = new EventLedger();
    private @Nullable RolloutDirector director;

    /** With generated events, and one release on all nodes. */
    public RolloutScenario() {
        this(/* isMixed= */ false, List.of(), EnumSet.noneOf(RolloutSituation.class));
    }

    /**
     * @param script the only events and faults of a run on three nodes; empty to generate them
     * @param reached receives the situations of the run
     */
    RolloutScenario(boolean isMixed, List<RolloutEvent> script, Set<RolloutSituation> reached) {
        this.script = script;
        world = new RolloutWorld(isMixed, reached);
    }

    /** With nodes of a release that has no rollouts, and therefore with the default policy. */
    public static final class Mixed extends RolloutScenario {
        public Mixed() {
            super(/* isMixed= */ true, List.of(), EnumSet.noneOf(RolloutSituation.class));
        }
    }

    @Override
    public Terms terms() {
        // The events continue after the simulator's faults, and the director has its own deadlines.
        Terms terms = Terms.nodes(3, script.isEmpty() ? 5 : 3)
                .clients(1)
                .operations(8)
                .core(nodes -> nodes)
                .liveness(Duration.ofHours(2));
        return script.isEmpty()
                ? terms.safety(Duration.ofMinutes(3))
                        .faults(EnumSet.of(
                                FaultKind.CRASH,
                                FaultKind.PAUSE,
                                FaultKind.PARTITION,
                                FaultKind.CLOG,
                                FaultKind.DELAY,
                                FaultKind.LOSS,
                                FaultKind.CLOCK_RATE,
                                FaultKind.CLOCK_JUMP))
                : terms.faults(Set.of()).safety(Duration.ofSeconds(1));
    }

    /** Generates a change, up to three events during its rollout, and sometimes a trap and a late outage. */
    @Override
    public Generator<List<RolloutEvent>> operations() {
        return !script.isEmpty()
                ? just(List.of())
                : composite(tc -> {
                    List<RolloutEvent> episode = new ArrayList<>();
                    boolean hasTrap = tc.draw(sampledFrom(false, true));
                    if (hasTrap) {
                        episode.add(event(tc, TRAPS, GAPS));
                    }
                    episode.add(event(tc, CHANGES, hasTrap ? just(0) : GAPS));
                    for (int left = tc.draw(sampledFrom(1, 2, 3)); left > 0; left--) {
                        episode.add(event(tc, ANY, sampledFrom(0, 5, 10, 15, 20)));
                    }
                    if (tc.draw(sampledFrom(false, false, true))) {
                        episode.add(event(tc, just(Kind.OUTAGE), sampledFrom(10, 20)));
                    }
                    return episode;
                });
    }

    private RolloutEvent event(TestCase tc, Generator<Kind> kinds, Generator<Integer> seconds) {
        int millis = 1_000 * tc.draw(seconds) + tc.draw(integers(0, 5_000));
        return new RolloutEvent(
                world.isMixed ? 3 * millis : millis, tc.draw(kinds), tc.draw(integers(0, MAX_STEPS / 2)));
    }

    @Override
    public Node<ClusterMessage> node(NodeEnvironment<ClusterMessage> environment) {
        boolean isMember = FailoverWorld.MEMBERS.contains(environment.self());
        return new RolloutNode(
                environment,
                isMember ? new SimulatedMember(environment, machines, FailoverScenario.SETTINGS, ledger) : null,
                world);
    }

    @Override
    public Client<ClusterMessage, List<RolloutEvent>> client(ClientEnvironment<ClusterMessage, Boolean> environment) {
        director = new RolloutDirector(environment, world, script);
        return director;
    }

    @Override
    public void observe(Cluster<ClusterMessage> cluster, Probes probes) {
        world.observe(cluster, probes);
    }

    @Override
    public void demands(Cluster<ClusterMessage> cluster, Demands demands) {
        demands.eventually("all events are played", Objects.requireNonNull(director)::isFinished);
    }

    @Override
    public List<String> situations() {
        return Arrays.stream(RolloutSituation.values())
                .map(situation -> situation.words)
                .toList();
    }
}
