package io.headgate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.server.testing.LiveCommand;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningNode;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.systables.tail.TailedRequest;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the request tail and the causes of rejections, on a standalone node in this process. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestTailTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private final RunningNode node = new RunningNode();
    private final StubBackend backend =
            StubBackend.start(request -> Reply.of(request.path().equals("/deny") ? 403 : 200));
    private final String dead = "127.0.0.1:" + FreePorts.next();
    private final Path directory;

    RequestTailTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    void start() throws IOException {
        Files.writeString(directory.resolve("secret"), SECRET);
        Files.writeString(directory.resolve("token"), "admin");
        node.requireTokens();
        apply();
    }

    private void apply() throws IOException {
        node.apply("""
            sites: { east: { addresses: ["192.0.2.10"] } }
            listeners: { web: { bind: "127.0.0.1:1" } }
            authenticators:
              api: { jwt: { issuer: shop, audience: [api], secret-file: "%3$s" } }
              lost: { jwt: { issuer: shop, audience: [api], jwks: "http://%2$s/keys" } }
              gate: { forward: { pool: app, path: /deny } }
              down: { forward: { pool: down, path: / } }
            limits:
              once: { rate: 1/h, plan: "header:x-plan", plans: { pro: { rate: 1/m, burst: 1 } } }
              strict: { rate: 1/h, ban: 10m }
              monthly: { quota: 1/month }
            hosts:
              "*":
                routes:
                  - { name: api, match: { path: /api }, pool: app, auth: { all: [api, { claims: { sub: ada } }] } }
                  - { name: lost, match: { path: /lost }, pool: app, auth: lost }
                  - { name: gate, match: { path: /gate }, pool: app, auth: gate }
                  - { name: down, match: { path: /down }, pool: app, auth: down }
                  - { name: once, match: { path: /once }, pool: app, limits: [once] }
                  - { name: strict, match: { path: /strict }, pool: app, limits: [strict] }
                  - { name: monthly, match: { path: /monthly }, pool: app, limits: [monthly] }
                  - { name: office, match: { path: /office }, pool: app, access: { allow: [10.0.0.0/8] } }
                  - { name: flaky, match: { path: /flaky }, pool: flaky, retries: 1 }
                  - { name: gone, match: { path: /gone }, respond: { status: 410 } }
                  - { name: hello, respond: { body: hello } }
            pools:
              app: { endpoints: ["127.0.0.1:%1$d"] }
              down: { ejection: off, endpoints: ["%2$s"] }
              flaky: { policy: round-robin, ejection: off, endpoints: { east: ["%2$s", "127.0.0.1:%1$d"] } }
            """.formatted(backend.port(), dead, directory.resolve("secret")), RunningNode.ANY_PORT);
    }

    @AfterAll
    void stop() {
        node.close();
        backend.close();
    }

    private HttpResponse<String> get(String path, String... headers) throws Exception {
        return node.send("GET", node.proxy.localAddress("web"), path, headers);
    }

    /** A tail that has started. */
    private final class Tail implements AutoCloseable {
        private final String path;

        Tail(String filter) throws Exception {
            path = "/v1/tail?id=" + UUID.randomUUID() + "&" + filter;
            poll("");
        }

        TailUpdate poll(String more) throws IOException, InterruptedException {
            // A client gets its response just before the request ends. The statistics wait for every event loop.
            var _ = node.proxy.stats();
            HttpResponse<String> response = node.ask(path + more, "Authorization", "Bearer admin");
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return Json.read(response.body().getBytes(UTF_8), TailUpdate.class);
        }

        List<TailedRequest> requests() throws Exception {
            return poll("").requests();
        }

        @Override
        public void close() throws IOException {
            try {
                poll("&last=true");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void onlyAnAdminMayTail() throws Exception {
        for (String path : List.of("/v1/tail?id=a", "/v1/tail/kept?stream=a&until=1")) {
            assertThat(node.ask(path).statusCode()).isEqualTo(401);
            assertThat(node.ask(path, "Authorization", "Bearer operate").statusCode())
                    .isEqualTo(403);
        }
        try (var console = new ConsoleClient(node.adminAddress().getPort()).signIn("operate")) {
            for (String page : List.of("tail", "paused", "request")) {
                assertThat(console.get(page).text()).contains("need the role admin");
            }
        }
        try (var open = new RunningNode()) {
            open.apply(
                    "{ listeners: { web: { bind: '127.0.0.1:1' } }, hosts: { '*': { routes: [{ respond: {} }] } } }",
                    RunningNode.ANY_PORT);
            Run run = RunningStore.headgate(
                    "tail", "--admin", "127.0.0.1:" + open.adminAddress().getPort());
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err()).contains("requires authentication", "headgate token NAME --role admin");
        }
    }

    @Test
    void viewersWithDifferentFiltersGetTheirOwnRequestsAcrossAReload() throws Exception {
        try (var byStatus = new Tail("status=4xx,503");
                var byRoute = new Tail("route=hello&client=127.0.0.0/8&host=127.0.0.1");
                var byPool = new Tail("host=*&pool=app");
                var otherClient = new Tail("client=10.0.0.0/8,::2");
                var otherHost = new Tail("host=127.0.0");
                var slow = new Tail("min-duration=1h")) {
            get("/gone");
            apply();
            get("/hello");
            get("/api", "authorization", bearer("shop", "api", "ada", 4_000_000_000L));
            assertThat(byStatus.requests()).extracting(TailedRequest::target).containsExactly("/gone");
            assertThat(byRoute.requests()).extracting(TailedRequest::target).containsExactly("/hello");
            assertThat(byPool.requests()).extracting(TailedRequest::user).containsExactly("ada");
            assertThat(otherClient.requests()).isEmpty();
            assertThat(otherHost.requests()).isEmpty();
            assertThat(slow.requests()).isEmpty();
        }
    }

    @Test
    void aRetriedRequestShowsEachAttempt() throws Exception {
        try (var tail = new Tail("endpoint=" + dead)) {
            for (int i = 0; i < 2; i++) {
                assertThat(get("/flaky").statusCode()).isEqualTo(200);
            }
            TailedRequest request = tail.requests().getFirst();
            assertThat(request.attempts()).isEqualTo(2);
            assertThat(request.phaseMillis()).containsKeys("connect", "wait", "response");
            assertThat(request.steps())
                    .extracting(TailedRequest.Step::description)
                    .anyMatch(step -> step.startsWith("attempt 1: east/" + dead + " failed: connect"))
                    .contains("attempt 2: east/127.0.0.1:" + backend.port() + " returned 200");
            assertThat(request.phaseMillis().values().stream()
                            .mapToDouble(Double::doubleValue)
                            .sum())
                    .isLessThan(request.durationMillis() + 0.01);
        }
    }

    @Test
    void aRareErrorSurvivesAFloodAndTheSampleIsCounted() throws Exception {
        try (var tail = new Tail("limit=10")) {
            for (int i = 0; i < 450; i++) {
                get("/hello");
            }
            get("/gone");
            TailUpdate update = tail.poll("");
            assertThat(update.requests()).hasSize(10).anyMatch(request -> request.status() == 410);
            assertThat(update.matched()).isEqualTo(451);
        }
    }

    private static String bearer(String issuer, String audience, String user, long expiry) throws Exception {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims = Json.line(Map.of("iss", issuer, "aud", audience, "sub", user, "exp", expiry));
        String signed = base64.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "."
                + base64.encodeToString(claims.getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        return "Bearer " + signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    }

    /** Returns the cause of a rejection, which the client must not get. */
    private String cause(String path, String... headers) throws Exception {
        try (var tail = new Tail("host=*")) {
            HttpResponse<String> response = get(path, headers);
            String detail = String.valueOf(tail.requests().getFirst().detail());
            assertThat(response.headers().map() + response.body()).doesNotContain(detail);
            return detail;
        }
    }

    @Test
    void aRejectionByAuthenticationHasItsCause() throws Exception {
        long later = 4_000_000_000L;
        String valid = bearer("shop", "api", "ada", later);
        assertThat(cause("/api")).isEqualTo("authenticator api: the request has no token in the header authorization");
        assertThat(cause("/api", "authorization", bearer("shop", "api", "ada", 60)))
                .endsWith("the token expired at 1970-01-01T00:01:00Z");
        assertThat(cause("/api", "authorization", bearer("blog", "api", "ada", later)))
                .endsWith("issuer is blog (expected: shop)");
        assertThat(cause("/api", "authorization", bearer("shop", "web", "ada", later)))
                .endsWith("audience is web (expected: api)");
        assertThat(cause("/api", "authorization", bearer("shop", "api", "eve", later)))
                .endsWith("the rule accepts no value of the claim sub");
        assertThat(cause("/api", "authorization", valid.substring(0, valid.lastIndexOf('.')) + ".AAAA"))
                .contains("not signed by a key of")
                .doesNotContain(SECRET);
        assertThat(cause("/lost", "authorization", valid)).contains("authenticator lost: cannot fetch", dead + "/keys");
        assertThat(cause("/gate")).isEqualTo("authenticator gate: the service in pool app returned 403");
        assertThat(cause("/down")).startsWith("authenticator down: the service in pool down failed: connect");
    }

    @Test
    void aRejectionByALimitOrAnAccessListHasItsCause() throws Exception {
        for (String path : List.of("/once", "/strict", "/strict", "/strict", "/monthly")) {
            get(path);
        }
        get("/once", "x-plan", "pro");
        assertThat(cause("/once")).isEqualTo("rate limit once is exceeded: 1 per 1h, burst 1");
        assertThat(cause("/once", "x-plan", "pro")).startsWith("plan pro of rate limit once is exceeded: 1 per 1m");
        assertThat(cause("/strict")).isEqualTo("rate limit strict has banned the key for exceeding it");
        assertThat(cause("/monthly")).startsWith("quota monthly is used up");
        assertThat(cause("/office")).endsWith("not in the route's access.allow");
    }

    @Test
    void recentErrorsShowTheCauseAndAreFilteredByHostAndRoute() throws Exception {
        get("/office/plans?token=hunter2");
        get("/gone");
        try (var console = new ConsoleClient(node.adminAddress().getPort()).signIn("read")) {
            assertThat(console.await("errors?host=*&route=office", "GET /office/plans")
                            .text())
                    .contains("access.allow")
                    .doesNotContain("hunter2", "/gone");
            assertThat(console.get("errors?host=shop.example.com").text()).contains("No recent error matches");
        }
    }

    @Test
    void theConsoleListsRequestsAndKeepsThemWhilePaused() throws Exception {
        try (var console = new ConsoleClient(node.adminAddress().getPort()).signIn("admin")) {
            console.get("tail?route=gate");
            get("/gate/first");
            List<String> links = console.await("tail?route=gate", "/gate/first").links();
            get("/gate/second");
            console.await("tail?route=gate", "/gate/second");
            assertThat(console.get(link(links, "paused?")).text())
                    .contains("/gate/first")
                    .doesNotContain("/gate/second");
            assertThat(console.get(link(links, "request?")).text())
                    .contains("/gate/first", "waiting for an authenticator", "of pool app returned 403");
            assertThat(console.get("tail?status=abc").text()).contains("status: abc (expected: statuses and classes");
        }
    }

    private static String link(List<String> links, String prefix) {
        return links.stream()
                .filter(link -> link.startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    private LiveCommand command(String... more) {
        return LiveCommand.start(Stream.concat(
                        Stream.of(
                                "tail",
                                "--admin",
                                "127.0.0.1:" + node.adminAddress().getPort(),
                                "--token-file",
                                directory.resolve("token").toString()),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void theCommandMasksCredentialsAndEscapesControlCharacters() throws Exception {
        String authorization = bearer("shop", "api", "eve\u001b[2J\u202e", 4_000_000_000L);
        try (LiveCommand text = command("-n", "1", "--steps");
                LiveCommand json = command("-n", "1", "-o", "json")) {
            text.await("Watching 1 node.");
            json.await("Watching 1 node.");
            get(
                    "/api/k3y5ecretk3y5ecretk3y5ecret?page=2&api_key=hunter2",
                    "authorization",
                    authorization,
                    "cookie",
                    "id=hunter2");
            for (LiveCommand command : List.of(text, json)) {
                assertThat(command.ended()).isZero();
                assertThat(command.said())
                        .contains("/api/REDACTED?page=2&api_key=REDACTED", "auth-forbidden")
                        .containsIgnoringCase("eve\\u001b[2J\\u202e")
                        .doesNotContain("hunter2", "k3y5", "\u001b", "\u202e", authorization.substring(10, 40));
            }
            String line = json.said()
                    .lines()
                    .filter(each -> each.startsWith("{"))
                    .findFirst()
                    .orElseThrow();
            assertThat(Json.read(line.getBytes(UTF_8), TailedRequest.class).status())
                    .isEqualTo(403);
        }
    }

    @Test
    void aFilterWarnsOnceOfWhatTheConfigurationLacks() throws Exception {
        try (var right = new Tail("route=flaky&pool=flaky&endpoint=127.0.0.1:" + backend.port());
                LiveCommand wrong =
                        command("--for", "1ms", "--route", "chekout", "--pool", "nope", "--endpoint", "127.0.0.1:1");
                LiveCommand noUnit = command("--min-duration", "500")) {
            assertThat(right.poll("").warnings()).isEmpty();
            assertThat(wrong.ended()).isZero();
            assertThat(wrong.said())
                    .containsOnlyOnce("has no route chekout.")
                    .contains("has no pool nope.", "has no endpoint 127.0.0.1:1.");
            assertThat(noUnit.ended()).isEqualTo(2);
            assertThat(noUnit.said()).contains("--min-duration: 500 (expected: a duration such as");

            node.apply(
                    "{ listeners: { web: { bind: '127.0.0.1:1' } }, hosts: { '*': { routes: [{ respond: {} }] } } }",
                    RunningNode.ANY_PORT);
            assertThat(right.poll("").warnings()).anyMatch(warning -> warning.endsWith("has no route flaky."));
        } finally {
            apply();
        }
    }

    @Test
    void theCommandEndsItsTailWhenItsReaderExitsAlthoughNoRequestArrives() throws Exception {
        Process tail = new ProcessBuilder(QuickJava.headgate(
                        List.of("-cp", PackedClassPath.get()),
                        "tail",
                        "--host",
                        "unread.test",
                        "--admin",
                        "127.0.0.1:" + node.adminAddress().getPort(),
                        "--token-file",
                        directory.resolve("token").toString()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            tail.getInputStream().close();
            assertThat(tail.waitFor(Await.LIMIT)).isTrue();
            assertThat(tail.exitValue()).isZero();
            assertThat(node.log.since(0)).anyMatch(event -> event.message().contains("{host=unread.test}: ended:"));
        } finally {
            tail.destroyForcibly();
        }
    }

    @Test
    void theCommandEndsAfterATimeAndRejectsABadFilter() throws Exception {
        try (LiveCommand timed = command("--for", "1ms", "--node", "nowhere");
                LiveCommand bad = command("--client", "10.0.0.0/33")) {
            assertThat(timed.ended()).isZero();
            assertThat(timed.said()).contains("Missing node nowhere: no running node has this name");
            assertThat(node.log.since(0))
                    .anyMatch(event ->
                            event.message().startsWith("admin-user from 127.0.0.1: /v1/tail {node=nowhere}: ended:"));
            assertThat(bad.ended()).isEqualTo(2);
            assertThat(bad.said()).contains("--client: 10.0.0.0/33 (expected: addresses and networks");
        }
    }
}
