package io.headgate.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that tunnels have their own drain period, at the end of which WebSockets receive a Close frame. */
class TunnelDrainTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final String GOING_AWAY = "\u0088\u0002\u0003\u00e9";
    private static final String NORMAL_CLOSURE = "\u0088\u0002\u0003\u00e8";
    private static final String TEXT = "\u0081\u0005hello";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final ExecutorService control = Executors.newVirtualThreadPerTaskExecutor();

    /** Echoes the tunnel's bytes, so that a client chooses what the endpoint sends. */
    @AutoClose
    private final ScriptedEndpoint endpoint = new ScriptedEndpoint((self, wire) -> {
        String protocol = RawHttp1Connection.field(wire.readHead(), "upgrade").orElseThrow();
        wire.send("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: " + protocol + "\r\n\r\n");
        StringBuilder received = new StringBuilder();
        try {
            while (true) {
                String octet = wire.read(1);
                received.append(octet);
                wire.send(octet);
            }
        } finally {
            self.arrived(received.toString());
        }
    });

    TunnelDrainTest() throws IOException {}

    @BeforeEach
    void serve() throws IOException {
        proxy.serve(SnapshotBuilder.to(endpoint));
    }

    private RawHttp1Connection open(String protocol, String echoed) throws IOException {
        RawHttp1Connection client = proxy.connect();
        client.send("GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: " + protocol + "\r\n\r\n");
        client.readHead();
        assertThat(client.send(echoed).read(echoed.length())).isEqualTo(echoed);
        return client;
    }

    @Test
    void aWebSocketGetsOneCloseFrameAtAFrameBoundary() throws Exception {
        try (RawHttp1Connection idle = open("websocket", TEXT);
                RawHttp1Connection inFrame = open("websocket", TEXT.substring(0, 4));
                RawHttp1Connection closing = open("websocket", NORMAL_CLOSURE);
                RawHttp1Connection other = open("tcp", TEXT)) {
            proxy.proxy().drainRequests(Duration.ZERO);
            Future<Boolean> drained = control.submit(() -> proxy.proxy().drainTunnels(Duration.ZERO, LONG));
            assertThat(other.readRest()).isEmpty();
            assertThat(endpoint.awaitRequest().body()).isEqualTo(TEXT);

            assertThat(idle.read(GOING_AWAY.length())).isEqualTo(GOING_AWAY);
            idle.send(GOING_AWAY).halfClose();
            assertThat(idle.readRest()).isEmpty();
            assertThat(endpoint.awaitRequest().body()).isEqualTo(TEXT + GOING_AWAY);

            // The drain may reach this connection's worker later than the others.
            Await.until("a Close frame follows a complete frame", () -> {
                String rest = TEXT.substring(4);
                String next = TEXT.substring(0, 4);
                String received = inFrame.send(rest + next).read(TEXT.length());
                assertThat(received).isIn(rest + next, rest + GOING_AWAY);
                return received.endsWith(GOING_AWAY);
            });
            inFrame.halfClose();
            assertThat(inFrame.readRest()).isEmpty();

            closing.halfClose();
            assertThat(closing.readRest()).isEmpty();
            assertThat(drained.get()).isFalse();
        }
    }

    private BlockingQueue<byte[]> accessLog() {
        BlockingQueue<byte[]> batches = new LinkedBlockingQueue<>();
        proxy.proxy().logTo(batches::add);
        return batches;
    }

    private void assertDrainIsLogged(BlockingQueue<byte[]> log) throws InterruptedException {
        proxy.proxy().drainRequests(Duration.ZERO);
        proxy.proxy().drainTunnels(Duration.ZERO, Duration.ZERO);
        assertThat(log.poll(20, TimeUnit.SECONDS)).asString(ISO_8859_1).contains("\"reason\":\"drain\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "websocket"})
    void aTunnelThatTheDrainEndsIsLoggedWithThatReason(String protocol) throws Exception {
        BlockingQueue<byte[]> log = accessLog();
        try (RawHttp1Connection _ = open(protocol, TEXT)) {
            assertDrainIsLogged(log);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRequestThatTheDrainEndsIsLoggedWithThatReason(TestClient.Version version) throws Exception {
        BlockingQueue<byte[]> log = accessLog();
        try (ScriptedEndpoint silent = new ScriptedEndpoint((self, wire) -> {
                    self.receive(wire);
                    wire.readRest();
                });
                TestClient client = version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
            proxy.serve(SnapshotBuilder.to(silent));
            client.post("");
            silent.awaitRequest();
            assertDrainIsLogged(log);
        }
    }

    @Test
    void aFrameThatDoesNotEndIsCutWithoutACloseFrameInsideIt() throws Exception {
        try (RawHttp1Connection inFrame = open("websocket", TEXT.substring(0, 4))) {
            proxy.proxy().drainRequests(Duration.ZERO);
            assertThat(proxy.proxy().drainTunnels(Duration.ZERO, Duration.ZERO)).isFalse();
            assertThat(inFrame.readRest()).isEmpty();
        }
    }

    @Test
    void tunnelsOutliveTheDrainOfRequestsAndEndTheirOwnByClosing() throws Exception {
        try (RawHttp1Connection tunnel = open("websocket", TEXT);
                RawHttp1Connection plain = proxy.connect()) {
            RunningProxy.await("both to be open", () -> proxy.listenerStats().open() == 2);
            assertThat(proxy.proxy().drainRequests(Duration.ZERO)).isTrue();
            assertThat(plain.ended()).isTrue();
            Future<Boolean> drained = control.submit(() -> proxy.proxy().drainTunnels(LONG));
            tunnel.send(TEXT).halfClose();
            assertThat(tunnel.readRest()).isEqualTo(TEXT);
            assertThat(drained.get()).isTrue();
        }
    }
}
