package io.headgate.proxy.http3;

import static io.headgate.proxy.testing.ClientStream.awaitWritten;
import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RawHttp3Connection.DATA;
import static io.headgate.proxy.testing.RawHttp3Connection.HEADERS;
import static io.headgate.proxy.testing.RawHttp3Connection.frame;
import static io.headgate.proxy.testing.RawHttp3Connection.headersFrame;
import static io.headgate.proxy.testing.RunningProxy.await;
import static io.headgate.proxy.testing.StreamClient.head;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_FRAME_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_FRAME_UNEXPECTED;
import static io.netty.handler.codec.http3.Http3ErrorCode.H3_MESSAGE_ERROR;
import static io.netty.handler.codec.http3.Http3ErrorCode.QPACK_DECOMPRESSION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.netty.handler.codec.http3.Http3ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests unusual and malformed sequences of frames. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class Http3FramingTest extends Http3TestBase {
    Http3FramingTest() throws IOException {}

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
}
