package io.headgate.ratelimit;

import static io.headgate.ratelimit.HeaderAuthentication.AUTH;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks where limits run: around authentication, on hosts, and on routes without a pool. */
class LimitPhasesTest {
    @ParameterizedTest
    @EnumSource
    void limitsWithoutAnIdentitySeeFailedLogins(HttpClient.Version version) throws Exception {
        try (var front = new RateLimitedProxy(version)) {
            front.serve(
                    "logins: { rate: 2/d, burst: 2, count: [401] }, users: { key: user, rate: 3/d, burst: 3 }",
                    AUTH + ", limits: [logins, users]",
                    "");
            assertThat(front.statuses(4, "/", "x-user", "ann")).isEqualTo(Map.of(200, 3, 429, 1));
            assertThat(front.statuses(3, "/")).isEqualTo(Map.of(401, 2, 429, 1));
            assertThat(front.shown("users", "admitted")).isEqualTo(3L);
        }
    }

    @Test
    void aWorkerThatHasPausedSinceARequestArrivedSeesTheTokensOfThePresent() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serve("a: { key: user, rate: 5/s, burst: 1 }", AUTH + ", limits: [a]", "");
            for (int i = 0; i < 2; i++) {
                front.get("/", "x-user", "ann");
                assertThat(front.get("/", "x-user", "ann", "x-pause", "250").statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void aLimitMovesToTheOtherPhaseWithItsKey() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serve("a: { rate: 0 }", AUTH + ", limits: [a]", "");
            assertThat(front.get("/").statusCode()).isEqualTo(429);
            front.serve("a: { rate: 0, key: user }", AUTH + ", limits: [a]", "");
            assertThat(front.get("/").statusCode()).isEqualTo(401);
            assertThat(front.get("/", "x-user", "ann").statusCode()).isEqualTo(429);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDelayComesBeforeAuthenticationAndLocalResponses(HttpClient.Version version) throws Exception {
        try (var front = new RateLimitedProxy(version)) {
            String limit = "{ rate: 10/s, burst: 1, max-wait: 1m }";
            front.serveHost(
                    "a: " + limit + ", b: " + limit,
                    "routes: [{ pool: api, limits: [a], " + AUTH
                            + " }, { match: { path: /b }, respond: {}, limits: [b] }]");
            for (var route : Map.of("a", 401, "b", 200).entrySet()) {
                long sent = 0;
                while (front.shown(route.getKey(), "delayed").equals(0L)) {
                    assertThat(front.atOnce(2, "/" + route.getKey())).containsOnly(route.getValue());
                    sent += 2;
                }
                assertThat(front.shown(route.getKey(), "admitted"))
                        .as("requests that have waited their turn")
                        .isEqualTo(sent);
            }
        }
    }

    @Test
    void aHostsLimitCountsEachRequestOnce(@TempDir Path directory) throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            Files.writeString(directory.resolve("file.txt"), "text");
            front.serveHost("a: { rate: 4/d, burst: 4 }", """
        limits: [a], routes: [
          { match: { path: /old }, redirect: { location: "https://a.test/" } },
          { match: { path: /alias }, internal-redirect: /api },
          { match: { path: /api }, pool: api, limits: [a] },
          { files: "%s" }]""".formatted(directory));
            assertThat(front.get("/old").headers().firstValue("location")).isPresent();
            assertThat(front.get("/alias").statusCode()).isEqualTo(200);
            assertThat(front.get("/api").statusCode()).isEqualTo(200);
            assertThat(front.statuses(2, "/file.txt")).isEqualTo(Map.of(200, 1, 429, 1));
            assertThat(front.get("/old").statusCode()).isEqualTo(429);
        }
    }

    @Test
    void aLimitOfTwoRoutesCountsARedirectedRequestOnceAndReportsIt() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serveHost("a: { rate: 3/d, burst: 3, send-fields: always }", """
                    routes: [{ match: { path: /alias }, limits: [a], internal-redirect: /api },
                             { limits: [a], pool: api }]""");
            assertThat(front.get("/alias").headers().allValues("ratelimit"))
                    .singleElement()
                    .asString()
                    .startsWith("\"a\";r=2;");
            assertThat(front.statuses(3, "/alias")).isEqualTo(Map.of(200, 2, 429, 1));
        }
    }

    @Test
    void aRedirectFromARouteWithoutCostOrUserDoesNotEvadeALimit() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serveHost("a: { rate: 2/d, burst: 2, key: user }", """
                    limits: [a], routes: [
                      { match: { path: /free }, cost: 0, %1$s, internal-redirect: /api },
                      { match: { path: /anonymous }, internal-redirect: /api },
                      { %1$s, pool: api }]""".formatted(HeaderAuthentication.AUTH));
            assertThat(front.statuses(3, "/free", "x-user", "ann")).isEqualTo(Map.of(200, 2, 429, 1));
            assertThat(front.get("/anonymous", "x-user", "ann").statusCode()).isEqualTo(429);
        }
    }

    @Test
    void countSeesTheStatusAfterARedirectAndBeforeAnErrorPage() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serveHost("a: { rate: 2/d, burst: 2, count: [401] }", """
                    limits: [a], routes: [
                      { match: { path: /good }, internal-redirect: /200 },
                      { match: { path: /bad }, internal-redirect: /401 },
                      { match: { path: /login/401 }, pool: api, error-pages: [
                        { status: 401, from-endpoints: true, internal-redirect: /200, as: target }] },
                      { pool: api }]""");
            assertThat(front.statuses(5, "/good")).isEqualTo(Map.of(200, 5));
            assertThat(front.get("/bad").statusCode()).isEqualTo(401);
            assertThat(front.get("/login/401").statusCode()).isEqualTo(200);
            assertThat(front.get("/good").statusCode()).isEqualTo(429);
        }
    }

    @Test
    void theErrorPageOfARejectionIsNotLimited() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serveHost("a: { rate: 0 }", """
                    limits: [a], error-pages: [{ status: 429, internal-redirect: /page }], routes: [
                      { match: { path: /page }, respond: { status: 200, body: slow down } }, { pool: api }]""");
            var response = front.get("/");
            assertThat(response.statusCode()).isEqualTo(429);
            assertThat(response.body()).isEqualTo("slow down");
            assertThat(response.headers().firstValue("retry-after")).isPresent();
        }
    }

    @Test
    void aHostsConcurrencyLimitAppliesAfterAnInternalRedirect() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serveHost(
                    "a: { concurrency: 1, key: client }",
                    "limits: [a], routes: [{ match: { path: /alias }, internal-redirect: /slow }, { pool: api }]");
            var slow = front.send("/alias");
            front.awaitWorking(1);
            assertThat(front.get("/").statusCode()).isEqualTo(429);
            front.answerSlow(1);
            assertThat(slow.join().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aPreflightThatTheCorsFilterAnswersUsesNothing() throws Exception {
        try (var front = new RateLimitedProxy(HttpClient.Version.HTTP_1_1)) {
            front.serve("a: { rate: 1/d }", "limits: [a], cors: { allow-origins: ['https://a.test'] }", "");
            assertThat(front.preflight("https://a.test")).isBetween(200, 204);
            assertThat(front.get("/").statusCode()).isEqualTo(200);
            assertThat(front.preflight("https://a.test")).isBetween(200, 204);
        }
    }
}
