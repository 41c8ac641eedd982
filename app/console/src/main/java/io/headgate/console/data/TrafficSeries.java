package io.headgate.console.data;

import io.headgate.sql.spi.Bound;
import io.headgate.systables.TrafficHistoryTables;
import io.headgate.systables.TrafficKey;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One object's traffic over one range of time, from the table {@code traffic_series} of all nodes. Immutable. */
public final class TrafficSeries implements FleetData {
    /** A younger sample is left out, because some nodes may not have taken it yet. */
    static final Duration SETTLING_TIME = Duration.ofSeconds(2);

    private static final long SAMPLING_MILLIS = 10_000;

    /**
     * The traffic of one step.
     *
     * @param millis the end of the step
     * @param rates the sum of the nodes that have a sample; unknown if none has
     * @param missing the other nodes, if any has one
     */
    public record Point(long millis, TrafficRates rates, List<String> missing) {}

    /** By node and end of the step. Steps outlast their node, so that its loss or restart does not rewrite the past. */
    private final Map<String, NavigableMap<Long, TrafficRates>> steps = new TreeMap<>();

    private final List<Point> points = new ArrayList<>();
    private final List<MissingNode> missingNodes;
    private final Instant end;
    private final int size;

    /**
     * Queries all nodes for this one series. Blocks.
     *
     * @param lost the nodes whose lease has expired
     */
    static TrafficSeries read(
            ConsoleSources sources,
            TrafficKey key,
            TimeRange range,
            Set<String> lost,
            @Nullable TrafficSeries previous,
            Instant now) {
        Instant from = now.minus(range.length()).minus(range.step().multipliedBy(2));
        List<Bound> bounds = List.of(
                new Bound("kind", key.kind(), key.kind()),
                new Bound("parent", key.parent(), key.parent()),
                new Bound("name", key.name(), key.name()),
                new Bound("time", from.atOffset(ZoneOffset.UTC), /* most= */ null));
        Set<String> tables = Set.of(TrafficHistoryTables.SERIES, TrafficHistoryTables.KEPT);
        return new TrafficSeries(
                FleetRows.read(sources, tables, bounds, previous == null, now), range, lost, previous, now);
    }

    TrafficSeries(FleetRows rows, TimeRange range, Set<String> lost, @Nullable TrafficSeries previous, Instant now) {
        end = now;
        size = rows.size();
        missingNodes = rows.missingNodes();
        List<DataRow> kept = rows.rows(TrafficHistoryTables.KEPT);
        long stepMillis = range.step().toMillis();
        long firstStep = stepEnd(now.minus(range.length()).toEpochMilli(), stepMillis);
        long lastMillis = lastSample(kept, now);
        if (previous != null) {
            previous.steps.forEach((node, its) -> steps.put(node, new TreeMap<>(its.tailMap(firstStep))));
        }
        Map<String, List<DataRow>> samples =
                rows.rows(TrafficHistoryTables.SERIES).stream().collect(Collectors.groupingBy(row -> row.text("node")));
        for (DataRow node : kept) {
            if (node.has("since")) {
                long since = Math.max(millis(node, "since"), firstStep - stepMillis);
                long until = Math.min(millis(node, "until"), lastMillis);
                steps.computeIfAbsent(node.text("node"), _ -> new TreeMap<>())
                        .putAll(spread(samples.getOrDefault(node.text("node"), List.of()), since, until, stepMillis));
            }
        }
        steps.values().removeIf(Map::isEmpty);

        Set<String> expected = new TreeSet<>();
        kept.forEach(node -> expected.add(node.text("node")));
        missingNodes.forEach(node -> expected.add(node.name()));
        lost.stream().filter(steps::containsKey).forEach(expected::add);
        for (long step = firstStep; step < lastMillis + stepMillis; step += stepMillis) {
            points.add(point(step, Math.min(step, lastMillis), expected));
        }
    }

    /** Returns the time of the latest sample that all nodes have taken, unless they are late by more than one. */
    private static long lastSample(List<DataRow> kept, Instant now) {
        long due = Math.floorDiv(now.minus(SETTLING_TIME).toEpochMilli(), SAMPLING_MILLIS) * SAMPLING_MILLIS;
        boolean isAwaited = kept.stream().anyMatch(node -> millis(node, "until") == due - SAMPLING_MILLIS);
        return isAwaited ? due - SAMPLING_MILLIS : due;
    }

    /**
     * Returns a node's mean rates in each step between two times. A sample can be shorter or longer than a step, and
     * the object was idle where there is none.
     */
    private static Map<Long, TrafficRates> spread(List<DataRow> samples, long since, long until, long stepMillis) {
        Map<Long, TrafficRates> means = new HashMap<>();
        for (long step = stepEnd(since + 1, stepMillis);
                since < until && step - stepMillis < until;
                step += stepMillis) {
            means.put(step, TrafficRates.IDLE);
        }
        for (DataRow sample : samples) {
            TrafficRates rates = TrafficRates.of(sample);
            long from = Math.max(since, millis(sample, "since"));
            long to = Math.min(until, millis(sample, "time"));
            for (long step = stepEnd(from + 1, stepMillis); from < to && step - stepMillis < to; step += stepMillis) {
                double share = (double) overlap(from, to, step, stepMillis) / overlap(since, until, step, stepMillis);
                means.computeIfPresent(step, (_, mean) -> mean.plus(rates, share));
            }
        }
        return means;
    }

    private static long overlap(long from, long to, long step, long stepMillis) {
        return Math.min(to, step) - Math.max(from, step - stepMillis);
    }

    private static long stepEnd(long millis, long stepMillis) {
        return Math.ceilDiv(millis, stepMillis) * stepMillis;
    }

    private static long millis(DataRow row, String column) {
        return Objects.requireNonNullElse(row.time(column), Instant.EPOCH).toEpochMilli();
    }

    private Point point(long step, long millis, Set<String> expected) {
        Set<String> missing = new TreeSet<>(expected);
        TrafficRates sum = null;
        for (var node : steps.entrySet()) {
            TrafficRates rates = node.getValue().get(step);
            if (rates != null) {
                missing.remove(node.getKey());
                sum = sum == null ? rates : sum.plus(rates);
            }
        }
        return sum == null
                ? new Point(millis, TrafficRates.UNKNOWN, List.of())
                : new Point(millis, sum, List.copyOf(missing));
    }

    public List<Point> points() {
        return points;
    }

    public Instant end() {
        return end;
    }

    @Override
    public List<MissingNode> missingNodes() {
        return missingNodes;
    }

    int size() {
        return size;
    }
}
