package io.headgate.proxy;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.RunningProxy.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.HeadLimits;
import io.headgate.proxy.files.FileRoot;
import io.headgate.proxy.files.HiddenNames;
import io.headgate.proxy.files.MediaTypes;
import io.headgate.proxy.files.StaticFileFilter;
import io.headgate.proxy.files.StaticSite;
import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http3Fixture;
import io.headgate.proxy.testing.NettyHttp1Endpoint;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.StreamClient;
import io.headgate.proxy.testing.StreamClient.Version;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.Span;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.proxy.upstream.Pool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The proxy's behaviours, each of which must be the same for clients of HTTP/1.1, HTTP/2 and HTTP/3. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
@ParameterizedClass(name = "{0}")
@EnumSource(Version.class)
final class HttpVersionsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";

    private static final int BLOCK_BYTES = 64 << 10;

    /** 32 MiB, which is more than the sockets, the windows and the proxy can buffer. */
    private static final int BLOCKS = 512;

    @AutoClose
    private static final Http2Endpoint HTTP2_ENDPOINT = Http2Endpoint.clearText();

    @AutoClose
    private static final NettyHttp1Endpoint HTTP1_ENDPOINT = new NettyHttp1Endpoint();

    private final Version version;
    private final RunningProxy proxy = new RunningProxy(1);
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final CountDownLatch proceed = new CountDownLatch(1);

    HttpVersionsTest(Version version) {
        this.version = version;
    }

    @AfterEach
    void noRequestStaysOpen() throws Exception {
        try (proxy) {
            proceed.countDown();
            for (AutoCloseable resource : resources) {
                resource.close();
            }
            Http3Fixture.awaitStreams(proxy, 0);
        }
    }

    private StreamClient connect(SnapshotBuilder configuration) throws IOException {
        StreamClient client = version.connect(proxy.serve(configuration).proxy());
        resources.push(client);
        return client;
    }

    private StreamClient connect(Pool.Protocol back) throws IOException {
        return connect(https(back == Pool.Protocol.HTTP2 ? HTTP2_ENDPOINT.address() : HTTP1_ENDPOINT.address())
                .protocol(back));
    }

    private StreamClient connect(ScriptedEndpoint endpoint) throws IOException {
        return connect(https(endpoint.address()));
    }

    private ScriptedEndpoint endpoint(ScriptedEndpoint.Script script) throws IOException {
        var endpoint = new ScriptedEndpoint(script);
        resources.push(endpoint);
        return endpoint;
    }

    private ScriptedEndpoint echoingHeads() throws IOException {
        return endpoint(ScriptedEndpoint.answers(request -> ScriptedEndpoint.ok(request.head())));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Messages.

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void bodiesOfAnySizePassBothWaysWithAndWithoutALength(Pool.Protocol back) throws IOException {
        for (int size : new int[] {0, 1, 4096, 4097, 70_000, 2 << 20}) {
            byte[] body = Http2Endpoint.octets(size);
            for (String length : List.of("content-length: " + size, "x-length: unknown")) {
                // HTTP/1.1 closes a connection whose response has begun before the end of its request.
                ClientStream stream = connect(back).begin("POST", "/echo", length);
                stream.data(/* end= */ true, body);
                assertThat(Arrays.mismatch(stream.body(), body))
                        .as("%d bytes, %s", size, length)
                        .isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void trailersPassBothWaysWithAndWithoutABody(Pool.Protocol back) throws IOException {
        for (String body : List.of("abcde", "")) {
            ClientStream stream = connect(back).begin("POST", "/echo", "te: trailers");
            stream.send(body).headers(/* end= */ true, "x-sum: 42");

            assertThat(stream.text()).isEqualTo(body);
            assertThat(stream.sections()).hasSize(2).last().isEqualTo(List.of("x-sum: 42"));
        }
    }

    @Test
    void aGrpcCallStreamsInTurnsAndEndsWithItsStatus() throws IOException {
        ClientStream call =
                connect(Pool.Protocol.HTTP2).begin("POST", "/echo", "content-type: application/grpc", "te: trailers");

        for (int turn = 1; turn <= 3; turn++) {
            call.send("\0\0\0\0\1" + turn).awaitBytes(6 * turn);
        }
        call.headers(/* end= */ true, "grpc-status: 0");

        assertThat(call.body()).hasSize(18);
        assertThat(call.sections().getLast()).containsExactly("grpc-status: 0");
    }

    @Test
    void responsesWithoutABodyEndWithTheirHead() throws IOException {
        StreamClient client = connect(Pool.Protocol.HTTP1);

        ClientStream head = client.request("HEAD", "/bytes/10");
        assertThat(head.body()).isEmpty();
        assertThat(head.head()).contains(":status: 200", "content-length: 10");
        for (int status : new int[] {204, 304}) {
            ClientStream stream = client.get("/status/" + status);
            assertThat(stream.body()).isEmpty();
            assertThat(stream.status()).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void interimResponsesPass(Pool.Protocol back) throws IOException {
        ClientStream stream = connect(back).get("/interim").awaitComplete();

        assertThat(stream.firstHead()).contains(":status: 103", "link: </a.css>");
        assertThat(stream.status()).isEqualTo(200);
    }

    @Test
    void aClientThatExpectsContinueGetsItBeforeItSendsTheBody() throws IOException {
        ClientStream stream =
                connect(Pool.Protocol.HTTP1).begin("PUT", "/echo", "content-length: 3", "expect: 100-continue");

        assertThat(stream.firstHead()).contains(":status: 100");
        assertThat(stream.finish("abc").text()).isEqualTo("abc");
    }

    @Test
    void theEndpointGetsAnHttp1HeadWithForwardingHeaders() throws IOException {
        String[] cookies = version == Version.HTTP_1_1
                ? new String[] {"cookie: a=1; b=2", "x-forwarded-for: 192.0.2.1"}
                : new String[] {"cookie: a=1", "x-forwarded-for: 192.0.2.1", "cookie: b=2"};

        assertThat(connect(echoingHeads()).get("/a?b=c", cookies).text().lines())
                .startsWith("GET /a?b=c HTTP/1.1")
                .contains(
                        "host: a.example", "cookie: a=1; b=2", "x-forwarded-for: 127.0.0.1", "x-forwarded-proto: https")
                .noneMatch(line -> line.startsWith("transfer-encoding") || line.contains("192.0.2.1"));
    }

    @Test
    void responseHeadersPassExceptThoseOfTheEndpointsConnection() throws IOException {
        List<String> headers = List.of(
                "age: 1",
                "cache-control: private",
                "content-encoding: identity",
                "content-length: 0",
                "content-type: a/b",
                "date: today",
                "etag: \"e\"",
                "last-modified: yesterday",
                "location: /l",
                "server: s",
                "set-cookie: a=1",
                "set-cookie: b=2",
                "strict-transport-security: max-age=1",
                "vary: v",
                "x-" + "n".repeat(200) + ": " + "v".repeat(3000),
                "x-empty: ");
        ClientStream stream = connect(endpoint(ScriptedEndpoint.answers(_ ->
                        "HTTP/1.1 418 Teapot\r\nConnection: x-hop\r\nX-Hop: 1\r\nKeep-Alive: timeout=5\r\nX-Case: A\r\n"
                                + String.join("\r\n", headers) + "\r\n\r\n")))
                .get("/");

        assertThat(stream.head())
                .contains(":status: 418", "x-case: A")
                .containsAll(headers)
                .noneMatch(line -> line.contains("x-hop") || line.startsWith("keep-alive"));
    }

    @Test
    void headerEditsApplyBothWays() throws IOException {
        ClientStream stream = connect(https(echoingHeads().address())
                        .edits(
                                new HeaderEdits(Map.of("x-set", "new"), List.of(), List.of("x-secret")),
                                HeaderEdits.NONE.add("X-Added", "yes")))
                .get("/", "x-set: old", "x-secret: 1");

        assertThat(stream.text()).contains("x-set: new").doesNotContain("x-set: old", "x-secret");
        assertThat(stream.head()).contains("x-added: yes");
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Early ends.

    @Test
    void aResponseWhoseEndpointDiesIsNeverComplete() throws IOException {
        for (String start : List.of(
                CHUNKED + "4\r\nhalf\r\n",
                "HTTP/1.1 200 OK\r\ncontent-length: 8\r\n\r\nhalf",
                "HTTP/1.1 200 OK\r\n\r\nhalf")) {
            var seen = new CountDownLatch(1);
            ClientStream stream = connect(endpoint((self, wire) -> {
                        self.receive(wire);
                        wire.send(start);
                        seen.await();
                        wire.reset();
                    }))
                    .get("/");
            stream.awaitBytes(4);
            seen.countDown();

            assertThat(stream.awaitError()).as(start).isEqualTo(internalError());
        }
    }

    private long internalError() {
        return switch (version) {
            case HTTP_1_1 -> ClientStream.CONNECTION_LOST;
            case HTTP_2 -> 0x2;
            case HTTP_3 -> 0x102;
        };
    }

    @Test
    void aResponseBeforeTheEndOfAnUploadArrives() throws IOException {
        ClientStream stream = connect(Pool.Protocol.HTTP2).begin("POST", "/early", "content-length: " + (2 << 20));
        stream.data(/* end= */ false, new byte[1 << 20]);

        assertThat(stream.awaitComplete().status()).isEqualTo(413);
    }

    @Test
    void cancellingBeforeTheResponseReachesTheEndpoint() throws Exception {
        ScriptedEndpoint endpoint = sendingThenAwaitingTheEnd("");
        ClientStream stream = connect(endpoint).get("/");
        endpoint.awaitRequest();

        stream.cancel();

        assertThat(endpoint.awaitRequest().body()).isEqualTo("ended");
    }

    @Test
    void cancellingDuringTheResponseReachesTheEndpoint() throws Exception {
        ScriptedEndpoint endpoint = sendingThenAwaitingTheEnd(CHUNKED + "4\r\nhalf\r\n");
        ClientStream stream = connect(endpoint).get("/");
        endpoint.awaitRequest();

        stream.awaitBytes(4).cancel();

        assertThat(endpoint.awaitRequest().body()).isEqualTo("ended");
    }

    private ScriptedEndpoint sendingThenAwaitingTheEnd(String response) throws IOException {
        return endpoint((self, wire) -> {
            self.receive(wire);
            self.arrived(wire.send(response).ended() ? "ended" : "more");
        });
    }

    @Test
    void aCancelledUploadIsNeverCompleteAtTheEndpoint() throws Exception {
        ScriptedEndpoint endpoint = endpoint((self, wire) -> {
            String head = self.receiveHead(wire);
            try {
                self.arrived(wire.readBody(head));
            } catch (IOException _) {
                self.arrived("incomplete");
            }
        });
        ClientStream stream = connect(endpoint).begin("POST", "/").send("half");
        endpoint.awaitRequest();

        stream.cancel();

        assertThat(endpoint.awaitRequest().body()).isEqualTo("incomplete");
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Back-pressure.

    @Test
    @Tag("exhaustive")
    void aClientThatDoesNotReadHoldsItsEndpointBack() throws IOException {
        var sent = new AtomicInteger();
        ClientStream stream = connect(endpoint((self, wire) -> {
                    self.receive(wire);
                    wire.send("HTTP/1.1 200 OK\r\ncontent-length: " + BLOCKS * BLOCK_BYTES + "\r\n\r\n");
                    for (byte[] block = new byte[BLOCK_BYTES]; sent.get() < BLOCKS; sent.incrementAndGet()) {
                        wire.send(block, 0, block.length);
                    }
                }))
                .open()
                .reading(false)
                .headers(/* end= */ true, StreamClient.head("GET", "/"));

        assertThat(stalled(sent::get)).isLessThan(BLOCKS);
        assertThat(stream.reading(true).body().length).isEqualTo(BLOCKS * BLOCK_BYTES);
    }

    @Test
    @Tag("exhaustive")
    void anEndpointThatDoesNotReadHoldsItsClientBack() throws IOException {
        ClientStream stream = connect(endpoint((self, wire) -> {
                    String head = self.receiveHead(wire);
                    proceed.await();
                    wire.send(ScriptedEndpoint.ok("" + wire.readBody(head).length()));
                }))
                .begin("POST", "/", "content-length: " + BLOCKS * BLOCK_BYTES);
        var sent = new AtomicInteger();
        Thread.ofVirtual().start(() -> {
            for (byte[] block = new byte[BLOCK_BYTES]; sent.get() < BLOCKS; sent.incrementAndGet()) {
                stream.data(sent.get() == BLOCKS - 1, block).awaitUninterruptibly();
            }
        });

        assertThat(stalled(sent::get)).isLessThan(BLOCKS);
        proceed.countDown();
        assertThat(stream.text()).isEqualTo("" + BLOCKS * BLOCK_BYTES);
    }

    /** Returns a counter's value once it has stopped growing. A slow machine can only make the result smaller. */
    private static int stalled(IntSupplier counter) {
        int[] last = {0};
        int[] polls = {0};
        await("the sender to stall", () -> {
            int now = counter.getAsInt();
            polls[0] = now == last[0] ? polls[0] + 1 : 0;
            last[0] = now;
            return now > 0 && polls[0] > 300;
        });
        return last[0];
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Retries, timeouts and local responses.

    @Test
    void aFailedAttemptIsRetried() throws IOException {
        var attempts = new AtomicInteger();
        ScriptedEndpoint.Script script = ScriptedEndpoint.answers(_ -> attempts.incrementAndGet() == 1
                ? "HTTP/1.1 503 Unavailable\r\ncontent-length: 0\r\n\r\n"
                : ScriptedEndpoint.ok("second"));
        StreamClient client =
                connect(https(endpoint(script).address(), endpoint(script).address())
                        .retries(new Route.RetryPolicy(1, Route.RetryPolicy.idempotent(), true, true, Set.of(503))));

        assertThat(client.get("/").text()).isEqualTo("second");
    }

    @Test
    void aSilentEndpointCausesA504() throws IOException {
        StreamClient client =
                connect(https(sendingThenAwaitingTheEnd("").address()).timeout(SHORT));

        assertThat(client.get("/").awaitComplete().status()).isEqualTo(504);
    }

    @Test
    void aClientThatStopsReadingIsLoggedAsStalled() throws Exception {
        ScriptedEndpoint endless = endpoint((self, wire) -> {
            self.receive(wire);
            wire.send("HTTP/1.1 200 OK\r\n\r\n");
            for (byte[] block = new byte[BLOCK_BYTES]; proceed.getCount() > 0; ) {
                wire.send(block, 0, block.length);
            }
        });
        StreamClient client = connect(https(endless.address()).listenerTimeouts(LONG, LONG, SHORT.dividedBy(4)));
        var line = new CompletableFuture<String>();
        proxy.proxy().logTo(lines -> line.complete(new String(lines, ISO_8859_1)));

        client.open().reading(false).headers(/* end= */ true, StreamClient.head("GET", "/"));

        assertThat(line.get(20, TimeUnit.SECONDS)).contains("client-stalled");
    }

    @Test
    void aBodyThatStopsCausesA408() throws IOException {
        StreamClient client = connect(https(echoingHeads().address()).listenerTimeouts(LONG, LONG, SHORT));

        assertThat(client.begin("POST", "/").send("half").awaitComplete().status())
                .isEqualTo(408);
        assertThat(proxy.listenerStats().bodyTimeouts()).isEqualTo(1);
    }

    @Test
    void aLocalResponseHasABodyExceptForHead() throws IOException {
        byte[] body = Http2Endpoint.octets(300_000);
        StreamClient client = connect(https().action(new RouteAction.Respond(200, "a/b", body)));

        assertThat(client.get("/").body()).isEqualTo(body);
        ClientStream head = client.request("HEAD", "/");
        assertThat(head.body()).isEmpty();
        assertThat(head.head()).contains("content-type: a/b", "content-length: 300000");
    }

    @Test
    void aHeadAboveTheLimitGetsTheListenersErrorPage() throws IOException {
        ClientStream stream = connect(
                        https().headLimits(new HeadLimits(1024, 2048, 100)).listenerErrorPage(431, "too large"))
                .get("/", "x: " + "y".repeat(2100));

        assertThat(stream.text()).isEqualTo("too large");
        assertThat(stream.status()).isEqualTo(431);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Filters, logs and traces.

    @Test
    void staticFilesAreServedWholeAndInRanges(@TempDir Path directory) throws IOException {
        byte[] file = Http2Endpoint.octets(1 << 20);
        Files.write(directory.resolve("file"), file);
        var site = new StaticSite(
                new FileRoot(directory, List.of()),
                List.of(StaticSite.Candidate.REQUEST_PATH),
                /* index= */ List.of(),
                /* listing= */ null,
                /* redirectsToIndex= */ false,
                /* canonicalRedirects= */ false,
                /* precompressed= */ List.of(),
                /* isAlwaysPrecompressed= */ false,
                new MediaTypes(Map.of(), MediaTypes.DEFAULT_TYPE, /* charset= */ null),
                HiddenNames.DOT_FILES);
        StreamClient client = connect(https().filters(new StaticFileFilter(
                site, /* found= */ null, /* followsFixedLinks= */ false, /* fallback= */ null, /* noIndex= */ null)));

        assertThat(Arrays.mismatch(client.get("/file").body(), file)).isEqualTo(-1);
        assertThat(client.get("/file", "range: bytes=5-9").body()).isEqualTo(Arrays.copyOfRange(file, 5, 10));
        assertThat(client.request("HEAD", "/file").body()).isEmpty();
    }

    private static HttpFilter applying(Consumer<FilterContext> setting) {
        return request -> {
            setting.accept(request);
            return FilterResult.CONTINUE;
        };
    }

    @Test
    void aMirroredUploadReachesBothTargets() throws Exception {
        ScriptedEndpoint endpoint = echoingHeads();
        String body = "x".repeat(200_000);

        connect(https(endpoint.address()).filters(applying(request -> request.mirror(SnapshotBuilder.POOL))))
                .begin("POST", "/")
                .finish(body)
                .awaitComplete();

        assertThat(endpoint.awaitRequest().body()).isEqualTo(body);
        assertThat(endpoint.awaitRequest().body()).isEqualTo(body);
    }

    @Test
    void aBufferedUploadGetsALength() throws IOException {
        ClientStream stream = connect(https(echoingHeads().address())
                        .filters(applying(request -> request.buffer(/* request= */ true, /* response= */ true))))
                .begin("POST", "/")
                .finish("x".repeat(300_000));

        assertThat(stream.text().lines()).contains("content-length: 300000");
    }

    @Test
    void anUploadOfUnknownLengthAboveTheLimitGetsA413() throws IOException {
        StreamClient client =
                connect(https(echoingHeads().address()).filters(applying(request -> request.limitBody(3))));

        assertThat(client.begin("POST", "/").finish("abc").awaitComplete().status())
                .isEqualTo(200);
        assertThat(client.begin("POST", "/").send("abcd").status()).isEqualTo(413);
    }

    @Test
    void aSuspendedUploadContinuesWhole() throws Exception {
        var resumer = new CompletableFuture<Resumer>();
        StreamClient client = connect(https(HTTP1_ENDPOINT.address()).filters(request -> {
            resumer.complete(request.resumer());
            return new FilterResult.Suspend(
                    new RequestQueue("test", 1, 1 << 20),
                    request.nowNanos() + LONG.toNanos(),
                    LocalResponse.error(503, "test"),
                    /* listener= */ null);
        }));
        byte[] body = Http2Endpoint.octets(500_000);
        ClientStream stream = client.begin("POST", "/echo");
        ClientStream.awaitWritten(stream.data(/* end= */ false, Arrays.copyOf(body, 70_000)));
        stream.data(/* end= */ true, Arrays.copyOfRange(body, 70_000, body.length));

        resumer.get(20, TimeUnit.SECONDS).resume(_ -> FilterResult.CONTINUE);

        assertThat(Arrays.mismatch(stream.body(), body)).isEqualTo(-1);
    }

    @Test
    void aDroppedRequestGetsNoResponse() throws IOException {
        ClientStream stream = connect(https().filters(_ -> new FilterResult.Drop(/* listener= */ null)))
                .get("/");

        assertThat(stream.awaitError()).isEqualTo(internalError());
        assertThat(stream.sections()).isEmpty();
    }

    @Test
    void filtersSeeTheRoundTrip() throws IOException {
        var micros = new AtomicInteger();

        connect(https(echoingHeads().address()).filters(applying(request -> micros.set(request.roundTripMicros()))))
                .get("/")
                .awaitComplete();

        assertThat(micros).hasPositiveValue();
    }

    @Test
    void aFilterCompressesTheBody() throws IOException {
        var compression = new ExchangeListener() {
            @Override
            public void onResponse(ResponseContext response) {
                response.transformBody(new Deflating());
            }
        };
        ClientStream stream = connect(
                        https(HTTP1_ENDPOINT.address()).filters(_ -> new FilterResult.Continue(compression)))
                .get("/bytes/500000");

        try (var body = new InflaterInputStream(new ByteArrayInputStream(stream.body()))) {
            assertThat(Arrays.mismatch(body.readAllBytes(), Http2Endpoint.octets(500_000)))
                    .isEqualTo(-1);
        }
        assertThat(stream.head()).doesNotContain("content-length: 500000");
    }

    private static final class Deflating implements BodyTransformer {
        private final ByteArrayOutputStream output = new ByteArrayOutputStream();
        private final DeflaterOutputStream deflater = new DeflaterOutputStream(output, /* syncFlush= */ true);

        @Override
        public ByteBuf transform(ByteBuf data, Mode mode, ByteBufAllocator allocator) {
            try {
                data.readBytes(deflater, data.readableBytes());
                if (mode == Mode.FINISH) {
                    deflater.close();
                } else {
                    deflater.flush();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            ByteBuf result = Unpooled.wrappedBuffer(output.toByteArray());
            output.reset();
            return result;
        }

        @Override
        public String name() {
            return "deflate";
        }

        @Override
        public void close() {}
    }

    @Test
    void filtersLogsAndTracesSeeTheProtocol() throws Exception {
        var filtered = new CompletableFuture<String>();
        var line = new CompletableFuture<String>();
        var trace = new CompletableFuture<RequestTrace>();
        StreamClient client = connect(https(HTTP1_ENDPOINT.address()).filters(request -> {
            filtered.complete(request.protocol());
            return FilterResult.CONTINUE;
        }));
        proxy.proxy().logTo(lines -> line.complete(new String(lines, ISO_8859_1)));
        var sink = new TraceSink() {
            @Override
            public void accept(RequestTrace request) {
                trace.complete(request);
            }

            @Override
            public void accept(Span span) {}
        };
        proxy.proxy().traceBy(new TracePlan(sink, 1, /* isOptIn= */ false, /* restarts= */ false, CidrSet.NONE));

        client.begin("POST", "/echo", "content-length: 3").finish("abc").awaitComplete();
        proxy.proxy().logBy(null);

        assertThat(filtered).isCompletedWithValue(version.protocol());
        assertThat(trace.get(20, TimeUnit.SECONDS).protocol()).isEqualTo(version.protocol());
        assertThat(line.get(20, TimeUnit.SECONDS))
                .contains(
                        "\"client\":\"127.0.0.1\"",
                        "\"scheme\":\"https\"",
                        "\"protocol\":\"" + version.protocol() + "\"",
                        "\"status\":200",
                        "\"request_bytes\":3",
                        "\"response_bytes\":3");
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Reloads and drains.

    private ScriptedEndpoint finishingOnSignal() throws IOException {
        return endpoint((self, wire) -> {
            self.receive(wire);
            wire.send(CHUNKED + "1\r\na\r\n");
            proceed.await();
            wire.send("1\r\nb\r\n0\r\n\r\n");
        });
    }

    @Test
    void aReloadKeepsTheConnectionAndItsRequest() throws IOException {
        StreamClient client = connect(finishingOnSignal());
        ClientStream stream = client.get("/").awaitBytes(1);

        proxy.serve(https().action(new RouteAction.Respond(200, "text/plain", "new".getBytes(ISO_8859_1))));
        proceed.countDown();

        assertThat(stream.text()).isEqualTo("ab");
        assertThat(client.get("/").text()).isEqualTo("new");
        assertThat(proxy.listenerStats().accepted()).isEqualTo(1);
    }

    @Test
    void aDrainCompletesTheRequestInFlightAndThenCloses() throws Exception {
        StreamClient client = connect(finishingOnSignal());
        ClientStream stream = client.get("/").awaitBytes(1);

        proxy.proxy().beginDrain();
        assertThat(proxy.proxy().awaitDrained(Duration.ZERO)).isFalse();
        proceed.countDown();

        assertThat(stream.text()).isEqualTo("ab");
        await("the proxy to close the connection", () -> !client.isOpen());
        assertThat(proxy.proxy().awaitDrained(Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void aDrainThatTimesOutNeverCompletesTheResponse() throws Exception {
        ClientStream stream = connect(finishingOnSignal()).get("/").awaitBytes(1);

        assertThat(proxy.proxy().drain(Duration.ZERO)).isFalse();

        stream.awaitError();
    }
}
