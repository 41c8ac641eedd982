package io.headgate.coordination;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.Hegel;
import io.headgate.property.Phase;
import io.headgate.property.Settings;
import io.headgate.simulation.Simulation;
import io.headgate.simulation.SimulationFailure;
import io.headgate.testkit.TestLevel;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the search calls free is built without coordination, and holds while the network does its worst. */
class GossipSimulationTest {
    private static final Settings SETTINGS =
            new Settings().seed(1).database("disabled").phases(Phase.GENERATE, Phase.SHRINK);

    static Stream<Specification<?, ?>> free() {
        return Stream.of(
                Consistency.CAUSAL.of(Objects.register(2)),
                Consistency.CAUSAL.of(Objects.queue(2)),
                Consistency.SESSION.of(Objects.register(2)),
                Consistency.EVENTUAL.of(Objects.register(2)),
                Consistency.CAUSAL.of(Transaction.store()),
                Transaction.readCommitted(),
                new Promise<>(Objects.growingCounter(), "is at least that", (a, b) -> a <= b),
                new Promise<>(Objects.set(2, /* removes= */ false), "stays in it", (a, b) -> b.containsAll(a)),
                Crdt.pnCounter().atLeast(),
                Crdt.orSet(2).atLeast(),
                Crdt.lwwRegister(2).atLeast(),
                Rules.cuts(),
                Rules.idsByProcess(20),
                Rules.shares(2));
    }

    @ParameterizedTest
    @MethodSource("free")
    void whatIsFreeHoldsByGossipAlone(Specification<?, ?> specification) {
        gossip(specification, TestLevel.cases(100));
    }

    /** The search takes tens of seconds to refute the first two, so only the full level has them. */
    static Stream<Specification<?, ?>> needy() {
        return Stream.<Specification<?, ?>>of(
                        Consistency.SEQUENTIAL.of(Objects.register(2)),
                        Consistency.SEQUENTIAL.of(Objects.queue(1)),
                        Consistency.SEQUENTIAL.of(Objects.consensus(2)),
                        Consistency.SEQUENTIAL.of(Objects.atMost(1)),
                        Transaction.snapshotIsolation(),
                        Invariant.account(),
                        Crdt.pnCounter().exact(),
                        Rules.limit(2))
                .skip(TestLevel.isFull() ? 0 : 2);
    }

    @ParameterizedTest
    @MethodSource("needy")
    void whatNeedsCoordinationBreaksByGossipAlone(Specification<?, ?> specification) {
        assertThatThrownBy(() -> gossip(specification, 10_000))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("answers do not contradict one another");
    }

    private static <O, A> void gossip(Specification<O, A> specification, int runs) {
        Hegel.test(tc -> Simulation.run(tc, () -> new GossipScenario<>(specification)), SETTINGS.testCases(runs));
    }
}
