package io.headgate.proxy.quic;

import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.Http3Fixture;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.StreamClient;
import io.headgate.testkit.UdpForwarder;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the UDP side of an HTTPS listener with four workers. */
@EnabledOnOs(OS.LINUX)
final class QuicListenerTest {
    private static final InetAddress OTHER_LOOPBACK = InetAddress.ofLiteral("127.0.0.2");

    @AutoClose
    private final RunningProxy proxy = RunningProxy.withExactly(4);

    @AutoClose
    private final ScriptedEndpoint endpoint = ScriptedEndpoint.echoingHeads();

    private final SnapshotBuilder configuration = https(endpoint.address());

    QuicListenerTest() throws IOException {}

    private RawHttp3Connection connect() throws IOException {
        return RawHttp3Connection.to(quicAddress(proxy));
    }

    private void assertServesANewConnection() throws IOException {
        try (RawHttp3Connection client = connect()) {
            assertThat(client.get("/").awaitComplete().status()).isEqualTo(200);
        }
    }

    @Test
    void connectionsAreServedAndCountedWithoutARetry() throws IOException {
        proxy.serve(configuration);

        for (int i = 0; i < 8; i++) {
            assertServesANewConnection();
        }

        await("the connections to close", () -> proxy.listenerStats().open() == 0);
        ListenerStats stats = proxy.listenerStats();
        assertThat(List.of(stats.accepted, stats.http3Connections, stats.requests, stats.http3Requests))
                .containsOnly(8L);
        assertThat(List.of(stats.quicRetries, stats.http3Failures, stats.tlsFailures()))
                .containsOnly(0L);
    }

    @Test
    void aClientWithoutAPlaceForAnUnvalidatedHandshakeGetsARetry() throws IOException {
        // A quarter of the connections may be unvalidated.
        proxy.serve(configuration.maxConnections(3));

        assertServesANewConnection();

        assertThat(proxy.listenerStats().quicRetries).isPositive();
        assertThat(proxy.listenerStats().http3Connections).isEqualTo(1);
    }

    /** The Retry packet names this process, so the next one could not complete the handshake. */
    @Test
    void aClientThatGotARetryJustBeforeAHandoverConnects() throws IOException {
        proxy.serve(configuration.maxConnections(3));
        try (var gateway = new UdpForwarder(quicAddress(proxy))) {
            gateway.beforeFirstRetry(proxy.proxy()::releaseSockets);

            try (var client = RawHttp3Connection.to(gateway.address())) {
                await("GOAWAY", () -> !client.goAways().isEmpty());
            }
            assertThat(gateway.retryPackets()).isPositive();
        }
    }

    @Test
    void aConnectionFollowsItsClientAndLaterRequestsHaveTheNewAddress() throws IOException {
        List<InetSocketAddress> peers = new CopyOnWriteArrayList<>();
        proxy.serve(configuration.filters(request -> {
            peers.add(request.peerAddress());
            return FilterResult.CONTINUE;
        }));
        try (var gateway = new UdpForwarder(quicAddress(proxy));
                var client = RawHttp3Connection.to(gateway.address())) {
            client.get("/").awaitComplete();
            ClientStream upload = client.begin("POST", "/");
            await("the upload to start", () -> peers.size() == 2);

            // The kernel picks a worker's socket by the client's port, so most of these reach another worker.
            for (int moves = 1; moves <= 7; moves++) {
                InetSocketAddress moved =
                        gateway.rebind(moves % 2 == 0 ? InetAddress.getLoopbackAddress() : OTHER_LOOPBACK);
                upload.send("x");
                long expected = moves;
                await("migration " + moves, () -> proxy.listenerStats().quicMigrations == expected);

                assertThat(client.get("/").text().lines()).contains("x-forwarded-for: " + moved.getHostString());
                assertThat(peers.getLast()).isEqualTo(moved);
            }

            assertThat(upload.finish("").text().lines()).contains("x-forwarded-for: 127.0.0.1");
            assertThat(endpoint.requests().getLast().body()).isEqualTo("x".repeat(7));
            assertThat(proxy.listenerStats().http3Connections).isEqualTo(1);
        }
    }

    @Test
    void aConnectionDrainsBeforeItRunsOutOfPaths() throws IOException {
        proxy.serve(configuration);
        try (var gateway = new UdpForwarder(quicAddress(proxy));
                var client = RawHttp3Connection.to(gateway.address())) {
            client.get("/").awaitComplete();
            ClientStream upload = client.begin("POST", "/");

            for (int moves = 1; moves < QuicCodec.MAX_PATHS; moves++) {
                gateway.rebind(OTHER_LOOPBACK);
                upload.send("x");
                long expected = moves;
                await("migration " + moves, () -> proxy.listenerStats().quicMigrations == expected);
                if (moves < QuicConnection.MAX_NEW_PATHS) {
                    client.get("/").awaitComplete();
                    assertThat(client.goAways()).isEmpty();
                } else {
                    await("GOAWAY", () -> !client.goAways().isEmpty());
                }
            }

            assertThat(upload.finish("").awaitComplete().status()).isEqualTo(200);
        }
    }

    @Test
    void addressesThatAreNeverValidatedUseUpPathsToo() throws Exception {
        proxy.serve(configuration);
        try (var gateway = new UdpForwarder(quicAddress(proxy));
                var client = RawHttp3Connection.to(gateway.address())) {
            client.get("/", "x: " + "y".repeat(5000)).awaitComplete();
            assertThat(gateway.largestReply()).isBetween(1200, 1232);
            endpoint.awaitRequest();
            gateway.dropReplies(true);

            for (int i = 0; i < QuicConnection.MAX_NEW_PATHS; i++) {
                gateway.rebind(OTHER_LOOPBACK);
                client.get("/");
                endpoint.awaitRequest();
            }
            gateway.dropReplies(false);
            client.get("/");

            await("GOAWAY", () -> !client.goAways().isEmpty());
        }
    }

    @Test
    void aRequestFromAnAddressThatReceivesNothingKeepsThePreviousAddress() throws Exception {
        proxy.serve(configuration);
        try (var gateway = new UdpForwarder(quicAddress(proxy));
                var client = RawHttp3Connection.to(gateway.address())) {
            client.get("/").awaitComplete();
            endpoint.awaitRequest();
            gateway.dropReplies(true);
            gateway.rebind(OTHER_LOOPBACK);

            client.get("/");

            assertThat(endpoint.awaitRequest().field("x-forwarded-for")).contains("127.0.0.1");
            assertThat(proxy.listenerStats().quicMigrations).isZero();
        }
    }

    @Test
    void clientsThatNeverProveTheirAddressesHoldAQuarterOfTheConnections() throws Exception {
        proxy.serve(configuration.maxConnections(8));
        try (var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 5; i++) {
                byte[] initial = RawHttp3Connection.firstDatagram();
                silent.send(new DatagramPacket(initial, initial.length, quicAddress(proxy)));
            }
            await("Retry packets", () -> proxy.listenerStats().quicRetries == 3);
            assertThat(proxy.listenerStats().open()).isEqualTo(2);

            assertServesANewConnection();
        }
    }

    @Test
    @Tag("slow")
    void allWorkersTogetherHoldAtMost256UnvalidatedHandshakes() throws Exception {
        Duration never = Duration.ofMinutes(10);
        proxy.serve(configuration.maxConnections(10_000).listenerTimeouts(never, never, never));
        List<DatagramSocket> silent = new ArrayList<>();
        try {
            for (int sent = 1; sent <= 260; sent++) {
                // The kernel picks a worker's socket by the client's port.
                silent.add(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
                byte[] initial = RawHttp3Connection.firstDatagram();
                silent.getLast().send(new DatagramPacket(initial, initial.length, quicAddress(proxy)));
                // More packets at once could overflow a socket's buffer.
                if (sent % 20 == 0) {
                    long expected = sent;
                    await(sent + " handshakes", () -> {
                        ListenerStats stats = proxy.listenerStats();
                        return stats.http3Connections + stats.quicRetries == expected;
                    });
                }
            }
            assertThat(proxy.listenerStats().open()).isEqualTo(256);
            assertThat(proxy.listenerStats().quicRetries).isEqualTo(4);

            assertServesANewConnection();
            assertThat(proxy.listenerStats().quicRetries).isGreaterThan(4);
        } finally {
            silent.forEach(DatagramSocket::close);
        }
    }

    @Test
    void aDrainingProxyRefusesNewClientsAtOnce() throws IOException {
        InetSocketAddress address = quicAddress(proxy.serve(configuration));
        try (RawHttp3Connection client = connect()) {
            ClientStream upload = client.begin("POST", "/");
            Http3Fixture.awaitStreams(proxy, 1);

            proxy.proxy().beginDrain();

            await("GOAWAY", () -> !client.goAways().isEmpty());
            assertThatIOException()
                    .isThrownBy(() -> RawHttp3Connection.to(address))
                    .withMessageContaining("error=" + InitialPackets.CONNECTION_REFUSED);
            assertThat(upload.finish("x").awaitComplete().status()).isEqualTo(200);
        }
    }

    @Test
    void aReloadThatChangesTheAddressDrainsTheOldOne() throws IOException {
        proxy.serve(configuration);
        try (RawHttp3Connection client = connect()) {
            ClientStream upload = client.begin("POST", "/");
            Http3Fixture.awaitStreams(proxy, 1);

            proxy.serve(configuration.bind(new InetSocketAddress(OTHER_LOOPBACK, 0)));

            await("GOAWAY", () -> !client.goAways().isEmpty());
            assertThat(upload.finish("x").awaitComplete().status()).isEqualTo(200);
            assertThat(quicAddress(proxy).getAddress()).isEqualTo(OTHER_LOOPBACK);
            assertServesANewConnection();
        }
    }

    @Test
    void aWildcardListenerRepliesFromTheAddressThatTheClientUsed() throws IOException {
        List<InetSocketAddress> locals = new CopyOnWriteArrayList<>();
        proxy.serve(configuration.bind(new InetSocketAddress(0)).filters(request -> {
            locals.add(request.listenerAddress());
            return FilterResult.CONTINUE;
        }));

        for (InetAddress address : List.of(OTHER_LOOPBACK, InetAddress.getLoopbackAddress())) {
            var server = new InetSocketAddress(address, quicAddress(proxy).getPort());
            try (var client = RawHttp3Connection.to(server)) {
                client.get("/").awaitComplete();
            }
            assertThat(locals.getLast()).isEqualTo(server);
        }
    }

    @Test
    @Tag("slow")
    void aReloadSwitchesHttp3OnAndOffAndCompletesItsRequests() throws IOException {
        proxy.serve(configuration.http3(0));
        try (StreamClient tcp = StreamClient.Version.HTTP_2.connect(proxy.proxy())) {
            InetSocketAddress address = quicAddress(proxy.serve(configuration.http3(Http3Fixture.STREAMS)));
            try (RawHttp3Connection client = connect()) {
                ClientStream upload = client.begin("POST", "/");
                Http3Fixture.awaitStreams(proxy, 1);

                proxy.serve(configuration.http3(0));

                await("GOAWAY", () -> !client.goAways().isEmpty());
                assertThatIOException().isThrownBy(() -> RawHttp3Connection.to(address));
                assertThat(upload.finish("x").awaitComplete().status()).isEqualTo(200);
                client.awaitClose();
            }
            proxy.serve(configuration.http3(Http3Fixture.STREAMS));
            assertServesANewConnection();
            assertThat(tcp.get("/").status()).isEqualTo(200);
        }
    }

    @Test
    @Tag("slow")
    void handshakesGiveRoundTripSamples() throws IOException {
        List<InetAddress> sampled = new CopyOnWriteArrayList<>();
        proxy.serve(configuration).proxy().measureHandshakes((client, micros) -> {
            if (micros > 0) {
                sampled.add(client);
            }
        });

        // One connection in 16 is sampled.
        for (int i = 0; i < 1000 && sampled.isEmpty(); i++) {
            assertServesANewConnection();
        }

        assertThat(sampled).containsOnly(InetAddress.getLoopbackAddress());
    }
}
