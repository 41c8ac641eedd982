package io.headgate.systables;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SystemTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private TrafficHistory history = new TrafficHistory(0);
    private TrafficSample now = new TrafficSample(new ProxyStats(), 0);

    /** Returns these totals of fast successes by route, with one slow failure in each. */
    private static TrafficSample sample(long second, Map<String, Integer> totals) {
        var stats = new ProxyStats();
        totals.forEach((route, total) -> {
            for (int i = 0; i < total; i++) {
                stats.route("shop", route).finished(200, MILLI);
            }
            stats.route("shop", route).finished(503, 20 * SECOND);
        });
        return new TrafficSample(stats, second * SECOND);
    }

    private void record(long second, Map<String, Integer> totals) {
        history.record(sample(second, totals), second * 1_000);
    }

    private List<@Nullable Object> column(String table, String name, Bound... bounds) {
        SystemTableDefinition its = TrafficHistoryTables.of(history, _ -> now).stream()
                .filter(each -> each.name().equals(table))
                .findAny()
                .orElseThrow();
        int index = its.told().stream().map(SystemColumn::name).toList().indexOf(name);
        List<@Nullable Object> values = new ArrayList<>();
        its.rowsWithin(new SystemTable.Request("", false, 0, Set.of()), List.of(bounds))
                .forEach(row -> values.add(row.get(index)));
        return values;
    }

    private List<@Nullable Object> series(TrafficKey key, String name) {
        return column(
                "traffic_series",
                name,
                new Bound("kind", key.kind(), key.kind()),
                new Bound("parent", key.parent(), key.parent()),
                new Bound("name", key.name(), key.name()));
    }

    private long kept(String name) {
        return ((Number) Objects.requireNonNull(
                        column("traffic_series_kept", name).getFirst()))
                .longValue();
    }

    @Test
    void anIntervalHasOnlyItsOwnResponsesEvenIfRoutesVanishOrRestart() {
        record(10, Map.of("a", 100, "b", 50));
        record(20, Map.of("a", 107));
        record(20, Map.of("a", 108));
        record(40, Map.of("a", 3));

        assertThat(column("traffic_history", "seconds")).containsExactly(10.0, 10.0, 20.0);
        assertThat(column("traffic_history", "responses")).containsExactly(152L, 7L, 4L);
        assertThat(column("traffic_history", "up_to_1ms")).containsExactly(150L, 7L, 3L);
        assertThat(column("traffic_history", "server_errors"))
                .isEqualTo(column("traffic_history", "slower"))
                .containsExactly(2L, 0L, 1L);
        assertThat(series(TrafficKey.host("shop"), "requests")).containsExactly(152L, 7L, 4L);
        assertThat(series(TrafficKey.route("shop", "b"), "requests")).containsExactly(51L);
    }

    @Test
    void currentTrafficIsKnownBeforeTheFirstIntervalAndForgetsAllButTheLast() {
        now = sample(4, Map.of("a", 19));
        assertThat(column("current_traffic", "kind")).containsExactly("host", "route", "total");
        assertThat(column("current_traffic", "requests")).containsOnly(20L);
        assertThat(column("current_traffic", "seconds")).containsOnly(4.0);

        record(10, Map.of("a", 1_000));
        record(20, Map.of("a", 1_010));
        now = sample(25, Map.of("a", 1_015));
        assertThat(column("current_traffic", "requests")).containsOnly(15L);
        assertThat(column("current_traffic", "seconds")).containsOnly(15.0);

        // A query that began before the interval ended does not take its lower counters for a restart.
        now = sample(19, Map.of("a", 1_009));
        assertThat(column("current_traffic", "requests")).containsOnly(10L);

        record(30, Map.of("a", 1_015));
        record(40, Map.of("a", 1_015));
        assertThat(column("current_traffic", "requests")).isEmpty();
    }

    @Test
    void rejectionsAttemptsAndLimitsAreCountedApart() {
        var stats = new ProxyStats();
        RouteStats route = stats.route("shop", "a");
        route.finished(401, MILLI);
        route.finished(401, MILLI);
        route.finished(403, MILLI);
        route.rejectedWith(403);
        EndpointStats web = stats.endpoint("web", "one");
        web.attemptEnded(200, false, MILLI);
        web.attemptEnded(0, true, 2 * SECOND);
        web.attemptEnded(0, false, 2 * SECOND);
        stats.endpoint("tcp", "two").connects = 4;
        stats.endpoint("idle", "three");
        var sample = new TrafficSample(stats, 10 * SECOND);
        sample.sample("headgate_concurrency_admitted_total", List.of("limit"), List.of("api"), 5);
        for (String priority : List.of("low", "high")) {
            sample.sample(
                    "headgate_concurrency_refused_total", List.of("limit", "priority"), List.of("api", priority), 2);
        }
        history.record(sample, 10_000);

        assertThat(series(TrafficKey.TOTAL, "client_errors")).containsExactly(2L);
        assertThat(series(TrafficKey.TOTAL, "rejected")).containsExactly(1L);
        assertThat(series(TrafficKey.pool("web"), "requests")).containsExactly(3L);
        assertThat(series(TrafficKey.pool("web"), "unanswered")).containsExactly(1L);
        assertThat(series(TrafficKey.endpoint("web", "one"), "up_to_2500ms")).containsExactly(2L);
        assertThat(series(TrafficKey.pool("tcp"), "requests")).containsExactly(4L);
        assertThat(series(TrafficKey.limit("api"), "requests")).containsExactly(9L);
        assertThat(series(TrafficKey.limit("api"), "rejected")).containsExactly(4L);
        assertThat(column("traffic_series", "name")).doesNotContain("idle", "three");
    }

    @Test
    void cacheLookupsAreCountedWithoutBypasses() {
        var stats = new ProxyStats();
        RouteStats route = stats.route("shop", "a");
        long count = 1;
        for (CacheOutcome outcome :
                List.of(CacheOutcome.HIT, CacheOutcome.STALE, CacheOutcome.MISS, CacheOutcome.BYPASS)) {
            route.add(outcome, count);
            count *= 10;
        }
        route.finished(200, MILLI);
        history.record(new TrafficSample(stats, 10 * SECOND), 10_000);

        assertThat(series(TrafficKey.TOTAL, "cache_lookups")).containsExactly(111L);
        assertThat(series(TrafficKey.host("shop"), "cache_hits")).containsExactly(11L);
        assertThat(series(TrafficKey.route("shop", "a"), "cache_stale")).containsExactly(10L);
    }

    /** Gives each of some routes one response in each interval. */
    private void run(int routes, int intervals) {
        var stats = new ProxyStats();
        for (int i = 1; i <= intervals; i++) {
            for (int route = 0; route < routes; route++) {
                stats.route("shop", "r" + route).finished(200, MILLI);
            }
            history.record(new TrafficSample(stats, 10L * i * SECOND), 10_000L * i);
        }
    }

    @Test
    void sixHoursAreKeptAndTheLastQuarterOfAnHourInFullResolution() {
        run(1, 2_200);

        assertThat(column("traffic_history", "time")).hasSize(6 * 360);
        List<@Nullable Object> seconds = series(TrafficKey.route("shop", "r0"), "seconds");
        assertThat(seconds).hasSizeLessThanOrEqualTo(TrafficHistory.MAX_FRAMES);
        assertThat(seconds.subList(seconds.size() - 90, seconds.size())).containsOnly(10.0);
        assertThat(total(seconds)).isBetween(21_600.0, 21_900.0);
    }

    @Test
    void overItsBudgetTheHistoryLosesResolutionAndThenOldDataButNoObject() {
        history = new TrafficHistory(0, 40_000);
        run(50, 200);

        assertThat(kept("bytes")).isLessThanOrEqualTo(40_000);
        assertThat(kept("longest_seconds")).isGreaterThan(10);
        for (int route = 0; route < 50; route++) {
            assertThat(total(series(TrafficKey.route("shop", "r" + route), "requests")))
                    .isEqualTo(200);
        }

        history = new TrafficHistory(0, 40_000);
        run(150, 50);

        assertThat(kept("bytes")).isLessThanOrEqualTo(40_000);
        assertThat(kept("objects")).isEqualTo(152);
        assertThat(total(series(TrafficKey.route("shop", "r149"), "requests"))).isBetween(2.0, 49.0);
    }

    private static double total(List<@Nullable Object> values) {
        return values.stream()
                .mapToDouble(value -> ((Number) Objects.requireNonNull(value)).doubleValue())
                .sum();
    }
}
