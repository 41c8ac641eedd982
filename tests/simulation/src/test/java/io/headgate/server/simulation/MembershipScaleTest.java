package io.headgate.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.testkit.MeasurementTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the time and the store traffic of membership changes in simulated fleets, and prints them as a table. */
class MembershipScaleTest {
    private static final KeyRange REGISTRY = KeyRange.prefix(Bytes.of("/headgate/roster/"));
    private static final int IDLE_SECONDS = 10;

    private final MeasurementTable table = new MeasurementTable();

    @Test
    void idleTrafficDoesNotGrowWithTheFleet() {
        measure(5, 20);
    }

    @Test
    @Tag("exhaustive")
    void idleTrafficDoesNotGrowUpTo500Nodes() {
        measure(5, 50, 500);
    }

    private void measure(int... sizes) {
        for (int size : sizes) {
            table.column(size);
            var fleet = new Fleet(size);
            fleet.start();
            fleet.addOne();
            fleet.idle("idle");
            fleet.rollOut();
            fleet.loseAThird();
            fleet.idle("idle after the loss");
        }
        table.print("nodes");
    }

    private final class Fleet {
        private final TimerLoop loop = new TimerLoop(/* seed= */ 1);
        private final MeteredKeyspace store = new MeteredKeyspace(loop);
        private final List<MembershipNode> nodes = new ArrayList<>();
        private final int size;
        private long phaseNanos;

        Fleet(int size) {
            this.size = size;
        }

        void start() {
            commit("first");
            growTo(size - 1);
            await("all start: all see all", 6, this::allSeeAll);
            finish("all start");
        }

        void addOne() {
            growTo(size);
            await("one joins: all see it", 5, this::allSeeAll);
            assertThat(finish("one joins").writes()).isLessThan(10);
            assertThat(registered("there")).isEqualTo(size);
        }

        void idle(String phase) {
            loop.run(Duration.ofSeconds(IDLE_SECONDS));
            MeteredKeyspace.Usage usage = endPhase();
            double bytes = usage.bytes() / IDLE_SECONDS / nodes.size();
            double requests = usage.requests() / IDLE_SECONDS / nodes.size();
            table.add(phase + ": bytes per node and second", "%.0f", bytes);
            table.add(phase + ": requests per node and second", "%.1f", requests);
            table.add(phase + ": kB per second at the store", "%.0f", usage.bytes() / IDLE_SECONDS / 1e3);
            assertThat(bytes).isLessThan(2_000);
            assertThat(requests).isLessThan(3);
            assertThat(usage.writes()).isZero();
        }

        void rollOut() {
            commit("second");
            await("revision: all serve it", 1, () -> nodes.stream().allMatch(node -> node.revision() == 2));
            await(
                    "revision: all have all reports",
                    4,
                    () -> nodes.stream()
                            .allMatch(node -> node.nodes().stream().allMatch(report -> report.revision() == 2)));
            finish("revision");
        }

        /** The limit is a lease and a poll. Gossip, which directs the traffic, is faster. */
        void loseAThird() {
            int lost = Math.ceilDiv(size, 3);
            for (int i = 0; i < lost; i++) {
                nodes.removeLast().kill();
            }
            await("a third is lost: all miss the reports", 13, this::allSeeAll);
            MeteredKeyspace.Usage usage = finish("a third is lost");
            assertThat(registered("lost")).isEqualTo(lost);
            assertThat(usage.writes()).isLessThanOrEqualTo(2.0 * lost);
            assertThat(usage.requests() / nodes.size()).isLessThan(70);
        }

        private void growTo(int count) {
            while (nodes.size() < count) {
                nodes.add(new MembershipNode(nodes.size(), loop, store.connect()));
            }
        }

        private void commit(String text) {
            var written = new TreeMap<>(Map.of(new ConfigObjectId("pools", "web"), text));
            Strand.start(strand -> new ConfigRepository(new StrandStore(strand, loop, store.connect()))
                    .commit("now", "operator", text, _ -> new ConfigRepository.Difference(written, Set.of())));
        }

        private boolean allSeeAll() {
            return nodes.stream().allMatch(node -> node.nodes().size() == nodes.size());
        }

        private long registered(String state) {
            return store.peek(REGISTRY).stream()
                    .filter(entry -> entry.value().text().contains(state))
                    .count();
        }

        private void await(String title, double limitSeconds, BooleanSupplier condition) {
            double seconds;
            do {
                loop.run(Duration.ofMillis(50));
                seconds = (loop.nanoTime() - phaseNanos) / 1e9;
                assertThat(seconds).as("%s, of %d nodes", title, size).isLessThanOrEqualTo(limitSeconds);
            } while (!condition.getAsBoolean());
            table.add(title + ", s", "%.2f", seconds);
        }

        /** Lets two more polls pass, and records all traffic of the phase. */
        private MeteredKeyspace.Usage finish(String phase) {
            loop.run(Duration.ofSeconds(4));
            MeteredKeyspace.Usage usage = endPhase();
            table.add(phase + ": kB per node", "%.0f", usage.bytes() / nodes.size() / 1e3);
            table.add(phase + ": writes at the store", "%.0f", usage.writes());
            return usage;
        }

        private MeteredKeyspace.Usage endPhase() {
            phaseNanos = loop.nanoTime();
            return store.takeUsage();
        }
    }
}
