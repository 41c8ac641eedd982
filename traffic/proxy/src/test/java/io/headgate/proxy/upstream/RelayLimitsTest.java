package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.AllDownPolicy;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.HealthPolicy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.proxy.script.RedisScript;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.testkit.Await;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks that the limits of TCP connections and UDP sessions count for all workers. */
@EnabledOnOs(OS.LINUX)
class RelayLimitsTest {
    @AutoClose
    private final RunningProxy proxy = new RunningProxy(32, IoTransport.EPOLL);

    private final List<Closeable> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }

    @Test
    void tcpAdmitsExactlyTheLimit() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .maxConnections(10_000)
                            .endpointConnections(40)
                            .tcp());
            for (int i = 0; i < 40; i++) {
                sockets.add(proxy.connect().send("x")::close);
                sockets.add(endpoint.take());
            }
            try (RawHttp1Connection surplus = proxy.connect()) {
                assertThat(surplus.ended()).isTrue();
            }
            assertThat(endpoint.waiting()).isZero();
        }
    }

    @Test
    void tcpConnectionsUseTheirOwnAllowanceFirst() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .endpointLimits(new EndpointLimits(1, 1, 1, /* exempt= */ 4))
                            .tcp());
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 5; i++) {
                    sockets.add(proxy.connect().send("x")::close);
                    sockets.add(endpoint.take());
                }
                try (RawHttp1Connection surplus = proxy.connect()) {
                    assertThat(surplus.ended()).isTrue();
                }
                closeSockets();
                RunningProxy.await(
                        "the end of the connections",
                        () -> proxy.listenerStats().open() == 0);
            }
        }
    }

    @Test
    void tunnelsLeaveTheLimitsToRequests() throws Exception {
        String upgrade = "Connection: upgrade\r\nUpgrade: chat\r\n\r\n";
        try (var endpoint = new ScriptedEndpoint((self, wire) -> {
            if (self.receiveHead(wire).contains("chat")) {
                wire.send("HTTP/1.1 101 Switching Protocols\r\n" + upgrade);
            }
            wire.readRest();
        })) {
            proxy.serve(SnapshotBuilder.to(endpoint).endpointLimits(new EndpointLimits(1, 1, 1, /* exempt= */ 100)));
            for (int i = 0; i < 5; i++) {
                RawHttp1Connection tunnel = proxy.connect().send("GET / HTTP/1.1\r\nHost: a\r\n" + upgrade);
                sockets.add(tunnel::close);
                assertThat(tunnel.readHead()).startsWith("HTTP/1.1 101 ");
            }
            String get = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
            sockets.add(proxy.connect().send(get)::close);
            RunningProxy.await("the request", () -> endpoint.accepted() == 6);

            assertThat(proxy.exchange(get).body()).contains("overloaded");
        }
    }

    /** Responds at once to {@code /small}, and otherwise with {@code parts} of 64 KiB of a body that never ends. */
    private static ScriptedEndpoint downloads(int parts) throws IOException {
        return new ScriptedEndpoint((self, wire) -> {
            if (self.receiveHead(wire).contains("/small")) {
                wire.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
                return;
            }
            wire.send("HTTP/1.1 200 OK\r\nContent-Length: 100000000000\r\n\r\n");
            for (int i = 0; i < parts; i++) {
                wire.send("x".repeat(64 << 10));
            }
            wire.readRest();
        });
    }

    /** Repeats a rejected request, because earlier downloads count while their sockets' buffers are growing. */
    private RawHttp1Connection beginDownload() throws Exception {
        List<RawHttp1Connection> attempts = new ArrayList<>();
        Await.until("a download", () -> {
            RawHttp1Connection reader = proxy.connect().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
            sockets.add(reader::close);
            attempts.add(reader);
            return reader.readHead().startsWith("HTTP/1.1 200 ");
        });
        return attempts.getLast();
    }

    @Test
    void slowReadersLeaveTheLimitsToOtherRequestsUpToTheirAllowance() throws Exception {
        try (var endpoint = downloads(Integer.MAX_VALUE)) {
            proxy.serve(SnapshotBuilder.to(endpoint).endpointLimits(new EndpointLimits(2, 1, 2, /* exempt= */ 3)));
            for (int i = 0; i < 4; i++) {
                var _ = beginDownload();
                Await.until("a small request", () -> proxy.get("/small").status() == 200);
            }

            var _ = beginDownload();

            assertThat(proxy.get("/small").body()).contains("overloaded");
        }
    }

    @Test
    void aResponseCountsAgainOnceItWaitsForTheEndpoint() throws Exception {
        int parts = 400; // More than the sockets' buffers take.
        try (var endpoint = downloads(parts)) {
            proxy.serve(SnapshotBuilder.to(endpoint).endpointLimits(new EndpointLimits(1, 1, 1, /* exempt= */ 100)));
            RawHttp1Connection reader = beginDownload();
            Await.until("a small request", () -> proxy.get("/small").status() == 200);

            var _ = reader.read(parts << 16);

            Await.until("a rejection", () -> proxy.get("/small").body().contains("overloaded"));
        }
    }

    @Test
    void anUploadCountsOnceItWaitsForTheEndpoint() throws Exception {
        String get = "GET /small HTTP/1.1\r\nHost: a\r\n\r\n";
        try (var endpoint = new ScriptedEndpoint((self, wire) -> {
            if (self.receiveHead(wire).contains("/small")) {
                wire.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
            } else {
                wire.readRest();
            }
        })) {
            proxy.serve(SnapshotBuilder.to(endpoint).endpointLimits(new EndpointLimits(1, 1, 1, /* exempt= */ 100)));
            RawHttp1Connection upload = proxy.connect().send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n");
            sockets.add(upload::close);
            RunningProxy.await("the upload", () -> endpoint.accepted() == 1);
            Await.until("a small request", () -> proxy.exchange(get).status() == 200);

            upload.send("x");

            Await.until("a rejection", () -> proxy.exchange(get).body().contains("overloaded"));
        }
    }

    @Test
    void sessionsThatAreListedForAHandoverStayOpen() throws Exception {
        try (var endpoint = new UdpEcho("a");
                var threads = Executors.newSingleThreadExecutor()) {
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .maxConnections(8)
                            .udp());
            InetSocketAddress address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
            var isDone = new AtomicBoolean();
            Future<?> flood = threads.submit(() -> {
                while (!isDone.get()) {
                    try (DatagramSocket client = UdpEcho.client(address)) {
                        UdpEcho.send(client, "?");
                    }
                }
                return null;
            });
            try {
                RunningProxy.await("evictions", () -> proxy.listenerStats().accepted() > 50);
                assertThat(proxy.proxy().pauseDatagrams())
                        .map(UdpSessionHandover::descriptor)
                        .doesNotHaveDuplicates()
                        .hasSize(proxy.listenerStats().open());
            } finally {
                isDone.set(true);
            }
            flood.get();
        }
    }

    @Test
    void udpEvictsTheFinishedSessionsOfOtherWorkers() throws Exception {
        try (var endpoint = new UdpEcho("a")) {
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .endpointConnections(3)
                            .udp());
            for (int i = 0; i < 40; i++) {
                DatagramSocket client = UdpEcho.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
                sockets.add(client);
                assertThat(UdpEcho.ask(client, "?")).startsWith("a");
            }
            RunningProxy.await("the evictions", () -> proxy.listenerStats().open() == 3);
            assertThat(proxy.listenerStats().drops()).isEmpty();
        }
    }

    @Test
    void aClientWaitsForTheFirstCheckOfAPoolThatFailsClosed() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            var policy = new HealthPolicy(Duration.ofMinutes(1), Duration.ofMinutes(1), 1, 1, 0);
            var check = new Pool.HealthCheck(policy, new Pool.HealthCheck.Probe.Script(new RedisScript()), null, null);
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .whenAllDown(AllDownPolicy.REFUSE)
                            .health(check)
                            .connectTimeout(Duration.ofMinutes(1))
                            .tcp());
            try (Socket probe = endpoint.take();
                    RawHttp1Connection _ = proxy.connect().send("x")) {
                RunningProxy.await(
                        "the waiting client", () -> proxy.listenerStats().open() == 1);
                assertThat(endpoint.waiting()).isZero();

                probe.getOutputStream().write("+PONG\r\n".getBytes(StandardCharsets.US_ASCII));

                try (Socket relayed = endpoint.take()) {
                    assertThat(relayed.getInputStream().read()).isEqualTo('x');
                }
            }
        }
    }

    @Test
    void aClientStopsWaitingForTheFirstCheckAtTheConnectTimeout() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            var policy = new HealthPolicy(Duration.ofMinutes(1), Duration.ofMinutes(1), 1, 1, 0);
            var check = new Pool.HealthCheck(policy, new Pool.HealthCheck.Probe.Script(new RedisScript()), null, null);
            proxy.proxy()
                    .swap(Layer4Snapshot.to(endpoint.address())
                            .whenAllDown(AllDownPolicy.REFUSE)
                            .health(check)
                            .connectTimeout(Duration.ofMillis(50))
                            .tcp());
            try (Socket _ = endpoint.take();
                    RawHttp1Connection _ = proxy.connect()) {
                RunningProxy.await(
                        "the rejection",
                        () -> proxy.listenerStats().disconnects().containsKey(DisconnectReason.NO_ENDPOINT));
                assertThat(endpoint.waiting()).isZero();
            }
        }
    }
}
