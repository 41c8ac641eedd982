package io.headgate.proxy.exchange;

import static io.headgate.proxy.testing.RunningProxy.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.spool.SpoolStorage;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.Http2ScriptedEndpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the timeout for pauses in a response body. Where time has to pass, another response times out meanwhile. */
@Tag("slow")
final class ReadTimeoutTest {
    private static final int MIB = 1 << 20;
    /** For endpoints that send all that they are going to in one write. */
    private static final Duration SHORT = Duration.ofMillis(50);
    /** For endpoints that must not time out on a busy machine. */
    private static final Duration LONG = Duration.ofSeconds(2);

    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n";
    private static final String HALF = "4\r\nhalf\r\n";

    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(shared);

    private static Pool.Timeouts timeouts(Duration read) {
        Duration minute = Duration.ofMinutes(1);
        return new Pool.Timeouts(minute, minute, minute, read, /* readsPerTry= */ false);
    }

    /** Returns an endpoint that goes silent within the body for the path {@code /silent}. */
    private static ScriptedEndpoint silentOr(ScriptedEndpoint.Script script) throws IOException {
        return new ScriptedEndpoint((self, wire) -> {
            if (wire.readHead().startsWith("GET /silent")) {
                wire.send(CHUNKED + HALF).readRest();
            } else {
                script.serve(self, wire);
            }
        });
    }

    private void awaitAnotherTimeout() throws IOException {
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("GET /silent HTTP/1.1\r\nHost: a\r\n\r\n").readHead();
            assertThat(client.readRest()).isEqualTo(HALF);
        }
    }

    private long readTimeouts() {
        return proxy.proxy().stats().routes().values().stream()
                .flatMap(routes -> routes.values().stream())
                .mapToLong(RouteStats::readTimeouts)
                .sum();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "FASTCGI", "UWSGI"})
    void aSilentEndpointIsDisconnectedAndTheBodyStaysIncomplete(Pool.Protocol protocol) throws Exception {
        String output = "Status: 200\r\n\r\nhalf";
        String response = switch (protocol) {
            case FASTCGI -> "\1\6\0\1\0" + (char) output.length() + "\0\0" + output;
            case HTTP1, HTTP2, UWSGI -> "HTTP/1.1 200 OK\r\n\r\nhalf";
        };
        BlockingQueue<byte[]> log = new LinkedBlockingQueue<>();
        proxy.proxy().logTo(log::add);
        try (var endpoint = new ScriptedEndpoint((self, wire) -> {
                    wire.read(1);
                    wire.send(response).readRest();
                    self.arrived("closed");
                });
                RawHttp1Connection client = proxy.serve(
                                SnapshotBuilder.to(endpoint).protocol(protocol).poolTimeouts(timeouts(SHORT)))
                        .connect()) {
            assertThat(client.send(GET).readHead()).startsWith("HTTP/1.1 200");

            assertThat(client.readRest()).isEqualTo(HALF);
            assertThat(endpoint.awaitRequest().body()).isEqualTo("closed");
            assertThat(readTimeouts()).isEqualTo(1);
            proxy.proxy().logBy(null); // flushes
            assertThat(log.poll(20, TimeUnit.SECONDS))
                    .asString(ISO_8859_1)
                    .contains("\"status\":200", "\"reason\":\"read-timeout\"");
        }
    }

    @Test
    void aSilentHttp2StreamIsReset() throws Exception {
        try (var fixture = new Http2ProxyFixture();
                var endpoint = new Http2ScriptedEndpoint((_, wire) -> {
                    wire.until(() -> !wire.opened.isEmpty());
                    wire.headers(1, /* end= */ false, ":status: 200");
                    wire.untilClosed();
                })) {
            fixture.poolTimeouts = timeouts(SHORT);
            fixture.serve(endpoint.address());
            try (RawHttp2Connection client = fixture.connect()) {
                client.get(1, "/");

                RawHttp2Connection.Seen response = client.over(1);
                assertThat(response.blocks.getFirst()).contains(":status: 200");
                assertThat(response.ended).isFalse();
                assertThat(response.reset).isPositive();
            }
        }
    }

    @Test
    void anIdleTunnelStaysOpen() throws Exception {
        String upgrade = "Connection: upgrade\r\nUpgrade: echo\r\n\r\n";
        try (ScriptedEndpoint endpoint = silentOr((_, wire) -> {
                    wire.send("HTTP/1.1 101 Switching Protocols\r\n" + upgrade);
                    wire.send(wire.read(4));
                });
                RawHttp1Connection client = proxy.serve(
                                SnapshotBuilder.to(endpoint).poolTimeouts(timeouts(SHORT)))
                        .connect()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\n" + upgrade).readHead();
            awaitAnotherTimeout();

            assertThat(client.send("ping").read(4)).isEqualTo("ping");
        }
    }

    @Test
    void theTimeoutStartsOnlyWhenTheClientHasSentItsBody() throws Exception {
        try (ScriptedEndpoint endpoint =
                        silentOr((_, wire) -> wire.send(CHUNKED).readRest());
                RawHttp1Connection client = proxy.serve(
                                SnapshotBuilder.to(endpoint).poolTimeouts(timeouts(SHORT)))
                        .connect()) {
            client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na")
                    .readHead();
            awaitAnotherTimeout();
            awaitAnotherTimeout();
            assertThat(readTimeouts()).isEqualTo(2);

            assertThat(client.send("b").readRest()).isEmpty();
            assertThat(readTimeouts()).isEqualTo(3);
        }
    }

    @Test
    @Tag("exhaustive")
    void everyPartOfTheBodyRestartsTheTimeout() throws Exception {
        try (ScriptedEndpoint endpoint = silentOr((_, wire) -> {
                    wire.send(CHUNKED);
                    while (readTimeouts() == 0) {
                        wire.send(HALF);
                    }
                    wire.send("0\r\n\r\n");
                });
                RawHttp1Connection client = proxy.serve(
                                SnapshotBuilder.to(endpoint).poolTimeouts(timeouts(LONG)))
                        .connect();
                RawHttp1Connection silent = proxy.connect()) {
            String head = client.send(GET).readHead();
            silent.send("GET /silent HTTP/1.1\r\nHost: a\r\n\r\n");

            assertThat(client.readBody(head)).endsWith("half");
            assertThat(readTimeouts()).isEqualTo(1);
        }
    }

    /** The response is streamed, overflows its buffer, or fits into it. The endpoint may omit the last byte. */
    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1", "64, 0", "64, 1"})
    void aSlowClientGetsAllThatTheEndpointSends(int bufferMib, int missing, @TempDir Path directory) throws Exception {
        var storage =
                new SpoolStorage(directory, MIB, (long) bufferMib * MIB, shared.memory(), ForkJoinPool.commonPool());
        shared.get(SpoolStorage.class, SpoolStorage.OF_OPTIONAL, () -> storage);
        byte[] body = "x".repeat(24 * MIB).getBytes(ISO_8859_1);
        try (ScriptedEndpoint endpoint = silentOr((_, wire) -> {
                    wire.send("HTTP/1.1 200 OK\r\ncontent-length: " + (body.length + missing) + "\r\n\r\n");
                    wire.send(body, 0, body.length);
                    wire.readRest();
                });
                var socket = new Socket()) {
            proxy.serve(
                    SnapshotBuilder.to(endpoint).poolTimeouts(timeouts(LONG)).filters(request -> {
                        request.buffer(/* request= */ false, /* response= */ bufferMib > 0);
                        return FilterResult.CONTINUE;
                    }));
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
            var client = new RawHttp1Connection(socket);
            client.send(GET).readHead();
            awaitAnotherTimeout();
            awaitAnotherTimeout();

            assertThat(client.read(body.length).length()).isEqualTo(body.length);
            await("the timeouts", () -> readTimeouts() == 2 + missing);
            if (missing > 0) {
                assertThat(client.readRest()).isEmpty();
            }
        }
    }
}
