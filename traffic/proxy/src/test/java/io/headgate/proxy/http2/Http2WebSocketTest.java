package io.headgate.proxy.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.route.Route;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.testing.Http2ScriptedEndpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A WebSocket of an HTTP/1.1 client reaches an HTTP/2 endpoint as an extended CONNECT (RFC 8441). */
class Http2WebSocketTest {
    /** The key is the example of RFC 6455, section 1.3. */
    private static final String UPGRADE = "GET /chat HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\n"
            + "Upgrade: WebSocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    private RawHttp1Connection connectTo(InetSocketAddress endpoint) throws IOException {
        return proxy.serve(new SnapshotBuilder()
                        .endpoint(endpoint, /* draining= */ false)
                        .protocol(Pool.Protocol.HTTP2))
                .connect();
    }

    /** The script begins once stream 1 is open. */
    private static Http2ScriptedEndpoint offeringWebSockets(Http2ScriptedEndpoint.Script script) throws IOException {
        return new Http2ScriptedEndpoint(
                (connection, wire) -> {
                    wire.until(() -> !wire.opened.isEmpty());
                    script.run(connection, wire);
                    wire.untilClosed();
                },
                Http2Constants.ENABLE_CONNECT_PROTOCOL,
                1);
    }

    private EndpointStats statsOf(InetSocketAddress endpoint) {
        return proxy.proxy().stats().endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(endpoint));
    }

    @Test
    void theHandshakeIsTranslatedAndEachDirectionEndsByItself() throws Exception {
        var request = new CompletableFuture<RawHttp2Connection.Seen>();
        try (var endpoint = offeringWebSockets((_, wire) -> {
                    wire.headers(1, /* end= */ false, ":status: 200", "sec-websocket-protocol: chat");
                    wire.data(1, /* end= */ true, "hello".getBytes(ISO_8859_1));
                    wire.over(1);
                    wire.roundTrip();
                    request.complete(wire.stream(1));
                });
                RawHttp1Connection client = connectTo(endpoint.address())) {
            assertThat(client.send(UPGRADE).readHead())
                    .startsWith("HTTP/1.1 101 ")
                    .contains("connection: upgrade", "upgrade: websocket", "sec-websocket-protocol: chat")
                    .contains("sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
                    .doesNotContain("transfer-encoding");
            assertThat(client.readRest()).isEqualTo("hello");
            client.send("goodbye").halfClose();
            RawHttp2Connection.Seen seen = request.get(20, TimeUnit.SECONDS);
            assertThat(seen.blocks.getFirst())
                    .startsWith(":method: CONNECT", ":protocol: websocket", ":scheme: http", ":path: /chat")
                    .contains(":authority: a", "sec-websocket-version: 13")
                    .noneMatch(header -> header.matches("(sec-websocket-key|upgrade|connection):.*"));
            assertThat(seen.text()).isEqualTo("goodbye");
            assertThat(seen.reset).isEqualTo(-1);
        }
    }

    @Test
    void aResetAfterTheEndpointsEndIsNoFailure() throws Exception {
        try (var endpoint = offeringWebSockets((_, wire) -> {
                    wire.headers(1, /* end= */ true, ":status: 200");
                    wire.reset(1, Http2Constants.NO_ERROR);
                });
                RawHttp1Connection client = connectTo(endpoint.address())) {
            assertThat(client.send(UPGRADE).readHead()).startsWith("HTTP/1.1 101 ");
            RunningProxy.await("the reset", () -> statsOf(endpoint.address()).idleConnections() == 1);
            client.send("goodbye").halfClose();
            RunningProxy.await("the tunnel to end", () -> proxy.listenerStats().open() == 0);
            assertThat(statsOf(endpoint.address()).failures()).isZero();
        }
    }

    @Test
    void anEndpointsRejectionReachesTheClient() throws Exception {
        try (var endpoint = offeringWebSockets((_, wire) -> {
                    wire.headers(1, /* end= */ false, ":status: 403");
                    wire.data(1, /* end= */ true, "no".getBytes(ISO_8859_1));
                });
                RawHttp1Connection client = connectTo(endpoint.address())) {
            RawHttp1Connection.Message response = client.send(UPGRADE).read();
            assertThat(response.status()).isEqualTo(403);
            assertThat(response.body()).isEqualTo("no");
        }
    }

    @Test
    void anEndpointWithoutExtendedConnectGetsNoWebSocketButOtherUpgradesAsOrdinaryRequests() throws Exception {
        try (var endpoint = new Http2ScriptedEndpoint((_, wire) -> Http2ScriptedEndpoint.answerAll(wire));
                RawHttp1Connection client = connectTo(endpoint.address())) {
            for (int i = 0; i < 2; i++) {
                assertThat(client.send(UPGRADE).read().body()).isEqualTo("502 Bad Gateway: websocket-not-supported\n");
            }
            assertThat(statsOf(endpoint.address()).requests()).isZero();
            assertThat(statsOf(endpoint.address()).failures()).isZero();
            assertThat(client.send(UPGRADE.replace(": WebSocket", ": TLS/1.2"))
                            .read()
                            .status())
                    .isEqualTo(200);
            assertThat(endpoint.connections()).isEqualTo(1);
        }
    }

    @Test
    void anEndpointThatClosesBeforeItsSettingsIsAConnectFailure() throws Exception {
        try (var endpoint = new ScriptedEndpoint(ScriptedEndpoint::receiveHead);
                RawHttp1Connection client = connectTo(endpoint.address())) {
            assertThat(client.send(UPGRADE).read().body()).contains("connect-failure");
            assertThat(endpoint.accepted()).isLessThanOrEqualTo(1 + Route.RetryPolicy.DEFAULT.attempts());
        }
    }
}
