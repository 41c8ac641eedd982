package io.headgate.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.MeasurementTable;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures how fast changes spread in a {@link GossipFleet}, and the traffic that they cause. */
class GossipScaleTest {
    /** Partitions double the time that 500 nodes take, so they run only with this system property set to true. */
    private static final String LARGE_PARTITIONS = "headgate.gossip.large-partitions";

    private final MeasurementTable table = new MeasurementTable();

    @Test
    void aSmallFleetMeetsTheGoals() {
        new Run(12, 100, /* seed= */ 0).all();
    }

    @Test
    @Tag("exhaustive")
    void theGoalsHoldForManySeeds() {
        for (int seed = 1; seed <= 30; seed++) {
            new Run(3 + seed, 100, seed).all();
        }
    }

    @Test
    @Tag("exhaustive")
    void theGoalsHoldWithTenThousandEndpoints() {
        for (int nodes : List.of(5, 50, 500)) {
            new Run(nodes, 10_000, /* seed= */ 0).all();
        }
        table.print("nodes");
    }

    private static boolean isEveryThird(int index) {
        return index % 3 == 2;
    }

    private final class Run {
        private final int nodes;
        private final String description;
        private final GossipFleet fleet;

        Run(int nodes, int endpoints, long seed) {
            this.nodes = nodes;
            table.column(nodes);
            description = nodes + " nodes, seed " + seed;
            fleet = new GossipFleet(nodes, endpoints, seed);
        }

        void all() {
            measure("all nodes start: settled", fleet::isSettled, 15);
            idle();

            fleet.toggle(endpoint -> endpoint == 0);
            measure("an endpoint fails", fleet::agreesOnHealth, 5);
            fleet.toggle(GossipScaleTest::isEveryThird);
            measure("a third of the endpoints fail", fleet::agreesOnHealth, 5);
            fleet.runSeconds(2);

            fleet.start(0);
            measure("a node restarts: settled", fleet::isSettled, 15);
            fleet.start(nodes);
            measure("a node joins: settled", fleet::isSettled, 15);

            if (nodes < 500 || Boolean.getBoolean(LARGE_PARTITIONS)) {
                partition("a node", node -> node == 1);
                partition("a site", GossipScaleTest::isEveryThird);
            }

            fleet.stop(GossipScaleTest::isEveryThird);
            measure("a third of the nodes are lost", fleet::agreesOnMembership, 10);
            fleet.toggle(endpoint -> endpoint % 100 == 0);
            measure("endpoints change right after that", fleet::agreesOnHealth, 5);
            measure("then settled", fleet::isSettled, 15);
        }

        private void idle() {
            fleet.runSeconds(3);
            long bytes = fleet.sentBytes;
            long datagrams = fleet.sentDatagrams;
            fleet.runSeconds(20);
            double kilobytesPerSecond = (fleet.sentBytes - bytes) / 20e3 / nodes;
            double datagramsPerSecond = (fleet.sentDatagrams - datagrams) / 20.0 / nodes;
            table.add("idle, per node and second", "%.1f datagrams, %.1f kB", datagramsPerSecond, kilobytesPerSecond);
            assertThat(kilobytesPerSecond).as(description).isLessThan(3);
            assertThat(datagramsPerSecond).as(description).isLessThan(6);
        }

        private void partition(String part, IntPredicate cutOff) {
            fleet.partition(cutOff);
            measure(part + " is cut off", fleet::agreesOnMembership, 10);
            fleet.toggle(endpoint -> endpoint % 100 == 1);
            fleet.runSeconds(3);
            fleet.heal();
            measure(part + " is reconnected: settled", fleet::isSettled, 15);
            fleet.runSeconds(2);
        }

        private void measure(String event, BooleanSupplier condition, double maxSeconds) {
            long bytes = fleet.sentBytes;
            double seconds = fleet.secondsUntil(condition);
            double kilobytes = (fleet.sentBytes - bytes) / 1e3 / nodes;
            table.add(event, "%.1f s, %.0f kB", seconds, kilobytes);
            assertThat(seconds).as("%s (%s): seconds", event, description).isLessThanOrEqualTo(maxSeconds);
            assertThat(kilobytes).as("%s (%s): kB per node", event, description).isLessThan(5_000);
            assertThat(fleet.falseSuspicions)
                    .as("%s (%s): false suspicions", event, description)
                    .isZero();
        }
    }
}
