package io.headgate.proxy.exchange;

import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.ScriptedEndpoint.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.spool.BufferCounter;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp1Connection.Message;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class BufferingTest {
    private static final int MIB = 1 << 20;
    /** More than the sockets' buffers take. */
    private static final String LARGE = random(12 * MIB);

    private static final String UPLOAD = LARGE.substring(0, 700_000);
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String CHUNKED = "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
    private static final HttpFilter BUFFER = request -> {
        request.buffer(/* request= */ true, /* response= */ true);
        return FilterResult.CONTINUE;
    };

    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);
    private final RunningProxy proxy = new RunningProxy(shared);
    private final List<ScriptedEndpoint> endpoints = new ArrayList<>();
    private final Path directory;
    private SpoolStorage storage;

    BufferingTest(@TempDir Path directory) {
        this.directory = directory;
        storage = storage(".", 32);
    }

    @AfterEach
    void everythingIsReleased() {
        try {
            await(
                    "the budgets",
                    () -> storage.memory().reservedBytes(MemoryUse.SPOOLS)
                                    + storage.disk().used()
                            == 0);
            await("the gauges", () -> count(BufferCounter.MEMORY_BYTES) + count(BufferCounter.FILE_BYTES) == 0);
        } finally {
            proxy.close();
            endpoints.forEach(ScriptedEndpoint::close);
        }
    }

    private static String random(int length) {
        byte[] bytes = new byte[length];
        new Random(0).nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private SpoolStorage storage(String in, long diskMib) {
        return new SpoolStorage(
                directory.resolve(in), 16 * MIB, diskMib * MIB, shared.memory(), ForkJoinPool.commonPool());
    }

    private ScriptedEndpoint serve(ScriptedEndpoint.Script script) throws IOException {
        return serve(script, UnaryOperator.identity());
    }

    private ScriptedEndpoint serve(ScriptedEndpoint.Script script, UnaryOperator<SnapshotBuilder> settings)
            throws IOException {
        shared.get(SpoolStorage.class, SpoolStorage.OF_REQUESTS, () -> storage);
        shared.get(SpoolStorage.class, SpoolStorage.OF_OPTIONAL, () -> storage);
        var endpoint = new ScriptedEndpoint(script);
        endpoints.add(endpoint);
        proxy.serve(settings.apply(SnapshotBuilder.to(endpoint).filters(BUFFER)));
        return endpoint;
    }

    private static ScriptedEndpoint.Script responding(String response) {
        return ScriptedEndpoint.answers(_ -> response);
    }

    private long count(BufferCounter counter) {
        return proxy.proxy().stats().routes().values().stream()
                .flatMap(routes -> routes.values().stream())
                .mapToLong(route -> route.count(counter))
                .sum();
    }

    private static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    private static String put(long length) {
        return "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n";
    }

    private RawHttp1Connection slowClient() throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
        return new RawHttp1Connection(socket);
    }

    private void awaitFree(ScriptedEndpoint endpoint) throws InterruptedException {
        endpoint.awaitRequest();
        await("the end of the attempt", () -> proxy.endpointStats(endpoint).inFlight == 0);
    }

    // Requests.

    @ParameterizedTest
    @ValueSource(ints = {1, 700_000})
    void anEndpointIsChosenOnlyForACompleteBodyAndGetsItsLength(int length) throws Exception {
        ScriptedEndpoint endpoint = serve(responding(ok("done")));
        String body = LARGE.substring(0, length);
        try (var client = proxy.connect()) {
            client.send(CHUNKED.replace("Host:", "Expect: 100-continue\r\nTrailer: Sum\r\nHost:"));
            assertThat(client.readHead()).startsWith("HTTP/1.1 100");
            client.send(chunk(body));
            await("the body", () -> count(length == 1 ? BufferCounter.MEMORY_BYTES : BufferCounter.FILE_BYTES) > 0);
            assertThat(proxy.endpointStats(endpoint).inFlight).isZero();
            assertThat(endpoint.accepted()).isZero();
            client.send("0\r\nSum: 1\r\n\r\n" + GET);
            assertThat(List.of(client.read().body(), client.read().body())).containsOnly("done");
        }
        Message request = endpoint.awaitRequest();
        assertThat(request.field("content-length")).contains(Integer.toString(length));
        assertThat(request.head()).doesNotContainIgnoringCase("chunked", "expect", "trailer");
        assertThat(request.body().equals(body)).isTrue();
        assertThat(count(BufferCounter.REQUESTS)).isOne();
        assertThat(count(BufferCounter.RESPONSES)).isZero();
    }

    @Test
    void anHttp2BodyGetsItsLength() throws Exception {
        ScriptedEndpoint endpoint = serve(responding(ok("done")));
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.headers(1, /* end= */ false, RawHttp2Connection.request("POST", "/"));
            client.data(1, /* end= */ false, (byte) 'a');
            client.data(1, /* end= */ true, (byte) 'b');
            assertThat(client.over(1).text()).isEqualTo("done");
        }
        assertThat(endpoint.awaitRequest().field("content-length")).contains("2");
    }

    @ParameterizedTest
    @CsvSource({"PUT, 200, 3", "POST, 502, 1"})
    void aBodyIsSentAgainIfItsMethodMayBeRetried(String method, int status, int attempts) throws Exception {
        var seen = new AtomicInteger();
        ScriptedEndpoint endpoint = serve(
                (self, wire) -> {
                    while (self.receive(wire).body().equals(UPLOAD) && seen.incrementAndGet() > 1) {
                        wire.send(seen.get() == 2 ? ok("").replace("200", "503") : ok(""));
                    }
                },
                route -> route.retries(
                        new Route.RetryPolicy(2, Route.RetryPolicy.idempotent(), true, true, Set.of(503))));
        assertThat(proxy.exchange(put(UPLOAD.length()).replace("PUT", method) + UPLOAD)
                        .status())
                .isEqualTo(status);
        assertThat(endpoint.requests()).hasSize(attempts);
    }

    @ParameterizedTest
    @CsvSource({"., 0, spool-full", "missing, 32, spool-failed"})
    void withoutSpaceOnlyASmallRequestIsServed(String in, int diskMib, String reason) throws Exception {
        storage = storage(in, diskMib);
        ScriptedEndpoint endpoint = serve(responding(ok("done")));
        Message refusal = proxy.exchange(put(UPLOAD.length()) + UPLOAD);
        assertThat(refusal.body()).startsWith("503").contains(reason);
        assertThat(endpoint.accepted()).isZero();
        assertThat(count(BufferCounter.REFUSED)).isOne();
        assertThat(proxy.exchange(put(2) + "ab").body()).isEqualTo("done");
    }

    @Test
    void aBodyBeyondTheLimitStreamsIfItHasALengthAndIsRejectedOtherwise() throws Exception {
        storage = new SpoolStorage(directory, MIB, MIB, shared.memory(), ForkJoinPool.commonPool());
        serve(responding(ok("done")));
        String body = LARGE.substring(0, MIB + 1);
        assertThat(proxy.exchange(put(body.length()) + body).body()).isEqualTo("done");
        assertThat(count(BufferCounter.REQUESTS)).isZero();
        assertThat(proxy.exchange(CHUNKED + chunk(body)).status()).isEqualTo(413);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 700_000})
    void aBodyMayBeginWhileAFilterHasSuspendedTheRequest(int length) throws Exception {
        var resumer = new CompletableFuture<Resumer>();
        HttpFilter suspending = request -> {
            resumer.complete(request.resumer());
            return new FilterResult.Suspend(
                    new RequestQueue("test", 1, MIB),
                    request.nowNanos() + Duration.ofHours(1).toNanos(),
                    LocalResponse.error(503, "overloaded"),
                    /* listener= */ null);
        };
        ScriptedEndpoint endpoint = serve(responding(ok("done")), route -> route.filters(BUFFER, suspending));
        String body = LARGE.substring(0, length);
        try (var client = proxy.connect()) {
            String request = CHUNKED + chunk(body) + "0\r\n\r\n";
            int early = Math.min(request.length(), 80_000);
            client.send(request.substring(0, early));
            resumer.get().resume(_ -> FilterResult.CONTINUE);
            assertThat(client.send(request.substring(early)).read().body()).isEqualTo("done");
        }
        assertThat(endpoint.awaitRequest().body().equals(body)).isTrue();
    }

    @Test
    void anEndpointThatDoesNotReadTheBodyTimesOut() throws Exception {
        var end = new CountDownLatch(1);
        serve((_, _) -> end.await(), route -> route.perTryTimeout(Duration.ofMillis(100)));
        try {
            assertThat(proxy.exchange(put(LARGE.length()).replace("PUT", "POST") + LARGE)
                            .status())
                    .isEqualTo(504);
        } finally {
            end.countDown();
        }
    }

    @Test
    void anAbortedUploadFreesItsFile() throws Exception {
        ScriptedEndpoint endpoint = serve(responding(ok("done")));
        try (var client = proxy.connect()) {
            client.send(put(MIB) + UPLOAD);
            await("a file", () -> storage.disk().used() > 0);
        }
        assertThat(endpoint.accepted()).isZero();
    }

    @Test
    void aStalledBodyGetsTheListenersErrorPage() throws Exception {
        serve(
                responding(ok("done")),
                route -> route.listenerTimeouts(Duration.ofHours(1), Duration.ofHours(1), Duration.ofMillis(50))
                        .listenerErrorPage(408, "too slow"));
        try (var client = proxy.connect()) {
            var response = client.send(put(MIB) + "part").read();

            assertThat(response.status()).isEqualTo(408);
            assertThat(response.body()).isEqualTo("too slow");
        }
    }

    @Test
    void aTrickleDoesNotKeepAFile() throws Exception {
        Duration timeout = Duration.ofMillis(300);
        serve(
                responding(ok("done")),
                route -> route.listenerTimeouts(Duration.ofHours(1), Duration.ofHours(1), timeout));
        try (var client = proxy.connect()) {
            client.send(put(MIB) + UPLOAD);
            // At most one byte in each millisecond is less than the kibibyte that a file requires.
            await("the timeout", () -> proxy.listenerStats().bodyTimeouts > 0 || !trickles(client));
            assertThat(client.read().body()).contains("408", "body-timeout");
        }
    }

    private static boolean trickles(RawHttp1Connection client) {
        try {
            client.send("x");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void anUpgradeOpensATunnelAfterItsBody() throws Exception {
        serve((self, wire) -> {
            String body = self.receive(wire).body();
            wire.send("HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: tcp\r\n\r\n");
            wire.send(body + wire.read(4));
        });
        try (var client = proxy.connect()) {
            client.send(put(2).replace("Host:", "Connection: upgrade\r\nUpgrade: tcp\r\nHost:") + "ab");
            assertThat(client.readHead()).startsWith("HTTP/1.1 101");
            assertThat(client.send("ping").read(6)).isEqualTo("abping");
        }
    }

    // Responses.

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEndpointIsFreeBeforeASlowClientHasRead(boolean isChunked) throws Exception {
        String chunked = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n" + chunk(LARGE) + "0\r\nsum: 1\r\n\r\n";
        ScriptedEndpoint endpoint = serve(responding(isChunked ? chunked : ok(LARGE)));
        try (var client = slowClient()) {
            client.send(GET);
            awaitFree(endpoint);
            assertThat(storage.disk().used()).isPositive();
            String head = client.readHead();
            String expected = isChunked ? chunked.substring(chunked.indexOf("\r\n\r\n") + 4) : LARGE;
            assertThat(client.read(expected.length()).equals(expected)).as(head).isTrue();
            assertThat(client.send(GET).readHead()).startsWith("HTTP/1.1 200");
        }
        assertThat(endpoint.accepted()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"., 0", "., 1", "missing, 32"})
    void withoutSpaceAResponseStreamsOn(String in, int diskMib) throws Exception {
        storage = storage(in, diskMib);
        serve(responding(ok(LARGE)));
        try (var client = slowClient()) {
            client.send(GET);
            await("a paused endpoint", () -> count(BufferCounter.THROTTLED) == 1);
            assertThat(client.read().body().equals(LARGE)).isTrue();
        }
    }

    @Test
    void aUwsgiWorkerIsFreeBeforeASlowClientHasRead() throws Exception {
        ScriptedEndpoint endpoint = serve(
                (self, wire) -> {
                    String header = wire.read(4);
                    self.arrived(wire.read(header.charAt(1) | header.charAt(2) << 8));
                    wire.send("HTTP/1.1 200 OK\r\n\r\n" + LARGE);
                },
                route -> route.protocol(Pool.Protocol.UWSGI));
        try (var client = slowClient()) {
            client.send(GET);
            awaitFree(endpoint);
            assertThat(client.read().body().equals(LARGE)).isTrue();
        }
    }

    @Test
    void aResponseThatBreaksOffHasNoLastChunk() throws Exception {
        ScriptedEndpoint endpoint = serve((self, wire) -> {
            self.receive(wire);
            wire.send("HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n" + chunk(LARGE));
        });
        try (var client = slowClient()) {
            client.send(GET);
            awaitFree(endpoint);
            String received = client.readRest();
            assertThat(received.length()).isGreaterThan(LARGE.length() - MIB);
            assertThat(received.endsWith("0\r\n\r\n")).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "X-Accel-Buffering: no, 0",
        "Content-Type: text/event-stream; charset=utf-8, 0",
        "Content-Type: application/grpc+proto, 0",
        "X-Accel-Buffering: yes, 1"
    })
    void anEndpointCanAskForStreaming(String header, int buffered) throws Exception {
        serve(responding(ok(UPLOAD).replaceFirst("\r\n", "\r\n" + header + "\r\n")));
        // The stream's window holds back the response without any help from the sockets' buffers.
        try (var client = RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            client.get(1, "/");
            client.until(() -> client.stream(1).body.size() == 65_535);
            await("the endpoint's bytes", () -> count(BufferCounter.SPILLED) == buffered);
            for (int granted = 0; granted < UPLOAD.length(); granted += 50_000) {
                client.window(0, 50_000);
                client.window(1, 50_000);
                client.roundTrip();
            }
            assertThat(client.over(1).body.toString(ISO_8859_1).equals(UPLOAD)).isTrue();
            assertThat(client.stream(1).blocks.toString()).doesNotContain("x-accel-buffering");
        }
        assertThat(count(BufferCounter.RESPONSES)).isEqualTo(buffered);
    }
}
