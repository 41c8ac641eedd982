package io.headgate.proxy.http2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.Await;
import io.headgate.testkit.TestLevel;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests flow control (RFC 9113, section 5.2): no receiver gets more than its window allows, and a slow receiver does
 * not block others.
 */
@EnabledOnOs(OS.LINUX)
class Http2FlowControlTest {
    private static final int MEBIBYTE = 1 << 20;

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

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 16_384, 16_385, 65_535})
    void aResponseComesAsFastAsItsWindowOpensAndNoFaster(int window) throws IOException {
        int size = window == 1 ? 2_000 : MEBIBYTE;
        try (RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, window)) {
            wire.window(0, Integer.MAX_VALUE - 65_535);
            wire.get(1, "/bytes/" + size);
            RawHttp2Connection.Seen response = wire.stream(1);
            int granted = window;
            while (!response.over()) {
                int all = Math.min(granted, size);
                wire.until(() -> response.body.size() >= all);
                assertThat(response.body.size()).isEqualTo(all);
                if (all == size) {
                    break;
                }
                assertThat(response.ended).isFalse();
                wire.window(1, window);
                granted += window;
            }
            assertThat(wire.over(1).body.toByteArray()).isEqualTo(Http2Endpoint.octets(size));
        }
    }

    @Test
    @Tag("slow")
    void aBlockedResponseTimesOutAfterTheRequestEnds() throws Exception {
        Semaphore mayRespond = new Semaphore(0);
        try (ScriptedEndpoint held = new ScriptedEndpoint((self, upstream) -> {
                    self.receiveHead(upstream);
                    mayRespond.acquire();
                    upstream.send(ScriptedEndpoint.ok("x".repeat(100))).readRest();
                });
                RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, 1)) {
            gate.protocol = Pool.Protocol.HTTP1;
            gate.serve(held.address());
            wire.headers(1, false, RawHttp2Connection.request("POST", "/"));
            held.awaitRequest();
            // Shortened only now, so that it applies to the response but not to the wait for the request body.
            gate.timeouts =
                    new HttpListener.Timeouts(Duration.ofSeconds(60), Duration.ofSeconds(60), Duration.ofMillis(200));
            gate.serve(held.address());
            mayRespond.release();
            wire.until(() -> wire.stream(1).body.size() == 1);
            wire.data(1, true);
            assertThat(wire.over(1).reset).isEqualTo(Http2Constants.CANCEL);
        }
    }

    @Test
    @Tag("slow")
    void newRequestsDoNotKeepAConnectionOpenThatReadsNothing() throws Exception {
        gate.timeouts =
                new HttpListener.Timeouts(Duration.ofSeconds(60), Duration.ofSeconds(60), Duration.ofMillis(50));
        gate.streams = 10_000;
        gate.serve(endpoint.address());
        try (RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, 64 * MEBIBYTE)) {
            wire.window(0, 64 * MEBIBYTE);
            wire.get(1, "/bytes/" + 32 * MEBIBYTE);
            var streamId = new AtomicInteger(1);
            Await.until("the connection is closed", () -> {
                try {
                    wire.get(streamId.addAndGet(2), "/status/204");
                    return false;
                } catch (IOException _) {
                    return true;
                }
            });
            assertThat(gate.listenerStats().bodyTimeouts()).isPositive();
            assertThat(gate.listenerStats().http2Failures()).isZero();
        }
    }

    @Test
    @Tag("slow")
    void requestsAreNotReadWhileTheirResponsesPileUp() throws IOException {
        gate.timeouts =
                new HttpListener.Timeouts(Duration.ofSeconds(60), Duration.ofSeconds(60), Duration.ofMillis(200));
        LocalResponse large = LocalResponse.empty(204, "test").with("x-large", "X".repeat(4096));
        gate.filter = _ -> new FilterResult.Respond(large);
        gate.serve(endpoint.address());
        try (RawHttp2Connection wire = gate.connect()) {
            assertThatIOException().isThrownBy(() -> {
                for (int streamId = 1; streamId < 2_000_000; streamId += 2) {
                    wire.get(streamId, "/");
                }
            });
            assertThat(gate.listenerStats().bodyTimeouts()).isOne();
            assertThat(gate.listenerStats().requests()).isLessThan(10_000);
        }
    }

    @Test
    @Tag("slow")
    void readingResumesWhenTheClientTakesItsResponses() throws Exception {
        LocalResponse large = LocalResponse.empty(204, "test").with("x-large", "X".repeat(15_000));
        gate.filter = _ -> new FilterResult.Respond(large);
        gate.serve(endpoint.address());
        try (RawHttp2Connection wire = gate.connect()) {
            var burst = new ByteArrayOutputStream();
            byte[] block = RawHttp2Connection.encode(RawHttp2Connection.request("GET", "/"));
            for (int streamId = 1; streamId < 2000; streamId += 2) {
                burst.writeBytes(RawHttp2Connection.frame(
                        Http2Constants.HEADERS,
                        Http2Constants.END_HEADERS | Http2Constants.END_STREAM,
                        streamId,
                        block));
            }
            wire.write(burst.toByteArray());
            Await.until("4 MiB of responses", () -> gate.listenerStats().requests() > 280);
            wire.get(2001, "/");
            assertThat(wire.over(2001).ended).isTrue();
        }
    }

    @Test
    void theConnectionsWindowBoundsAllStreamsTogether() throws IOException {
        try (RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, MEBIBYTE)) {
            wire.get(1, "/bytes/60000");
            wire.get(3, "/bytes/60000");
            wire.until(() -> wire.stream(1).body.size() + wire.stream(3).body.size() == 65_535);
            wire.roundTrip();
            assertThat(wire.stream(1).body.size() + wire.stream(3).body.size()).isEqualTo(65_535);
            wire.window(0, 100_000);
            assertThat(wire.over(1).body.toByteArray()).isEqualTo(Http2Endpoint.octets(60_000));
            assertThat(wire.over(3).body.toByteArray()).isEqualTo(Http2Endpoint.octets(60_000));
        }
    }

    @Test
    void streamsTakeTurnsInASmallWindow() throws IOException {
        try (RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, 0)) {
            for (int stream = 1; stream <= 7; stream += 2) {
                wire.get(stream, "/bytes/50000");
            }
            wire.roundTrip();
            for (int stream = 1; stream <= 7; stream += 2) {
                wire.window(stream, 50_000);
            }
            wire.until(() -> wire.stream(1).body.size()
                            + wire.stream(3).body.size()
                            + wire.stream(5).body.size()
                            + wire.stream(7).body.size()
                    == 65_535);
            // The last of them got nothing before the window was used up only if the first took all.
            wire.window(0, 400_000);
            for (int stream = 1; stream <= 7; stream += 2) {
                assertThat(wire.over(stream).body.toByteArray()).isEqualTo(Http2Endpoint.octets(50_000));
            }
        }
    }

    @Test
    void aSmallerInitialWindowTakesBackWhatWasGiven() throws IOException {
        try (RawHttp2Connection wire = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, 10_000)) {
            wire.get(1, "/bytes/30000");
            wire.until(() -> wire.stream(1).body.size() == 10_000);
            wire.sendSettings(Http2Constants.INITIAL_WINDOW_SIZE, 4_000);
            // 6,000 are owed: nothing comes of the first, and 1,000 of the rest.
            wire.window(1, 6_000);
            wire.roundTrip();
            assertThat(wire.stream(1).body.size()).isEqualTo(10_000);
            wire.window(1, 1_000);
            wire.until(() -> wire.stream(1).body.size() == 11_000);
            wire.sendSettings(Http2Constants.INITIAL_WINDOW_SIZE, 65_535);
            assertThat(wire.over(1).body.toByteArray()).isEqualTo(Http2Endpoint.octets(30_000));
        }
    }

    @Test
    void aWindowBeyondTwoToThe31EndsTheStreamAndOnTheConnectionEverything() throws Exception {
        try (RawHttp2Connection wire = gate.connect()) {
            wire.get(1, "/hold");
            endpoint.held();
            wire.window(1, Integer.MAX_VALUE);
            assertThat(wire.over(1).reset).isEqualTo(Http2Constants.FLOW_CONTROL_ERROR);
            wire.window(0, Integer.MAX_VALUE);
            wire.untilClosed();
            assertThat(wire.goAways.getFirst().number(4)).isEqualTo(Http2Constants.FLOW_CONTROL_ERROR);
        }
    }

    @Test
    void moreThanTheWindowEndsTheStream() throws Exception {
        try (RawHttp2Connection wire = gate.connect()) {
            wire.headers(1, false, RawHttp2Connection.request("POST", "/unread"));
            endpoint.held();
            byte[] tooMuch = new byte[5 * 65_535];
            wire.data(1, false, tooMuch);
            assertThat(wire.over(1).reset).isEqualTo(Http2Constants.FLOW_CONTROL_ERROR);
            wire.get(3, "/bytes/1");
            assertThat(wire.over(3).body.size()).isEqualTo(1);
        }
    }

    @Test
    void anEndpointThatDoesNotReadGivesItsClientNoWindowWhileOthersGoOn() throws Exception {
        try (RawHttp2Connection wire = gate.connect()) {
            wire.headers(1, false, RawHttp2Connection.request("POST", "/unread"));
            Channel unread = endpoint.held();
            // As much as the client may send at first, and what it is given meanwhile, until there is no more.
            int sent = 0;
            int given = 65_535;
            while (sent < given) {
                int count = Math.min(16_384, given - sent);
                wire.data(1, false, new byte[count]);
                sent += count;
                wire.roundTrip();
                given = 65_535 + wire.stream(1).window;
            }
            assertThat(sent).isLessThan(MEBIBYTE);
            // The stream is held; a second one is not.
            byte[] body = Http2Endpoint.octets(200_000);
            wire.window(0, MEBIBYTE);
            wire.headers(3, false, RawHttp2Connection.request("POST", "/echo"));
            sendAll(wire, 3, body);
            assertThat(wire.over(3).body.toByteArray()).isEqualTo(body);
            assertThat(wire.stream(1).over()).isFalse();
            // And goes on when the endpoint reads.
            unread.config().setAutoRead(true);
            wire.until(() -> wire.stream(1).window > 0);
            unread.writeAndFlush(new DefaultHttp2DataFrame(/* endStream= */ true));
            assertThat(wire.over(1).ended).isTrue();
        }
    }

    @Test
    void pausedUploadsReturnTheWindowOfTheirConnection() throws Exception {
        try (RawHttp2Connection wire = gate.connect()) {
            wire.roundTrip();
            int window = 65_535 + wire.stream(0).window;
            int total = 0;
            for (int id = 1; id < 80; id += 2) {
                wire.headers(id, false, RawHttp2Connection.request("POST", "/unread", "content-length: 100000000"));
                for (int sent = 0; sent < 65_535 + wire.stream(id).window; ) {
                    int count = Math.min(16_384, 65_535 + wire.stream(id).window - sent);
                    wire.data(id, false, new byte[count]);
                    sent += count;
                    total += count;
                    wire.roundTrip();

                    assertThat(65_535 + wire.stream(0).window - total).isGreaterThanOrEqualTo(window / 2);
                }
            }
        }
    }

    /** Sends a body as the windows allow; the response's window is opened far enough. */
    private static void sendAll(RawHttp2Connection wire, int stream, byte[] body) throws IOException {
        wire.window(stream, body.length);
        int sent = 0;
        while (sent < body.length) {
            int from = sent;
            wire.until(() -> 65_535 + wire.stream(stream).window > from);
            int count = Math.min(Math.min(16_384, body.length - sent), 65_535 + wire.stream(stream).window - sent);
            sent += count;
            wire.data(stream, sent == body.length, Arrays.copyOfRange(body, sent - count, sent));
        }
    }

    @Test
    void aSlowClientHoldsItsEndpointBackAndNoOtherClient() throws Exception {
        try (RawHttp2Connection slow = gate.connect();
                RawHttp2Connection quick = gate.connect(Http2Constants.INITIAL_WINDOW_SIZE, MEBIBYTE)) {
            slow.get(1, "/bytes/" + 8 * MEBIBYTE);
            slow.until(() -> slow.stream(1).body.size() == 65_535);
            quick.window(0, 4 * MEBIBYTE);
            quick.get(1, "/bytes/" + MEBIBYTE);
            assertThat(quick.over(1).body.toByteArray()).isEqualTo(Http2Endpoint.octets(MEBIBYTE));
            slow.roundTrip();
            assertThat(slow.stream(1).body.size()).isEqualTo(65_535);
            slow.window(0, 8 * MEBIBYTE);
            slow.window(1, 8 * MEBIBYTE);
            assertThat(slow.over(1).body.toByteArray()).isEqualTo(Http2Endpoint.octets(8 * MEBIBYTE));
        }
    }

    /** Frames of many streams are put together under pressure: each must come out whole. */
    @Test
    @Tag("slow")
    void manyLargeResponsesSideBySideComeOutWhole() throws IOException {
        try (RawHttp2Connection wire = gate.connect(
                Http2Constants.INITIAL_WINDOW_SIZE, 8 * MEBIBYTE, Http2Constants.MAX_FRAME_SIZE, 64 * 1024)) {
            wire.window(0, 512 * MEBIBYTE);
            for (int round = 0; round < (TestLevel.isFull() ? 5 : 2); round++) {
                int first = 1 + round * 80;
                for (int stream = first; stream < first + 80; stream += 2) {
                    wire.get(stream, "/bytes/" + (MEBIBYTE + stream * 1000));
                }
                for (int stream = first; stream < first + 80; stream += 2) {
                    assertThat(wire.over(stream).body.toByteArray())
                            .as("stream " + stream)
                            .isEqualTo(Http2Endpoint.octets(MEBIBYTE + stream * 1000));
                }
            }
        }
    }

    /** One update lets all of them go at once, so that the transport is full and empty again in the middle of it. */
    @Test
    void manySmallResponsesThatWaitForOneWindowComeOutWhole() throws IOException {
        try (RawHttp2Connection wire = gate.connect()) {
            for (int stream = 1; stream < 200; stream += 2) {
                wire.get(stream, "/bytes/8000");
            }
            // Whichever come first.
            wire.until(() -> IntStream.range(0, 100)
                            .map(each -> wire.stream(2 * each + 1).body.size())
                            .sum()
                    == 65_535);
            wire.roundTrip();
            while (gate.endpointStats(endpoint.address()).inFlight() > 0) {
                // Each look is a turn of its loop.
                Thread.onSpinWait();
            }
            wire.window(0, MEBIBYTE);
            for (int stream = 1; stream < 200; stream += 2) {
                assertThat(wire.over(stream).body.toByteArray())
                        .as("stream " + stream)
                        .isEqualTo(Http2Endpoint.octets(8000));
            }
        }
    }
}
