package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.ClientStream.awaitWritten;
import static io.headgate.proxy.testing.Http3Fixture.awaitStreams;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RawHttp3Connection.HEADERS;
import static io.headgate.proxy.testing.RawHttp3Connection.frame;
import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.StreamClient.head;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_NO_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_CANCELLED;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_INCOMPLETE;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_REJECTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.testkit.UdpForwarder;
import io.netty.buffer.AbstractByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a stream is paused, how it ends, and that it leaves nothing behind. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class Http3StreamLifeTest extends Http3TestBase {
    Http3StreamLifeTest() throws IOException {}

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
    void aDrainServesARequestThatIsTwoSecondsLate() throws Exception {
        RawHttp3Connection client = connect();
        assertServes(client);
        RawHttp3Connection clock = connect(new RawHttp3Connection.Options().idleTimeout(Duration.ofSeconds(2)));

        proxy.proxy().beginDrain();
        await("QUIC's idle timeout", () -> !clock.isOpen());

        assertThat(client.goAways()).hasSize(1);
        assertServes(client);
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

    @Test
    @Tag("slow")
    void aClientThatHasVanishedFreesItsPlaceInAFullPoolWhileAQuietOneKeepsIt() throws Exception {
        configuration.listenerTimeouts(LONG, LONG, LONG).endpointLimits(new EndpointLimits(2, 1, 2));
        try (var gateway = new UdpForwarder(quicAddress(proxy.serve(configuration)));
                var vanishing =
                        new RawHttp3Connection.Options().idleTimeout(LONG).connect(gateway.address())) {
            ClientStream quiet = connect().get("/hold");
            Channel held = endpoint.held();
            var _ = vanishing.get("/hold");
            var _ = endpoint.held();

            gateway.cutAfter(0);

            awaitStreams(proxy, 1);
            respond(held);
            assertThat(quiet.awaitComplete().status()).isEqualTo(204);
        }
    }

    @Test
    @Tag("exhaustive")
    void aDrainDoesNotWaitForTheRequestOfAClientThatHasVanished() throws Exception {
        configuration.listenerTimeouts(LONG, LONG, LONG);
        try (var gateway = new UdpForwarder(quicAddress(proxy.serve(configuration)));
                var client = new RawHttp3Connection.Options().idleTimeout(LONG).connect(gateway.address())) {
            var _ = client.get("/hold");
            var _ = endpoint.held();
            gateway.dropReplies(true);
            proxy.proxy().beginDrain();

            assertThat(proxy.proxy().awaitDrained(Duration.ofSeconds(40))).isTrue();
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
