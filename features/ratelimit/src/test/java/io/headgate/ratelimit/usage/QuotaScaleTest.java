package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.ratelimit.usage.TimedUsageStorage.Traffic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the bounds of docs/reference/quotas.md in a {@link TimedUsageFleet}, and prints the cost. */
class QuotaScaleTest {
    static final double BOUND_SECONDS = 2;

    /** The store's latency on the slowest of all paths, which has two retransmissions. */
    private static final double LATENCY_SECONDS = 0.5;

    private static final int MEASURED_SECONDS = 10;
    private static final String IDLE_NODE = "Node without requests in a busy fleet: kB/s read";
    private static final String IDLE_FLEET = "Idle fleet: requests/s per node";

    private final Map<String, List<Double>> table = new LinkedHashMap<>();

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
                    measureLoad(fleet);
                    measureTakeover(fleet);
                    measureRestAfterOutage(fleet);
                }
            }
        } finally {
            print();
        }
        for (String row : List.of(IDLE_NODE, IDLE_FLEET)) {
            assertThat(row(row).getLast()).as(row).isLessThan(1.05 * row(row).getFirst());
        }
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
        row("Largest excess, in seconds of the key's traffic").add(fleet.excessSeconds());
        row("Seconds until all nodes know of a request: median").add(fleet.delaySeconds(0.5));
        row("Seconds until all nodes know of a request: maximum").add(fleet.delaySeconds(1));
        row("Node: requests/s").add(rate(fleet, its -> its.reads + its.commits) / nodes);
        row("Node: kB/s read").add(rate(fleet, its -> its.readBytes / 1e3) / nodes);
        row("Node: kB/s written").add(rate(fleet, its -> its.writtenBytes / 1e3) / nodes);
        row(IDLE_NODE).add(fleet.idle.storage().traffic.readBytes / 1e3 / MEASURED_SECONDS);
        row("Store: reads/s").add(rate(fleet, its -> its.reads));
        row("Store: commits/s").add(rate(fleet, its -> its.commits));
        row("Store: conflicts/s").add(rate(fleet, its -> its.conflicts));
        row("Store: MB/s read").add(rate(fleet, its -> its.readBytes / 1e6));
        row("Store: MB/s written").add(rate(fleet, its -> its.writtenBytes / 1e6));
        assertBounds(fleet);
        assertThat(fleet.failedRounds).isZero();
    }

    private void measureTakeover(TimedUsageFleet fleet) {
        fleet.clearAccuracy();
        fleet.aggregator().storage().isCutOff = true;
        fleet.serve(4);
        row("Aggregator lost: largest excess in seconds").add(fleet.excessSeconds());
        row("Aggregator lost: maximum seconds until all know").add(fleet.delaySeconds(1));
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
        row(IDLE_FLEET).add(rate(fleet, its -> its.reads + its.commits) / fleet.serving.size());
        row("Idle fleet: bytes/s per node")
                .add(rate(fleet, its -> its.readBytes + its.writtenBytes) / fleet.serving.size());
    }

    private static double rate(TimedUsageFleet fleet, ToDoubleFunction<Traffic> amount) {
        return fleet.serving.stream()
                        .map(member -> member.storage().traffic)
                        .mapToDouble(amount)
                        .sum()
                / MEASURED_SECONDS;
    }

    private List<Double> row(String name) {
        return table.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    private void print() {
        System.out.println("| One quota, 1,000 active keys | 5 | 50 | 500 |\n|---|---|---|---|");
        table.forEach((name, values) -> System.out.println(values.stream()
                .map(value -> String.format(Locale.ROOT, value < 10 ? "%.2f" : "%,.0f", value))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"))));
    }
}
