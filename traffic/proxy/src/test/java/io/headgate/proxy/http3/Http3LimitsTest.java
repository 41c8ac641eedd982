package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.ClientStream.awaitWritten;
import static io.headgate.proxy.testing.Http3Fixture.awaitStreams;
import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RawHttp3Connection.DATA;
import static io.headgate.proxy.testing.RawHttp3Connection.HEADERS;
import static io.headgate.proxy.testing.RawHttp3Connection.frame;
import static io.headgate.proxy.testing.RawHttp3Connection.headersFrame;
import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.StreamClient.head;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_EXCESSIVE_LOAD;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_FRAME_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_FRAME_UNEXPECTED;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_MESSAGE_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_NO_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_CANCELLED;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_INCOMPLETE;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_REJECTED;
import static io.netty.handler.codec.http3.Http3ErrorCode.QPACK_DECOMPRESSION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.http.HeadLimits;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.StreamClient;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.UdpForwarder;
import io.netty.buffer.AbstractByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.util.ResourceLeakDetector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP/3 counterpart of each limit and timeout that an HTTP/2 connection has. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class Http3LimitsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    /** A timeout that also covers the handshake, which a busy machine must complete within it. */
    private static final Duration HEAD_TIMEOUT = Duration.ofSeconds(2);

    private static final int SETTINGS = 4;
    private static final int MAX_PUSH_ID = 0xd;
    private static final int RESERVED = 0x21;
    private static final int UNKNOWN = 0x42;
    private static final int FLOOD_ROUNDS = 20_000;

    private final Http2Endpoint endpoint = Http2Endpoint.clearText();
    private final RunningProxy proxy = new RunningProxy(1);
    private final SnapshotBuilder configuration = https(endpoint.address()).protocol(Pool.Protocol.HTTP2);
    private final List<RawHttp3Connection> clients = new ArrayList<>();

    Http3LimitsTest() throws IOException {}

    @AfterEach
    void stop() {
        clients.forEach(RawHttp3Connection::close);
        proxy.close();
        endpoint.close();
    }

    private RawHttp3Connection connect() throws IOException {
        return connect(new RawHttp3Connection.Options());
    }

    private RawHttp3Connection connect(RawHttp3Connection.Options options) throws IOException {
        clients.add(options.connect(quicAddress(proxy.serve(configuration))));
        return clients.getLast();
    }

    private static void respond(Channel held) {
        held.writeAndFlush(
                new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().status("204"), /* endStream= */ true));
    }

    private static void assertServes(StreamClient client) {
        assertThat(client.get("/status/204").awaitComplete().status()).isEqualTo(204);
    }

    private void assertFailsWith(RawHttp3Connection client, Http3ErrorCode code) {
        assertThat(client.awaitClose()).isEqualTo(code.code());
        assertThat(proxy.listenerStats().http3Failures).isEqualTo(1);
    }

    private long forwarded() {
        return proxy.proxy()
                .stats()
                .endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(endpoint.address()))
                .requests();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Streams and connections.

    @Test
    void aClientGetsCreditForAnotherStreamOnlyWhenOneHasEnded() throws Exception {
        configuration.http3(2);
        RawHttp3Connection client = connect();
        client.get("/hold");
        client.get("/hold");
        Channel held = endpoint.held();
        endpoint.held();
        assertThat(client.streamsLeft()).isZero();

        respond(held);

        for (int i = 0; i < 10; i++) {
            assertServes(client);
        }
    }

    @Test
    void aReloadChangesTheStreamLimitOfNewConnectionsOnly() throws IOException {
        configuration.http3(3);
        RawHttp3Connection earlier = connect();

        configuration.http3(1);

        // quiche's client would keep the limit of a session that it resumes.
        RawHttp3Connection later = connect(new RawHttp3Connection.Options()
                .tls(RawHttp3Connection.tlsBuilder().build()));
        await("credit for a stream", () -> later.streamsLeft() > 0);
        assertThat(later.streamsLeft()).isEqualTo(1);
        List<ClientStream> streams =
                Stream.generate(() -> earlier.begin("POST", "/echo")).limit(3).toList();
        assertThat(streams).allMatch(stream -> stream.status() == 200);
    }

    @Test
    void theSettingsOfferNoDynamicTableAndNoExtendedConnect() throws IOException {
        Http3Settings settings = connect().settings();

        assertThat(settings.qpackMaxTableCapacity()).isZero();
        assertThat(settings.connectProtocolEnabled()).isNotEqualTo(true);
    }

    @Test
    void cancelledRequestsCountUntilTwiceTheStreamLimit() throws Exception {
        configuration.http3(2);
        RawHttp3Connection client = connect();
        for (int i = 0; i < 4; i++) {
            ClientStream stream = client.get("/hold");
            endpoint.held();
            stream.cancel();
            endpoint.reset();
        }

        assertThat(client.get("/hold").awaitError()).isEqualTo(H3_REQUEST_REJECTED.code());
        assertThat(forwarded()).isEqualTo(4);
    }

    @Test
    void aRequestThatIsCancelledBeforeItIsReadStartsNoWork() throws IOException {
        RawHttp3Connection client = connect();
        RawHttp3Connection.Stream stream = client.open();
        // quiche cannot stop a stream on which nothing has been sent.
        byte[] head = headersFrame(head("GET", "/hold"));
        stream.write(/* end= */ false, Arrays.copyOf(head, 1));
        stream.stop();
        stream.write(/* end= */ true, Arrays.copyOfRange(head, 1, head.length));

        assertServes(client);
        assertThat(forwarded()).isEqualTo(1);
    }

    @Test
    void aClientThatLeavesCancelsAllItsRequests() throws Exception {
        RawHttp3Connection client = connect();
        client.get("/hold");
        client.begin("POST", "/hold");
        endpoint.held();
        endpoint.held();

        client.close();

        endpoint.reset();
        endpoint.reset();
    }

    @Test
    void theConnectionLimitIsSharedWithTcp() throws IOException {
        configuration.maxConnections(2);
        RawHttp3Connection first = connect();
        try (StreamClient tcp = StreamClient.Version.HTTP_2.connect(proxy.proxy())) {
            assertServes(tcp);

            assertThatIOException().isThrownBy(this::connect);
            assertThat(proxy.listenerStats().refused()).isPositive();

            first.close();
            await("the connection to close", () -> proxy.listenerStats().open() == 1);
            assertServes(connect());
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Floods.

    private static Arguments flood(String name, Consumer<RawHttp3Connection> round) {
        return Arguments.of(name, round);
    }

    private static byte[] repeated(int times, byte[]... frames) {
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < times; i++) {
            List.of(frames).forEach(out::writeBytes);
        }
        return out.toByteArray();
    }

    /** Sends frames on a request that is then completed, and waits for the response. */
    private static Consumer<RawHttp3Connection> inRequests(byte[]... frames) {
        return client -> {
            RawHttp3Connection.Stream stream = client.open().headers(/* end= */ false, head("POST", "/echo"));
            stream.write(/* end= */ true, repeated(200, frames));
            await("the end of the request", stream::isOver);
        };
    }

    private static Consumer<RawHttp3Connection> onControlStream(byte[] frame) {
        return client -> await("a write", client.writeControl(repeated(200, frame))::isDone);
    }

    static Stream<Arguments> floods() {
        return Stream.of(
                flood("rapid reset", client -> client.get("/hold").cancel()),
                flood(
                        "rapid reset with a body",
                        client -> client.begin("POST", "/hold").send("x").cancel()),
                flood("rapid reset after the response head", client -> {
                    ClientStream stream = client.begin("POST", "/echo").send("x");
                    await(
                            "a response head",
                            () -> stream.isOver() || !stream.sections().isEmpty());
                    stream.cancel();
                }),
                flood("streams that are reset without a head", client -> {
                    RawHttp3Connection.Stream stream = client.open();
                    stream.write(/* end= */ false, new byte[] {HEADERS});
                    stream.reset();
                }),
                flood("empty streams", client -> client.open().write(/* end= */ true)),
                flood("malformed requests", client -> client.open().headers(/* end= */ true, "x: y")),
                flood("requests that contradict themselves", client -> client.get("/hold", "content-length: 3")),
                flood("empty DATA", inRequests(frame(DATA))),
                flood("empty DATA between bytes", inRequests(frame(DATA), frame(DATA, new byte[1]))),
                flood("reserved frames", inRequests(frame(RESERVED))),
                flood("unknown frames", inRequests(frame(UNKNOWN))),
                flood("unknown frames on the control stream", onControlStream(frame(UNKNOWN))),
                flood("MAX_PUSH_ID", onControlStream(frame(MAX_PUSH_ID, new byte[1]))),
                flood("unidirectional streams", client -> client.sendUnidirectional(new byte[] {RESERVED})));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("floods")
    void aFloodClosesTheConnection(String name, Consumer<RawHttp3Connection> round) throws IOException {
        RawHttp3Connection client = connect();
        for (int i = 0; i < FLOOD_ROUNDS && client.isOpen(); i++) {
            round.accept(client);
        }

        assertFailsWith(client, H3_EXCESSIVE_LOAD);
    }

    @Test
    @Tag("exhaustive")
    void aClientThatCancelsSomeRequestsAndSendsAReservedFrameWithEachIsServed() throws IOException {
        RawHttp3Connection client = connect();
        for (int round = 0; round < 250; round++) {
            List<ClientStream> streams = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                streams.add(client.open());
                ((RawHttp3Connection.Stream) streams.getLast())
                        .write(/* end= */ true, frame(RESERVED), headersFrame(head("GET", "/status/204")));
            }
            streams.removeLast().cancel();
            streams.forEach(ClientStream::awaitComplete);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Sizes.

    @Test
    void aLargeHeadGetsA431AndOneOfTwiceTheLimitClosesTheConnection() throws IOException {
        configuration.headLimits(new HeadLimits(1024, 2048, 10));
        RawHttp3Connection client = connect();
        assertThat(client.settings().maxFieldSectionSize()).isEqualTo(4096);
        String[] many = new String[11];
        Arrays.fill(many, "x: y");

        assertThat(client.get("/status/204", "x: " + "y".repeat(1800)).status()).isEqualTo(204);
        assertThat(client.get("/status/204", "x: " + "y".repeat(2100)).status()).isEqualTo(431);
        assertThat(client.get("/status/204", many).status()).isEqualTo(431);
        assertThat(client.get("/" + "p".repeat(1100)).status()).isEqualTo(414);

        client.open().write(/* end= */ false, frame(HEADERS, 4097, new byte[1]));
        assertFailsWith(client, H3_EXCESSIVE_LOAD);
    }

    @Test
    void aSmallSectionThatExpandsBeyondTheLimitClosesTheConnection() throws IOException {
        RawHttp3Connection client = connect();
        // After the prefix, each byte selects an entry of the static table that counts as more than 100.
        byte[] section = new byte[1000];
        Arrays.fill(section, 2, section.length, (byte) (0xc0 | 58));

        client.open().write(/* end= */ true, frame(HEADERS, section));

        assertFailsWith(client, H3_EXCESSIVE_LOAD);
    }

    @Test
    void theIncompleteFramesOfAllStreamsAreLimitedTogether() throws IOException {
        RawHttp3Connection client = connect();
        byte[] incomplete = frame(HEADERS, 65_000, new byte[64_000]);
        for (int i = 0; i < 30; i++) {
            awaitWritten(client.open().write(/* end= */ false, incomplete));
        }
        assertServes(client);

        for (int i = 0; i < 4; i++) {
            client.open().write(/* end= */ false, incomplete);
        }

        assertFailsWith(client, H3_EXCESSIVE_LOAD);
    }

    @Test
    void aRequestsTrailersHaveTheLimitsOfItsHead() throws IOException {
        configuration.headLimits(new HeadLimits(1024, 2048, 10));
        RawHttp3Connection client = connect();
        String[] many = new String[11];
        Arrays.fill(many, "x: y");

        for (String[] trailers : List.of(many, new String[] {"x: " + "y".repeat(2100)})) {
            ClientStream stream = client.begin("POST", "/hold").send("a").headers(/* end= */ true, trailers);
            assertThat(stream.awaitError()).isEqualTo(H3_MESSAGE_ERROR.code());
        }
    }

    @Test
    void tooManyTrailersResetTheResponse() throws IOException {
        RawHttp3Connection client = connect();

        assertThat(client.get("/trailers/200").awaitComplete().sections().getLast())
                .hasSize(200);
        assertThat(client.get("/trailers/300").awaitError()).isPositive();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Framing.

    @Test
    void aMalformedRequestResetsItsStreamAndNoOther() throws IOException {
        RawHttp3Connection client = connect();
        ClientStream other = client.begin("POST", "/echo");
        List<String[]> heads = new ArrayList<>();
        for (String field : List.of(
                "X-Upper: a",
                "x y: a",
                "connection: close",
                "keep-alive: 1",
                "upgrade: websocket",
                "transfer-encoding: chunked",
                "te: gzip",
                ":status: 200",
                ":path: /again",
                ":protocol: websocket",
                "x: a\r\nb: c",
                "x: a\0b",
                "host: b.example",
                "content-length: 3",
                "content-length: x")) {
            heads.add(head("GET", "/fields", field));
        }
        heads.add(head("GET", "/a b"));
        heads.add(head("GET", ""));
        heads.add(head("GET /", "/"));
        heads.add(new String[] {":method: GET", ":scheme: https", ":authority: a.example"});

        for (String[] head : heads) {
            ClientStream stream = client.open().headers(/* end= */ true, head);
            await("the end of the stream", stream::isOver);
            assertThat(stream.sections()).as(Arrays.toString(head)).isEmpty();
            assertThat(stream.awaitError()).as(Arrays.toString(head)).isEqualTo(H3_MESSAGE_ERROR.code());
        }

        assertThat(other.finish("still here").text()).isEqualTo("still here");
        assertThat(proxy.listenerStats().malformedStreams()).isEqualTo(heads.size());
        assertThat(forwarded()).isEqualTo(1);
    }

    @Test
    void aBodyOfAnotherLengthThanAnnouncedResetsTheStream() throws IOException {
        RawHttp3Connection client = connect();
        for (String body : List.of("", "ab", "abcd")) {
            assertThat(client.begin("POST", "/hold", "content-length: 3")
                            .finish(body)
                            .awaitError())
                    .isEqualTo(H3_MESSAGE_ERROR.code());
        }
        assertServes(client);
    }

    @Test
    void malformedTrailersResetTheStream() throws IOException {
        RawHttp3Connection client = connect();
        for (String field : List.of(":path: /", "connection: close", "content-length: 3", "X: y")) {
            assertThat(client.begin("POST", "/hold")
                            .send("a")
                            .headers(/* end= */ true, field)
                            .awaitError())
                    .as(field)
                    .isEqualTo(H3_MESSAGE_ERROR.code());
        }
    }

    @Test
    void trailersMayFollowTheHeadInOnePacket() throws IOException {
        RawHttp3Connection.Stream stream = connect().open();

        stream.write(/* end= */ true, headersFrame(head("POST", "/echo", "te: trailers")), headersFrame("x-sum: 42"));

        assertThat(stream.awaitComplete().sections().getLast()).containsExactly("x-sum: 42");
    }

    @Test
    void aRequestMayArriveByteByByteWithUnknownFrames() throws IOException {
        RawHttp3Connection.Stream stream = connect().open();
        byte[] body = Http2Endpoint.octets(70);

        for (byte b : repeated(
                1,
                frame(UNKNOWN, new byte[3]),
                headersFrame(head("POST", "/echo")),
                frame(RESERVED, new byte[3]),
                frame(DATA, body),
                frame(1L << 40),
                frame(DATA))) {
            awaitWritten(stream.write(/* end= */ false, new byte[] {b}));
        }
        stream.write(/* end= */ true);

        assertThat(stream.body()).isEqualTo(body);
    }

    @Test
    void aGetWhoseEndArrivesLaterHasNoBody() throws IOException {
        try (ScriptedEndpoint http1 = ScriptedEndpoint.echoingHeads();
                var client = RawHttp3Connection.to(quicAddress(proxy.serve(https(http1.address()))))) {
            ClientStream stream = client.begin("GET", "/late");
            // The proxy has read the head when it has served a later request.
            client.get("/").awaitComplete();

            assertThat(stream.finish("").text()).startsWith("GET /late").doesNotContain("transfer-encoding");
        }
    }

    static Stream<Arguments> protocolErrors() {
        byte[] post = headersFrame(head("POST", "/hold"));
        byte[] data = frame(DATA, new byte[1]);
        return Stream.of(
                Arguments.of("DATA before the head", data, H3_FRAME_UNEXPECTED),
                Arguments.of("DATA after trailers", repeated(1, post, headersFrame("x: y"), data), H3_FRAME_UNEXPECTED),
                Arguments.of("SETTINGS in a request", repeated(1, post, frame(SETTINGS)), H3_FRAME_UNEXPECTED),
                Arguments.of("HTTP/2's PING", repeated(1, post, frame(6, new byte[8])), H3_FRAME_UNEXPECTED),
                Arguments.of("truncated DATA", repeated(1, post, frame(DATA, 10, new byte[5])), H3_FRAME_ERROR),
                Arguments.of("truncated trailers", repeated(1, post, frame(HEADERS, 10, new byte[5])), H3_FRAME_ERROR),
                Arguments.of("a frame without a length", repeated(1, post, new byte[] {DATA}), H3_FRAME_ERROR),
                Arguments.of(
                        "a dynamic table entry",
                        frame(HEADERS, new byte[] {2, 0, (byte) 0x80}),
                        QPACK_DECOMPRESSION_FAILED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("protocolErrors")
    void aProtocolErrorClosesTheConnection(String name, byte[] request, Http3ErrorCode code) throws IOException {
        RawHttp3Connection client = connect();

        client.open().write(/* end= */ true, request);

        assertFailsWith(client, code);
    }

    @Test
    void aProtocolErrorOnTheControlStreamClosesTheConnection() throws IOException {
        RawHttp3Connection client = connect();
        assertServes(client);

        client.writeControl(frame(DATA, new byte[1]));

        assertFailsWith(client, H3_FRAME_UNEXPECTED);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Early responses and flow control.

    @Test
    void aClientWithAnEarlyResponseMaySendAllOfItsRequest() throws IOException {
        ClientStream stream = connect().begin("POST", "/early");
        assertThat(stream.awaitComplete().status()).isEqualTo(413);

        awaitWritten(stream.data(/* end= */ true, new byte[2 << 20]));

        awaitStreams(proxy, 0);
    }

    @Test
    @Tag("exhaustive")
    void aClientWithAnEarlyResponseThatSendsNoMoreIsStopped() throws IOException {
        configuration.http3(1);
        RawHttp3Connection client = connect();

        client.begin("POST", "/early").awaitComplete();

        assertServes(client);
    }

    @Test
    void aGrpcCallEndsWithItsEarlyResponse() throws IOException {
        connect().begin("POST", "/early", "content-type: application/grpc").awaitComplete();

        assertThat(proxy.proxy().connectionActivity().writing).isZero();
    }

    @Test
    void aResponseArrivesThroughASmallWindow() throws IOException {
        ClientStream stream =
                connect(new RawHttp3Connection.Options().streamWindow(7)).get("/bytes/20000");

        assertThat(stream.body()).isEqualTo(Http2Endpoint.octets(20_000));
    }

    @Test
    void unreadResponsesKeepTheirStreams() throws IOException {
        configuration.http3(3);
        RawHttp3Connection client = connect(new RawHttp3Connection.Options().streamWindow(1000));
        List<ClientStream> unread = Stream.generate(
                        () -> client.open().reading(false).headers(/* end= */ true, head("GET", "/bytes/5000")))
                .limit(2)
                .toList();

        for (int i = 0; i < 5; i++) {
            assertServes(client);
        }

        awaitStreams(proxy, 2);
        unread.forEach(stream -> assertThat(stream.reading(true).body()).hasSize(5000));
    }

    @Test
    void aLargeLocalResponseIsNotCopiedForEachClientThatDoesNotRead() throws IOException {
        byte[] body = new byte[8 << 20];
        configuration.action(new RouteAction.Respond(200, "a/b", body));
        RawHttp3Connection client = connect(new RawHttp3Connection.Options().streamWindow(1000));
        var memory = ((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT).metric();
        long before = memory.usedDirectMemory();

        for (int i = 0; i < 20; i++) {
            client.open().reading(false).headers(/* end= */ true, head("GET", "/"));
        }

        await("the responses", () -> proxy.listenerStats().requests == 20);
        assertThat(memory.usedDirectMemory() - before).isLessThan(4L * body.length);
    }

    @Test
    void concurrentLargeResponsesArriveWhole() throws IOException {
        RawHttp3Connection client = connect();
        List<ClientStream> streams =
                Stream.generate(() -> client.get("/bytes/200000")).limit(30).toList();

        byte[] expected = Http2Endpoint.octets(200_000);
        assertThat(streams).allMatch(stream -> Arrays.equals(stream.body(), expected));
    }

    @Test
    void pausedUploadsLeaveRoomForOtherRequests() throws Exception {
        int paused = 50;
        var arrived = new AtomicInteger();
        var queue = new RequestQueue("test", paused, 64 << 20);
        configuration.filters(request -> arrived.incrementAndGet() > paused
                ? FilterResult.CONTINUE
                : new FilterResult.Suspend(
                        queue,
                        request.nowNanos() + LONG.toNanos(),
                        LocalResponse.error(503, "test"),
                        /* listener= */ null));
        RawHttp3Connection client = connect();
        byte[] upload = new byte[400_000];
        for (int i = 0; i < paused; i++) {
            client.begin("POST", "/hold").data(/* end= */ true, upload);
        }
        await("the uploads", () -> arrived.get() == paused);

        for (int i = 0; i < 20; i++) {
            assertThat(client.begin("POST", "/echo").finish("x".repeat(100_000)).body())
                    .hasSize(100_000);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Timeouts.

    @Test
    @Tag("exhaustive")
    void theHeadTimeoutEndsAnIncompleteHeadAndAConnectionWithoutRequests() throws IOException {
        configuration.listenerTimeouts(HEAD_TIMEOUT, LONG, LONG);
        RawHttp3Connection silent = connect();
        RawHttp3Connection client = connect();
        RawHttp3Connection.Stream stream = client.open();

        stream.write(/* end= */ false, frame(HEADERS, 10, new byte[5]));

        assertThat(stream.awaitError()).isEqualTo(H3_REQUEST_INCOMPLETE.code());
        assertThat(proxy.listenerStats().headTimeouts()).isEqualTo(1);
        assertServes(client);
        assertThat(silent.awaitClose()).isEqualTo(H3_NO_ERROR.code());
    }

    @Test
    void aClientThatDoesNotReadItsResponseLosesOnlyThatStream() throws IOException {
        configuration.listenerTimeouts(LONG, LONG, Duration.ofMillis(20));
        RawHttp3Connection client = connect();
        ClientStream stream = client.open().reading(false).headers(/* end= */ true, head("GET", "/bytes/2000000"));

        await("the write timeout", () -> proxy.listenerStats().bodyTimeouts() == 1);

        assertServes(client);
        assertThat(stream.reading(true).awaitError()).isEqualTo(H3_REQUEST_CANCELLED.code());
    }

    @Test
    void anIdleConnectionGetsGoAwayAndIsClosed() throws IOException {
        configuration.listenerTimeouts(LONG, SHORT, LONG);
        RawHttp3Connection client = connect();
        assertServes(client);

        assertThat(client.awaitClose()).isEqualTo(H3_NO_ERROR.code());
        assertThat(client.goAways()).containsExactly(4L);
    }

    @Test
    @Tag("exhaustive")
    void aSilentRequestOutlastsTheIdleTimeoutsOfHttpAndQuic() throws Exception {
        configuration.listenerTimeouts(LONG, SHORT, LONG);
        var options = new RawHttp3Connection.Options().idleTimeout(Duration.ofSeconds(2));
        ClientStream stream = connect(options).get("/hold");
        Channel held = endpoint.held();

        // Two connections without a request time out in turn meanwhile.
        for (int i = 0; i < 2; i++) {
            RawHttp3Connection clock = connect(options);
            await("QUIC's idle timeout", () -> !clock.isOpen());
        }
        respond(held);

        assertThat(stream.awaitComplete().status()).isEqualTo(204);
    }

    @Test
    @Tag("exhaustive")
    void aDrainServesRequestsUntilTheFinalGoAway() throws Exception {
        RawHttp3Connection client = connect();
        ClientStream first = client.get("/hold");
        Channel held = endpoint.held();

        proxy.proxy().beginDrain();
        await("the first GOAWAY", () -> !client.goAways().isEmpty());
        ClientStream second = client.get("/status/204");
        await("the final GOAWAY", () -> client.goAways().size() == 2);

        // A busy machine may have sent the second request too late, and the client must be able to tell.
        assertThat(client.goAways().getFirst()).isEqualTo((1L << 62) - 4);
        if (client.goAways().getLast() > 4) {
            second.awaitComplete();
        } else {
            assertThat(second.awaitError()).isEqualTo(H3_REQUEST_REJECTED.code());
        }
        assertThat(client.get("/status/204").awaitError()).isEqualTo(H3_REQUEST_REJECTED.code());
        respond(held);
        first.awaitComplete();
        assertThat(client.awaitClose()).isEqualTo(H3_NO_ERROR.code());
    }

    @Test
    @Tag("exhaustive")
    void aDrainStopsAClientThatKeepsSendingAfterItsResponse() throws IOException {
        RawHttp3Connection client = connect();
        ClientStream stream = client.begin("POST", "/early").awaitComplete();

        proxy.proxy().beginDrain();

        await("the connection to close", () -> {
            stream.send("x");
            return !client.isOpen();
        });
        assertThat(client.awaitClose()).isEqualTo(H3_NO_ERROR.code());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("exhaustive")
    void aDrainWaitsForALostResponseUnlessItsClientStaysSilent(boolean recovers) throws Exception {
        try (var gateway = new UdpForwarder(quicAddress(proxy.serve(configuration)));
                var client = RawHttp3Connection.to(gateway.address())) {
            ClientStream stream = client.get("/hold");
            Channel held = endpoint.held();
            proxy.proxy().beginDrain();
            await("the final GOAWAY", () -> client.goAways().size() == 2);
            gateway.dropReplies(true);
            int replies = gateway.replies();

            respond(held);
            awaitStreams(proxy, 0);
            await("retransmissions", () -> gateway.replies() > replies + 4);
            gateway.dropReplies(!recovers);

            assertThat(proxy.proxy().awaitDrained(Duration.ofSeconds(20))).isTrue();
            if (recovers) {
                assertThat(stream.awaitComplete().status()).isEqualTo(204);
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Leaks.

    @Test
    void noWayOfEndingAStreamKeepsItsCreditItsObjectsOrABuffer() throws Exception {
        // The endpoint's codec allocates static buffers on its first connection.
        assertServes(connect());
        ResourceLeakDetector.Level usual = ResourceLeakDetector.getLevel();
        Set<Object> earlier = trackedBuffers();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        try {
            List<WeakReference<Object>> requests = new CopyOnWriteArrayList<>();
            configuration.http3(4).filters(request -> {
                // The exchange holds its listeners, and the stream its exchange.
                var marker = new ExchangeListener() {};
                requests.add(new WeakReference<>(marker));
                return new FilterResult.Continue(marker);
            });
            RawHttp3Connection client = connect();
            endStreamsInEveryWay(client);
            awaitStreams(proxy, 0);
            List<WeakReference<Object>> ended = List.copyOf(requests);

            // All four streams are available at once.
            List<ClientStream> last = Stream.generate(() -> client.begin("POST", "/echo"))
                    .limit(4)
                    .toList();
            last.forEach(ClientStream::head);
            await("the streams to be collected", () -> {
                System.gc();
                return ended.stream().allMatch(request -> request.refersTo(null));
            });

            last.forEach(stream -> stream.data(/* end= */ false, new byte[10_000]));
            client.close();
            proxy.close();
            // The endpoint has buffers for the streams that it does not read, until it sees its connection close.
            await("all buffers to be released", () -> earlier.containsAll(trackedBuffers()));
        } finally {
            ResourceLeakDetector.setLevel(usual);
        }
    }

    private void endStreamsInEveryWay(RawHttp3Connection client) {
        client.get("/bytes/100000").awaitComplete();
        client.get("/half").awaitError();
        client.begin("POST", "/half").send("a").awaitError();
        client.begin("POST", "/early").awaitComplete().finish("a");
        client.begin("POST", "/early").awaitComplete().cancel();
        client.begin("POST", "/early", "content-type: application/grpc").awaitComplete();
        client.begin("POST", "/echo", "content-length: 1").finish("ab").awaitError();
        client.begin("POST", "/echo", "X: y").send("a").awaitError();
        client.get("/bytes/2000000").awaitBytes(1).cancel();
        for (Consumer<RawHttp3Connection.Stream> ending : List.<Consumer<RawHttp3Connection.Stream>>of(
                RawHttp3Connection.Stream::stop, RawHttp3Connection.Stream::reset, ClientStream::cancel)) {
            for (String path : List.of("/echo", "/unread")) {
                RawHttp3Connection.Stream stream = client.open().headers(/* end= */ false, head("POST", path));
                stream.head();
                awaitWritten(stream.reading(false).data(/* end= */ false, new byte[100_000]));
                ending.accept(stream);
                stream.reading(true);
                awaitStreams(proxy, 0);
            }
        }
    }

    /** Netty reports only the leaks that the garbage collector has found. Its own set has all unreleased buffers. */
    private static Set<Object> trackedBuffers() {
        try {
            Field detector = AbstractByteBuf.class.getDeclaredField("leakDetector");
            Field tracked = ResourceLeakDetector.class.getDeclaredField("allLeaks");
            detector.setAccessible(true);
            tracked.setAccessible(true);
            return new HashSet<>((Set<?>) tracked.get(detector.get(null)));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Netty has changed how it tracks buffers", e);
        }
    }
}
