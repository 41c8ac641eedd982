package io.headgate.console.data;

import io.headgate.sql.spi.Bound;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.DoubleStream;

/** The load and the size of one scaling target over time, from the table {@code history}. */
public record ScalingSeries(List<Point> points, Instant end, List<MissingNode> missingNodes) implements FleetData {
    /**
     * One step. NaN means that no node has a sample.
     *
     * @param load requests in flight, summed over the nodes that have a sample
     * @param missing the other nodes, if any has one
     */
    public record Point(long millis, double load, double replicas, double wanted, List<String> missing) {}

    /** Queries all nodes. Blocks. */
    static ScalingSeries read(ConsoleSources sources, String target, TimeRange range, Instant now) {
        List<Bound> bounds = List.of(
                new Bound("scaling", target, target),
                new Bound("time", now.minus(range.length()).atOffset(ZoneOffset.UTC), /* most= */ null));
        FleetRows rows = FleetRows.read(sources, Set.of("history"), bounds, /* isFirst= */ true, now);
        List<DataRow> samples = rows.rows("history");
        Set<String> nodes = new TreeSet<>();
        samples.forEach(sample -> nodes.add(sample.text("node")));
        rows.missingNodes().forEach(node -> nodes.add(node.name()));
        List<Point> points = new ArrayList<>();
        range.steps(samples, now.minus(TrafficSeries.SETTLING_TIME))
                .forEach((millis, step) -> points.add(new Point(
                        Math.min(millis, now.toEpochMilli()),
                        byNode(step, "headgate_scaling_load")
                                .reduce(Double::sum)
                                .orElse(Double.NaN),
                        byNode(step, "headgate_scaling_replicas").max().orElse(Double.NaN),
                        byNode(step, "headgate_scaling_wanted").max().orElse(Double.NaN),
                        missing(step, nodes))));
        return new ScalingSeries(points, now, rows.missingNodes());
    }

    private static List<String> missing(List<DataRow> samples, Set<String> nodes) {
        Set<String> missing = new TreeSet<>(samples.isEmpty() ? Set.of() : nodes);
        samples.forEach(sample -> missing.remove(sample.text("node")));
        return List.copyOf(missing);
    }

    /** Returns each node's peak of a metric. */
    private static DoubleStream byNode(List<DataRow> samples, String metric) {
        List<DataRow> its = samples.stream()
                .filter(row -> row.text("metric").equals(metric))
                .toList();
        return RowGroup.of(its, "node").stream().mapToDouble(node -> node.max("value"));
    }
}
