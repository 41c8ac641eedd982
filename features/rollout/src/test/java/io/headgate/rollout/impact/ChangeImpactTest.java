package io.headgate.rollout.impact;

import static io.headgate.rollout.impact.ImpactFixtures.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.error.ConfigRejectedException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The comparison of two configurations, and its report. No address in them is contacted. */
final class ChangeImpactTest {
    private static final String WEB = "listeners: { web: { bind: '127.0.0.1:8080' } }\n";
    private static final String SITES =
            "sites: { east: { addresses: [192.0.2.1] }, west: { addresses: [192.0.2.2] } }\n";
    private static final String API = "{ match: { path: /api, method: [GET, PUT] }, respond: { body: a } }";
    private static final String REST = "{ respond: { body: b } }";

    private static ChangeImpact between(String stable, String next) {
        return ChangeImpact.between(read(stable), read(next));
    }

    private static List<String> removed(String stable, String next) {
        return between(stable, next).removals.stream()
                .map(removal -> removal.names().getFirst())
                .toList();
    }

    private static String routes(String... routes) {
        return WEB + "hosts: { shop.test: { routes: [" + String.join(", ", routes) + "] } }\n";
    }

    private static String matching(String match) {
        return routes("{ match: { " + match + " }, respond: { body: a } }", REST);
    }

    private static String hosts(String hosts) {
        return WEB + "hosts: { " + hosts.replace("ROUTES", "routes: [" + REST + "]") + " }\n";
    }

    private static String zone(String records) {
        return SITES + "dns: { bind: ['127.0.0.1:5353'], zones: { a.test: { name-servers: [ns.b.test.], records: { "
                + records + " } } } }\n";
    }

    private static String pool(String endpoints) {
        return SITES + routes("{ pool: api }") + "pools: { api: { endpoints: " + endpoints + " } }\n";
    }

    private static NodeFindings probed(String site, Map<String, Reachability> probes) {
        return new NodeFindings(site + "-1", site, probes, 600, Map.of());
    }

    @Test
    void aRouteIsTheSameWhateverItsPositionNameOrAction() {
        String renamed = "{ name: api, match: { path: /api/, method: [PUT, GET] }, respond: { body: c } }";
        assertThat(removed(routes(API, REST), routes(REST, renamed))).isEmpty();
    }

    @Test
    void aMeasuredMapThatIsRenamedOrLosesASiteGetsAWarning() {
        String steered = """
                sites: { east: { addresses: [192.0.2.1], capacity: 9 }, west: { addresses: [192.0.2.2] } }
                listeners: { web: { bind: '127.0.0.1:8080' } }
                hosts: { www.a.test: { dns: { policy: nearest }, routes: [{ respond: {} }] } }
                dns:
                  bind: ['127.0.0.1:5353']
                  maps: { world: { measured: {} } }
                  zones: { a.test: { name-servers: [ns.b.test.] } }
                """;
        Function<String, List<String>> warnings =
                next -> new ImpactReport(between(steered, next), List.of(), List.of()).warnings();

        assertThat(warnings.apply(steered.replace("9 }", "90 }"))).isEmpty();
        assertThat(warnings.apply(steered.replace("world", "earth")))
                .singleElement()
                .asString()
                .contains("stops serving the measured map world");
        assertThat(warnings.apply(steered.replace("west", "iad")))
                .singleElement()
                .asString()
                .contains("world loses west");
    }

    @Test
    void anExistingCatchAllDoesNotHideARemovedRoute() {
        assertThat(removed(routes(API, REST), routes(REST))).containsExactly("shop.test/0");
    }

    @Test
    void aWidenedRouteStaysAndANarrowedOneDisappears() {
        String stable = matching("path: /api/v1, method: [GET, PUT]");
        for (String wider : List.of("path: /api/v1", "path: /api, method: [GET, PUT, POST]")) {
            assertThat(removed(stable, matching(wider))).as(wider).isEmpty();
        }
        for (String other : List.of("path: /api/v1, method: [GET]", "path: /ap", "path: { exact: /api/v1 }")) {
            assertThat(removed(stable, matching(other))).as(other).containsExactly("shop.test/0");
        }
    }

    @Test
    void aHostStaysAsAnAliasOrUnderANewWildcard() {
        String stable = hosts("shop.a.test: { ROUTES }");
        assertThat(removed(stable, hosts("b.test: { aliases: [shop.a.test], ROUTES }")))
                .isEmpty();
        assertThat(removed(stable, hosts("'*.a.test': { ROUTES }"))).isEmpty();
        assertThat(removed(hosts("shop.a.test: { ROUTES }, '*': { ROUTES }"), hosts("'*': { ROUTES }")))
                .containsExactly("shop.a.test");
        assertThat(removed(hosts("shop.a.test: { aliases: [b.test], ROUTES }"), stable))
                .containsExactly("b.test");
    }

    @Test
    void aListenerIsItsPort() {
        String stable = routes(API, REST);
        assertThat(removed(stable, stable.replace("web:", "edge:"))).isEmpty();
        assertThat(removed(stable, stable.replace("8080", "8081"))).containsExactly("listeners/web");
    }

    @Test
    void anAddressMayOnlyBecomeWider() {
        String stable = routes(API, REST);
        String wide = stable.replace("127.0.0.1:8080", "0.0.0.0:8080");
        assertThat(removed(stable, wide)).isEmpty();
        assertThat(removed(wide, stable)).containsExactly("listeners/web");
        assertThat(removed(stable, stable.replace("127.0.0.1:8080", "127.0.0.2:8080")))
                .containsExactly("listeners/web");
        assertThat(removed(zone(""), zone("").replace("127.0.0.1:53", "127.0.0.2:53")))
                .containsExactly("dns");
    }

    @Test
    void theWildcardOfATcpListenerHasNoIpv6() {
        String stable = """
            listeners: { db: { bind: "[::]:5432", protocol: tcp, pool: db } }
            pools: { db: { endpoints: ["127.0.0.1:1"] } }
            """;
        assertThat(removed(stable, stable.replace("[::]", ""))).containsExactly("listeners/db");
        assertThat(removed(stable.replace("[::]", ""), stable)).isEmpty();
    }

    @Test
    void aNameLeavesDnsWithItsRecordsOrItsAddresses() {
        String stable = zone("www: { A: 192.0.2.9, TXT: x }, x.old: { TXT: x }, moved: { A: 192.0.2.9 }");
        assertThat(removed(stable, zone("www: { TXT: x }, moved: { CNAME: www }")))
                .containsExactlyInAnyOrder("dns/www.a.test", "dns/x.old.a.test");
        assertThat(removed(zone("www: { A: 192.0.2.9 }"), zone("'*': { A: 192.0.2.9 }")))
                .isEmpty();
        assertThat(removed(stable, stable.replace("a.test", "c.test"))).containsExactly("dns/a.test");
        assertThat(removed(stable, routes(REST))).containsExactly("dns");
    }

    @Test
    void aRemovedHostAcknowledgesItsDnsNameButAKeptOneDoesNot() {
        String stable = zone("") + hosts("shop.a.test: { dns: { policy: failover, sites: [east] }, ROUTES }");
        List<String> silent = List.of("no response from edge-1");

        new ImpactReport(between(stable, zone("") + hosts("b.test: { ROUTES }")), List.of(), silent)
                .check(List.of("shop.a.test"), false);

        var report = new ImpactReport(between(stable, zone("") + hosts("shop.a.test: { ROUTES }")), List.of(), silent);
        assertThatThrownBy(() -> report.check(List.of("shop.a.test"), true)).hasMessage("""
                        --allow-removal shop.a.test matches nothing that the change removes (expected: dns/shop.a.test)
                        the change removes DNS name shop.a.test, which may have traffic: no response from edge-1
                        If this is intended, add --allow-removal dns/shop.a.test""");
    }

    @Test
    void theFlagForManyRemovalsNamesTheirHost() {
        String[] many = IntStream.range(0, 30)
                .mapToObj(i -> API.replace("/api", "/" + i))
                .toArray(String[]::new);
        var report = new ImpactReport(between(routes(many), routes(API)), List.of(), List.of("unknown"));

        assertThatThrownBy(() -> report.check(List.of(), false))
                .isInstanceOf(ConfigRejectedException.class)
                .hasMessageEndingWith("and 10 more\nIf this is intended, add --allow-removal shop.test");
        report.check(List.of("shop.test"), false);
    }

    @Test
    void onlyASiteThatLosesItsLastReachableEndpointRejectsARollout() {
        ChangeImpact impact = between(
                pool("{ east: ['e.test:1'], west: ['w.test:1'] }"), pool("{ east: ['e.test:2'], west: ['w.test:2'] }"));
        Map<String, Reachability> probes = impact.addresses()
                .collect(Collectors.toMap(
                        address -> address,
                        address -> address.equals("e.test:1") ? Reachability.REACHABLE : Reachability.REFUSED));
        var report = new ImpactReport(impact, List.of(probed("east", probes), probed("west", probes)), List.of());

        assertThatThrownBy(() -> report.check(List.of(), false))
                .hasMessageContaining("e.test:2 of pool api is unreachable from east-1, west-1: connection refused")
                .hasMessageContaining("pool api would have no reachable endpoint at east\n");
        report.check(List.of(), true);
    }

    @Test
    void anEndpointWithoutAResultOnlyWarns() {
        ChangeImpact impact = between(pool("['e.test:1']"), pool("['e.test:2']"));
        var report = new ImpactReport(
                impact, List.of(probed("east", Map.of("e.test:1", Reachability.REACHABLE))), List.of());

        report.check(List.of(), false);
        assertThat(report.warnings()).singleElement().asString().startsWith("could not check");
    }

    @Test
    void aRouteThatMovesIsProbedAtBothPools() {
        String pools = "pools: { a: { endpoints: ['a.test:1'] }, b: { endpoints: ['b.test:1'] } }";
        ChangeImpact impact = between(routes("{ pool: a }") + pools, routes("{ pool: b }") + pools);
        var probes = Map.of("a.test:1", Reachability.REACHABLE, "b.test:1", Reachability.TIMED_OUT);

        assertThat(impact.addresses()).containsExactly("b.test:1", "a.test:1");
        assertThat(new ImpactReport(impact, List.of(probed("east", probes)), List.of()).warnings())
                .containsExactly(
                        "route shop.test/0 (prefix /) would move to pool b, which has no reachable endpoint at east");
    }

    @Test
    void aNewRouteMustNotTakeWorkingRequestsToAnUnreachablePool() {
        String pools = "pools: { a: { endpoints: ['a.test:1'] }, b: { endpoints: ['b.test:1'] } }";
        ChangeImpact impact = between(
                routes("{ pool: a }") + pools, routes("{ match: { path: /api }, pool: b }, { pool: a }") + pools);
        var probes = Map.of("a.test:1", Reachability.REACHABLE, "b.test:1", Reachability.TIMED_OUT);

        assertThatThrownBy(new ImpactReport(impact, List.of(probed("east", probes)), List.of())::checkWorkingPools)
                .hasMessageContaining("new route of shop.test (prefix /api) would move to pool b");
    }

    @Test
    void drainsAndPoolsThatAreScaledOrUdpAreNotProbed() {
        String stable = pool("['e.test:1', 'e.test:2']");
        assertThat(between(stable, pool("['e.test:1', { address: 'e.test:2', drain: true }]"))
                        .addresses())
                .isEmpty();

        String scaled = stable + "scaling: { api: { pool: api, min-replicas: 0, max-replicas: 2,"
                + " replica: { requests: 1 }, actuator: { exec: { command: [resize] } } } }";
        scaled = scaled.replace(SITES, "");
        assertThat(between(scaled, scaled.replace("e.test", "f.test")).addresses())
                .isEmpty();

        String udp = "listeners: { ntp: { bind: '127.0.0.1:8123', protocol: udp, pool: p } }\n"
                + "pools: { p: { endpoints: ['192.0.2.7:1'] } }";
        assertThat(between(udp, udp.replace("7:1", "7:2")).addresses()).isEmpty();

        assertThat(between(stable, pool("[{ srv: _http._tcp.e.test }]")).switches)
                .isEmpty();
    }
}
