package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code bind: ipv4:PORT} and changes of a listener's address with real sockets. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class Ipv4ListenerTest {
    private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress OTHER_IPV4 = InetAddress.ofLiteral("127.0.0.2");
    private static final InetAddress IPV6 = InetAddress.ofLiteral("::1");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final int port = FreePorts.next();

    @AutoClose
    private final DatagramSocket endpoint = new DatagramSocket(0, IPV4);

    private long revision;

    Ipv4ListenerTest() throws IOException {
        endpoint.setSoTimeout((int) TIMEOUT.toMillis());
    }

    private ConfigResult read(String listeners) {
        return read(listeners, endpoint.getLocalPort());
    }

    private ConfigResult read(String listeners, int endpointPort) {
        return ConfigReader.read("front.yaml", """
            drain: %s
            listeners: { %s }
            pools: { app: { endpoints: ["127.0.0.1:%d"] } }
            hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
            """.formatted(
                        listeners.contains("tcp") ? "0s" : "30s", listeners.replace("PORT", "" + port), endpointPort));
    }

    /** Compiles a listener for each of the space-separated hosts. The first one is always named {@code a0}. */
    private ProxySnapshot snapshot(String protocol, String hosts) throws IOException {
        return snapshot(protocol, hosts, endpoint.getLocalPort());
    }

    private ProxySnapshot snapshot(String protocol, String hosts, int endpointPort) throws IOException {
        boolean isHttp = protocol.equals("http");
        String keys = isHttp ? "" : ", pool: app";
        List<String> listeners = new ArrayList<>();
        for (String host : hosts.split(" ", -1)) {
            listeners.add("a%d: { bind: '%s:PORT', protocol: %s%s }".formatted(listeners.size(), host, protocol, keys));
        }
        if (!isHttp) {
            listeners.add("b: { bind: '127.0.0.1:" + FreePorts.next() + "' }");
        }
        ConfigResult result = read(String.join(", ", listeners), endpointPort);
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
        return new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]))
                .compile(((ConfigResult.Valid) result).configuration(), ++revision);
    }

    private void assertAccepts(String protocol, boolean ipv6) throws Exception {
        assertAccepts(protocol, IPV4, /* isExpected= */ true);
        assertAccepts(protocol, IPV6, ipv6);
    }

    private void assertAccepts(String protocol, InetAddress address, boolean isExpected) throws Exception {
        if (isExpected) {
            assertThat(accepts(protocol, address)).as(address.toString()).isTrue();
        } else {
            // NIO releases a closed socket at its next selection, which can be after the reload has returned.
            Await.until("a refusal on " + address, () -> !accepts(protocol, address));
        }
    }

    private boolean accepts(String protocol, InetAddress address) throws IOException {
        if (protocol.equals("udp")) {
            return relays(address);
        }
        try (var _ = new Socket(address, port)) {
            return true;
        } catch (ConnectException _) {
            return false;
        }
    }

    private boolean relays(InetAddress address) throws IOException {
        try (var client = new DatagramSocket()) {
            client.connect(address, port);
            client.setSoTimeout(1);
            client.send(new DatagramPacket(new byte[1], 1));
            var packet = new DatagramPacket(new byte[1], 1);
            try {
                client.receive(packet); // on loopback, the refusal has arrived when send returns
            } catch (PortUnreachableException _) {
                return false;
            } catch (SocketTimeoutException _) {
                endpoint.receive(packet);
                endpoint.send(packet);
                client.setSoTimeout((int) TIMEOUT.toMillis());
                client.receive(packet);
            }
            return true;
        }
    }

    @ParameterizedTest
    @CsvSource({"EPOLL, http, 0.0.0.0", "NIO, http, ''", "EPOLL, http, [::]", "EPOLL, tcp, [::]", "EPOLL, udp, ''"})
    void aReloadClosesAndOpensIpv6(IoTransport transport, String protocol, String both) throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(2, transport, _ -> {})) {
            for (String host : List.of("ipv4", both, "ipv4")) {
                proxy.swap(snapshot(protocol, host));
                assertAccepts(protocol, host.equals(both));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"EPOLL, http", "NIO, http", "EPOLL, tcp", "EPOLL, udp"})
    void aReloadMovesBetweenAWildcardAndTheAddressesThatItCovers(IoTransport transport, String protocol)
            throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(2, transport, _ -> {})) {
            for (String hosts : List.of("[::]", "ipv4 [::1]", "[::]", "127.0.0.1", "ipv4", "127.0.0.1 [::1]", "[::]")) {
                proxy.swap(snapshot(protocol, hosts));
                assertAcceptsOnly(protocol, hosts);
            }
        }
    }

    private void assertAcceptsOnly(String protocol, String hosts) throws Exception {
        assertAccepts(protocol, hosts.isEmpty() || hosts.contains("["));
        assertAccepts(protocol, OTHER_IPV4, !hosts.contains("127.0.0.1"));
    }

    @ParameterizedTest
    @CsvSource({"http, 127.0.0.1, 127.0.0.2", "tcp, ipv4, ::1", "udp, 127.0.0.1, 127.0.0.2"})
    void aWildcardIsRejectedIfAnotherSocketHasThePortOnOneAddress(String protocol, String before, String taken)
            throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(2, IoTransport.EPOLL, _ -> {});
                NetworkChannel other = protocol.equals("udp") ? DatagramChannel.open() : ServerSocketChannel.open()) {
            proxy.swap(snapshot(protocol, before));
            // With this option, as in another Headgate, the kernel would let the listener bind.
            other.setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .bind(new InetSocketAddress(InetAddress.ofLiteral(taken), port));

            assertThatIOException()
                    .isThrownBy(() -> proxy.swap(snapshot(protocol, "[::]")))
                    .withMessageContaining("Address already in use");

            assertThat(accepts(protocol, IPV4)).isTrue();
        }
    }

    @Test
    void tcpConnectionsAreDrainedOnlyIfTheirListenerLosesItsAddress() throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(1, IoTransport.EPOLL, _ -> {});
                var server = new ServerSocket(0, 2, IPV4)) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            proxy.swap(snapshot("tcp", "ipv4 [::1]", server.getLocalPort()));
            try (var kept = new Socket(IPV4, port);
                    Socket keptUpstream = server.accept()) {
                for (String hosts : List.of("", "[::]", "127.0.0.1", "ipv4 [::1]")) {
                    proxy.swap(snapshot("tcp", hosts, server.getLocalPort()));
                }
                try (var drained = new Socket(IPV6, port);
                        var _ = server.accept()) {
                    proxy.swap(snapshot("tcp", "0.0.0.0", server.getLocalPort()));
                    assertThat(nextByte(drained)).isEqualTo(-1);
                }

                // Every earlier drain timeout has expired by now.
                keptUpstream.getOutputStream().write(7);
                assertThat(nextByte(kept)).isEqualTo(7);

                proxy.swap(snapshot("tcp", "[::1]", server.getLocalPort()));
                assertThat(nextByte(kept)).isEqualTo(-1);
            }
        }
    }

    /** Returns -1 if the connection was closed or reset. */
    private static int nextByte(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        try {
            return socket.getInputStream().read();
        } catch (SocketException _) {
            return -1;
        }
    }

    @Test
    void aTcpListenerHasIpv6OnlyWithAnIpv6Address() throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(1, IoTransport.EPOLL, _ -> {})) {
            proxy.swap(snapshot("tcp", ""));
            assertAccepts("tcp", /* ipv6= */ false);
        }
    }

    @ParameterizedTest
    @CsvSource({"ipv4, '', 127.0.0.2", "'', [::], ::1", "'', ipv4, 127.0.0.2", "127.0.0.1, ipv4, 127.0.0.1"})
    void replacedUdpSocketsSendTheirRepliesAndLeaveNewClientsToTheNewOnes(String before, String after, String to)
            throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        InetAddress address = InetAddress.ofLiteral(to);
        try (var proxy = new Proxy(1, IoTransport.EPOLL, _ -> {});
                var client = new DatagramSocket()) {
            proxy.swap(snapshot("udp", before));
            assertThat(relays(address)).isTrue(); // A listener without any reply drains for only a second.
            client.connect(address, port);
            client.setSoTimeout((int) TIMEOUT.toMillis());
            var request = new DatagramPacket(new byte[] {7}, 1);
            client.send(request);
            endpoint.receive(request);

            proxy.swap(snapshot("udp", after));

            for (int i = 0; i < 8; i++) {
                assertThat(relays(address)).isTrue();
            }
            endpoint.send(request);
            var reply = new DatagramPacket(new byte[1], 1);
            client.receive(reply);
            assertThat(reply.getData()).containsExactly(7);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http, '', ipv4",
        "http, ipv4, ''",
        "http, ipv4, ipv4",
        "tcp, [::], ipv4",
        "udp, '', ipv4",
        "udp, ipv4, ipv4",
        "http, [::], ipv4 [::1]",
        "http, ipv4 [::1], [::]",
        "tcp, [::], 127.0.0.1",
        "tcp, 127.0.0.1, ipv4",
        "udp, '', 127.0.0.1",
        "udp, 127.0.0.1, ''"
    })
    void aHandoverTakesOnlySocketsOfTheRightAddressAndIpVersions(
            String protocol, String before, String after, @TempDir Path directory) throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        Path path = directory.resolve("handover");
        try (var old = new Proxy(2, IoTransport.EPOLL, _ -> {});
                var next = new Proxy(2, IoTransport.EPOLL, _ -> {});
                HandoverLink.Listener server = HandoverLink.open(path);
                HandoverLink sender = HandoverLink.to(path);
                HandoverLink receiver = server.accept(TIMEOUT)) {
            old.swap(snapshot(protocol, before));
            sender.send(HandoverLink.MessageType.SOCKETS, List.of(), InheritedSockets.ofThisProcess());
            try (var sockets = InheritedSockets.of(
                    Objects.requireNonNull(receiver.receive(TIMEOUT)).descriptors())) {
                int offered = sockets.size();
                next.inherit(sockets, Map.of());
                next.swap(snapshot(protocol, after));
                assertThat(offered - sockets.size()).isEqualTo(before.equals(after) ? 2 : 0);
            }
            old.releaseSockets();
            next.resumeDatagrams(List.of());

            assertAcceptsOnly(protocol, after);
        }
    }

    @ParameterizedTest
    @CsvSource({"[::1], true", "127.0.0.1, false", "'', false", "[::], false", "ipv4, false"})
    void onlySingleIpv6AddressesCanShareThePort(String other, boolean isValid) {
        for (String order : List.of(
                "a: { bind: 'ipv4:PORT' }, b: { bind: '%s:PORT' }",
                "a: { bind: '%s:PORT' }, b: { bind: 'ipv4:PORT' }")) {
            assertThat(read(order.formatted(other)) instanceof ConfigResult.Valid)
                    .isEqualTo(isValid);
        }
    }

    @Test
    void theAddressIsShownAsItIsWritten() {
        var valid = (ConfigResult.Valid) read("a: { bind: 'ipv4:80' }");
        assertThat(valid.configuration().listeners().getFirst().address()).isEqualTo("ipv4:80");
        assertThat(read("a: { bind: 'ipv4:0.0.0.0:80' }").toString()).contains("such as ipv4:8080");
    }
}
