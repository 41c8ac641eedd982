package io.headgate.steering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.dns.measured.MeasuredMap;
import io.headgate.dns.measured.NodeLoadReport;
import io.headgate.dns.steering.LiveMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.config.HistoryCompactor;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.steering.load.ConfiguredMap;
import io.headgate.steering.load.FleetReports;
import io.headgate.steering.load.LoadMeter;
import io.headgate.steering.load.NodeMapReport;
import io.headgate.steering.status.MeasuredMapRow;
import io.headgate.steering.store.MapCopy;
import io.headgate.steering.store.MapHead;
import io.headgate.steering.store.MapRepository;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The follower, the leader's step and the operator's actions on one store, without their threads. */
class MapOperationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final IpAddress CLIENT = IpAddress.parse("203.0.113.9");

    @TempDir
    Path root;

    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Duration.ofSeconds(30));
    private final MapRepository repository = new MapRepository(store, "world");
    private final EventLog events = new EventLog(InstantSource.system());
    private final LeaderLease lease = Objects.requireNonNull(LeaderLease.tryAcquire(
            store, MapLeader.LEASE, "a", store.lease(Duration.ofMinutes(5)).id(), Instant.EPOCH));
    private final MapPublisher publisher = new MapPublisher("a", events);
    private final AtomicReference<Map<String, LiveMap>> dns = new AtomicReference<>(Map.of());
    private final ServedMaps served = new ServedMaps(dns::set);
    private long nowNanos;

    @AfterEach
    void close() {
        store.close();
        member.close();
    }

    private void configure(String measured) {
        var result = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                sites:
                  east: { addresses: [192.0.2.1], capacity: { requests: 100 } }
                  west: { addresses: [192.0.2.2], capacity: { requests: 1000 } }
                listeners: { web: { bind: "127.0.0.1:80" } }
                dns:
                  bind: ["127.0.0.1:53"]
                  maps: { world: { measured: { %s } } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                hosts: { shop.example.com: { dns: { policy: nearest, map: world }, routes: [{ respond: {} }] } }
                """.formatted(measured));
        served.configure(ConfiguredMap.allOf(result.configuration()).values(), _ -> MapCopy.NONE);
    }

    private ServedMap map() {
        return Objects.requireNonNull(served.get("world"));
    }

    private Set<String> answers() {
        return Objects.requireNonNull(dns.get().get("world"))
                .map()
                .placementOf(CLIENT)
                .shares(List.of("east", "west"))
                .keySet();
    }

    private MapFollower.Progress follow() throws InterruptedException {
        try (var follower = new MapFollower(served, _ -> store, root, false, new TaskSupervisor(), events)) {
            follower.read(store);
            return follower.progress("world");
        }
    }

    private static NodeMapReport report(String site, double load, long version, @Nullable String damage) {
        var reading = new LoadMeter.Reading(
                new NodeLoadReport(load, load, 1, load, 0, 0, 10), 0, List.of(new LoadMeter.RegionRate(List.of(), 5)));
        return new NodeMapReport(site, /* isProxy= */ true, reading, "", "", version, damage);
    }

    /** East is overloaded. */
    private boolean step(NodeMapReport west) {
        var reports = new FleetReports(new TreeMap<>(Map.of("a", report("east", 200, 0, null), "b", west)), List.of());
        nowNanos += 10 * SECOND;
        return publisher.step(
                repository,
                lease,
                new MapPublisher.Input(map().scope(), map().copy(), reports, SiteStates.ALL_UP, /* mayResign= */ true),
                nowNanos);
    }

    private void run(int steps) throws InterruptedException {
        for (int i = 0; i < steps; i++) {
            assertThat(step(report("west", 0, 0, null))).isTrue();
            follow();
        }
    }

    private void publishFirstVersion() throws InterruptedException {
        for (int i = 0; i < 20 && map().copy().version().number() == 0; i++) {
            run(1);
        }
        assertThat(map().copy().version().number()).isEqualTo(1);
    }

    private MapActions actions() {
        return new MapActions(repository, map(), "ada");
    }

    private List<String> changes() {
        return events.since(0).stream()
                .filter(event -> event.kind() == NodeEvent.Kind.MAP)
                .map(event -> String.valueOf(event.fields().get("change")))
                .toList();
    }

    @Test
    void aVersionFromShadowModeIsShownButNeverServed() throws InterruptedException {
        configure("shadow: true");
        publishFirstVersion();
        assertThat(MapEntryListing.of(map().scope(), map().shownMap())).anyMatch(MapEntryListing.Listed::isMoved);
        assertThat(answers()).containsExactly("east");

        configure("");

        assertThat(answers()).containsExactly("east");
        assertThat(map().shownVersion().number()).isZero();
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> actions().rollBack(1L))
                .withMessageContaining("never served");
    }

    @Test
    void shadowModeAndPinsApplyWithTheConfiguration() throws InterruptedException {
        configure("");
        publishFirstVersion();
        assertThat(answers()).contains("west");

        configure("pins: { \"203.0.0.0/16\": [east] }");
        assertThat(answers()).containsExactly("east");
        configure("");
        assertThat(answers()).contains("west");
        configure("shadow: true");
        assertThat(answers()).containsExactly("east");
    }

    @Test
    void aFrozenMapGetsNoVersionAndARollbackFreezes() throws InterruptedException {
        configure("");
        actions().setFrozen(true);
        run(20);
        assertThat(repository.history()).isEmpty();

        actions().setFrozen(false);
        publishFirstVersion();
        assertThat(actions().rollBack(null).isFrozen()).isTrue();
        run(20);

        assertThat(answers()).containsExactly("east");
        assertThat(map().copy().version().number()).isEqualTo(2);
        assertThat(map().copy().version().movedShare()).isPositive();
        assertThat(changes()).containsExactlyInAnyOrder("frozen", "unfrozen", "published", "rolled-back", "frozen");
        assertThatExceptionOfType(Refused.class)
                .isThrownBy(() -> actions().rollBack(null))
                .withMessageContaining("nothing to undo");
    }

    @Test
    void aRecreatedStoreGetsTheNewestCopyBackWithItsFreeze() throws Exception {
        configure("");
        publishFirstVersion();
        actions().setFrozen(true);
        follow();
        MeasuredMap content = map().shownMap();
        store.delete(KeyRange.prefix(Bytes.of("/headgate/map/")));

        assertThat(follow().problems()).singleElement().asString().contains("keeps version 1");
        assertThatExceptionOfType(Refused.class).isThrownBy(() -> actions().setFrozen(true));
        assertThat(step(report("west", 0, /* version= */ 2, null)))
                .as("whether the leader stays, although another node has a later copy")
                .isFalse();
        run(1);

        MapHead head = Objects.requireNonNull(repository.head().head());
        assertThat(head.version().number()).isEqualTo(2);
        assertThat(head.freeze()).isNotNull();
        assertThat(MapCopy.NONE.advance(head, repository::chunk).map()).isEqualTo(content);
    }

    @Test
    void aDamagedChunkIsWrittenAgainWhenANodeReportsIt() throws Exception {
        configure("");
        publishFirstVersion();
        String id = map().copy().version().content().chunks().getFirst();
        store.put(Bytes.of("/headgate/map/chunk/world/" + id), Bytes.of("nonsense"));

        step(report("west", 0, 0, "wrong checksum"));
        step(report("west", 0, 0, "wrong checksum"));

        assertThat(repository.history().stream()
                        .filter(version -> version.reason().contains("again")))
                .hasSize(1);
        assertThat(repository.chunk(id).text()).isNotEqualTo("nonsense");
    }

    @Test
    void aLaterFormatIsNeitherServedNorReplaced() throws InterruptedException {
        configure("");
        publishFirstVersion();
        store.put(Bytes.of("/headgate/map/state/head/world"), Bytes.of("{\"format\":2}"));

        run(3);

        assertThat(follow().problems()).singleElement().asString().contains("keeps version 1", "later release");
        assertThat(answers()).contains("west");
        assertThat(repository.head().isNewer()).isTrue();
    }

    @Test
    void aStaleSummaryShowsNoMeasurements() throws InterruptedException {
        configure("");
        publishFirstVersion();
        MapFollower.Progress progress = follow();

        MeasuredMapRow fresh = MapStatusBuilder.row(map(), progress, List.of(), progress.summaryNanos(), Instant.now());
        MeasuredMapRow stale =
                MapStatusBuilder.row(map(), progress, List.of(), progress.summaryNanos() + 60 * SECOND, Instant.now());

        assertThat(fresh.isStale()).isFalse();
        assertThat(fresh.sites().getFirst().load()).isEqualTo(200);
        assertThat(stale.isStale()).isTrue();
        assertThat(stale.decision()).isEqualTo("stale: no summary for 60 s");
        assertThat(stale.sites()).hasSize(2).allMatch(site -> site.load() == null);
    }

    @Test
    void theHistoryIsCompactedBehindTheLeadersWrites() {
        Bytes key = Bytes.of("/headgate/map/state/summary/world");
        long old = store.put(key, Bytes.of("old"));
        store.put(key, Bytes.of("new"));
        var compactor = new HistoryCompactor();
        compactor.written(HistoryCompactor.COMPACTION_BYTES);
        compactor.maintain(store, 0);
        compactor.maintain(store, SECOND);
        assertThat(store.getAt(old, key)).isPresent();

        compactor.maintain(store, HistoryCompactor.RETENTION.toNanos());

        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> store.getAt(old, key));
    }
}
