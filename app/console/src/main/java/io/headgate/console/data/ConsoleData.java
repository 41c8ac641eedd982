package io.headgate.console.data;

import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminApi.Caller;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminRole;
import io.headgate.console.data.SharedReading.Loader;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.rollout.state.RolloutView;
import io.headgate.systables.TrafficKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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

    /** The number of series that are kept, each of which has a hundred points of every node. */
    private static final int MAX_SERIES = 24;

    private final ConsoleSources sources;
    private final AdminApi api;
    private final InstantSource clock;

    private final SharedReading<FleetSnapshot> fleet;
    private final SharedReading<List<ChangeMark>> marks;
    private final SharedReading<FleetEvents> events;
    private final SharedReading<StoreSurvey> members;
    private final SharedReading<List<NodeRegistry.Entry>> absentNodes;
    private final SharedReading<ConfigHistory> history;
    private final SharedReading<DrillActivity> drills;
    private final SharedReading<Optional<RolloutView>> rollout;

    /** Guarded by itself; the least recently used first. */
    private final LinkedHashMap<List<Object>, SharedReading<?>> keyed =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** Like {@link #keyed}. */
    private final LinkedHashMap<List<Object>, SharedReading<TrafficSeries>> series =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** The names of the running nodes at the last call of {@link #lostNodes}. Any thread reads and writes it. */
    private volatile Set<String> running = Set.of();

    public ConsoleData(ConsoleSources sources, AdminApi api, InstantSource clock) {
        this.sources = sources;
        this.api = api;
        this.clock = clock;
        fleet = new SharedReading<>(
                "the state of the nodes",
                previous -> new FleetSnapshot(sources, api, previous, clock.instant()),
                snapshot -> interval(FAST, snapshot.rows().size()),
                System::nanoTime);
        events = new SharedReading<>(
                "the events",
                previous -> new FleetEvents(sources, previous, clock.instant()),
                all -> interval(FAST, all.size()),
                System::nanoTime);
        marks = every(SLOW, "the changes", _ -> readMarks());
        members = every(SLOW, "the store's members", previous -> StoreSurvey.read(store(), previous, clock.instant()));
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

    private List<ChangeMark> readMarks() throws InterruptedException {
        boolean hasStore = sources.store() != null;
        ConfigHistory revisions = hasStore ? history.read().value() : null;
        Map<String, List<DataRow>> own = FleetRows.readOwn(sources, ChangeMarks.TABLES);
        Optional<RolloutView> latest = rollout.read().value();
        return ChangeMarks.of(
                own,
                revisions == null ? List.of() : revisions.revisions(),
                latest == null ? null : latest.orElse(null),
                hasStore ? null : String.valueOf(sources.file().getFileName()));
    }

    public ConsoleSources sources() {
        return sources;
    }

    public Reading<FleetSnapshot> fleet() throws InterruptedException {
        return fleet.read();
    }

    /** Returns the history of one object. The nodes send only that series. */
    public Reading<TrafficSeries> traffic(TrafficKey key, TimeRange range) throws InterruptedException {
        SharedReading<TrafficSeries> reading;
        synchronized (series) {
            reading = series.computeIfAbsent(
                    List.of(key, range),
                    _ -> new SharedReading<>(
                            "the traffic history",
                            previous -> TrafficSeries.read(sources, key, range, lostNodes(), previous, clock.instant()),
                            loaded -> interval(SLOW, loaded.size()),
                            System::nanoTime));
            if (series.size() > MAX_SERIES) {
                series.pollFirstEntry();
            }
        }
        return reading.read();
    }

    /** Returns the configuration changes, drains and rollouts, newest first. */
    public Reading<List<ChangeMark>> marks() throws InterruptedException {
        return marks.read();
    }

    /** Returns the nodes that have died or cannot reach the store, as far as the store has last reported them. */
    public Set<String> lostNodes() throws InterruptedException {
        if (sources.store() == null) {
            return Set.of();
        }
        Set<String> now = sources.peers().get().stream().map(NodeReport::node).collect(Collectors.toSet());
        if (!now.containsAll(running)) {
            absentNodes.invalidate();
        }
        running = now;
        return Objects.requireNonNullElse(absentNodes.read().value(), List.<NodeRegistry.Entry>of()).stream()
                .filter(node -> node.state() == NodeRegistry.State.LOST)
                .map(NodeRegistry.Entry::node)
                .filter(node -> !now.contains(node) && !node.equals(sources.node()))
                .collect(Collectors.toSet());
    }

    /** Returns the events of all nodes, newest first. */
    public Reading<FleetEvents> events() throws InterruptedException {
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
        Stream.of(fleet, events, absentNodes, history, rollout, marks).forEach(SharedReading::invalidate);
        synchronized (keyed) {
            keyed.values().forEach(SharedReading::invalidate);
        }
    }

    /** Frees the large readings. Those of the store stay, because an outage would make them irreplaceable. */
    public void trim() {
        Stream.of(fleet, events, marks).forEach(SharedReading::clear);
        synchronized (series) {
            series.clear();
        }
        synchronized (keyed) {
            keyed.clear();
        }
    }
}
