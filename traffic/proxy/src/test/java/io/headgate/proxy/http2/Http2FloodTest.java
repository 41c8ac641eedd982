package io.headgate.proxy.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.NettyHttp1Endpoint;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.upstream.Pool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests flood protection (RFC 9113, section 10.5): a client that causes useless work is disconnected, and a client that
 * uses the connection normally is not.
 */
@EnabledOnOs(OS.LINUX)
class Http2FloodTest {
    private static final int FLOOD_FRAMES = 20_000;

    private final Http2Endpoint endpoint = Http2Endpoint.clearText();
    private final Http2ProxyFixture gate = new Http2ProxyFixture();

    @BeforeEach
    void serve() throws IOException {
        gate.serve(endpoint.address());
    }

    @AfterEach
    void stop() {
        gate.close();
        endpoint.close();
    }

    /** The frames of one round of a flood. */
    @FunctionalInterface
    interface Round {
        void write(ByteArrayOutputStream out, int round);
    }

    private static Arguments flood(String name, Round round) {
        return Arguments.of(name, round);
    }

    static Stream<Arguments> floods() {
        byte[] get = RawHttp2Connection.encode(RawHttp2Connection.request("GET", "/hold"));
        byte[] contradiction =
                RawHttp2Connection.encode(RawHttp2Connection.request("GET", "/hold", "content-length: 3"));
        // A frame full of the same setting: each is work for every stream.
        byte[] settings = new byte[16_380];
        for (int i = 0; i < settings.length; i += 6) {
            settings[i + 1] = Http2Constants.INITIAL_WINDOW_SIZE;
        }
        byte[] malformed = RawHttp2Connection.encode("x: y");
        int whole = Http2Constants.END_HEADERS | Http2Constants.END_STREAM;
        return Stream.of(
                flood("rapid reset", (out, round) -> {
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, get));
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.RST_STREAM,
                            0,
                            3 + 2 * round,
                            RawHttp2Connection.number(Http2Constants.CANCEL)));
                }),
                flood("streams made to be reset by us", (out, round) -> {
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, get));
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.WINDOW_UPDATE, 0, 3 + 2 * round, RawHttp2Connection.number(0)));
                }),
                flood("streams made to be reset by us, after content", (out, round) -> {
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.HEADERS, Http2Constants.END_HEADERS, 3 + 2 * round, get));
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.DATA, 0, 3 + 2 * round, new byte[1]));
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.WINDOW_UPDATE, 0, 3 + 2 * round, RawHttp2Connection.number(0)));
                }),
                flood("rapid reset with content", (out, round) -> {
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.HEADERS, Http2Constants.END_HEADERS, 3 + 2 * round, get));
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.DATA, 0, 3 + 2 * round, new byte[1]));
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.RST_STREAM,
                            0,
                            3 + 2 * round,
                            RawHttp2Connection.number(Http2Constants.CANCEL)));
                }),
                flood("content for streams that are gone", (out, round) -> {
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, get));
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.RST_STREAM,
                            0,
                            3 + 2 * round,
                            RawHttp2Connection.number(Http2Constants.CANCEL)));
                    out.writeBytes(RawHttp2Connection.frame(Http2Constants.DATA, 0, 3 + 2 * round, new byte[1]));
                }),
                flood(
                        "requests that contradict themselves",
                        (out, round) -> out.writeBytes(
                                RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, contradiction))),
                flood(
                        "malformed requests",
                        (out, round) -> out.writeBytes(
                                RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, malformed))),
                flood(
                        "streams beyond the limit",
                        (out, round) -> out.writeBytes(
                                RawHttp2Connection.frame(Http2Constants.HEADERS, whole, 3 + 2 * round, get))),
                flood(
                        "PING",
                        (out, _) -> out.writeBytes(RawHttp2Connection.frame(Http2Constants.PING, 0, 0, new byte[8]))),
                flood(
                        "PING answers",
                        (out, _) -> out.writeBytes(
                                RawHttp2Connection.frame(Http2Constants.PING, Http2Constants.ACK, 0, new byte[8]))),
                flood(
                        "settings",
                        (out, _) -> out.writeBytes(RawHttp2Connection.frame(Http2Constants.SETTINGS, 0, 0, settings))),
                flood("SETTINGS", (out, _) -> out.writeBytes(RawHttp2Connection.frame(Http2Constants.SETTINGS, 0, 0))),
                flood("empty DATA", (out, _) -> out.writeBytes(RawHttp2Connection.frame(Http2Constants.DATA, 0, 1))),
                flood(
                        "padding only",
                        (out, _) -> out.writeBytes(RawHttp2Connection.frame(
                                Http2Constants.DATA, Http2Constants.PADDED, 1, new byte[] {0}))),
                flood(
                        "PRIORITY",
                        (out, _) ->
                                out.writeBytes(RawHttp2Connection.frame(Http2Constants.PRIORITY, 0, 1, new byte[5]))),
                flood(
                        "WINDOW_UPDATE",
                        (out, _) -> out.writeBytes(RawHttp2Connection.frame(
                                Http2Constants.WINDOW_UPDATE, 0, 1, RawHttp2Connection.number(1)))),
                flood("unknown frames", (out, _) -> out.writeBytes(RawHttp2Connection.frame(0x42, 0, 0))),
                flood(
                        "CONTINUATION",
                        (out, round) -> out.writeBytes(
                                round == 0
                                        ? RawHttp2Connection.frame(Http2Constants.HEADERS, Http2Constants.END_STREAM, 3)
                                        : RawHttp2Connection.frame(Http2Constants.CONTINUATION, 0, 3))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("floods")
    void aFloodEndsTheConnection(String name, Round round) throws Exception {
        try (RawHttp2Connection wire = gate.connect()) {
            wire.headers(1, false, RawHttp2Connection.request("POST", "/hold"));
            endpoint.held();
            Thread flood = Thread.ofVirtual().start(() -> {
                try {
                    for (int i = 0; i < FLOOD_FRAMES; i++) {
                        ByteArrayOutputStream out = new ByteArrayOutputStream();
                        round.write(out, i);
                        wire.write(out.toByteArray());
                    }
                } catch (IOException _) {
                    // Sent away.
                }
            });
            wire.untilClosed();
            flood.join();
            assertThat(wire.goAways).as(name).hasSize(1);
            assertThat(wire.goAways.getFirst().number(4)).isEqualTo(Http2Constants.ENHANCE_YOUR_CALM);
            assertThat(gate.listenerStats().http2Failures()).isEqualTo(1);
        }
    }

    @Test
    void aStreamThatIsResetInTheSameReadStartsNoWork() throws IOException {
        var out = new ByteArrayOutputStream();
        for (int stream = 3; stream < 200; stream += 2) {
            out.writeBytes(request(stream, stream == 101 ? "/status/204" : "/hold"));
        }
        for (int stream = 199; stream > 1; stream -= 2) {
            if (stream != 101) {
                out.writeBytes(RawHttp2Connection.frame(
                        Http2Constants.RST_STREAM, 0, stream, RawHttp2Connection.number(Http2Constants.CANCEL)));
            }
        }
        try (RawHttp2Connection wire = gate.connect()) {
            wire.roundTrip();
            wire.write(out.toByteArray());

            assertThat(wire.over(101).ended).isTrue();
            assertThat(gate.endpointStats(endpoint.address()).requests()).isEqualTo(1);
        }
    }

    /** A zero increment makes the proxy reset each stream, which no look at later frames reveals. */
    @Test
    void aBurstOfCancelledRequestsSharesTheConnectionThatIsBeingOpened() throws IOException {
        try (var http1 = new NettyHttp1Endpoint();
                var proxy = new Http2ProxyFixture()) {
            proxy.protocol = Pool.Protocol.HTTP1;
            proxy.serve(http1.address());
            var out = new ByteArrayOutputStream();
            for (int stream = 1; stream < 200; stream += 2) {
                out.writeBytes(request(stream, "/"));
                out.writeBytes(RawHttp2Connection.frame(
                        Http2Constants.WINDOW_UPDATE, 0, stream, RawHttp2Connection.number(0)));
            }
            out.writeBytes(request(201, "/status/204"));
            try (RawHttp2Connection wire = proxy.connect()) {
                wire.write(out.toByteArray());

                assertThat(wire.over(201).ended).isTrue();
                assertThat(proxy.endpointStats(http1.address()).connects()).isLessThan(10);
            }
        }
    }

    private static byte[] request(int stream, String path) {
        return RawHttp2Connection.frame(
                Http2Constants.HEADERS,
                Http2Constants.END_HEADERS | Http2Constants.END_STREAM,
                stream,
                RawHttp2Connection.encode(RawHttp2Connection.request("GET", path)));
    }

    @Test
    @Tag("exhaustive")
    void manyRequestsOfWhichSomeAreCancelledAreWelcome() throws IOException {
        int requests = 100_000;
        int atATime = 50;
        try (RawHttp2Connection wire = gate.connect()) {
            for (int done = 0; done < requests; done += atATime) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                int first = 1 + 2 * done;
                for (int i = 0; i < atATime; i++) {
                    int stream = first + 2 * i;
                    out.writeBytes(RawHttp2Connection.frame(
                            Http2Constants.HEADERS,
                            Http2Constants.END_HEADERS | Http2Constants.END_STREAM,
                            stream,
                            RawHttp2Connection.encode(RawHttp2Connection.request("GET", "/status/204"))));
                    if (i % 20 == 0) {
                        out.writeBytes(RawHttp2Connection.frame(
                                Http2Constants.RST_STREAM,
                                0,
                                stream,
                                RawHttp2Connection.number(Http2Constants.CANCEL)));
                    }
                }
                wire.write(out.toByteArray());
                for (int i = 0; i < atATime; i++) {
                    if (i % 20 != 0) {
                        int stream = first + 2 * i;
                        assertThat(wire.over(stream).ended)
                                .as("stream %s, reset with %s", stream, wire.over(stream).reset)
                                .isTrue();
                    }
                }
            }
            assertThat(wire.goAways).isEmpty();
        }
    }

    @Test
    void aClientThatAnswersEachFrameWithAWindowIsWelcome() throws IOException {
        try (RawHttp2Connection wire = gate.connect()) {
            for (int stream = 1; stream < 1_001; stream += 2) {
                wire.get(stream, "/bytes/40000");
                int id = stream;
                int before = 0;
                while (!wire.stream(stream).ended || wire.stream(stream).body.size() > before) {
                    int seen = before;
                    wire.until(() -> wire.stream(id).body.size() > seen || wire.stream(id).ended);
                    int more = wire.stream(stream).body.size() - before;
                    before += more;
                    if (more > 0) {
                        wire.window(0, more);
                        wire.window(stream, more);
                        wire.roundTrip();
                    }
                }
            }
            assertThat(wire.goAways).isEmpty();
        }
    }
}
