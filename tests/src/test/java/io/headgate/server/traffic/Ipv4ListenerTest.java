package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;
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
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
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

/** Tests {@code bind: ipv4:PORT} with real sockets. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class Ipv4ListenerTest {
    private static final InetAddress IPV4 = InetAddress.ofLiteral("127.0.0.1");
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
        return ConfigReader.read(
                "front.yaml", """
            listeners: { %s }
            pools: { app: { endpoints: ["127.0.0.1:%d"] } }
            hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
            """.formatted(listeners.replace("PORT", "" + port), endpoint.getLocalPort()));
    }

    private ProxySnapshot snapshot(String protocol, String host) throws IOException {
        boolean isHttp = protocol.equals("http");
        String own = "a: { bind: '%s:PORT', protocol: %s%s }".formatted(host, protocol, isHttp ? "" : ", pool: app");
        ConfigResult result = read(isHttp ? own : own + ", b: { bind: '127.0.0.1:" + FreePorts.next() + "' }");
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
        return new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]))
                .compile(((ConfigResult.Valid) result).configuration(), ++revision);
    }

    private void assertAccepts(String protocol, boolean ipv6) throws IOException {
        assertThat(accepts(protocol, IPV4)).as("IPv4").isTrue();
        assertThat(accepts(protocol, IPV6)).as("IPv6").isEqualTo(ipv6);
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
    void aReloadClosesAndOpensIpv6(IoTransport transport, String protocol, String both) throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(2, transport, _ -> {})) {
            for (String host : List.of("ipv4", both, "ipv4")) {
                proxy.swap(snapshot(protocol, host));
                assertAccepts(protocol, host.equals(both));
            }
        }
    }

    @Test
    void aTcpListenerHasIpv6OnlyWithAnIpv6Address() throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(IPV6) != null);
        try (var proxy = new Proxy(1, IoTransport.EPOLL, _ -> {})) {
            proxy.swap(snapshot("tcp", ""));
            assertAccepts("tcp", /* ipv6= */ false);
        }
    }

    @Test
    void anUnansweredUdpSessionDoesNotKeepThePortFromTheNewSockets() throws IOException {
        try (var proxy = new Proxy(1, IoTransport.EPOLL, _ -> {});
                var client = new DatagramSocket()) {
            proxy.swap(snapshot("udp", "ipv4"));
            client.send(new DatagramPacket(new byte[1], 1, IPV4, port));
            endpoint.receive(new DatagramPacket(new byte[1], 1));

            proxy.swap(snapshot("udp", ""));

            assertThat(relays(IPV4)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http, '', ipv4",
        "http, ipv4, ''",
        "http, ipv4, ipv4",
        "tcp, [::], ipv4",
        "udp, '', ipv4",
        "udp, ipv4, ipv4"
    })
    void aHandoverTakesOnlySocketsOfTheRightIpVersions(
            String protocol, String before, String after, @TempDir Path directory) throws IOException {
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

            assertAccepts(protocol, !after.equals("ipv4"));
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
