package io.headgate.coordination;

import static io.headgate.property.Generators.integers;

import io.headgate.property.Generator;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The generic coordination-free implementation of a specification: each node gossips what it knows to the others and
 * responds immediately, with any response that is valid for that knowledge. At the end, no two responses may contradict
 * each other.
 */
final class GossipScenario<O, A> implements Scenario<GossipScenario.Message, Integer, Integer> {
    sealed interface Message {
        /** Do something; which of the right answers you give is up to this number. */
        record Ask(int question, int choice) implements Message {}

        record Answered(int question) implements Message {}

        /** I know of these events, by their numbers in the history of the world. */
        record Heard(long events) implements Message {}
    }

    private static final long GOSSIP_NANOS = 20_000_000;
    private static final long PATIENCE_NANOS = 100_000_000;

    private final Specification<O, A> specification;

    /** All that has happened, in true time. Nodes look only at the events that they have heard of. */
    private CausalHistory<O> world = CausalHistory.empty();

    GossipScenario(Specification<O, A> specification) {
        this.specification = specification;
    }

    /** Everything that the network can do. Processes keep what they know in memory, so they do not crash. */
    @Override
    public Terms terms() {
        return Terms.nodes(2, 3)
                .clients(3)
                .operations(8)
                .safety(Duration.ofSeconds(1))
                .liveness(Duration.ZERO)
                .faults(EnumSet.of(
                        FaultKind.PARTITION,
                        FaultKind.CLOG,
                        FaultKind.DELAY,
                        FaultKind.LOSS,
                        FaultKind.DUPLICATE,
                        FaultKind.PAUSE));
    }

    @Override
    public Generator<Integer> operations() {
        return integers(0, 99);
    }

    @Override
    public Node<Message> node(NodeEnvironment<Message> environment) {
        return new Gossiper(environment);
    }

    /** Answers by what it knows, and asks nobody. */
    private final class Gossiper implements Node<Message> {
        private final NodeEnvironment<Message> environment;
        private long heard;

        Gossiper(NodeEnvironment<Message> environment) {
            this.environment = environment;
        }

        @Override
        public void start() {
            for (int other = 0; other < environment.nodes(); other++) {
                if (other != environment.self()) {
                    environment.send(other, new Message.Heard(heard));
                }
            }
            environment.after(GOSSIP_NANOS, "gossip", this::start);
        }

        @Override
        public void receive(int from, Message message) {
            switch (message) {
                case Message.Heard(long events) -> heard |= events;
                case Message.Ask(int question, int choice) -> {
                    answer(choice);
                    environment.send(from, new Message.Answered(question));
                }
                case Message.Answered _ -> throw new IllegalStateException("a node got " + message);
            }
        }

        private void answer(int choice) {
            List<O> right = specification.operations().stream()
                    .filter(specification.rightAfter(world.part(heard), environment.self()))
                    .toList();
            environment.probes().always(!right.isEmpty(), "whoever is asked can answer");
            environment.probes().sometimes(heard != world.all(), "somebody answers who does not know all");
            world = world.and(new CausalEvent<>(environment.self(), right.get(choice % right.size()), heard, heard));
            heard |= 1L << (world.size() - 1);
        }
    }

    @Override
    public Client<Message, Integer> client(ClientEnvironment<Message, Integer> environment) {
        return new Client<>() {
            private int question;

            @Override
            public void invoke(Integer choice) {
                int asked = ++question;
                environment.send(environment.self() % environment.nodes(), new Message.Ask(asked, choice));
                environment.after(PATIENCE_NANOS, "patience", () -> end(asked));
            }

            @Override
            public void receive(int from, Message message) {
                if (message instanceof Message.Answered(int answered)) {
                    end(answered);
                }
            }

            private void end(int asked) {
                if (asked == question) {
                    question++;
                    environment.returned(asked);
                }
            }
        };
    }

    /** Whatever was right for a node when it answered has to be kept by something that is right in the end. */
    @Override
    public void judge(List<io.headgate.simulation.Call<Integer, Integer>> history, Probes probes) {
        Set<A> after = specification.outcomes(world);
        for (int i = 0; i < world.size(); i++) {
            for (A outcome : specification.outcomes(world.viewOf(i))) {
                probes.always(
                        after.stream().anyMatch(later -> specification.keeps(outcome, later)),
                        "answers do not contradict one another",
                        world::toString);
            }
        }
    }
}
