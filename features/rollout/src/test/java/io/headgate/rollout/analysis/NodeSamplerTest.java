package io.headgate.rollout.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.EndpointView;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.stats.ProxyStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSamplerTest {
    private static final long FAST_NANOS = 2_000_000;
    private static final String TWO_ROUTES = "[{ match: { path: /api }, pool: app }, { pool: app }]";

    @TempDir
    Path directory;

    /** The events since the start, which each new set of counters repeats. */
    private final List<Consumer<ProxyStats>> events = new ArrayList<>();

    private Configuration configuration(int port, String routes) throws IOException {
        return configuration("127.0.0.1:" + port, routes);
    }

    private Configuration configuration(String bind, String routes) throws IOException {
        Path file = Files.writeString(directory.resolve("shop.yaml"), """
                listeners: { web: { bind: "%s" } }
                hosts: { shop: { routes: %s } }
                pools: { app: { endpoints: ["127.0.0.1:9000"] } }
                """.formatted(bind, routes));
        return ((ConfigResult.Valid) ConfigReader.read(file, _ -> {}, new ConfigCache())).configuration();
    }

    private NodeCounters counters() {
        var stats = new ProxyStats();
        events.forEach(event -> event.accept(stats));
        return new NodeCounters(stats, Map.of(), /* isReady= */ true, Instant.EPOCH);
    }

    private void respond(int route, int requests, int status, long nanos) {
        events.add(stats -> {
            stats.listener("web").requests += requests;
            IntStream.range(0, requests)
                    .forEach(_ -> stats.route("shop", "shop[" + route + "]").finished(status, nanos));
        });
    }

    private NodeSampler sampler(List<RolloutSignal> ignored, String... removals) throws IOException {
        var sampler = new NodeSampler(
                AnalysisScope.general(ignored, List.of(removals)), configuration(8080, TWO_ROUTES), counters());
        respond(0, 30, 200, FAST_NANOS);
        assertThat(failures(sampler)).isEmpty();
        return sampler;
    }

    private List<String> failures(NodeSampler sampler) {
        return sampler.next(counters()).readings().stream()
                .filter(reading -> reading.counts().failed() > 0)
                .map(reading -> reading.subject() + " " + reading.signal() + " "
                        + reading.counts().words())
                .toList();
    }

    @Test
    void responsesCountForTheirRouteAndHostInTheirOwnInterval() throws IOException {
        NodeSampler sampler = sampler(List.of(RolloutSignal.CLIENT_ERRORS));
        respond(0, 5, 503, FAST_NANOS);
        respond(0, 5, 401, FAST_NANOS);
        respond(1, 10, 404, FAST_NANOS);
        assertThat(failures(sampler))
                .containsExactly(
                        "route shop[0] (prefix /api) 5xx 5 of 10 (50.0%)",
                        "route shop[1] (prefix /) not-found 10 of 10 (100.0%)",
                        "host shop 5xx 5 of 20 (25.0%)",
                        "host shop not-found 10 of 20 (50.0%)");
        assertThat(failures(sampler)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedOrHangingRequestIsAnOutcomeEvenWithoutAKnownLatency(boolean hangs) throws IOException {
        var sampler = new NodeSampler(
                AnalysisScope.general(List.of(), List.of()), configuration(8080, TWO_ROUTES), counters());
        events.add(stats -> stats.route("shop", "shop[1]").addUnanswered(FAST_NANOS));
        events.add(
                hangs
                        ? stats -> stats.route("shop", "shop[0]").addUnanswered(5_000 * FAST_NANOS)
                        : stats -> stats.route("shop", "shop[0]").cancelled());

        assertThat(sampler.next(counters()).outcomes())
                .filteredOn(reading -> reading.counts().failed() > 0)
                .singleElement()
                .returns(RolloutSignal.LATENCY, SignalReading::signal)
                .returns(FailureTally.FAILING, SignalReading::counts);
    }

    private void serveFromCache(int requests, CacheOutcome outcome, int status) {
        respond(0, requests, status, FAST_NANOS);
        events.add(stats -> IntStream.range(0, requests)
                .forEach(_ -> stats.route("shop", "shop[0]")
                        .passedCache(outcome, status, FAST_NANOS, /* isEarlier= */ false)));
    }

    @Test
    void aCacheNeitherHidesFailuresNorVerifiesAChange() throws IOException {
        var scope = AnalysisScope.general(List.of(), List.of());
        var sampler = new NodeSampler(scope, configuration(8080, "[{ pool: app, cache: true }]"), counters());
        serveFromCache(1_000, CacheOutcome.HIT, 200);
        serveFromCache(100, CacheOutcome.HIT, 404);
        assertThat(sampler.next(counters()).successes()).isZero();

        serveFromCache(1_000, CacheOutcome.HIT, 200);
        serveFromCache(50, CacheOutcome.UPDATING, 200);
        serveFromCache(3, CacheOutcome.STALE, 200);
        serveFromCache(4, CacheOutcome.MISS, 503);
        events.add(stats -> {
            stats.route("shop", "shop[0]").add(CacheCounter.BACKGROUND_FETCHES, 3);
            stats.route("shop", "shop[0]").add(CacheCounter.BACKGROUND_FAILURES, 2);
        });
        assertThat(failures(sampler))
                .containsExactly("route shop[0] (prefix /) 5xx 9 of 10 (90.0%)", "host shop 5xx 9 of 10 (90.0%)");
    }

    @Test
    void aChangeThatAddsTheCacheIsComparedByAllResponses() throws IOException {
        var scope = AnalysisScope.general(List.of(), List.of());
        var sampler = new NodeSampler(scope, configuration(8080, "[{ pool: app }]"), counters());
        sampler.serve(configuration(8080, "[{ pool: app, cache: true }]"), /* hasCandidate= */ true);
        serveFromCache(99, CacheOutcome.HIT, 200);
        serveFromCache(1, CacheOutcome.MISS, 404);

        assertThat(failures(sampler)).contains("host shop not-found 1 of 100 (1.0%)");
    }

    @Test
    void probesDoNotVerifyAChange() {
        ConfigResult result = ConfigReader.read("shop.yaml", """
                sites: { east: { addresses: ["192.0.2.1"] } }
                listeners: { web: { bind: "127.0.0.1:8080" } }
                dns:
                  bind: ["127.0.0.1:53"]
                  maps: { world: { measured: {} } }
                  zones: { a: { name-servers: [ns.b] } }
                hosts: { "*.a": { dns: { policy: nearest }, routes: [{ name: probes, probe: {} }] } }
                """);
        var sampler = new NodeSampler(
                AnalysisScope.general(List.of(), List.of()), ((ConfigResult.Valid) result).configuration(), counters());
        events.add(stats -> stats.route("*.a", "probes").finished(204, FAST_NANOS));
        assertThat(sampler.next(counters())).isEqualTo(new NodeSample(List.of(), 0, 0, List.of()));
    }

    @Test
    void redirectsCountButRevalidationsDoNot() throws IOException {
        NodeSampler sampler = sampler(List.of());
        respond(0, 6, 302, FAST_NANOS);
        respond(0, 4, 304, FAST_NANOS);
        assertThat(failures(sampler)).contains("route shop[0] (prefix /api) 3xx 6 of 10 (60.0%)");
    }

    @Test
    void onlyTheRoutesOfAChangedPoolVerifyItsChange() throws IOException {
        Configuration stable = configuration(8080, "[{ match: { path: /api }, pool: app }, { respond: {} }]");
        Function<String, NodeSampler> ofChange = object -> new NodeSampler(
                AnalysisScope.of(List.of(ConfigObjectId.parse(object)), stable, List.of(), List.of()),
                stable,
                counters());
        NodeSampler ofPool = ofChange.apply("pools/app");
        NodeSampler ofHost = ofChange.apply("hosts/shop");
        respond(0, 3, 200, FAST_NANOS);
        respond(1, 100, 200, FAST_NANOS);

        assertThat(ofPool.next(counters()).successes()).isEqualTo(3);
        assertThat(ofHost.next(counters()).successes()).isEqualTo(103);
    }

    @Test
    void anEjectedEndpointFailsOnlyIfItIsNewAndHasMostlyFailed() throws IOException {
        Consumer<ProxyStats> before = stats -> stats.addPool("app", pool(ejected("a", "east"), ejected("b", "west")));
        events.add(before);
        NodeSampler sampler = sampler(List.of());
        sampler.serve(configuration(8080, TWO_ROUTES), /* hasCandidate= */ true);
        events.remove(before);
        events.add(stats -> {
            stats.addPool("app", pool(ejected("a", "east"), ejected("c", "east"), ejected("d", "east")));
            Map.of("a", 5, "c", 5, "d", 100).forEach((id, requests) -> {
                stats.endpoint("app", id).requests = requests;
                stats.endpoint("app", id).failures = 5;
            });
        });

        assertThat(failures(sampler)).containsExactly("new endpoint c of pool app health 1 of 1 (100.0%)");
    }

    private static ProxyStats.PoolView pool(EndpointView... endpoints) {
        return new ProxyStats.PoolView(1, /* inPanic= */ false, 1, List.of(endpoints));
    }

    private static EndpointView ejected(String id, String site) {
        var spec = new EndpointSpec(id, site, 1, NewWorkPolicy.ALWAYS);
        return new EndpointView(spec, EndpointHealth.HEALTHY, /* ejected= */ true, /* available= */ false, 0, 0, 0);
    }

    @Test
    void slowIsRelativeToTheStableRevision() throws IOException {
        NodeSampler sampler = sampler(List.of());
        sampler.serve(configuration(8080, TWO_ROUTES), /* hasCandidate= */ true);
        respond(0, 6, 200, 20 * FAST_NANOS);
        respond(0, 4, 200, 100 * FAST_NANOS);
        assertThat(failures(sampler)).contains("route shop[0] (prefix /api) latency 4 of 10 (40.0%)");
    }

    @Test
    void aRouteKeepsItsSeriesWhenAnotherIsInsertedBeforeIt() throws IOException {
        NodeSampler sampler = sampler(List.of());
        respond(0, 1, 200, FAST_NANOS);
        String series = sampler.next(counters()).readings().getFirst().series();
        sampler.serve(
                configuration(8080, TWO_ROUTES.replace("[", "[{ match: { path: /new }, pool: app }, ")),
                /* hasCandidate= */ true);
        respond(1, 1, 404, FAST_NANOS);
        assertThat(sampler.next(counters()).readings())
                .filteredOn(reading -> reading.parent() != null)
                .extracting(reading -> reading.series() + " " + reading.signal())
                .containsExactly(series + " 5xx");
    }

    @Test
    void requestsWithoutARouteAndConnectionsWithoutARequestFail() throws IOException {
        NodeSampler sampler = sampler(List.of());
        events.add(stats -> {
            stats.listener("web").accepted += 10;
            stats.listener("web").requests += 4;
            stats.listener("web").unrouted += 2;
        });
        assertThat(failures(sampler))
                .containsExactly(
                        "listener web connections 6 of 10 (60.0%)",
                        "listener web (no host or route matches) not-found 2 of 4 (50.0%)");
    }

    @Test
    void anAllowedRemovalExcusesMissingPagesButNoErrors() throws IOException {
        NodeSampler sampler = sampler(List.of(), "shop/0");
        sampler.serve(configuration(8080, "[{ pool: app }]"), /* hasCandidate= */ true);
        respond(0, 8, 404, FAST_NANOS);
        respond(0, 2, 401, FAST_NANOS);
        assertThat(failures(sampler)).containsExactly("host shop 4xx 2 of 10 (20.0%)");
    }

    @Test
    void aPortWithClientsMayMoveOnlyIfThatIsAllowed() throws IOException {
        NodeSampler strict = sampler(List.of());
        NodeSampler allowed = sampler(List.of(), "listeners/web");
        strict.serve(configuration(8081, TWO_ROUTES), /* hasCandidate= */ true);
        allowed.serve(configuration(8081, TWO_ROUTES), /* hasCandidate= */ true);
        assertThat(failures(strict)).containsExactly("listeners/web at TCP port 8080 listener 1 of 1 (100.0%)");
        assertThat(failures(allowed)).isEmpty();
    }

    @Test
    void anAddressWithClientsMayOnlyBecomeWider() throws IOException {
        NodeSampler sampler = sampler(List.of());
        sampler.serve(configuration("0.0.0.0:8080", TWO_ROUTES), /* hasCandidate= */ true);
        assertThat(failures(sampler)).isEmpty();
        sampler.serve(configuration("127.0.0.2:8080", TWO_ROUTES), /* hasCandidate= */ true);
        assertThat(failures(sampler))
                .containsExactly("listeners/web at TCP port 8080 on 127.0.0.1 listener 1 of 1 (100.0%)");
    }

    @Test
    void aRequestThatHangsIsSlowOnceAndItsTimeoutIsNoFaultOfALaterConfiguration() throws IOException {
        NodeSampler sampler = sampler(List.of());
        sampler.serve(configuration(8080, TWO_ROUTES), /* hasCandidate= */ true);
        events.add(stats -> stats.route("shop", "shop[0]").addOpen(FAST_NANOS, 3));
        assertThat(failures(sampler)).isEmpty();

        Consumer<ProxyStats> hanging = stats -> stats.route("shop", "shop[0]").addOpen(500 * FAST_NANOS, 1);
        events.add(hanging);
        assertThat(failures(sampler)).contains("route shop[0] (prefix /api) latency 1 of 1 (100.0%)");
        assertThat(failures(sampler)).isEmpty();

        events.remove(hanging);
        respond(0, 1, 504, 30_000 * FAST_NANOS);
        events.add(stats -> stats.route("shop", "shop[0]").failedEarlier());
        assertThat(failures(sampler)).isEmpty();
    }

    @Test
    void aPoolFailsAtASiteWithoutAHealthyEndpoint() throws IOException {
        NodeSampler sampler = sampler(List.of());
        events.add(stats -> stats.addPool(
                "app",
                new ProxyStats.PoolView(
                        1,
                        /* inPanic= */ false,
                        1,
                        List.of(
                                endpoint("east", EndpointHealth.UNHEALTHY), endpoint("east", EndpointHealth.HEALTHY),
                                endpoint("west", EndpointHealth.UNHEALTHY),
                                        endpoint("south", EndpointHealth.PENDING)))));
        assertThat(failures(sampler)).containsExactly("pool app at west health 1 of 1 (100.0%)");
    }

    private static EndpointView endpoint(String site, EndpointHealth health) {
        var spec = new EndpointSpec(site + health, site, 1, NewWorkPolicy.ALWAYS);
        return new EndpointView(spec, health, /* ejected= */ false, /* available= */ true, 0, 0, 0);
    }
}
