package io.headgate.steering.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.EndpointView;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.dns.measured.MapQueryCounts;
import io.headgate.dns.measured.NodeLoadReport;
import io.headgate.dns.steering.ProbeLog;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.stats.ProxyStats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoadMeterTest {
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final LoadMeter meter = new LoadMeter();
    private final MapQueryCounts queries = new MapQueryCounts();
    private final Map<String, Long> delayed = new HashMap<>();
    private ConfiguredMap scope = scope("{ requests: 100 }");
    private ProxyStats stats = new ProxyStats();
    private long nowNanos;

    /** The requests of the next reading since the start, as host, route, status and count. */
    private record Served(String host, String route, int status, int count) {}

    private static ConfiguredMap scope(String capacity) {
        ConfigResult result = ConfigReader.read("front.yaml", """
                sites: { east: { addresses: [192.0.2.1], capacity: %s }, west: { addresses: [192.0.2.2] } }
                data-stores: { orders: { initial-writer: east } }
                listeners: { web: { bind: "127.0.0.1:80" }, pg: { bind: "127.0.0.1:81", protocol: tcp, pool: db } }
                dns:
                  bind: ["127.0.0.1:53"]
                  maps: { world: { measured: {} } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                limits: { busy: { concurrency: 10 } }
                hosts:
                  shop.example.com:
                    dns: { policy: nearest, map: world }
                    routes:
                      - { name: closed, match: { path: /closed }, respond: { status: 503 } }
                      - { name: rare, match: { path: /rare }, pool: rare }
                      - { name: all, pool: shop, limits: [busy] }
                  www.example.com: { dns: { policy: nearest, map: world }, routes: [{ name: all, pool: shop }] }
                  tied.example.com:
                    dns: { policy: nearest, map: world }
                    follows: orders
                    routes: [{ name: all, pool: shop }]
                  other.example.com: { dns: {}, routes: [{ name: all, pool: shop }] }
                  db.example.com: { dns: {}, pools: [db] }
                  "*.probe.example.com": { dns: { policy: nearest, map: world }, routes: [{ name: all, probe: {} }] }
                pools:
                  shop: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } }
                  rare: { endpoints: { east: ["127.0.0.1:3"], west: ["127.0.0.1:4"] } }
                  db: { endpoints: { east: ["127.0.0.1:5"], west: ["127.0.0.1:6"] } }
                """.formatted(capacity));
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
        return ConfiguredMap.allOf(((ConfigResult.Valid) result).configuration())
                .firstEntry()
                .getValue();
    }

    private void count(Served... totals) {
        stats = new ProxyStats();
        for (Served served : totals) {
            stats.listener("web").requests += served.count;
            for (int i = 0; i < served.count; i++) {
                stats.route(served.host + ".example.com", served.route).finished(served.status, 20_000_000);
            }
        }
    }

    private void health(String pool, EndpointHealth... statuses) {
        List<EndpointView> views = new ArrayList<>();
        for (EndpointHealth health : statuses) {
            var spec = new EndpointSpec("e" + views.size(), "east", 1, NewWorkPolicy.ALWAYS);
            views.add(new EndpointView(spec, health, /* ejected= */ false, /* available= */ true, 0, 0, 0));
        }
        stats.addPool(pool, new ProxyStats.PoolView(1, /* inPanic= */ false, views.size(), views));
    }

    private LoadMeter.@Nullable Reading read(long afterNanos) {
        nowNanos += afterNanos;
        return meter.read(scope, "east", stats, Map.copyOf(delayed), queries, nowNanos);
    }

    private NodeLoadReport report() {
        return Objects.requireNonNull(read(PERIOD_NANOS)).load();
    }

    @Test
    void anIncompleteOrOverlongWindowGivesNoReport() {
        count(new Served("shop", "all", 200, 500));

        assertThat(read(0)).isNull();
        assertThat(read(PERIOD_NANOS / 10)).isNull();
        assertThat(read(PERIOD_NANOS)).isNotNull();
        assertThat(read(10 * PERIOD_NANOS)).isNull();
    }

    @Test
    void probesAreNoLoadAndOnlyTheSitesOwnErrorsAreFailures() {
        read(0);
        count(
                new Served("shop", "all", 200, 100),
                new Served("shop", "all", 429, 50),
                new Served("shop", "all", 502, 20),
                new Served("shop", "closed", 503, 30),
                new Served("tied", "all", 503, 40),
                new Served("other", "all", 500, 60),
                new Served("*.probe", "all", 204, 1_000));
        delayed.put("busy", 70L);

        assertThat(report()).isEqualTo(new NodeLoadReport(30, 20, 1, 20, 2, 7, 17.5));
    }

    @Test
    void requestsThatALimitRejectsAreNoLoad() {
        read(0);
        count(new Served("shop", "all", 200, 100), new Served("shop", "all", 429, 900));
        for (int i = 0; i < 850; i++) {
            stats.route("shop.example.com", "all").throttledOne();
        }

        NodeLoadReport report = report();
        assertThat(List.of(report.load(), report.steeredLoad(), report.requests()))
                .containsOnly(15.0);
    }

    private void cache(String host, Enum<?> counter, int count) {
        stats.route(host + ".example.com", "all").add(counter, count);
    }

    private void hits(String host, int count) {
        cache(host, CacheOutcome.HIT, count);
        stats.listener("web").requests += count;
        for (int i = 0; i < count; i++) {
            stats.route(host + ".example.com", "all").finished(200, 50_000);
        }
    }

    @Test
    void cacheHitsAreNoLoadAndHideNeitherFailuresNorLatency() {
        read(0);
        count(new Served("shop", "all", 200, 100), new Served("other", "all", 200, 50));
        cache("shop", CacheOutcome.STALE, 40);
        cache("shop", CacheCounter.BACKGROUND_FETCHES, 10);
        hits("shop", 9_000);
        hits("other", 1_000);

        assertThat(report()).isEqualTo(new NodeLoadReport(16, 11, 1, 10, 4, 0, 17.5));
    }

    @Test
    void theConnectionsOfCacheHitsAreLoad() {
        scope = scope("100");
        read(0);
        count(new Served("other", "all", 200, 100));
        hits("shop", 300);
        stats.listener("web").accepted = 40;

        NodeLoadReport report = report();

        assertThat(report.load()).isEqualTo(4);
        assertThat(report.steeredLoad()).isEqualTo(3);
    }

    @Test
    void connectionsAreDividedLikeRequests() {
        scope = scope("100");
        read(0);
        count(
                new Served("shop", "all", 200, 300),
                new Served("other", "all", 200, 100),
                new Served("*.probe", "all", 204, 10));
        stats.listener("web").accepted = 50;
        stats.listener("pg").accepted = 20;

        NodeLoadReport report = report();

        assertThat(report.load()).isEqualTo(6);
        assertThat(report.steeredLoad()).isEqualTo(3);
    }

    @Test
    void countersThatRestartGiveNoSpike() {
        count(new Served("shop", "all", 500, 5_000));
        read(0);
        count(new Served("shop", "all", 200, 100));

        assertThat(report()).isEqualTo(new NodeLoadReport(10, 10, 1, 10, 0, 0, 17.5));
    }

    @Test
    void aSiteWithoutClientsKeepsTheWeightsOfItsPools() {
        read(0);
        for (int window = 0; window < 2; window++) {
            count(new Served("shop", "all", 200, 990), new Served("shop", "rare", 200, 10));
            health("shop", EndpointHealth.HEALTHY, EndpointHealth.UNHEALTHY);
            health("rare", EndpointHealth.UNHEALTHY);

            assertThat(report().healthyShare()).isBetween(0.49, 0.5);
        }
    }

    @Test
    void admissionFollowsOnlyTheSteeredHosts() {
        Function<String, DnsName> name = host -> DnsName.parse(host + ".example.com");
        BiFunction<List<String>, Map<String, Integer>, Double> admission = (down, drained) -> FleetReports.admitted(
                "east",
                scope.steeredHosts(),
                new SiteStates(Set.of(), drained, down.stream().collect(Collectors.toMap(name, _ -> Set.of("east")))));

        assertThat(admission.apply(List.of("tied", "other", "*.probe"), Map.of()))
                .isEqualTo(1);
        assertThat(admission.apply(List.of("shop"), Map.of())).isEqualTo(1);
        assertThat(admission.apply(List.of(), Map.of("east", 300))).isEqualTo(0.7);
        assertThat(admission.apply(List.of("shop", "www"), Map.of())).isEqualTo(0);
        assertThat(admission.apply(List.of(), Map.of("east", 1_000))).isEqualTo(0);
    }

    @Test
    void nodesWithTooManySightingsSendTheSameProbes() {
        ProbeLog dns = ProbeLog.ofQueries(1);
        ProbeLog proxy = ProbeLog.ofRequests(2);
        for (long nonce = 0; nonce < 100; nonce++) {
            dns.add(nonce, nonce, 7, ProbeLog.UNMEASURED, 0);
            proxy.add(nonce, 99 - nonce, 8, 1_500, 0);
        }
        var request = new ReportRequest("world", 1_000, 10, 42);
        List<ProbeLog.Sighting> requests = request.select(proxy, 5_000_000);

        assertThat(NodeMapReport.decode(NodeMapReport.encode(requests))).isEqualTo(requests);
        assertThat(request.select(dns, 0).stream().map(ProbeLog.Sighting::nonce))
                .hasSize(10)
                .hasSameElementsAs(
                        requests.stream().map(ProbeLog.Sighting::nonce).toList());
    }
}
