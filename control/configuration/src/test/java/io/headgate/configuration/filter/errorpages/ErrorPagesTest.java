package io.headgate.configuration.filter.errorpages;

import static io.headgate.configuration.filter.RouteTestbed.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.RouteTestbed;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.testkit.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@code error-pages} from the configuration to the wire. */
@ParameterizedClass
@EnumSource(Version.class)
final class ErrorPagesTest {
    @AutoClose
    private final RouteTestbed bed;

    ErrorPagesTest(Version version) throws Exception {
        bed = new RouteTestbed(version);
    }

    @Test
    void aFileReplacesOwnErrorsAndThoseOfEndpointsOnlyOnRequest(@TempDir Path directory) throws Exception {
        Path page = Files.writeString(directory.resolve("50x.html"), "<p>désolé</p>");
        bed.serve("""
                error-pages: [{ status: [401, 500-599], file: "%1$s" }]
                routes:
                  - { name: down, match: { path: /down }, pool: down }
                  - { match: { path: /own }, respond: { status: 503, body: mine } }
                  - { match: { path: /bare }, respond: { status: 503 } }
                  - match: { path: /intercepted }
                    pool: app
                    error-pages: [{ status: 401, file: "%1$s", from-endpoints: true }]
                  - pool: app
                """.formatted(page));

        HttpResponse<String> down = bed.get("/down");
        assertThat(summary(down)).isEqualTo("503 <p>désolé</p>");
        assertThat(down.headers().allValues("content-type")).containsExactly("text/html");
        assertThat(bed.count("down", ErrorPagesFilter.Counter.SERVED)).isEqualTo(1);
        assertThat(summary(bed.get("/own"))).isEqualTo("503 mine");
        assertThat(summary(bed.get("/bare"))).isEqualTo("503 <p>désolé</p>");
        assertThat(summary(bed.get("/", "x-status", "500"))).isEqualTo("500 app GET /");

        HttpResponse<String> intercepted =
                bed.get("/intercepted", "x-status", "401", "x-set", "www-authenticate=Basic", "x-set", "x-debug=1");
        assertThat(summary(intercepted)).isEqualTo("401 <p>désolé</p>");
        assertThat(intercepted.headers().map()).containsKey("www-authenticate").doesNotContainKey("x-debug");
    }

    @Test
    void aPageFromAnotherRouteDoesNotHideARejectionFromOperators() throws Exception {
        var observed = new LinkedBlockingQueue<CompletedExchange>();
        bed.proxy().observeExchanges(observed::add);
        bed.serve("""
                error-pages: [{ status: 403, internal-redirect: /sorry }]
                routes:
                  - { name: page, match: { path: /sorry }, respond: { body: sorry } }
                  - { pool: app, access: { deny: [all] } }
                """);

        assertThat(summary(bed.get("/"))).isEqualTo("403 sorry");

        assertThat(observed.take().reason()).isEqualTo("access-denied");
        assertThat(bed.proxy().stats().route("localhost", "page").rejected()).isEqualTo(1);
    }

    @Test
    void anEntryWithoutAPageOnlyChangesTheStatus() throws Exception {
        bed.serve("""
                error-pages: [{ status: 503, as: 502 }, { status: 404, as: 204, from-endpoints: true }]
                routes: [{ match: { path: /down }, pool: down }, { pool: app }]
                """);

        assertThat(summary(bed.get("/down"))).isEqualTo("502 ");
        assertThat(summary(bed.post("/", "form", "x-status", "404"))).isEqualTo("204 ");
        assertThat(summary(bed.get("/", "x-status", "503"))).isEqualTo("503 app GET /");
    }

    @Test
    void aPoolChoosesTheStatusesThatPagesSee() throws Exception {
        // This socket accepts connections, but never completes a TLS handshake.
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String pools = """
                    nginx-refused: { error-statuses: nginx, endpoints: ['127.0.0.1:%1$d'] }
                    caddy-refused: { error-statuses: caddy, endpoints: ['127.0.0.1:%1$d'] }
                    nginx-empty: { error-statuses: nginx, endpoints: [{ address: '127.0.0.1:%1$d', drain: true }] }
                    caddy-empty: { error-statuses: caddy, endpoints: [{ address: '127.0.0.1:%1$d', drain: true }] }
                    nginx-silent:
                      error-statuses: nginx
                      tls: { verify: false }
                      timeouts: { connect: 50ms }
                      endpoints: ['127.0.0.1:%2$d']
                    """.formatted(FreePorts.next(), silent.getLocalPort());
            bed.serve("""
                    error-pages: [{ status: 503, as: 200 }]
                    routes:
                      - { match: { path: /a }, pool: nginx-refused }
                      - { match: { path: /b }, pool: caddy-refused }
                      - { match: { path: /c }, pool: nginx-empty }
                      - { match: { path: /d }, pool: caddy-empty }
                      - { match: { path: /e }, pool: nginx-silent, retries: 0 }
                    """, pools);

            assertThat(summary(bed.get("/a"))).startsWith("502").endsWith("connect-failure");
            assertThat(summary(bed.post("/b", "form"))).startsWith("502").endsWith("connect-failure");
            assertThat(summary(bed.get("/c"))).startsWith("502").endsWith("no-endpoint");
            assertThat(summary(bed.get("/d"))).isEqualTo("200 ");
            assertThat(summary(bed.get("/e"))).startsWith("504").endsWith("connect-failure");
        }
    }

    @Test
    void aListenersPagesReplaceOnlyErrorsWithoutARouteOrAReadableRequest(@TempDir Path directory) throws Exception {
        bed.configureListener("""
                limits: { request-line: 1KiB }
                error-pages: [{ status: 404, body: où }, { status: 400-599, file: "%s" }]
                """.formatted(Files.writeString(directory.resolve("bad.json"), "{}")));
        bed.serve("routes: [{ match: { path: /down }, pool: down }, { match: { path: /app }, pool: app }]");

        assertThat(summary(bed.get("/none"))).isEqualTo("404 où");
        assertThat(summary(bed.send("HEAD", "/none", BodyPublishers.noBody()))).isEqualTo("404 ");
        HttpResponse<String> tooLong = bed.get("/app?" + "a".repeat(2_000));
        assertThat(summary(tooLong)).isEqualTo("414 {}");
        assertThat(tooLong.headers().allValues("content-type")).containsExactly("application/json");
        assertThat(summary(bed.get("/down"))).endsWith("connect-failure");
        assertThat(summary(bed.get("/app", "x-status", "404"))).isEqualTo("404 app GET /app");
    }

    @Test
    void aPageFromAnotherRouteIsFetchedByAnUnconditionalGetAndKeepsTheStatus() throws Exception {
        bed.serve("""
                routes:
                  - { match: { path: /errors }, internal: true, pool: shadow }
                  - match: { path: /ok }
                    pool: down
                    error-pages: [{ status: 503, internal-redirect: /errors/ok, as: 200 }]
                  - match: { path: /app }
                    pool: app
                    error-pages: [{ status: 404, internal-redirect: /errors/404, from-endpoints: true }]
                  - pool: down
                    error-pages: [{ status: 503, internal-redirect: /errors/503 }]
                """);

        HttpResponse<String> page = bed.post("/a", "form", "range", "bytes=0-1");
        assertThat(summary(page)).isEqualTo("503 shadow GET /errors/503");
        assertThat(page.headers().allValues("x-saw-range")).containsExactly("false");
        assertThat(summary(bed.get("/ok"))).isEqualTo("200 shadow GET /errors/ok");
        assertThat(summary(bed.stream("/app", "form", "x-status", "404"))).isEqualTo("404 shadow GET /errors/404");
        assertThat(summary(bed.send("HEAD", "/a", BodyPublishers.noBody()))).isEqualTo("503 ");
    }

    @Test
    void aStaticPageCannotBeRevalidatedAsTheMissingResource(@TempDir Path root) throws Exception {
        Files.writeString(root.resolve("404.html"), "gone");
        bed.serve("routes: [{ files: '%s', error-pages: [{ status: 404, internal-redirect: /404.html }] }]"
                .formatted(root));

        HttpResponse<String> page = bed.get("/missing", "if-none-match", "*");
        assertThat(summary(page)).isEqualTo("404 gone");
        assertThat(page.headers().map()).doesNotContainKeys("etag", "last-modified", "accept-ranges");
        assertThat(bed.get("/404.html").headers().map()).containsKeys("etag", "last-modified", "accept-ranges");
    }

    @Test
    void aFallbackRouteGetsTheWholeRequestOrNothing() throws Exception {
        bed.serve("""
                error-pages: [{ status: [418, 503], internal-redirect: { route: fallback }, as: target }]
                routes:
                  - { name: fallback, internal: true, pool: shadow }
                  - { match: { path: /local }, respond: { status: 418 } }
                  - pool: down
                """);

        assertThat(summary(bed.post("/local", "form"))).isEqualTo("200 shadow POST /local form");
        assertThat(summary(bed.send("DELETE", "/a", BodyPublishers.noBody()))).isEqualTo("200 shadow DELETE /a");
        assertThat(summary(bed.post("/a", "form"))).isEqualTo("503 503 Service Unavailable: connect-failure");
    }

    @Test
    void internalRoutesAndFailedRedirectsHaveTheHostsPagesAndHeaders(@TempDir Path directory) throws Exception {
        bed.serve("""
                error-pages: [{ status: 400-599, file: "%s" }]
                headers: { response: { add: { x-host: "1" } } }
                routes:
                  - { match: { path: /private }, internal: true, pool: shadow }
                  - { match: { path: /loop }, internal-redirect: /loop }
                  - { pool: app, accel-redirect: true }
                """.formatted(Files.writeString(directory.resolve("page.html"), "sorry")));

        List<HttpResponse<String>> responses =
                List.of(bed.get("/private/a"), bed.get("/loop"), bed.get("/", "x-set", "x-accel-redirect=/public"));

        assertThat(responses).map(RouteTestbed::summary).containsExactly("404 sorry", "500 sorry", "502 sorry");
        assertThat(responses)
                .allMatch(response -> response.headers().allValues("x-host").equals(List.of("1")));
        assertThat(bed.mirrored()).isEmpty();
    }

    @Test
    void anErrorOfThePageItselfIsSentAsItIs() throws Exception {
        bed.serve("""
                error-pages: [{ status: 400-599, internal-redirect: /page }]
                routes:
                  - { match: { path: /page }, pool: down }
                  - respond: { status: 404 }
                """);

        assertThat(summary(bed.get("/a"))).isEqualTo("503 503 Service Unavailable: connect-failure");
    }

    @Test
    void thePageForATimeoutHasTimeOfItsOwn() throws Exception {
        bed.serve("""
                routes:
                  - { match: { path: /page }, pool: app, timeout: 30s }
                  - { pool: stuck, timeout: 20ms, error-pages: [{ status: 504, internal-redirect: /page }] }
                """);

        assertThat(summary(bed.get("/a"))).isEqualTo("504 app GET /page");
    }
}
