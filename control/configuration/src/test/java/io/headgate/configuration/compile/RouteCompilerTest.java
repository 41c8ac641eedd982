package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.filter.access.AccessFilterType;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.template.EchoTestbed;
import io.headgate.configuration.template.EchoTestbed.Response;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Route;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the structure of hosts and routes: names, order, listeners and inheritance. */
final class RouteCompilerTest {
    @AutoClose
    private final EchoTestbed bed;

    RouteCompilerTest() throws Exception {
        bed = new EchoTestbed();
    }

    private int status(String host, String target) throws Exception {
        return bed.get(host, target).status();
    }

    @Test
    void allNamesPathsAndListenersOfARouteCountInOneRow() throws Exception {
        Configuration configuration = bed.serve("""
                example.com:
                  aliases: [localhost, "*.example.net"]
                  routes:
                    - { name: both, match: { path: [/a, { exact: /b }] }, respond: { status: 201 } }
                    - { name: tls, listeners: [secure], respond: { status: 202 } }
                    - { name: rest, respond: { status: 203 } }
                """);

        assertThat(status("example.com", "/a/x")).isEqualTo(201);
        assertThat(status("www.example.net", "/b")).isEqualTo(201);
        assertThat(bed.getSecurely("/b").status()).isEqualTo(201);
        assertThat(bed.getSecurely("/b/x").status()).isEqualTo(202);
        assertThat(status("localhost", "/b/x")).isEqualTo(203);
        assertThat(status("example.net", "/a")).isEqualTo(421);

        assertThat(configuration.hosts().getFirst().routes()).hasSize(3);
        assertThat(bed.stats().routes()).containsOnlyKeys("example.com");
        assertThat(bed.stats().route("example.com", "both").responses()).isEqualTo(3);
    }

    @Test
    void inFileOrderTheFirstMatchingRouteWins() throws Exception {
        String routes = "routes: [{ match: { path: /a }, respond: { status: 201 } },"
                + " { match: { path: { exact: /a/b } }, respond: { status: 202 } }]";
        bed.serve("file: { route-order: file, %1$s }\nspecific: { %1$s }".formatted(routes));

        assertThat(status("file", "/a/b")).isEqualTo(201);
        assertThat(status("specific", "/a/b")).isEqualTo(202);
    }

    @Test
    void anInternalRouteWithoutAMatchTakesNoRequestFromOthers() throws Exception {
        bed.serve("""
                "*":
                  routes:
                    - { name: named, internal: true, respond: { status: 201 } }
                    - { match: { path: /private }, internal: true, respond: { status: 202 } }
                    - { match: { path: /go }, internal-redirect: { route: named } }
                    - respond: { status: 203 }
                """);

        assertThat(status("a", "/")).isEqualTo(203);
        assertThat(status("a", "/private")).isEqualTo(404);
        assertThat(status("a", "/go")).isEqualTo(201);
    }

    @Test
    void aRouteInheritsReplacesOrDisablesAFilterOfItsHost() throws Exception {
        Configuration configuration = bed.serve("""
                "*":
                  access: { deny: [all] }
                  routes:
                    - { name: inherits, respond: {} }
                    - { name: replaces, match: { path: /own }, access: { allow: [127.0.0.1] }, respond: {} }
                    - { match: { path: /off }, access: off, respond: {} }
                    - { match: { path: /false }, access: false, respond: {} }
                """);

        assertThat(List.of(status("a", "/"), status("a", "/own"), status("a", "/off"), status("a", "/false")))
                .containsExactly(403, 200, 200, 200);
        assertThat(FilterRow.of(new AccessFilterType(), configuration, bed.stats()))
                .extracting(FilterRow::route)
                .containsExactly("inherits", "replaces");
    }

    @Test
    void theHeadersOfAHostApplyBeforeThoseOfARoute() throws Exception {
        bed.serve("""
                "*":
                  headers:
                    request: { set: { x-a: { template: "${method}" }, x-b: host, x-c: host }, add: { x-d: host } }
                    success: { set: { x-e: host, x-f: host } }
                  routes:
                    - pool: app
                      headers:
                        request: { set: { x-a: route }, add: { x-b: { template: "${method}" } }, remove: [x-d] }
                        response: { set: { x-e: route } }
                """);

        Response response = bed.get("a", "/");

        assertThat(List.of("got-x-a", "got-x-b", "got-x-c", "got-x-d", "x-e", "x-f"))
                .map(response::header)
                .containsExactly("route", "host | GET", "host", "absent", "route", "host");
    }

    @Test
    void aTimeoutOfNoneNeverExpiresAndEnablesNoRetries() throws Exception {
        Configuration configuration = bed.serve("""
                "*":
                  routes:
                    - { pool: app, timeout: none, per-try-timeout: none, tunnel-timeout: none }
                    - { match: { path: /a }, pool: app, timeout: 1s, per-try-timeout: none }
                    - { match: { path: /b }, pool: app, per-try-timeout: 24h, tunnel-timeout: 24h }
                """);
        var compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
        var listener =
                (HttpListener) compiler.compile(configuration, 1).listeners().getFirst();
        List<Route> routes = listener.hosts().all().getFirst().routes().all();
        long none = DurationBounds.NONE.toNanos();
        long day = Duration.ofHours(24).toNanos();

        assertThat(routes).map(Route::timeoutNanos).containsExactly(0L, 1_000_000_000L, 0L);
        assertThat(routes).map(Route::perTryTimeoutNanos).containsExactly(none, none, day);
        assertThat(routes).map(Route::retriesOnTimeout).containsExactly(false, false, true);
        assertThat(routes).map(Route::tunnelTimeoutNanos).containsExactly(none, day / 24, day);
        assertThat(status("a", "/")).isEqualTo(200);
    }

    @Test
    void dnsAnswersForEveryAliasExceptTheCatchAll() {
        Configuration configuration = TestConfigurations.valid("""
                        sites: { east: { addresses: [192.0.2.1] } }
                        dns:
                          bind: ["127.0.0.1:5353"]
                          zones: { example.com: { name-servers: [ns.example.org] } }
                        hosts:
                          example.com: { aliases: [www.example.com, "*.shop.example.com", "*"], dns: {} }
                        """).configuration();

        assertThat(configuration.hosts().getFirst().steeredNames())
                .map(steered -> steered.name().toString())
                .containsExactly("example.com.", "www.example.com.", "*.shop.example.com.");
    }
}
