package io.headgate.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.console.data.TrafficSeries.Point;
import io.headgate.systables.TrafficCount;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TrafficSeriesTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    /** Returns a node's sample between two seconds, with all responses in one bucket. */
    private static DataRow sample(String node, int from, int to, String bucket, long responses) {
        Map<String, Object> cells = new HashMap<>();
        TrafficCount.columns().forEach(column -> cells.put(column.name(), 0));
        cells.putAll(Map.of(
                "node",
                node,
                "since",
                at(from),
                "time",
                at(to),
                "seconds",
                to - from,
                "requests",
                responses,
                bucket,
                responses));
        return DataRow.of(cells);
    }

    private static DataRow kept(String node, int from, int to) {
        return DataRow.of(Map.of("node", node, "since", at(from), "until", at(to)));
    }

    private static String at(int second) {
        return START.plusSeconds(second).toString();
    }

    private static FleetRows rows(List<DataRow> samples, List<DataRow> kept, String... silent) {
        return new FleetRows(
                Map.of("traffic_series", samples, "traffic_series_kept", kept),
                Stream.of(silent).collect(Collectors.toMap(node -> node, _ -> "timeout")),
                List.of(),
                null,
                START);
    }

    private static TrafficSeries series(FleetRows rows, @Nullable TrafficSeries previous, int second, String... lost) {
        return new TrafficSeries(rows, TimeRange.QUARTER_HOUR, Set.of(lost), previous, START.plusSeconds(second));
    }

    private static List<Double> rates(TrafficSeries series) {
        return series.points().stream().map(point -> point.rates().rate()).toList();
    }

    @Test
    void percentilesComeFromTheSumOfTheNodesBuckets() {
        FleetRows rows = rows(
                List.of(sample("busy", 0, 10, "up_to_1ms", 9_950), sample("idle", 0, 10, "up_to_1000ms", 50)),
                List.of(kept("busy", 0, 10), kept("idle", 0, 10)));

        TrafficRates now = series(rows, null, 15).points().getLast().rates();

        assertThat(now.rate()).isEqualTo(1_000);
        // The average of the nodes' own p99 would be about 500.
        assertThat(now.p99Millis()).isBetween(0.99, 1.0);
        assertThat(now.p50Millis()).isBetween(0.75, 0.76);
    }

    @Test
    void aMergedSampleIsSpreadAndAnIdleStepIsZeroButOneBeforeTheStartIsUnknown() {
        FleetRows rows = rows(
                List.of(sample("a", 0, 20, "up_to_1ms", 100), sample("a", 30, 40, "up_to_1ms", 300)),
                List.of(kept("a", 0, 50)));

        TrafficSeries series = series(rows, null, 52);

        assertThat(rates(series)).endsWith(Double.NaN, 5.0, 5.0, 0.0, 30.0, 0.0);
        assertThat(series.points().getLast().rates().p99Millis()).isNaN();
        var hour = new TrafficSeries(rows, TimeRange.HOUR, Set.of(), null, START.plusSeconds(52));
        assertThat(rates(hour).getLast()).isEqualTo(15);
    }

    @Test
    void aNodeThatStopsRespondingKeepsItsPastAndIsNamedWhereItIsMissing() {
        List<DataRow> ofA = List.of(sample("a", 0, 20, "up_to_1ms", 200));
        TrafficSeries both = series(
                rows(
                        List.of(sample("a", 0, 10, "up_to_1ms", 100), sample("b", 0, 10, "up_to_1ms", 100)),
                        List.of(kept("a", 0, 10), kept("b", 0, 10))),
                null,
                12);

        TrafficSeries silent = series(rows(ofA, List.of(kept("a", 0, 20)), "b"), both, 22);
        TrafficSeries lost = series(rows(ofA, List.of(kept("a", 0, 20))), both, 22, "b");
        TrafficSeries stopped = series(rows(ofA, List.of(kept("a", 0, 20))), both, 22);

        for (TrafficSeries series : List.of(silent, lost)) {
            assertThat(rates(series)).endsWith(20.0, 10.0);
            assertThat(series.points().stream().map(Point::missing)).endsWith(List.of(), List.of("b"));
        }
        assertThat(rates(stopped)).endsWith(20.0, 10.0);
        assertThat(stopped.points().getLast().missing()).isEmpty();
    }

    @Test
    void aNodeThatIsLateWithItsSampleIsNotMissing() {
        TrafficSeries series = series(rows(List.of(), List.of(kept("a", 0, 20), kept("b", 0, 10))), null, 23);

        assertThat(series.points()).allMatch(point -> point.missing().isEmpty());
    }
}
