package io.headgate.cache.filter;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.policy.NotStoredReason;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.store.CacheListing;
import io.headgate.configuration.filter.compress.CompressionFilterType;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.telemetry.Relation;
import io.headgate.testkit.Await;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import io.headgate.testkit.StubBackend.Request;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CacheFilterTest {
    private static final Duration PAST_LIFETIME = Duration.ofSeconds(61);

    private final List<Request> fetches = new CopyOnWriteArrayList<>();
    private volatile StubBackend.Handler origin = _ -> fresh("v" + fetches.size());
    private final StubBackend backend = StubBackend.start(request -> {
        fetches.add(request);
        return origin.handle(request);
    });
    private final CacheTestbed bed = new CacheTestbed(/* workers= */ 2, /* memoryBytes= */ 8 << 20);

    @AfterEach
    void noMemoryIsLeftOnceAllEntriesAreGone() throws Exception {
        try (backend;
                bed) {
            Await.until("the budget is unused", () -> {
                bed.cache.clear();
                return bed.cache.stats().memoryBytes() == 0 && bed.cache.stats().fills() == 0;
            });
        }
    }

    private static Reply fresh(String body) {
        return Reply.of(200, body).header("cache-control", "max-age=60");
    }

    /** Serves the route {@code r} with these further keys. */
    private void serve(String keys) throws IOException {
        bed.serve("""
                pools:
                  app: { ejection: off, endpoints: ["127.0.0.1:%d"] }
                hosts:
                  localhost:
                    routes:
                      - { name: r, pool: app, %s }
                """.formatted(backend.port(), keys));
    }

    private static String status(HttpResponse<?> response) {
        return response.headers().firstValue("cache-status").orElseThrow().replace("headgate; ", "");
    }

    private static String text(int length) {
        var text = new StringBuilder();
        for (int i = 0; text.length() < length; i++) {
            text.append(i).append(' ');
        }
        return text.substring(0, length);
    }

    private void awaitFetches(int count) throws Exception {
        Await.until("the fetches have arrived", () -> fetches.size() >= count);
    }

    private void awaitNoFill() throws Exception {
        Await.until("the fills have ended", () -> bed.cache.stats().fills() == 0);
    }

    @Test
    void aResponseIsServedWithItsAgeUntilItExpires() throws Exception {
        serve("cache: true");
        assertThat(status(bed.get("/a"))).isEqualTo("fwd=uri-miss; stored; ttl=60");
        bed.advance(Duration.ofSeconds(10));

        HttpResponse<String> hit = bed.get("/a");
        assertThat(hit.body()).isEqualTo("v1");
        assertThat(status(hit)).isEqualTo("hit; ttl=50");
        assertThat(hit.headers().firstValue("age")).contains("10");
        assertThat(bed.send("HEAD", "/a").join().headers().firstValue("content-length"))
                .contains("2");

        bed.advance(PAST_LIFETIME);
        assertThat(bed.get("/a").body()).isEqualTo("v2");
        assertThat(bed.count("r", CacheOutcome.HIT)).isEqualTo(2);
        assertThat(bed.count("r", CacheOutcome.MISS)).isEqualTo(1);
        assertThat(bed.count("r", CacheOutcome.EXPIRED)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, 1",
        "9000, true, 1",
        "70000, false, 1",
        "1000000, true, 1",
        "1100000, false, 2",
        "3000000, true, 2"
    })
    void aBodyArrivesWholeAndIsStoredIfItFits(int length, boolean isChunked, int expectedFetches) throws Exception {
        serve("cache: true");
        String body = text(length);
        origin = _ -> isChunked ? fresh(body).chunked() : fresh(body);

        assertThat(bed.get("/a").body()).isEqualTo(body);
        awaitNoFill();
        assertThat(bed.get("/a").body()).isEqualTo(body);
        assertThat(fetches).hasSize(expectedFetches);
    }

    @Test
    void aHeadRequestHasTheWholeResponseFetched() throws Exception {
        serve("cache: true");
        bed.send("HEAD", "/a").join();

        assertThat(bed.get("/a").body()).isEqualTo("v2");
        assertThat(bed.count("r", CacheCounter.BACKGROUND_FETCHES)).isOne();
        assertThat(fetches).extracting(Request::method).containsExactly("HEAD", "GET");
    }

    @Test
    void aStaleResponseIsValidatedAndTakesTheNewHeaders() throws Exception {
        serve("cache: true");
        origin = request -> "\"1\"".equals(request.header("if-none-match"))
                ? Reply.of(304).header("cache-control", "max-age=500").header("x-note", "new")
                : fresh("body").header("etag", "\"1\"").header("x-note", "old");
        bed.get("/a");
        bed.advance(PAST_LIFETIME);

        HttpResponse<String> validated = bed.get("/a", "if-none-match", "\"0\"");
        assertThat(validated.body()).isEqualTo("body");
        assertThat(validated.headers().allValues("x-note")).containsExactly("new");
        assertThat(status(validated)).isEqualTo("fwd=stale; fwd-status=304; stored; ttl=500");
        assertThat(bed.get("/a", "if-none-match", "\"1\"").statusCode()).isEqualTo(304);
        assertThat(fetches).hasSize(2);
    }

    @Test
    void aBodyThatIsPurgedDuringItsValidationIsFetchedAgain() throws Exception {
        serve("cache: true");
        origin = request -> {
            if (request.header("if-none-match") == null) {
                return fresh("v" + fetches.size()).header("etag", "\"1\"");
            }
            bed.purges.add(new Purge.Url("localhost/a"));
            return Reply.of(304);
        };
        bed.get("/a");
        bed.advance(PAST_LIFETIME);

        assertThat(bed.get("/a").body()).isEqualTo("v3");
        assertThat(bed.get("/a").body()).isEqualTo("v3");
    }

    @Test
    void aFillInFlightIsPurgedByATagThatItsResponseHasYetToName() throws Exception {
        serve("cache: true");
        origin = _ -> {
            if (fetches.size() == 1) {
                bed.purges.add(new Purge.Tag("news"));
            }
            return fresh("v" + fetches.size()).header("surrogate-key", "news");
        };
        bed.get("/a");

        assertThat(bed.get("/a").body()).isEqualTo("v2");
        assertThat(bed.get("/a").body()).isEqualTo("v2");
    }

    @Test
    void aStaleResponseIsServedWhileItIsRefreshedEvenByAHeadRequest() throws Exception {
        serve("cache: { stale-while-revalidate: 1m }");
        bed.get("/a");
        bed.advance(PAST_LIFETIME);

        assertThat(status(bed.send("HEAD", "/a").join())).isEqualTo("hit; detail=updating; ttl=-1");
        awaitNoFill();
        assertThat(bed.get("/a").body()).isEqualTo("v2");
        assertThat(fetches).extracting(Request::method).containsExactly("GET", "GET");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStaleResponseReplacesAnErrorOnlyWithinItsWindow(boolean isDown) throws Exception {
        serve("cache: { stale-if-error: 1h }");
        bed.get("/a");
        origin = _ -> Reply.of(503, "busy");
        if (isDown) {
            backend.close();
        }
        bed.advance(PAST_LIFETIME);

        HttpResponse<String> first = bed.get("/a");
        assertThat(first.body()).isEqualTo("v1");
        assertThat(status(first)).matches("fwd=stale; fwd-status=50.; detail=stale-if-error; ttl=-1");
        assertThat(status(bed.get("/a"))).isEqualTo("hit; detail=stale-if-error; ttl=-1");

        bed.advance(Duration.ofHours(1));
        assertThat(bed.get("/a").statusCode()).isBetween(502, 503);
    }

    @Test
    void aRetiringCacheServesWhatItHasUntilItsTimeAndStoresNothing() throws Exception {
        serve("cache: true");
        bed.get("/a");
        bed.cache.retireAt(System.nanoTime() + Duration.ofHours(1).toNanos());

        assertThat(status(bed.get("/a"))).startsWith("hit");
        assertThat(status(bed.get("/b"))).isEqualTo("fwd=bypass; detail=handover");
        bed.cache.retireAt(System.nanoTime());
        assertThat(status(bed.get("/a"))).isEqualTo("fwd=bypass; detail=handover");
    }

    @Test
    void aResponseThatMustBeRevalidatedReplacesNoError() throws Exception {
        serve("cache: { stale-if-error: 1h }");
        origin = _ -> fresh("v1").header("cache-control", "must-revalidate");
        bed.get("/a");
        backend.close();
        bed.advance(PAST_LIFETIME);

        assertThat(bed.get("/a").statusCode()).isBetween(502, 503);
    }

    @ParameterizedTest
    @CsvSource({"403, 403, 3", "429, 200, 2"})
    void aRefreshThatIsForbiddenRemovesTheEntryAndOneThatIsThrottledIsNotRepeatedAtOnce(
            int status, int expectedStatus, int expectedFetches) throws Exception {
        serve("cache: { stale-while-revalidate: 1m }");
        bed.get("/a");
        origin = _ -> Reply.of(status);
        bed.advance(PAST_LIFETIME);
        bed.get("/a");
        awaitNoFill();

        assertThat(bed.get("/a").statusCode()).isEqualTo(expectedStatus);
        awaitNoFill();
        assertThat(fetches).hasSize(expectedFetches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ path: /cart }",
                "{ query: { cart: 'yes' } }",
                "{ text: { template: '${decoded-path}', regex: '/cart.*' } }"
            })
    void aBypassConditionSeesTheClientsUrlBehindAFrontController(String condition) throws Exception {
        bed.serve("""
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                hosts:
                  localhost:
                    route-order: file
                    routes:
                      - { match: { path: { regex: '/index[.]php' } }, pool: app, cache: { bypass: [%s] } }
                      - { internal-redirect: /index.php }
                """.formatted(backend.port(), condition));

        assertThat(status(bed.get("/x/../cart/1?cart=yes"))).isEqualTo("fwd=bypass; detail=rule");
        assertThat(status(bed.get("/news"))).contains("stored");
    }

    @Test
    void concurrentMissesShareOneFetchForEachVariant() throws Exception {
        serve("cache: { lock-timeout: 1m }");
        var release = new CountDownLatch(1);
        origin = request -> {
            release.await();
            return fresh("for " + request.header("x-lang")).header("vary", "x-lang");
        };
        List<CompletableFuture<HttpResponse<String>>> pending = IntStream.range(0, 20)
                .mapToObj(i -> bed.send("GET", "/a", "x-lang", "l" + i % 2))
                .toList();
        awaitFetches(1);
        release.countDown();

        for (int i = 0; i < pending.size(); i++) {
            assertThat(pending.get(i).join().body()).isEqualTo("for l" + i % 2);
        }
        assertThat(fetches).hasSize(2);
    }

    @Test
    void requestsDoNotWaitForEachOtherAfterAPrivateResponse() throws Exception {
        serve("cache: { lock-timeout: 1m }");
        origin = _ -> Reply.of(200, "mine").header("cache-control", "private");
        assertThat(status(bed.get("/a"))).isEqualTo("fwd=uri-miss; detail=private");
        assertThat(bed.cache.find("localhost/a"))
                .extracting(CacheListing::notStored)
                .containsExactly(NotStoredReason.PRIVATE);

        var bothArrived = new CountDownLatch(2);
        origin = _ -> {
            bothArrived.countDown();
            bothArrived.await();
            return Reply.of(200, "mine").header("cache-control", "private");
        };
        var other = bed.send("GET", "/a");
        assertThat(bed.get("/a").body()).isEqualTo("mine");
        assertThat(other.join().body()).isEqualTo("mine");
    }

    @Test
    void aRequestStopsWaitingAtTheLockTimeout() throws Exception {
        serve("cache: { lock-timeout: 50ms }");
        var release = new CountDownLatch(1);
        origin = _ -> {
            if (fetches.size() == 1) {
                release.await();
            }
            return fresh("done");
        };
        var stuck = bed.send("GET", "/a");
        awaitFetches(1);

        assertThat(bed.get("/a").body()).isEqualTo("done");
        release.countDown();
        assertThat(stuck.join().body()).isEqualTo("done");
    }

    @Test
    void aFetchContinuesAfterItsClientHasLeft() throws Exception {
        serve("cache: true");
        var release = new CountDownLatch(1);
        origin = _ -> {
            release.await();
            return fresh("slow");
        };
        try (var client = new Socket(InetAddress.getLoopbackAddress(), bed.port)) {
            String request = "GET /a HTTP/1.1\r\nHost: localhost:" + bed.port + "\r\n\r\n";
            client.getOutputStream().write(request.getBytes(US_ASCII));
            awaitFetches(1);
            client.setSoLinger(true, 0);
        }
        Await.until("the request has ended", () -> bed.count("r", CacheOutcome.MISS) == 1);
        release.countDown();

        assertThat(bed.get("/a").body()).isEqualTo("slow");
        assertThat(fetches).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"max-age=60, 2", "private, 3"})
    void aRangeIsForwardedAndTheWholeBodyFetchedOnlyIfItIsStorable(String control, int expectedFetches)
            throws Exception {
        serve("cache: true");
        origin = request -> (request.header("range") == null
                        ? Reply.of(200, "0123456789")
                        : Reply.of(206, "234").header("content-range", "bytes 2-4/10"))
                .header("cache-control", control);

        for (int i = 0; i < 3; i++) {
            HttpResponse<String> part = bed.get("/a", "range", "bytes=2-4");
            assertThat(part.statusCode() + " " + part.body()).isEqualTo("206 234");
        }
        assertThat(fetches).hasSize(expectedFetches);
    }

    @ParameterizedTest
    @CsvSource({
        "authorization, Bearer x, authorization",
        "cookie, a=b, cookie",
        "x_api_key, k, credential-header",
        "client-cert, :AA==:, client-certificate",
        "x-http-method-override, DELETE, override",
        "if-match, *, precondition",
        "x-fresh, 1, rule"
    })
    void aBypassingRequestNeitherGetsNorReplacesAnEntry(String name, String value, String reason) throws Exception {
        serve("cache: { credential-headers: [x-api-key], bypass: [{ headers: { x-fresh: '1' } }] }");
        bed.get("/a");

        HttpResponse<String> own = bed.get("/a", name, value);
        assertThat(own.body()).isEqualTo("v2");
        assertThat(status(own)).isEqualTo("fwd=bypass; detail=" + reason);
        assertThat(bed.get("/a").body()).isEqualTo("v1");
    }

    @Test
    void anAuthorizationThatTheRouteDerivesIsACredentialButAConstantOneIsNot() throws Exception {
        serve("cache: true, headers:"
                + " { request: { set: { authorization: { template: 'Bearer ${header.x-token}' } } } }");
        assertThat(status(bed.get("/a", "x-token", "alice"))).isEqualTo("fwd=bypass; detail=authorization");

        serve("cache: true, headers: { request: { set: { authorization: 'Bearer ours' } } }");
        assertThat(status(bed.get("/a"))).contains("stored");
    }

    @Test
    void aConnectionThatNtlmHasAuthenticatedBypassesTheCacheWithoutTheHeaderToo() throws Exception {
        serve("cache: { allow-credentials: [authorization] }");
        try (var client = new Socket(InetAddress.getLoopbackAddress(), bed.port)) {
            String start = "GET /a HTTP/1.1\r\nHost: localhost\r\n";
            String both = start + "Authorization: NTLM abc\r\n\r\n" + start + "Connection: close\r\n\r\n";
            client.getOutputStream().write(both.getBytes(US_ASCII));
            assertThat(new String(client.getInputStream().readAllBytes(), US_ASCII))
                    .matches("(?s).*detail=connection-auth.*detail=connection-auth.*");
        }
    }

    @Test
    void onlyTheFetchingClientGetsAnIgnoredCookie() throws Exception {
        serve("cache: { ignore-headers: [set-cookie] }");
        origin = _ -> fresh("page").header("set-cookie", "session=1");

        assertThat(bed.get("/a").headers().allValues("set-cookie")).containsExactly("session=1");
        assertThat(bed.get("/a").headers().allValues("set-cookie")).isEmpty();
        assertThat(fetches).hasSize(1);
    }

    @Test
    void theKeyHasTheRewrittenTargetAndTheRoutesAdditionButNoIgnoredParameter() throws Exception {
        serve("rewrite: { path: { template: '/${header.x-dir}/a' } },"
                + " cache: { key: '${header.x-tenant}', ignore-query: [utm_*] }");

        assertThat(bed.get("/a?q=1", "x-dir", "d", "x-tenant", "t").body()).isEqualTo("v1");
        assertThat(bed.get("/a?q=1&utm_x=2", "x-dir", "d", "x-tenant", "t").body())
                .isEqualTo("v1");
        assertThat(bed.get("/a?q=2", "x-dir", "d", "x-tenant", "t").body()).isEqualTo("v2");
        assertThat(bed.get("/a?q=1", "x-dir", "e", "x-tenant", "t").body()).isEqualTo("v3");
        assertThat(bed.get("/a?q=1", "x-dir", "d", "x-tenant", "u").body()).isEqualTo("v4");
    }

    @Test
    void aSuccessfulPostInvalidatesItsUrlAndItsLocation() throws Exception {
        serve("cache: true");
        List.of("/a", "/b", "/c").forEach(bed::get);
        origin = request -> request.method().equals("GET")
                ? fresh("new")
                : Reply.of(request.path().equals("/a") ? 303 : 403).header("location", "/b");
        bed.send("POST", "/a", "cookie", "session=1").join();
        bed.send("POST", "/c").join();

        assertThat(List.of("/a", "/b", "/c")).map(path -> bed.get(path).body()).containsExactly("new", "new", "v3");
    }

    @Test
    void eachHitGetsItsOwnCorsHeaders() throws Exception {
        serve("cache: true, cors: { allow-origins: ['https://a.example', 'https://b.example'] }");
        bed.get("/a", "origin", "https://a.example");

        HttpResponse<String> hit = bed.get("/a", "origin", "https://b.example");
        assertThat(hit.body()).isEqualTo("v1");
        assertThat(hit.headers().allValues("access-control-allow-origin")).containsExactly("https://b.example");
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000, 600_000})
    void aBodyIsCompressedOnceForAllHits(int length) throws Exception {
        serve("cache: true, compress: { encodings: [gzip] }");
        String body = text(length);
        origin = _ -> fresh(body).header("content-type", "text/plain");
        assertThat(bed.get("/a").body()).isEqualTo(body);
        bed.getBytes("/a", "accept-encoding", "gzip");

        HttpResponse<byte[]> hit = bed.getBytes("/a", "accept-encoding", "gzip");
        try (var decoded = new GZIPInputStream(new ByteArrayInputStream(hit.body()))) {
            assertThat(new String(decoded.readAllBytes(), US_ASCII)).isEqualTo(body);
        }
        assertThat(bed.get("/a", "accept-encoding", "gzip", "range", "bytes=2-4")
                        .body())
                .isEqualTo("1 2");
        var row = new FilterRow(
                "localhost", "r", /* inherited= */ false, bed.proxy.stats().route("localhost", "r"));
        assertThat(Relation.<FilterRow>of("compress")
                        .withAll(new CompressionFilterType().columns())
                        .json(row))
                .containsEntry("bytesIn", (long) length);
        assertThat(bed.count("r", CacheCounter.STORED)).isEqualTo(1);
    }
}
