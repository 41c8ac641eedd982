package io.headgate.console.data;

import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminApi.Caller;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminRole;
import io.headgate.console.data.SharedReading.Loader;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.rollout.state.RolloutView;
import io.headgate.systables.TrafficHistory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The readings that all viewers of a node's console share. A method blocks for at most a moment. Thread-safe. */
public final class ConsoleData {
    private static final Duration FAST = Duration.ofSeconds(2);
    private static final Duration SLOW = Duration.ofSeconds(5);

    /** Nodes take a sample at this interval. */
    private static final Duration SAMPLING = Duration.ofSeconds(10);

    /** Each row adds this to the interval of a reading, so that a large fleet takes no larger share of a core. */
    private static final Duration INTERVAL_PER_ROW = Duration.ofNanos(500_000);

    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);

    /** The number of readings with parameters that are kept. */
    private static final int MAX_KEYED = 64;

    private final ConsoleSources sources;
    private final AdminApi api;
    private final InstantSource clock;

    private final SharedReading<FleetSnapshot> fleet;
    private final SharedReading<TrafficSeries> traffic;
    private final SharedReading<List<DataRow>> events;
    private final SharedReading<StoreSurvey> members;
    private final SharedReading<List<NodeRegistry.Entry>> absentNodes;
    private final SharedReading<ConfigHistory> history;
    private final SharedReading<DrillActivity> drills;
    private final SharedReading<Optional<RolloutView>> rollout;

    /** Guarded by itself; the least recently used first. */
    private final LinkedHashMap<List<Object>, SharedReading<?>> keyed =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    public ConsoleData(ConsoleSources sources, AdminApi api, InstantSource clock) {
        this.sources = sources;
        this.api = api;
        this.clock = clock;
        fleet = new SharedReading<>(
                "the state of the nodes",
                _ -> new FleetSnapshot(sources, api, clock.instant()),
                snapshot -> interval(FAST, snapshot.rows().size()),
                System::nanoTime);
        traffic = new SharedReading<>(
                "the traffic history",
                previous -> new TrafficSeries(rows(TrafficHistory.TABLE), previous, clock.instant()),
                series -> interval(SLOW, series.size()),
                System::nanoTime);
        events = new SharedReading<>(
                "the events", _ -> newestEvents(), all -> interval(FAST, all.size()), System::nanoTime);
        members = every(SLOW, "the store's members", _ -> StoreSurvey.read(store(), clock.instant()));
        absentNodes = every(SLOW, "the list of lost nodes", _ -> NodeRegistry.absent(store().client()));
        history = every(FAST, "the configuration history", previous -> ConfigHistory.read(store().client(), previous));
        drills = every(FAST, "the drills", _ -> DrillActivity.read(store().client()));
        rollout = every(FAST, "the rollout", _ -> latestRollout());
    }

    private static <T> SharedReading<T> every(Duration interval, String source, Loader<T> loader) {
        return new SharedReading<>(source, loader, _ -> interval, System::nanoTime);
    }

    private static Duration interval(Duration shortest, int rows) {
        return Duration.ofNanos(
                Math.clamp(INTERVAL_PER_ROW.toNanos() * rows, shortest.toNanos(), MAX_INTERVAL.toNanos()));
    }

    private ConsoleSources.SharedStore store() throws IOException {
        ConsoleSources.SharedStore store = sources.store();
        if (store == null) {
            throw new IOException("this node has no store");
        }
        return store;
    }

    private Optional<RolloutView> latestRollout() throws IOException {
        var body = new ByteArrayOutputStream();
        try {
            call(api, AdminRole.READ, "/v1/rollout", Map.of()).body().writeTo(body);
        } catch (Refused refused) {
            // A node without a store and without a policy responds with 409.
            if (refused.status() == 404 || refused.status() == 409) {
                return Optional.empty();
            }
            throw refused;
        }
        return Optional.of(Json.read(body.toByteArray(), RolloutView.class));
    }

    private List<DataRow> rows(String table) {
        return FleetRows.read(sources, Set.of(table), List.of()).rows(table);
    }

    private List<DataRow> newestEvents() {
        return rows("events").reversed().stream()
                .sorted(Comparator.comparing(
                        row -> Objects.requireNonNullElse(row.time("time"), Instant.EPOCH), Comparator.reverseOrder()))
                .toList();
    }

    public ConsoleSources sources() {
        return sources;
    }

    public Reading<FleetSnapshot> fleet() throws InterruptedException {
        return fleet.read();
    }

    public Reading<TrafficSeries> traffic() throws InterruptedException {
        return traffic.read();
    }

    /** Returns the events of all nodes, newest first. */
    public Reading<List<DataRow>> events() throws InterruptedException {
        return events.read();
    }

    public Reading<StoreSurvey> members() throws InterruptedException {
        return members.read();
    }

    public Reading<List<NodeRegistry.Entry>> absentNodes() throws InterruptedException {
        return absentNodes.read();
    }

    public Reading<ConfigHistory> history() throws InterruptedException {
        return history.read();
    }

    public Reading<DrillActivity> drills() throws InterruptedException {
        return drills.read();
    }

    /** Returns the running or last rollout; its value is empty if there was none. */
    public Reading<Optional<RolloutView>> rollout() throws InterruptedException {
        return rollout.read();
    }

    /** Returns the report of a drill as HTML. */
    public Reading<String> drillReport(long id) throws InterruptedException {
        return read(List.of("drill", id), "the report", MAX_INTERVAL, _ -> DrillActivity.report(store().client(), id));
    }

    public Reading<ScalingSeries> scaling(String target, TimeRange range) throws InterruptedException {
        return read(
                List.of("scaling", target, range),
                "the history of the load",
                SAMPLING,
                _ -> ScalingSeries.read(sources, target, range, clock.instant()));
    }

    /** Returns the response of a GET route of the admin API. Only viewers with the same role share it. */
    public Reading<DataRow> api(String source, AdminRole role, String path, Map<String, String> parameters)
            throws InterruptedException {
        return read(List.of(path, parameters, role), source, SLOW, _ -> get(api, role, path, parameters));
    }

    static DataRow get(AdminApi api, AdminRole role, String path, Map<String, String> parameters) throws IOException {
        return DataRow.of(call(api, role, path, parameters));
    }

    private static Answer call(AdminApi api, AdminRole role, String path, Map<String, String> parameters) {
        return api.call(api.route("GET", path), new Caller("console", role, ""), parameters, new byte[0]);
    }

    @SuppressWarnings("unchecked") // the first element of a key determines the type
    private <T> Reading<T> read(List<Object> key, String source, Duration interval, Loader<T> loader)
            throws InterruptedException {
        SharedReading<T> reading;
        synchronized (keyed) {
            reading = (SharedReading<T>) keyed.computeIfAbsent(key, _ -> every(interval, source, loader));
            if (keyed.size() > MAX_KEYED) {
                keyed.pollFirstEntry();
            }
        }
        return reading.read();
    }

    /** Makes the next pages show the effect of a change. */
    public void invalidate() {
        Stream.of(fleet, events, absentNodes, history, rollout).forEach(SharedReading::invalidate);
        synchronized (keyed) {
            keyed.values().forEach(SharedReading::invalidate);
        }
    }

    /** Frees the large readings. Those of the store stay, because an outage would make them irreplaceable. */
    public void trim() {
        Stream.of(fleet, traffic, events).forEach(SharedReading::clear);
        synchronized (keyed) {
            keyed.clear();
        }
    }
}
