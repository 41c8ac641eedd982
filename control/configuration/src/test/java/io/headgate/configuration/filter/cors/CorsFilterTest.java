package io.headgate.configuration.filter.cors;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import io.headgate.testkit.TrustingTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests CORS from the configuration to the wire. The endpoint is a second listener that sets CORS headers of its own.
 */
@ParameterizedClass
@EnumSource(Version.class)
final class CorsFilterTest {
    private static final Path CERTIFICATE = Path.of("src/test/resources/io/headgate/configuration/shop-with-key.pem");
    private static final String APP = "https://app.example.com";
    private static final String ALLOW_ORIGIN = "access-control-allow-origin";
    private static final String LISTED = """
            { allow-origins: ["HTTPS://App.example.com:443", "https://*.example.org"], allow-methods: [PUT, DELETE],
              allow-headers: [Content-Type, x-key], expose-headers: [X-Total], allow-credentials: true, max-age: 10m }\
            """.replace("\n", "");
    private static final String OPEN = "{ allow-origins: ['*'], allow-methods: ['*'], allow-headers: ['*'] }";

    private final Version version;
    private final HttpClient client;
    private final Proxy proxy = new Proxy(TestWorkers.orElse(2), IoTransport.NIO, _ -> {});
    private final int port = FreePorts.next();
    private final int endpointPort = FreePorts.next();
    private long revision;

    CorsFilterTest(Version version) throws Exception {
        this.version = version;
        client = HttpClient.newBuilder()
                .version(version)
                .sslContext(TrustingTls.context())
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        proxy.close();
    }

    private Configuration serve(String cors) throws Exception {
        String text = """
                listeners:
                  web: { bind: "127.0.0.1:%1$d", protocol: https, certificates: [{ cert: "%3$s" }] }
                  endpoint: { bind: "127.0.0.1:%2$d" }
                hosts:
                  localhost:
                    listeners: [web]
                    routes:
                      - { name: api, pool: api, cors: %4$s }
                      - { match: { path: /down }, pool: down, cors: %4$s }
                      - { match: { path: /moved }, redirect: { path: / }, cors: %4$s }
                      - { match: { path: /split, method: [GET] }, respond: {}, cors: { allow-origins: ["*"] } }
                      - { match: { path: /split, method: [PUT] }, respond: {}, cors: %4$s }
                      - { match: { path: /split, method: [DELETE] }, respond: {} }
                      - { match: { path: /split, method: [OPTIONS] }, respond: { status: 418 } }
                      - match: { path: /edited }
                        respond: { body: ok }
                        headers: { response: { set: { access-control-allow-origin: "*", vary: Accept } } }
                        cors: %4$s
                  "*":
                    listeners: [endpoint]
                    routes:
                      - respond: { body: endpoint }
                        headers:
                          response:
                            set: { Access-Control-Allow-Origin: "*", access-control-max-age: "5", vary: Accept }
                      - match: { path: /varies }
                        respond: {}
                        headers: { response: { set: { vary: "Accept, ORIGIN" } } }
                pools:
                  api: { endpoints: ["127.0.0.1:%2$d"] }
                  down: { endpoints: [{ address: "127.0.0.1:%2$d", drain: true }] }
                """.formatted(port, endpointPort, CERTIFICATE, cors);
        ConfigResult result = ConfigReader.read("front.yaml", text);
        if (!(result instanceof ConfigResult.Valid(var configuration, var _))) {
            throw new AssertionError(result);
        }
        proxy.swap(new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]))
                .compile(configuration, ++revision));
        return configuration;
    }

    /** Returns the response's status, and its CORS and Vary headers with repeated lines joined by " | ". */
    private Map<String, String> send(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<Void> response = client.send(request.build(), HttpResponse.BodyHandlers.discarding());
        assertThat(response.version()).isEqualTo(version);
        Map<String, String> seen = new TreeMap<>(Map.of("status", Integer.toString(response.statusCode())));
        response.headers().map().forEach((name, values) -> {
            if (name.startsWith("access-control-") || name.equals("vary")) {
                seen.put(name, String.join(" | ", values));
            }
        });
        return seen;
    }

    private Map<String, String> preflight(String origin, String method, String headers) throws Exception {
        return send(
                "OPTIONS",
                "/",
                "Origin",
                origin,
                "Access-Control-Request-Method",
                method,
                "Access-Control-Request-Headers",
                headers);
    }

    @Test
    void aPreflightGoesToTheRouteOfTheAnnouncedMethodIfThatHasCors() throws Exception {
        serve(LISTED);
        String announces = "Access-Control-Request-Method";

        assertThat(send("OPTIONS", "/split", "Origin", APP, announces, "PUT"))
                .contains(entry("status", "204"), entry(ALLOW_ORIGIN, APP));
        assertThat(send("OPTIONS", "/split", "Origin", APP, announces, "GET"))
                .contains(entry("status", "204"), entry(ALLOW_ORIGIN, "*"));
        assertThat(send("OPTIONS", "/split", "Origin", APP, announces, "DELETE"))
                .containsOnly(entry("status", "418"));
        assertThat(send("OPTIONS", "/split", "Origin", APP, announces, "PUT /")).containsOnly(entry("status", "418"));
        assertThat(send("OPTIONS", "/split", announces, "PUT")).containsOnly(entry("status", "418"));
    }

    @Test
    void anIpv6OriginMatchesInTheFormThatBrowsersSend() throws Exception {
        serve("{ allow-origins: ['http://[0:0:0:0:0:0:0:1]:3000'] }");

        assertThat(send("GET", "/", "Origin", "http://[::1]:3000")).containsEntry(ALLOW_ORIGIN, "http://[::1]:3000");
    }

    @Test
    void theLastOriginOfALongListIsAllowed() throws Exception {
        serve("{ allow-origins: "
                + IntStream.range(0, 100)
                        .mapToObj(i -> "https://s" + i + ".test")
                        .toList() + " }");

        assertThat(send("GET", "/", "Origin", "https://s99.test")).containsEntry(ALLOW_ORIGIN, "https://s99.test");
        assertThat(send("GET", "/", "Origin", "https://s100.test")).doesNotContainKey(ALLOW_ORIGIN);
    }

    @Test
    void anAllowedOriginGetsThePolicysHeadersInsteadOfTheEndpoints() throws Exception {
        serve(LISTED);
        for (String origin : List.of(APP, "https://a.example.org", "https://a.b.example.org")) {
            assertThat(send("GET", "/", "Origin", origin))
                    .containsOnly(
                            entry("status", "200"),
                            entry(ALLOW_ORIGIN, origin),
                            entry("access-control-allow-credentials", "true"),
                            entry("access-control-expose-headers", "x-total"),
                            entry("vary", "Accept | Origin"));
        }
        assertThat(send("GET", "/varies", "Origin", APP)).containsEntry("vary", "Accept, ORIGIN");
        assertThat(send("OPTIONS", "/", "Origin", APP)).as("no preflight").containsEntry("status", "200");
    }

    @Test
    void otherRequestsAreServedWithVaryAndWithoutCorsHeaders() throws Exception {
        serve(LISTED);
        Map<String, String> plain = Map.of("status", "200", "vary", "Accept | Origin");
        assertThat(send("GET", "/")).isEqualTo(plain);
        assertThat(send("GET", "/", "Origin", APP, "Origin", "https://a.example.org"))
                .isEqualTo(plain);
        for (String origin : List.of(
                "null",
                "http://app.example.com",
                APP + ":8443",
                APP + ".test",
                "https://example.org",
                "https://.example.org",
                "https://notexample.org",
                "https://a.example.org:8443",
                "https://a.test/.example.org",
                "https://*.example.org")) {
            assertThat(send("GET", "/", "Origin", origin)).as(origin).isEqualTo(plain);
        }
    }

    @Test
    void preflightsAreAnsweredLocally() throws Exception {
        serve(LISTED);
        String vary = "Origin, Access-Control-Request-Method, Access-Control-Request-Headers";
        assertThat(preflight(APP, "PUT", "X-Key, content-type"))
                .containsOnly(
                        entry("status", "204"),
                        entry(ALLOW_ORIGIN, APP),
                        entry("access-control-allow-credentials", "true"),
                        entry("access-control-allow-methods", "PUT, DELETE"),
                        entry("access-control-allow-headers", "content-type, x-key"),
                        entry("access-control-max-age", "600"),
                        entry("vary", vary));
        assertThat(preflight(APP, "POST", "x-key")).as("a safelisted method").containsEntry("status", "204");
        assertThat(List.of(
                        preflight("https://other.test", "PUT", "x-key"),
                        preflight(APP, "PATCH", "x-key"),
                        preflight(APP, "PUT", "x-key,authorization")))
                .containsOnly(Map.of("status", "403", "vary", vary));
    }

    @Test
    void wildcardsAllowEverything() throws Exception {
        serve(OPEN);
        assertThat(List.of(send("GET", "/"), send("GET", "/", "Origin", "null")))
                .containsOnly(Map.of("status", "200", ALLOW_ORIGIN, "*", "vary", "Accept"));
        assertThat(preflight(APP, "PATCH", "authorization,x-any"))
                .contains(
                        entry(ALLOW_ORIGIN, "*"),
                        entry("access-control-allow-methods", "PATCH"),
                        entry("access-control-allow-headers", "authorization, x-any"));
    }

    @Test
    void localResponsesHaveTheHeadersToo() throws Exception {
        serve(LISTED);
        assertThat(send("GET", "/down", "Origin", APP)).contains(entry("status", "503"), entry(ALLOW_ORIGIN, APP));
        assertThat(send("GET", "/moved", "Origin", APP)).containsEntry(ALLOW_ORIGIN, APP);
        assertThat(send("GET", "/edited", "Origin", APP))
                .contains(entry(ALLOW_ORIGIN, APP), entry("vary", "Accept | Origin"));
    }

    @Test
    void countersSurviveAReload() throws Exception {
        serve(LISTED);
        send("GET", "/");
        send("GET", "/", "Origin", APP);
        send("GET", "/", "Origin", "https://other.test");
        preflight("https://other.test", "PUT", "x-key");
        Configuration reloaded = serve(OPEN);
        send("GET", "/", "Origin", "https://other.test");
        for (int i = 0; i < 3; i++) {
            preflight(APP, "PUT", "x-key");
        }
        List<FilterRow> rows = FilterRow.of(new CorsFilterType(), reloaded, proxy.stats());
        assertThat(rows).hasSize(6);
        assertThat(Stream.of(CorsFilter.Counter.values()).map(rows.getFirst().counters()::count))
                .containsExactly(2L, 1L, 3L, 1L);
    }
}
