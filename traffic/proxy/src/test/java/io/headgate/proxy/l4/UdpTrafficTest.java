package io.headgate.proxy.l4;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointView;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.UdpEvictionQueue;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The traffic patterns of DNS, NTP and syslog pass a UDP listener, and each lost datagram is counted and logged. */
@EnabledOnOs(OS.LINUX)
class UdpTrafficTest {
    private static final EjectionPolicy AFTER_TWO_FAILURES = new EjectionPolicy(2, Duration.ofHours(1), 100);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final UdpEcho a = new UdpEcho("a");

    @AutoClose
    private final UdpEcho b = new UdpEcho("b");

    /** They stay open until the test ends, so that no two clients share a port. */
    private final List<DatagramSocket> sockets = new ArrayList<>();

    /** An endpoint that replies only when the test does. */
    private final DatagramSocket manual = endpoint(FreePorts.nextAddress());

    UdpTrafficTest() throws IOException {}

    @AfterEach
    void closeSockets() {
        sockets.forEach(DatagramSocket::close);
    }

    private DatagramSocket endpoint(InetSocketAddress address) throws IOException {
        var socket = new DatagramSocket(address);
        sockets.add(socket);
        socket.setSoTimeout(20_000);
        return socket;
    }

    private Layer4Snapshot toManual() {
        return Layer4Snapshot.to((InetSocketAddress) manual.getLocalSocketAddress());
    }

    private DatagramSocket client() throws IOException {
        sockets.add(UdpEcho.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER)));
        return sockets.getLast();
    }

    /** Receives one datagram and returns its sender, the session's socket. */
    private static SocketAddress session(DatagramSocket endpoint) throws IOException {
        var packet = new DatagramPacket(new byte[1], 1);
        endpoint.receive(packet);
        return packet.getSocketAddress();
    }

    private static void exchange(DatagramSocket client, DatagramSocket endpoint) throws IOException {
        UdpEcho.send(client, "?");
        endpoint.send(new DatagramPacket(new byte[] {'!'}, 1, session(endpoint)));
        assertThat(UdpEcho.receive(client)).isEqualTo("!");
    }

    private void awaitDrops(DropReason reason, long count) {
        RunningProxy.await(
                count + " " + reason, () -> proxy.listenerStats().drops().equals(Map.of(reason, count)));
        assertThat(proxy.events()).containsOnlyOnce(new ProxyEvent.DatagramsDropped(SnapshotBuilder.LISTENER, reason));
    }

    private EndpointView endpointView() {
        return Objects.requireNonNull(proxy.proxy().stats().pools().get(SnapshotBuilder.POOL))
                .endpoints()
                .getFirst();
    }

    @Test
    void queriesFromNewPortsNeitherFillAnEndpointNorOverrideThePolicy() throws Exception {
        proxy.proxy()
                .swap(Layer4Snapshot.to(a.address(), b.address())
                        .policy(new BalancingPolicy.Maglev(251))
                        .endpointConnections(3)
                        .udp());
        Set<String> replies = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            replies.add(UdpEcho.ask(client(), "?"));
        }
        assertThat(replies).hasSize(1);
        assertThat(proxy.listenerStats().open()).isEqualTo(3);
        assertThat(proxy.listenerStats().drops()).isEmpty();
    }

    @Test
    void oneWayMessagesFromNewPortsAllArrive() throws Exception {
        proxy.proxy().swap(toManual().endpointConnections(3).udp());
        for (int i = 0; i < 20; i++) {
            UdpEcho.send(client(), "<14>message " + i);
            assertThat(UdpEcho.receive(manual)).isEqualTo("<14>message " + i);
        }
        assertThat(proxy.listenerStats().drops()).isEmpty();
    }

    @Test
    void aOneWaySessionDoesNotUseUpTheDrain() throws Exception {
        proxy.proxy().swap(toManual().udp());
        UdpEcho.send(client(), "<14>message");
        session(manual);
        assertThat(proxy.proxy().drain(Duration.ofSeconds(20))).isTrue();
    }

    @Test
    void aFullEndpointKeepsItsLongFlowsAndTheDropsAreLoggedOnce() throws Exception {
        proxy.proxy().swap(toManual().endpointConnections(1).udp());
        DatagramSocket flow = client();
        for (int i = 0; i <= UdpEvictionQueue.SHORT_SESSION_DATAGRAMS; i++) {
            exchange(flow, manual);
        }
        UdpEcho.send(client(), "?");
        UdpEcho.send(client(), "?");
        awaitDrops(DropReason.OVERLOADED, 2);
        exchange(flow, manual);
    }

    @Test
    void aReplyThatAnEvictionLosesIsCounted() throws Exception {
        proxy.proxy().swap(toManual().maxConnections(1).udp());
        exchange(client(), manual);
        UdpEcho.send(client(), "never answered");
        session(manual);
        exchange(client(), manual);
        awaitDrops(DropReason.EVICTED, 1);
    }

    @Test
    void aDatagramWithoutAUsableEndpointIsCounted() throws Exception {
        proxy.proxy().swap(Layer4Snapshot.to().udp());
        UdpEcho.send(client(), "?");
        awaitDrops(DropReason.NO_ENDPOINT, 1);
    }

    @Test
    void aNewClientOfADrainingListenerIsLogged() throws Exception {
        proxy.proxy().swap(toManual().udp());
        DatagramSocket waiting = client();
        DatagramSocket late = client();
        exchange(waiting, manual);
        UdpEcho.send(waiting, "keeps the listener open");
        session(manual);
        proxy.proxy().swap(toManual().nothing());
        UdpEcho.send(late, "?");
        RunningProxy.await(
                "the drop",
                () -> proxy.events()
                        .contains(new ProxyEvent.DatagramsDropped(SnapshotBuilder.LISTENER, DropReason.DRAIN)));
    }

    @Test
    void aReplyThatTheEndOfTheDrainLosesIsCounted() throws Exception {
        proxy.proxy().swap(toManual().drain(Duration.ZERO).udp());
        DatagramSocket client = client();
        exchange(client, manual);
        UdpEcho.send(client, "never answered");
        session(manual);
        proxy.proxy().drain(Duration.ofSeconds(20));
        awaitDrops(DropReason.DRAIN, 1);
    }

    @Test
    void anOverflowOfTheListenersReceiveBufferIsCounted() throws Exception {
        proxy.proxy().swap(toManual().udp());
        DatagramSocket client = client();
        proxy.proxy().pauseDatagrams();
        for (int i = 0; i < 200; i++) {
            UdpEcho.send(client, "x".repeat(60_000));
        }
        proxy.proxy().resumeDatagrams(List.of());
        RunningProxy.await("the overflow", () -> proxy.listenerStats().dropped() > 0);
        RunningProxy.await("the rest", () -> {
            ListenerStats stats = proxy.listenerStats();
            return stats.received() / 60_000 + stats.dropped() == 200;
        });
        awaitDrops(DropReason.RECEIVE_BUFFER, proxy.listenerStats().dropped());
    }

    @Test
    void anOverflowOfASessionsReceiveBufferIsCounted() throws Exception {
        proxy.proxy().swap(toManual().udp());
        UdpEcho.send(client(), "?");
        SocketAddress session = session(manual);
        proxy.proxy().pauseDatagrams();
        for (int i = 0; i < 200; i++) {
            manual.send(new DatagramPacket(new byte[60_000], 60_000, session));
        }
        proxy.proxy().resumeDatagrams(List.of());
        RunningProxy.await("every reply to be sent or counted", () -> {
            ListenerStats stats = proxy.listenerStats();
            return stats.sent() / 60_000 + stats.dropped() == 200;
        });
        awaitDrops(DropReason.RECEIVE_BUFFER, proxy.listenerStats().dropped());
    }

    @Test
    void aDatagramToAClosedPortIsCountedAndAReplyResetsTheFailures() throws Exception {
        InetSocketAddress address = FreePorts.nextAddress();
        proxy.proxy()
                .swap(Layer4Snapshot.to(address).ejection(AFTER_TWO_FAILURES).udp());
        UdpEcho.send(client(), "?");
        awaitDrops(DropReason.UNREACHABLE, 1);
        try (DatagramSocket restarted = endpoint(address)) {
            exchange(client(), restarted);
        }
        UdpEcho.send(client(), "?");
        awaitDrops(DropReason.UNREACHABLE, 2);
        assertThat(endpointView().ejected()).isFalse();
        UdpEcho.send(client(), "?");
        awaitDrops(DropReason.UNREACHABLE, 3);
        assertThat(endpointView().ejected()).isTrue();
    }

    @Test
    void oversizedDatagramsDoNotEjectAnEndpoint() throws Exception {
        proxy.proxy()
                .swap(Layer4Snapshot.to(a.address())
                        .bind(new InetSocketAddress(InetAddress.ofLiteral("::1"), 0))
                        .ejection(AFTER_TWO_FAILURES)
                        .udp());
        for (int i = 0; i < 2; i++) {
            // IPv6 allows 20 bytes more than the endpoint's IPv4.
            UdpEcho.send(client(), "x".repeat(65_520));
        }
        awaitDrops(DropReason.TOO_LARGE, 2);
        assertThat(endpointView().ejected()).isFalse();
    }

    @Test
    void emptyDatagramsPassInBothDirections() throws Exception {
        proxy.proxy().swap(toManual().udp());
        try (var client = endpoint(FreePorts.nextAddress())) {
            client.send(new DatagramPacket(new byte[0], 0, proxy.proxy().localAddress(SnapshotBuilder.LISTENER)));
            manual.send(new DatagramPacket(new byte[0], 0, session(manual)));
            assertThat(UdpEcho.receive(client)).isEmpty();
        }
    }
}
