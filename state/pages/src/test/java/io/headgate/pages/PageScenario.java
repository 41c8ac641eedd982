package io.headgate.pages;

import static io.headgate.property.Generators.longs;

import io.headgate.property.Generator;
import io.headgate.simulation.Client;
import io.headgate.simulation.ClientEnvironment;
import io.headgate.simulation.Cluster;
import io.headgate.simulation.Demands;
import io.headgate.simulation.FaultKind;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Scenario;
import io.headgate.simulation.Terms;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A page file on a simulated disk that loses power, tears writes, fills up, is slow, fails to sync and, in {@link
 * Corrupting}, flips bits and loses or misdirects writes. An operation is the seed of an edit.
 */
public class PageScenario implements Scenario<Long, Long, Boolean> {
    /** The scenario on a disk that corrupts data. */
    public static final class Corrupting extends PageScenario {
        public Corrupting() {
            super(/* corrupts= */ true);
        }
    }

    private final CommitOracle oracle;

    public PageScenario() {
        this(/* corrupts= */ false);
    }

    PageScenario(boolean corrupts) {
        oracle = new CommitOracle(corrupts);
    }

    @Override
    public Terms terms() {
        Set<FaultKind> faults =
                EnumSet.of(FaultKind.CRASH, FaultKind.SLOW_SYNC, FaultKind.FAILING_SYNC, FaultKind.FULL_DISK);
        if (oracle.corrupts) {
            faults.addAll(Set.of(FaultKind.BIT_ROT, FaultKind.MISDIRECTED_WRITE));
        }
        return Terms.nodes(1, 1)
                .clients(1)
                .operations(60)
                .syncDelay(Duration.ofMillis(1))
                .safety(Duration.ofMillis(400))
                .liveness(oracle.corrupts ? Duration.ZERO : Duration.ofSeconds(5))
                .faults(faults)
                .budget((_, _, _) -> true);
    }

    @Override
    public Generator<Long> operations() {
        return longs();
    }

    @Override
    public Node<Long> node(NodeEnvironment<Long> environment) {
        return new PageFileNode(environment, oracle);
    }

    @Override
    public Client<Long, Long> client(ClientEnvironment<Long, Boolean> environment) {
        return new Client<>() {
            @Override
            public void invoke(Long seed) {
                environment.send(0, seed);
                environment.after(0, "sent", () -> environment.returned(true));
            }

            @Override
            public void receive(int from, Long message) {
                throw new IllegalStateException("the node sends no messages");
            }
        };
    }

    @Override
    public void demands(Cluster<Long> cluster, Demands demands) {
        demands.eventually(
                "all edits are committed and the file has shrunk",
                () -> cluster.node(0) instanceof PageFileNode node && node.isSettled());
    }

    @Override
    public List<String> situations() {
        return oracle.corrupts
                ? List.of("damage is detected", "a write is lost")
                : List.of(
                        "the file opens at an unreported commit",
                        "a merge finds the disk full",
                        "a read outlasts a commit",
                        "the file shrinks");
    }
}
