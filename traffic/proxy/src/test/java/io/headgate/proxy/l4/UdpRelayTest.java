package io.headgate.proxy.l4;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that one client's datagrams go to one endpoint, and that replies come from the address that the client sent
 * to.
 */
@EnabledOnOs(OS.LINUX)
class UdpRelayTest {
    /** Tests wait for it to expire, but a first exchange has to fit into it on a busy machine. */
    private static final Duration SHORT = Duration.ofMillis(1_500);

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final UdpEcho a = new UdpEcho("a");

    @AutoClose
    private final UdpEcho b = new UdpEcho("b");

    UdpRelayTest() throws IOException {}

    private DatagramSocket client() throws IOException {
        return UdpEcho.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
    }

    @Test
    void datagramsOfEveryLengthComeBackAsTheyAre() throws Exception {
        proxy.proxy().swap(Layer4Snapshot.to(a.address()).udp());
        try (DatagramSocket client = client()) {
            for (int length : new int[] {1, 1_472, 9_000, 60_000}) {
                String question = "x".repeat(length);
                assertThat(UdpEcho.ask(client, question))
                        .as("%d octets", length)
                        .isEqualTo("a" + question);
            }
        }
        assertThat(proxy.listenerStats().accepted()).isEqualTo(1);
    }

    @Test
    void aClientStaysWithItsEndpointWhateverChangesInThePool() throws Exception {
        proxy.proxy().swap(Layer4Snapshot.to(a.address()).udp());
        try (DatagramSocket early = client()) {
            assertThat(UdpEcho.ask(early, "1")).isEqualTo("a1");
            proxy.proxy().swap(Layer4Snapshot.to(b.address()).udp());
            try (DatagramSocket late = client()) {
                assertThat(UdpEcho.ask(late, "2")).isEqualTo("b2");
            }
            assertThat(UdpEcho.ask(early, "3")).isEqualTo("a3");
        }
    }

    @Test
    void anEndpointOnWhichNobodyListensIsReplaced() throws Exception {
        InetSocketAddress nobody = FreePorts.nextAddress();
        proxy.proxy().swap(Layer4Snapshot.to(nobody, a.address()).udp());
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            try (DatagramSocket client = client()) {
                // The first datagram to nobody is lost, as it would be without us; then the client is elsewhere.
                client.setSoTimeout(200);
                for (int attempt = 0; attempt < 10; attempt++) {
                    try {
                        answers.add(UdpEcho.ask(client, "?"));
                        break;
                    } catch (SocketTimeoutException _) {
                        // Again, as clients of UDP do.
                    }
                }
            }
        }
        assertThat(answers).containsExactly("a?", "a?", "a?", "a?");
    }

    @Test
    void underAFloodTheOneLongestSilentMakesRoom() throws Exception {
        proxy.proxy().swap(Layer4Snapshot.to(a.address()).maxConnections(3).udp());
        // They stay open, because a new socket with the port of a closed one would continue its session.
        List<DatagramSocket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                clients.add(client());
                assertThat(UdpEcho.ask(clients.getLast(), "1")).isEqualTo("a1");
            }
        } finally {
            clients.forEach(DatagramSocket::close);
        }
        assertThat(proxy.listenerStats().open()).isEqualTo(3);
        assertThat(proxy.listenerStats().disconnects()).containsEntry(DisconnectReason.EVICTED, 7L);
    }

    @Test
    void aSilentSessionEndsAndItsClientMayComeAgain() throws Exception {
        proxy.proxy().swap(Layer4Snapshot.to(a.address()).idle(SHORT).udp());
        try (DatagramSocket client = client()) {
            assertThat(UdpEcho.ask(client, "1")).isEqualTo("a1");
            RunningProxy.await("the session to end", () -> proxy.listenerStats().open() == 0);
            assertThat(UdpEcho.ask(client, "2")).isEqualTo("a2");
        }
        assertThat(proxy.listenerStats().accepted()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::"})
    void onAWildcardTheReplyLeavesFromTheAddressThatTheClientSentTo(String wildcard) throws Exception {
        proxy.proxy()
                .swap(Layer4Snapshot.to(a.address())
                        .bind(new InetSocketAddress(InetAddress.ofLiteral(wildcard), 0))
                        .udp());
        int port = proxy.proxy().localAddress(SnapshotBuilder.LISTENER).getPort();
        try (var client = new DatagramSocket()) {
            client.setSoTimeout(20_000);
            // No interface has 127.0.0.5, and the routing table would reply from 127.0.0.1.
            for (String address : List.of("127.0.0.1", "127.0.0.5", "::1", "127.0.0.6")) {
                var to = new InetSocketAddress(InetAddress.ofLiteral(address), port);
                client.send(new DatagramPacket(new byte[1], 1, to));
                var reply = new DatagramPacket(new byte[2], 2);
                client.receive(reply);
                assertThat(reply.getSocketAddress()).isEqualTo(to);
            }
        }
    }

    @Test
    void aListenerThatIsGoneLeavesItsPortOnceEverySessionIsAnswered() throws Exception {
        Layer4Snapshot configuration = Layer4Snapshot.to(a.address());
        proxy.proxy().swap(configuration.udp());
        InetSocketAddress address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
        try (DatagramSocket client = client()) {
            assertThat(UdpEcho.ask(client, "1")).isEqualTo("a1");
            assertThatThrownBy(() -> new DatagramSocket(address).close()).isInstanceOf(IOException.class);
            proxy.proxy().swap(configuration.nothing());
            new DatagramSocket(address).close();
        }
    }
}
