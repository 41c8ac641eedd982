package io.headgate.systables;

import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlType;
import io.headgate.sql.spi.SystemTable;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Exposes a {@link TrafficHistory} as system tables. Thread-safe. */
public final class TrafficHistoryTables {
    public static final String CURRENT = "current_traffic";
    public static final String SERIES = "traffic_series";
    public static final String KEPT = "traffic_series_kept";

    private static final List<SystemColumn> KEY = List.of(
            new SystemColumn("kind", SqlType.TEXT, "host, route, pool, endpoint, limit, or total for all routes."),
            new SystemColumn("parent", SqlType.TEXT, "Host of a route, or pool of an endpoint; otherwise empty."),
            new SystemColumn("name", SqlType.TEXT, "Name of the object; empty for the total."));
    private static final SystemColumn TIME =
            new SystemColumn("time", SqlType.TIMESTAMPTZ, "End of the interval, aligned to ten seconds.");
    private static final SystemColumn SECONDS = new SystemColumn("seconds", SqlType.DOUBLE, "Length of the interval.");

    private TrafficHistoryTables() {}

    /**
     * Returns the tables.
     *
     * @param now returns the counters for a query, with a time that is not after they were read
     */
    public static List<SystemTableDefinition> of(
            TrafficHistory history, Function<SystemTable.Request, TrafficSample> now) {
        // With the series first, a query of both it and its range takes one round trip to each node.
        return List.of(current(history, now), totals(history), series(history), kept(history));
    }

    private static SystemTableDefinition current(
            TrafficHistory history, Function<SystemTable.Request, TrafficSample> now) {
        return SystemTableDefinition.whole(
                CURRENT,
                "Traffic of each host, route, pool, endpoint and limit in the last 10 to 20 seconds. An idle object"
                        + " has no row.",
                columns(SECONDS),
                query -> {
                    TrafficHistory.Current current = history.current(now.apply(query));
                    return () -> current.counts().entrySet().stream()
                            .map(object -> row(object.getKey(), object.getValue(), current.seconds()))
                            .iterator();
                });
    }

    private static SystemTableDefinition totals(TrafficHistory history) {
        List<SystemColumn> columns = new ArrayList<>(List.of(
                TIME,
                SECONDS,
                new SystemColumn("responses", SqlType.BIGINT, "Responses of all routes in the interval."),
                new SystemColumn("server_errors", SqlType.BIGINT, "Those with a 5xx status.")));
        columns.addAll(TrafficCount.bucketColumns());
        return SystemTableDefinition.whole(
                "traffic_history",
                "Responses and their latency buckets in each interval of ten seconds, kept for six hours.",
                columns,
                _ -> history.totals().stream()
                        .map(TrafficHistoryTables::totalRow)
                        .toList());
    }

    private static List<@Nullable Object> totalRow(TrafficFrame frame) {
        long[] counts = frame.size() == 0 ? new long[TrafficCount.WIDTH] : frame.counts(0);
        List<@Nullable Object> row = new ArrayList<>(List.of(
                moment(frame.endMillis()),
                frame.seconds(),
                counts[TrafficCount.REQUESTS.index()],
                counts[TrafficCount.SERVER_ERRORS.index()]));
        Arrays.stream(counts, TrafficCount.FIRST_BUCKET, counts.length).forEach(row::add);
        return row;
    }

    private static SystemTableDefinition series(TrafficHistory history) {
        return new SystemTableDefinition(
                SERIES,
                "Traffic of each host, route, pool, endpoint and limit over the last six hours. Older intervals are"
                        + " longer, and an idle object has no row.",
                columns(new SystemColumn("since", SqlType.TIMESTAMPTZ, "Start of the interval."), TIME, SECONDS),
                List.of("kind", "parent", "name", "time"),
                (_, bounds) -> () -> history.kept().frames().stream()
                        .filter(frame -> isWithin(frame, bounds))
                        .flatMap(frame -> rows(frame, bounds))
                        .iterator());
    }

    private static boolean isWithin(TrafficFrame frame, List<Bound> bounds) {
        return bounds.stream()
                .noneMatch(bound -> (bound.least() instanceof OffsetDateTime least
                                && frame.endMillis() < least.toInstant().toEpochMilli())
                        || (bound.most() instanceof OffsetDateTime most
                                && frame.endMillis() > most.toInstant().toEpochMilli()));
    }

    private static Stream<List<@Nullable Object>> rows(TrafficFrame frame, List<Bound> bounds) {
        String kind = required(bounds, "kind");
        String parent = required(bounds, "parent");
        String name = required(bounds, "name");
        IntStream places = kind != null && parent != null && name != null
                ? IntStream.of(frame.find(new TrafficKey(kind, parent, name))).filter(place -> place >= 0)
                : IntStream.range(0, frame.size()).filter(place -> {
                    TrafficKey key = frame.key(place);
                    return matches(kind, key.kind()) && matches(parent, key.parent()) && matches(name, key.name());
                });
        return places.mapToObj(place -> row(
                frame.key(place),
                frame.counts(place),
                moment(frame.startMillis()),
                moment(frame.endMillis()),
                frame.seconds()));
    }

    /** Returns the one value that a column may have, if any. Ranges of text are left to the SQL engine. */
    private static @Nullable String required(List<Bound> bounds, String column) {
        for (Bound bound : bounds) {
            if (bound.column().equals(column) && bound.least() instanceof String value && value.equals(bound.most())) {
                return value;
            }
        }
        return null;
    }

    private static boolean matches(@Nullable String required, String value) {
        return required == null || required.equals(value);
    }

    private static SystemTableDefinition kept(TrafficHistory history) {
        return SystemTableDefinition.whole(
                KEPT,
                "Time range, resolution and size of " + SERIES + ".",
                List.of(
                        new SystemColumn(
                                "since", SqlType.TIMESTAMPTZ, "Start of the oldest interval; null if there is none."),
                        new SystemColumn("until", SqlType.TIMESTAMPTZ, "End of the newest interval."),
                        new SystemColumn("intervals", SqlType.BIGINT, "Number of intervals."),
                        new SystemColumn("longest_seconds", SqlType.DOUBLE, "Length of the longest interval."),
                        new SystemColumn("objects", SqlType.BIGINT, "Number of objects that had traffic in them."),
                        new SystemColumn(
                                "bytes",
                                SqlType.BIGINT,
                                "Memory used, in bytes; at most " + TrafficHistory.MAX_BYTES
                                        + " unless a single interval needs more.")),
                _ -> {
                    TrafficHistory.Kept kept = history.kept();
                    List<TrafficFrame> frames = kept.frames();
                    return List.of(Arrays.asList(
                            frames.isEmpty() ? null : moment(frames.getFirst().startMillis()),
                            frames.isEmpty() ? null : moment(frames.getLast().endMillis()),
                            (long) frames.size(),
                            frames.stream()
                                    .mapToDouble(TrafficFrame::seconds)
                                    .max()
                                    .orElse(0),
                            (long) kept.objects(),
                            kept.bytes()));
                });
    }

    private static List<SystemColumn> columns(SystemColumn... interval) {
        return Stream.of(KEY, List.of(interval), TrafficCount.columns())
                .flatMap(List::stream)
                .toList();
    }

    private static List<@Nullable Object> row(TrafficKey key, long[] counts, Object... interval) {
        List<@Nullable Object> row = new ArrayList<>(KEY.size() + interval.length + counts.length);
        row.addAll(List.of(key.kind(), key.parent(), key.name()));
        row.addAll(List.of(interval));
        Arrays.stream(counts).forEach(row::add);
        return row;
    }

    private static Object moment(long millis) {
        return Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC);
    }
}
