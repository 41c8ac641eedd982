package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.ratelimit.usage.TimedUsageStorage.Traffic;
import io.headgate.testkit.MeasurementTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the bounds of docs/reference/quotas.md in a {@link TimedUsageFleet}, and prints the cost. */
class QuotaScaleTest {
    static final double BOUND_SECONDS = 2;

    /** The store's latency on the slowest of all paths, which has two retransmissions. */
    private static final double LATENCY_SECONDS = 0.5;

    private static final int MEASURED_SECONDS = 10;

    private final MeasurementTable table = new MeasurementTable();
    private final List<Double> idleNodeKilobytes = new ArrayList<>();
    private final List<Double> idleFleetRequests = new ArrayList<>();

    @Test
    void twentyNodesKeepTheBounds() {
        try (var fleet = new TimedUsageFleet(20, /* keys= */ 10, UsageProcess::new)) {
            fleet.serve(4);
            assertThat(fleet.aggregator().storage().lastSumNanos).isPositive();
            fleet.rest(3);
            assertBounds(fleet);
            fleet.assertEveryRequestIsCountedOnce();
        }
    }

    @Test
    @Tag("exhaustive")
    void fiveHundredNodesKeepTheBoundsAndEachReadsNoMoreThanOneOfFive() {
        try {
            for (int nodes : List.of(5, 50, 500)) {
                try (var fleet = new TimedUsageFleet(nodes, /* keys= */ 1_000, UsageProcess::new)) {
                    table.column(nodes);
                    measureLoad(fleet);
                    measureTakeover(fleet);
                    measureRestAfterOutage(fleet);
                }
            }
        } finally {
            table.print("One quota, 1,000 active keys");
        }
        assertThat(idleNodeKilobytes.getLast()).isLessThan(1.05 * idleNodeKilobytes.getFirst());
        assertThat(idleFleetRequests.getLast()).isLessThan(1.05 * idleFleetRequests.getFirst());
    }

    static void assertBounds(TimedUsageFleet fleet) {
        assertThat(fleet.excessSeconds()).isLessThanOrEqualTo(BOUND_SECONDS);
        assertThat(fleet.delaySeconds(1)).isLessThanOrEqualTo(BOUND_SECONDS + LATENCY_SECONDS);
    }

    /** The accuracy includes the moment when all nodes begin to write; the traffic does not. */
    private void measureLoad(TimedUsageFleet fleet) {
        fleet.serve(3);
        fleet.clearTraffic();
        fleet.serve(MEASURED_SECONDS);
        int nodes = fleet.serving.size();
        row("Largest excess, in seconds of the key's traffic", fleet.excessSeconds());
        row("Seconds until all nodes know of a request: median", fleet.delaySeconds(0.5));
        row("Seconds until all nodes know of a request: maximum", fleet.delaySeconds(1));
        row("Node: requests/s", rate(fleet, its -> its.reads + its.commits) / nodes);
        row("Node: kB/s read", rate(fleet, its -> its.readBytes / 1e3) / nodes);
        row("Node: kB/s written", rate(fleet, its -> its.writtenBytes / 1e3) / nodes);
        idleNodeKilobytes.add(fleet.idle.storage().traffic.readBytes / 1e3 / MEASURED_SECONDS);
        row("Node without requests in a busy fleet: kB/s read", idleNodeKilobytes.getLast());
        row("Store: reads/s", rate(fleet, its -> its.reads));
        row("Store: commits/s", rate(fleet, its -> its.commits));
        row("Store: conflicts/s", rate(fleet, its -> its.conflicts));
        row("Store: MB/s read", rate(fleet, its -> its.readBytes / 1e6));
        row("Store: MB/s written", rate(fleet, its -> its.writtenBytes / 1e6));
        assertBounds(fleet);
        assertThat(fleet.failedRounds).isZero();
    }

    private void measureTakeover(TimedUsageFleet fleet) {
        fleet.clearAccuracy();
        fleet.aggregator().storage().isCutOff = true;
        fleet.serve(4);
        row("Aggregator lost: largest excess in seconds", fleet.excessSeconds());
        row("Aggregator lost: maximum seconds until all know", fleet.delaySeconds(1));
        assertBounds(fleet);
    }

    private void measureRestAfterOutage(TimedUsageFleet fleet) {
        fleet.serving.forEach(member -> member.storage().isCutOff = true);
        fleet.rest(10);
        fleet.serving.forEach(member -> member.storage().isCutOff = false);
        fleet.rest(4);
        fleet.assertEveryRequestIsCountedOnce();
        fleet.rest(6);
        fleet.clearTraffic();
        fleet.rest(MEASURED_SECONDS);
        idleFleetRequests.add(rate(fleet, its -> its.reads + its.commits) / fleet.serving.size());
        row("Idle fleet: requests/s per node", idleFleetRequests.getLast());
        row(
                "Idle fleet: bytes/s per node",
                rate(fleet, its -> its.readBytes + its.writtenBytes) / fleet.serving.size());
    }

    private static double rate(TimedUsageFleet fleet, ToDoubleFunction<Traffic> amount) {
        return fleet.serving.stream()
                        .map(member -> member.storage().traffic)
                        .mapToDouble(amount)
                        .sum()
                / MEASURED_SECONDS;
    }

    private void row(String name, double value) {
        table.add(name, value < 10 ? "%.2f" : "%,.0f", value);
    }
}
