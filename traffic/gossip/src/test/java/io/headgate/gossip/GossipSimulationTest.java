package io.headgate.gossip;

import static io.headgate.property.Generators.integers;

import io.headgate.gossip.Gossip.Effect;
import io.headgate.gossip.Gossip.Input;
import io.headgate.gossip.GossipSimulationTest.GossipScenario.Find;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.simulation.Call;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Simulation;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates gossiping nodes under every kind of network fault, with restarts and with replays of their earlier
 * messages.
 */
class GossipSimulationTest {
    private static final int SUBJECTS = 4;

    /** From the beginning: the oldest messages are those that fit least. */
    private static final int RECORDED = 2_000;

    @HegelTest
    void whoCanTalkKnowsTheSameInTheEnd(TestCase tc) {
        Simulation.run(tc, GossipScenario::new);
    }

    private static String name(int node) {
        return "n" + node;
    }

    /** Finds what its clients say, and keeps nothing when it starts anew. */
    private static final class GossipNode implements Node<GossipWire> {
        private final NodeEnvironment<GossipWire> environment;
        private final Gossip gossip;

        /** What nodes have been sent since the run began, in this life or another. */
        private final List<GossipWire.Gossiped> recorded;

        GossipNode(NodeEnvironment<GossipWire> environment, List<GossipWire.Gossiped> recorded) {
            this.environment = environment;
            this.recorded = recorded;
            // A clock that may have jumped back since the last start.
            gossip = new Gossip(
                    name(environment.self()), Gossip.incarnation(environment.wallMillis(), environment.random()));
        }

        @Override
        public void start() {
            step(new Input.Nodes(IntStream.range(0, environment.nodes())
                    .mapToObj(GossipSimulationTest::name)
                    .collect(Collectors.toSet())));
            tick();
        }

        private void tick() {
            environment.after(Gossip.TICK_NANOS, "tick", this::tick);
            step(new Input.Tick());
            if (!recorded.isEmpty()) {
                receive(environment.self(), recorded.get(environment.random().nextInt(recorded.size())));
            }
        }

        private void step(Input input) {
            for (Effect effect : gossip.step(input, environment.nanoTime(), environment.random())) {
                if (effect instanceof Effect.Send(var to, var message)) {
                    environment
                            .probes()
                            .always(
                                    GossipCodec.encode(message).length <= GossipCodec.MAX_BYTES,
                                    "a message fits into a datagram",
                                    message::toString);
                    var sent = new GossipWire.Gossiped(message);
                    environment.send(Integer.parseInt(to.substring(1)), sent);
                    if (recorded.size() < RECORDED) {
                        recorded.add(sent);
                    }
                }
            }
        }

        @Override
        public void receive(int from, GossipWire wire) {
            switch (wire) {
                case GossipWire.Gossiped(var message) -> step(new Input.Received(message));
                case GossipWire.Happens(var subject, var isUp) -> {
                    step(new Input.Found(subject, isUp));
                    environment.send(from, new GossipWire.Noticed());
                }
                case GossipWire.Noticed() -> throw new IllegalStateException("for clients");
            }
        }
    }

    static final class GossipScenario implements Scenario<GossipWire, Find, Boolean> {
        record Find(int node, int subject, boolean isUp) {}

        private final List<GossipWire.Gossiped> recorded = new ArrayList<>();

        @Override
        public Terms terms() {
            Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
            faults.removeIf(FaultKind::corrupts);
            return Terms.nodes(2, 7)
                    .clients(2)
                    .operations(40)
                    .safety(Duration.ofSeconds(30))
                    .liveness(Duration.ofMinutes(2))
                    .faults(faults);
        }

        @Override
        public Generator<Find> operations() {
            return integers(0, 7 * SUBJECTS * 2 - 1)
                    .map(drawn -> new Find(drawn / (SUBJECTS * 2), drawn / 2 % SUBJECTS, drawn % 2 == 1));
        }

        @Override
        public Node<GossipWire> node(NodeEnvironment<GossipWire> environment) {
            return new GossipNode(environment, recorded);
        }

        @Override
        public Client<GossipWire, Find> client(ClientEnvironment<GossipWire, Boolean> environment) {
            return new Client<>() {
                @Override
                public void invoke(Find find) {
                    environment.send(
                            find.node() % environment.nodes(),
                            new GossipWire.Happens("s" + find.subject(), find.isUp()));
                    environment.after(50_000_000, "enough", () -> environment.returned(true));
                }

                @Override
                public void receive(int from, GossipWire message) {}
            };
        }

        @Override
        public void demands(Cluster<GossipWire> cluster, Demands demands) {
            demands.eventually(
                    "all who can talk are there for one another",
                    () -> cluster.core().stream().allMatch(node -> hears(cluster, node)));
            demands.eventually(
                    "all who can talk know what each has found",
                    () -> cluster.core().stream()
                            .allMatch(reporter ->
                                    cluster.core().stream().allMatch(node -> agree(cluster, reporter, node))));
        }

        private static boolean hears(Cluster<GossipWire> cluster, int node) {
            Gossip gossip = gossip(cluster, node);
            return gossip != null
                    && cluster.core().stream()
                            .allMatch(other -> gossip.present().contains(name(other)));
        }

        private static boolean agree(Cluster<GossipWire> cluster, int reporter, int node) {
            Gossip its = gossip(cluster, reporter);
            Gossip others = gossip(cluster, node);
            return its != null
                    && others != null
                    && IntStream.range(0, SUBJECTS)
                            .mapToObj(subject -> "s" + subject)
                            .allMatch(subject -> Objects.equals(
                                    its.found(name(reporter), subject), others.found(name(reporter), subject)));
        }

        private static @Nullable Gossip gossip(Cluster<GossipWire> cluster, int node) {
            return cluster.node(node) instanceof GossipNode running ? running.gossip : null;
        }

        @Override
        public void observe(Cluster<GossipWire> cluster, Probes probes) {
            Set<Integer> sizes = new TreeSet<>();
            for (int node = 0; node < cluster.nodes(); node++) {
                Gossip gossip = gossip(cluster, node);
                if (gossip != null) {
                    sizes.add(gossip.present().size());
                }
            }
            probes.sometimes(sizes.size() > 1, "nodes differ about who is there");
        }

        @Override
        public void judge(List<Call<Find, Boolean>> history, Probes probes) {}
    }
}
