package io.headgate.limit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.SimulatedPool.Phase;
import io.headgate.limit.SimulatedPool.Second;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which requests an overloaded pool serves. */
@Tag("slow")
class OverloadSimulationTest {
    private static final long MILLI = 1_000_000L;
    private static final PriorityPolicy ALL = new PriorityPolicy(0b1111, 0.05);

    private static ConcurrencyLimit adaptive(PriorityPolicy precedence) {
        return adaptive(5, precedence);
    }

    private static ConcurrencyLimit adaptive(int least, PriorityPolicy precedence) {
        return new ConcurrencyLimit(least, 2_000, precedence, 0);
    }

    private static double mean(List<Second> seconds, int from, int to, ToDoubleFunction<Second> of) {
        return seconds.subList(from, to).stream().mapToDouble(of).average().orElseThrow();
    }

    private static double[] normal(double perSecond) {
        return new double[] {0, 0, perSecond, 0};
    }

    /** First it has too few servers for its load, then half of them, then each request takes four times as long. */
    @HegelTest(testCases = 15)
    void aPoolThatSlowsDownServesWhatItCanAndStaysQuick(TestCase tc) {
        assertFollowsSlowdowns(
                tc.draw(integers(16, 60), "servers"),
                tc.draw(integers(20, 50), "workMillis"),
                tc.draw(integers(12, 30), "loadTenths"),
                tc.draw(integers(0, 1_000), "seed"));
    }

    @Test
    void aSlowdownAtTheMinimumDoesNotKeepTheLimitLow() {
        assertFollowsSlowdowns(/* servers= */ 16, /* workMillis= */ 20, /* loadTenths= */ 30, /* seed= */ 1_000);
    }

    @Test
    void aSlowdownDuringCutsDoesNotRaiseTheLimit() {
        assertFollowsSlowdowns(/* servers= */ 23, /* workMillis= */ 50, /* loadTenths= */ 16, /* seed= */ 333);
    }

    private static void assertFollowsSlowdowns(int servers, int workMillis, int loadTenths, int seed) {
        long workNanos = workMillis * MILLI;
        double load = servers * 1e9 / workNanos * loadTenths / 10;
        List<Phase> phases = List.of(
                new Phase(0, servers, workNanos, normal(load), 0),
                new Phase(30, servers / 2, workNanos, normal(load), 0),
                new Phase(60, servers, 4 * workNanos, normal(load), 0),
                new Phase(90, servers, workNanos, normal(load), 0));
        List<Second> seconds = new SimulatedPool(adaptive(PriorityPolicy.NONE), phases, seed).run(120);
        for (Phase phase : phases) {
            int from = phase.fromSecond() + 10;
            int to = phase.fromSecond() + 30;
            assertThat(mean(seconds, from, to, Second::allServed) / phase.capacity())
                    .as("served of what it can from second %s on", from)
                    .isGreaterThan(0.85);
            assertThat(mean(seconds, from, to, Second::medianNanos) / phase.workNanos())
                    .as("times that a request takes from second %s on", from)
                    .isLessThan(4);
        }
    }

    /** It would be idle half of the time if nobody were to wait, and its latency varies as much as by a queue. */
    @HegelTest(testCases = 15)
    void aPoolThatWorksOnAFewRequestsIsKeptBusyAndQuick(TestCase tc) {
        int servers = tc.draw(integers(1, 15), "servers");
        long workNanos = tc.draw(integers(5, 50), "workMillis") * MILLI;
        double capacity = servers * 1e9 / workNanos;
        double load = capacity * tc.draw(integers(5, 30), "loadTenths") / 10;
        // The means of a slow pool vary too much over fewer requests.
        int end = 20 + (int) Math.max(40, 10_000 / capacity);
        assertBusyAndQuick(new Phase(0, servers, workNanos, normal(load), 0), tc.draw(integers(0, 1_000), "seed"), end);
    }

    /** With these seeds, the latency after the first cut is about that of the growing queue before it. */
    @ParameterizedTest
    @CsvSource({"1, 23, 19, 769", "1, 12, 16, 886", "2, 44, 16, 824", "4, 21, 23, 115"})
    void aQueueThatGrowsAtTheStartIsNotTakenForTheBestLatency(int servers, int workMillis, int loadTenths, int seed) {
        long workNanos = workMillis * MILLI;
        double load = servers * 1e9 / workNanos * loadTenths / 10;
        assertBusyAndQuick(new Phase(0, servers, workNanos, normal(load), 0), seed, /* endSecond= */ 60);
    }

    private static void assertBusyAndQuick(Phase phase, int seed, int endSecond) {
        ConcurrencyLimit limit = adaptive(1, PriorityPolicy.NONE);
        List<Second> seconds = new SimulatedPool(limit, List.of(phase), seed).run(endSecond);
        double load = Arrays.stream(phase.perSecond()).sum();
        assertThat(mean(seconds, 20, endSecond, Second::allServed) / Math.min(load, phase.capacity()))
                .as("share of the possible throughput")
                .isGreaterThan(0.8);
        assertThat(mean(seconds, 20, endSecond, Second::medianNanos) / phase.workNanos())
                .as("latency relative to an idle pool")
                .isLessThan(5);
        assertThat(limit.limit()).as("limit").isLessThan(100);
    }

    @Test
    void withoutALimitTheSamePoolServesNobodyInTime() {
        List<Second> seconds = new SimulatedPool(
                        new ConcurrencyLimit(ConcurrencyLimit.MOST, ConcurrencyLimit.MOST, PriorityPolicy.NONE, 0),
                        List.of(new Phase(0, 50, 20 * MILLI, normal(5_000), 0)),
                        /* seed= */ 1)
                .run(30);
        assertThat(mean(seconds, 10, 30, Second::allServed)).isLessThan(100);
    }

    /** Important requests alone are half of what the pool can take; all together are three times as many. */
    @HegelTest(testCases = 5)
    void importantRequestsAreServedAsIfThereWereNoOthers(TestCase tc) {
        int servers = tc.draw(integers(10, 30), "servers");
        double capacity = servers * 50;
        double[] load = {0.5 * capacity, 0, 0.5 * capacity, 2 * capacity};
        List<Second> seconds = new SimulatedPool(
                        adaptive(ALL),
                        List.of(new Phase(0, servers, 20 * MILLI, load, 0)),
                        tc.draw(integers(0, 1_000), "seed"))
                .run(40);
        assertThat(served(seconds, 0)).as("critical").isGreaterThan(0.97);
        assertThat(served(seconds, 2)).as("normal").isGreaterThan(1.2 * served(seconds, 3));
        assertThat(served(seconds, 3)).as("low").isPositive();
        assertThat(mean(seconds, 10, 40, Second::allServed)).isGreaterThan(0.85 * capacity);
    }

    /** The part of the requests of a rank that were served. */
    private static double served(List<Second> seconds, int rank) {
        return mean(seconds, 10, seconds.size(), second -> second.served[rank])
                / mean(seconds, 10, seconds.size(), second -> second.came[rank]);
    }

    @Test
    void aFloodOfImportantRequestsLeavesOthersTheirLeastShareOnly() {
        double capacity = 2_500;
        double[] load = {4 * capacity, 0, 0, capacity};
        List<Phase> phases = List.of(new Phase(0, 50, 20 * MILLI, load, 0));
        List<Second> shared = new SimulatedPool(adaptive(ALL), phases, /* seed= */ 1).run(40);
        assertThat(mean(shared, 10, 40, second -> second.served[3]) / capacity).isBetween(0.01, 0.08);
        assertThat(mean(shared, 10, 40, second -> second.served[0]) / capacity).isGreaterThan(0.8);

        var alone = new PriorityPolicy(0b1111, 0);
        List<Second> starved = new SimulatedPool(adaptive(alone), phases, /* seed= */ 1).run(40);
        assertThat(mean(starved, 10, 40, second -> second.served[3]) / capacity).isLessThan(0.005);
    }

    /** From second 10 to 20 it serves nobody and asks for half a minute. */
    @Test
    void aPoolThatAsksForFewerRequestsGetsOneASecondUntilItServesAgain() {
        List<Second> seconds = new SimulatedPool(
                        adaptive(PriorityPolicy.NONE),
                        List.of(
                                new Phase(0, 50, 20 * MILLI, normal(1_000), 0),
                                new Phase(10, 50, 20 * MILLI, normal(1_000), 30),
                                new Phase(20, 50, 20 * MILLI, normal(1_000), 0)),
                        /* seed= */ 1)
                .run(30);
        assertThat(mean(seconds, 12, 20, second -> second.forwarded)).isBetween(0.5, 2.0);
        assertThat(mean(seconds, 23, 30, Second::allServed)).isGreaterThan(950);
    }
}
