package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import io.headgate.http.Trailers;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.NettyHttp1Endpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.testkit.Await;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks requests on another worker's connection: the first client's worker opens the only one that is allowed. */
class BorrowedStreamTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(32, IoTransport.NIO);

    @AutoClose
    private final NettyHttp1Endpoint http1 = new NettyHttp1Endpoint();

    @AutoClose
    private final Http2Endpoint http2 = Http2Endpoint.clearText();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private InetSocketAddress address = http1.address();

    private void serve(Pool.Protocol protocol, int connections) throws IOException {
        if (protocol == Pool.Protocol.HTTP2) {
            address = http2.address();
        }
        configure(protocol, connections);
        assertThat(proxy.get("/echo").status()).isEqualTo(200);
    }

    private void configure(Pool.Protocol protocol, int connections) throws IOException {
        proxy.serve(SnapshotBuilder.to()
                .endpoint(address, /* draining= */ false)
                .protocol(protocol)
                .endpointLimits(new EndpointLimits(connections, 1000, 1000))
                .poolTimeouts(new Pool.Timeouts(MINUTE, MINUTE, MINUTE)));
    }

    /** Serves an endpoint that runs {@code script} for the second request of its connection. */
    private ScriptedEndpoint serve(ScriptedEndpoint.Script script) throws IOException {
        var endpoint = new ScriptedEndpoint((self, wire) -> {
            wire.read();
            wire.send(ScriptedEndpoint.ok(""));
            script.serve(self, wire);
        });
        address = endpoint.address();
        serve(Pool.Protocol.HTTP1, 1);
        return endpoint;
    }

    private EndpointStats stats() {
        return proxy.proxy().stats().endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(address));
    }

    private static String post(String body) {
        return "POST /echo HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void concurrentClientsGetTheirOwnResponsesWithoutReconnects(Pool.Protocol protocol) throws Exception {
        serve(protocol, 4);
        List<Future<?>> clients = new ArrayList<>();
        for (int i = 0; i < 48; i++) {
            String name = "client " + i + ", request ";
            clients.add(threads.submit(() -> {
                try (RawHttp1Connection client = proxy.connect()) {
                    for (int request = 0; request < 10; request++) {
                        assertThat(client.send(post(name + request)).read().body())
                                .isEqualTo(name + request);
                    }
                }
                return null;
            }));
        }
        for (Future<?> client : clients) {
            client.get();
        }
        assertThat(stats().connects()).isLessThanOrEqualTo(4);
        assertThat(stats().pending()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void bodiesBeyondTheWindowArriveWhole(Pool.Protocol protocol) throws Exception {
        serve(protocol, 1);
        String body = new String(Http2Endpoint.octets(16 * BorrowedStream.WINDOW_BYTES), StandardCharsets.ISO_8859_1);
        try (RawHttp1Connection client = proxy.connect()) {
            Future<?> upload = threads.submit(() -> client.send(post(body)));
            assertThat(client.read().body()).isEqualTo(body);
            upload.get();
        }
        assertThat(stats().connects()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void trailersPassInBothDirections(Pool.Protocol protocol) throws Exception {
        serve(protocol, 1);
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("POST /echo HTTP/1.1\r\nHost: a\r\nTE: trailers\r\nConnection: close\r\n")
                    .send("Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\nx-sum: 42\r\n\r\n");
            assertThat(client.readRest()).endsWith("1\r\nx\r\n0\r\nx-sum: 42\r\n\r\n");
        }
    }

    @Test
    void removedTrailersStayRemoved() {
        byte[] section = "x-a: 1\r\nx-user: admin\r\nx-b:\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1);
        var trailers = new Trailers();
        assertThat(trailers.parse(section, section.length)).isTrue();
        trailers.removeIf(i -> i == 1);
        assertThat(trailers.detachedCopy().bytes())
                .asString(StandardCharsets.ISO_8859_1)
                .isEqualTo("x-a: 1\r\nx-b:\r\n\r\n");
    }

    @Test
    void longStreamBlocksNoOtherWorkerAndIsResetWithItsClient() throws Exception {
        serve(Pool.Protocol.HTTP2, 1);
        try (RawHttp1Connection client = proxy.connect()) {
            client.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n");
            http2.held();
            assertThat(proxy.exchange(post("beside")).body()).isEqualTo("beside");
            client.reset();
            assertThat(http2.reset()).isEqualTo(Http2Error.CANCEL.code());
        }
        assertThat(stats().connects()).isEqualTo(1);
    }

    @Test
    void loweredLimitClosesIdleHttp2Connections() throws Exception {
        serve(Pool.Protocol.HTTP2, 100);
        proxy.get("/echo");
        proxy.get("/echo");
        assertThat(stats().openConnections()).isEqualTo(3);
        serve(Pool.Protocol.HTTP2, 1);
        RunningProxy.await("the surplus to close", () -> stats().openConnections() == 1);
    }

    /** Serves an HTTP/2 endpoint whose frames the test writes. */
    private TcpEndpoint serveManually(int connections) throws IOException {
        var endpoint = new TcpEndpoint();
        address = endpoint.address();
        configure(Pool.Protocol.HTTP2, connections);
        return endpoint;
    }

    private Future<Integer> getLater() {
        return threads.submit(() -> proxy.get("/").status());
    }

    @Test
    void firstBurstWaitsForTheStreamLimit() throws Exception {
        try (TcpEndpoint endpoint = serveManually(1)) {
            List<Future<Integer>> statuses =
                    Stream.generate(this::getLater).limit(6).toList();
            try (var wire = RawHttp2Connection.silentServer(endpoint.take())) {
                RunningProxy.await("five to wait", () -> stats().requests() == 1 && stats().pending() == 5);
                wire.sendSettings(Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS, 1);
                for (int i = 1; i <= statuses.size(); i++) {
                    int streams = i;
                    wire.until(() -> wire.opened.size() >= streams);
                    assertThat(stats().requests()).isEqualTo(streams);
                    wire.headers(wire.opened.getLast(), /* end= */ true, ":status: 200");
                }
                for (Future<Integer> status : statuses) {
                    assertThat(status.get()).isEqualTo(200);
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void silentConnectionIsAvoidedAfterItsReplacementTookTheLastPermit() throws Exception {
        try (TcpEndpoint endpoint = serveManually(2)) {
            var _ = getLater();
            try (var silent = RawHttp2Connection.silentServer(endpoint.take())) {
                silent.sendSettings();
                // The silent connection takes requests until it is suspect.
                Await.until("a replacement", () -> {
                    long sent = stats().requests();
                    var _ = getLater();
                    RunningProxy.await("the request", () -> stats().requests() > sent);
                    return stats().connects() == 2;
                });
                try (var good = RawHttp2Connection.silentServer(endpoint.take())) {
                    good.sendSettings();
                    for (int i = 0; i < 8; i++) {
                        var _ = getLater();
                    }
                    good.until(() -> good.opened.size() >= 9);
                    assertThat(stats().connects()).isEqualTo(2);
                }
            }
        }
    }

    @Test
    void lostConnectionFailsTheRequest() throws Exception {
        try (var _ = serve((_, wire) -> wire.read())) {
            assertThat(proxy.exchange(post("x")).status()).isEqualTo(502);
        }
    }

    @Test
    void tunnelClosesEachDirectionSeparately() throws Exception {
        String upgrade = "Connection: upgrade\r\nUpgrade: chat\r\n\r\n";
        try (var endpoint = serve((self, wire) -> {
                    wire.readHead();
                    wire.send("HTTP/1.1 101 Switching Protocols\r\n" + upgrade + "down")
                            .halfClose();
                    self.arrived(wire.readRest());
                });
                RawHttp1Connection client = proxy.connect()) {
            assertThat(client.send("GET / HTTP/1.1\r\nHost: a\r\n" + upgrade).readHead())
                    .startsWith("HTTP/1.1 101");
            assertThat(client.readRest()).isEqualTo("down");
            client.send("up").halfClose();
            assertThat(endpoint.awaitRequest().body()).isEqualTo("up");
            RunningProxy.await("the connection to close", () -> stats().openConnections() == 0);
        }
    }
}
