package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.ClientStream.awaitWritten;
import static io.headgate.proxy.testing.RawHttp3Connection.DATA;
import static io.headgate.proxy.testing.RawHttp3Connection.HEADERS;
import static io.headgate.proxy.testing.RawHttp3Connection.frame;
import static io.headgate.proxy.testing.RawHttp3Connection.headersFrame;
import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.StreamClient.head;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_EXCESSIVE_LOAD;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_MESSAGE_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_REQUEST_REJECTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.http.HeadLimits;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.StreamClient;
import io.netty.channel.Channel;
import io.netty.handler.codec.http3.Http3Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the HTTP/3 counterpart of each limit that an HTTP/2 connection has. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class Http3LimitsTest extends Http3TestBase {
    Http3LimitsTest() throws IOException {}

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

        RawHttp3Connection later = connect();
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
                    // One at a time, a busy machine would stay below the rate that is allowed.
                    List<ClientStream> streams = Stream.generate(
                                    () -> client.begin("POST", "/echo").send("x"))
                            .limit(20)
                            .toList();
                    await(
                            "the response heads",
                            () -> streams.stream()
                                    .allMatch(stream -> stream.isOver()
                                            || !stream.sections().isEmpty()));
                    streams.forEach(ClientStream::cancel);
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
                flood(
                        "unidirectional streams",
                        client -> await(
                                "credit for a stream",
                                () -> client.sendUnidirectional(new byte[] {RESERVED}) || !client.isOpen())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("floods")
    void aFloodClosesTheConnection(String name, Consumer<RawHttp3Connection> round) throws IOException {
        configuration.listenerTimeouts(LONG, LONG, LONG);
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
}
