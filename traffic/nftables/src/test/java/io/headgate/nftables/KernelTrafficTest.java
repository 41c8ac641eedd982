package io.headgate.nftables;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.headgate.balance.EndpointHealth;
import io.headgate.nftables.KernelListener.Protocol;
import io.headgate.testkit.Counterparts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends real packets through a real kernel: a client, a balancer and three endpoints, each in a network namespace.
 * Needs root; the tests are skipped if the process may not create namespaces.
 */
@Tag("system-kernel")
final class KernelTrafficTest {
    private static final List<String> ENDPOINTS = List.of("east", "west", "north");
    private static final int PORT = 5432;
    private static final int ENDPOINT_PORT = 9000;
    private static final int CLIENTS = 16;
    private static final int PATIENCE_MILLIS = 10_000;

    /** The listener's address where endpoints have it on loopback, too. */
    private static final String SHARED = "10.77.0.200";

    private final Map<String, String> names = new HashMap<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private Namespaces network;

    @BeforeEach
    void connect() throws Exception {
        Counterparts.require("ip", "nft", "conntrack");
        try {
            network = Namespaces.create("client", "balancer", "other", "east", "west", "north");
        } catch (IOException refused) {
            abort("no network namespaces: " + refused.getMessage());
        }
        network.exec("balancer", "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
        for (int i = 0; i < CLIENTS; i++) {
            network.exec("client", "ip", "address", "add", client(i) + "/24", "dev", "eth0");
        }
        for (String endpoint : ENDPOINTS) {
            names.put(network.address(endpoint), endpoint);
            names.put(network.address6(endpoint), endpoint);
            open.add(network.in(endpoint, () -> new NamedServer(endpoint, ENDPOINT_PORT)));
            open.add(network.in(endpoint, () -> new NamedServer(endpoint, PORT)));
        }
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable server : open) {
            server.close();
        }
        if (network != null) {
            network.close();
        }
    }

    private static String client(int number) {
        return "10.77.0." + (100 + number);
    }

    private KernelListener translated(Protocol protocol, boolean keepsClientAddress, String... endpoints) {
        return Listeners.listener(
                protocol,
                new ForwardingMode.Translated(keepsClientAddress),
                network.address("balancer"),
                PORT,
                ENDPOINT_PORT,
                List.of(endpoints).stream().map(network::address).toList());
    }

    private void serve(KernelDataPlane plane, KernelListener... listeners) throws Exception {
        network.in("balancer", () -> {
            plane.serve(List.of(listeners), Listeners::healthy);
            return plane;
        });
    }

    /** A connection of one client, on which it can ask who answers. */
    private final class Conversation implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader replies;

        Conversation(String from, String to, int port) throws Exception {
            socket = network.in("client", () -> {
                var made = new Socket();
                made.setSoTimeout(PATIENCE_MILLIS);
                made.bind(new InetSocketAddress(InetAddress.ofLiteral(from), 0));
                made.connect(new InetSocketAddress(InetAddress.ofLiteral(to), port), PATIENCE_MILLIS);
                return made;
            });
            replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        }

        /** Name and the address that the endpoint saw. */
        String[] ask() throws IOException {
            socket.getOutputStream().write('\n');
            return replies.readLine().split(" ");
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private String whoServes(String client, String address) throws Exception {
        try (var conversation = new Conversation(client, address, PORT)) {
            return conversation.ask()[0];
        }
    }

    @Test
    void everyClientGetsTheEndpointThatUserSpaceWouldChoose() throws Exception {
        try (var plane = new KernelDataPlane("headgate-test")) {
            KernelListener listener = translated(Protocol.TCP, false, "east", "west", "north");
            serve(plane, listener);
            for (int i = 0; i < CLIENTS; i++) {
                assertThat(whoServes(client(i), network.address("balancer")))
                        .isEqualTo(names.get(Listeners.chosen(listener.plan(), client(i))));
            }
            List<KernelDataPlane.Forwarded> forwarded = network.in("balancer", plane::forwarded);
            assertThat(forwarded).hasSize(3).allMatch(endpoint -> endpoint.packets() > 0);
            assertThat(forwarded.stream()
                            .mapToLong(KernelDataPlane.Forwarded::packets)
                            .sum())
                    .isEqualTo(CLIENTS);
            closeThere(plane);
        }
    }

    private void closeThere(KernelDataPlane plane) throws Exception {
        network.in("balancer", () -> {
            plane.close();
            return plane;
        });
    }

    @Test
    void aLivingConnectionStaysWhateverHappensToThePool() throws Exception {
        String balancer = network.address("balancer");
        var plane = new KernelDataPlane("headgate-test");
        serve(plane, translated(Protocol.TCP, false, "east", "west", "north"));
        try (var living = new Conversation(client(0), balancer, PORT)) {
            String endpoint = living.ask()[0];
            String[] others =
                    ENDPOINTS.stream().filter(other -> !other.equals(endpoint)).toArray(String[]::new);
            serve(plane, translated(Protocol.TCP, false, others));
            assertThat(living.ask()[0]).isEqualTo(endpoint);
            assertThat(whoServes(client(0), balancer)).isIn((Object[]) others);
            serve(plane);
            assertThat(living.ask()[0]).isEqualTo(endpoint);
            assertThatThrownBy(() -> whoServes(client(0), balancer)).isInstanceOf(IOException.class);
            assertThat(network.in("balancer", () -> plane.drain(Duration.ZERO))).isFalse();
        }
        assertThat(network.in("balancer", () -> plane.drain(Duration.ofMillis(PATIENCE_MILLIS))))
                .isTrue();
        closeThere(plane);
    }

    @Test
    void anEndpointSeesTheClientIfItRoutesRepliesThroughTheBalancer() throws Exception {
        var plane = new KernelDataPlane("headgate-test");
        for (String endpoint : ENDPOINTS) {
            network.exec(endpoint, "ip", "route", "add", client(1), "via", network.address("balancer"));
        }
        serve(plane, translated(Protocol.TCP, true, "east", "west", "north"));
        try (var seen = new Conversation(client(1), network.address("balancer"), PORT)) {
            assertThat(seen.ask()[1]).isEqualTo(client(1));
        }
        serve(plane, translated(Protocol.TCP, false, "east", "west", "north"));
        try (var hidden = new Conversation(client(1), network.address("balancer"), PORT)) {
            assertThat(hidden.ask()[1]).isEqualTo(network.address("balancer"));
        }
        closeThere(plane);
    }

    @Test
    void datagramsAreTranslatedToo() throws Exception {
        var plane = new KernelDataPlane("headgate-test");
        KernelListener listener = translated(Protocol.UDP, false, "east", "west", "north");
        serve(plane, listener);
        for (int i = 0; i < CLIENTS; i++) {
            String client = client(i);
            String reply;
            try (DatagramSocket socket = datagrams(client)) {
                reply = ask(socket);
            }
            assertThat(reply).startsWith(names.get(Listeners.chosen(listener.plan(), client)) + " ");
        }
        closeThere(plane);
    }

    private DatagramSocket datagrams(String client) throws Exception {
        return network.in("client", () -> {
            var socket = new DatagramSocket(new InetSocketAddress(InetAddress.ofLiteral(client), 0));
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.connect(InetAddress.ofLiteral(network.address("balancer")), PORT);
            return socket;
        });
    }

    /** Name and the address that the endpoint saw. */
    private static String ask(DatagramSocket socket) throws IOException {
        socket.send(new DatagramPacket(new byte[1], 1));
        var packet = new DatagramPacket(new byte[64], 64);
        socket.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), US_ASCII);
    }

    @Test
    void udpClientsLeaveAnEndpointThatGoesDownAndNoOther() throws Exception {
        var plane = new KernelDataPlane("headgate-test");
        KernelListener listener = Listeners.checked(translated(Protocol.UDP, false, "east", "west", "north"));
        serve(plane, listener);
        var sockets = new ArrayList<DatagramSocket>();
        var before = new ArrayList<String>();
        for (int i = 0; i < CLIENTS; i++) {
            sockets.add(datagrams(client(i)));
            open.add(sockets.getLast());
            before.add(ask(sockets.getLast()).split(" ", -1)[0]);
        }
        assertThat(before).contains("east", "west");
        network.in("balancer", () -> {
            plane.serve(
                    List.of(listener),
                    _ -> List.of(EndpointHealth.UNHEALTHY, EndpointHealth.HEALTHY, EndpointHealth.HEALTHY));
            return plane;
        });
        for (int i = 0; i < CLIENTS; i++) {
            String now = ask(sockets.get(i)).split(" ", -1)[0];
            assertThat(now).isNotEqualTo("east");
            assertThat(before.get(i)).isIn("east", now);
        }
        closeThere(plane);
    }

    @Test
    void ipv6IsTranslatedAsIpv4Is() throws Exception {
        var plane = new KernelDataPlane("headgate-test");
        KernelListener listener = Listeners.listener(
                Protocol.TCP,
                new ForwardingMode.Translated(false),
                network.address6("balancer"),
                PORT,
                ENDPOINT_PORT,
                ENDPOINTS.stream().map(network::address6).toList());
        serve(plane, listener);
        String client = network.address6("client");
        assertThat(whoServes(client, network.address6("balancer")))
                .isEqualTo(names.get(Listeners.chosen(listener.plan(), client)));
        closeThere(plane);
    }

    /** The address of the listener on the loopback interface of each endpoint, which keeps quiet about it. */
    private void shareAddress() throws IOException {
        for (String endpoint : ENDPOINTS) {
            network.exec(
                    endpoint, "sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1", "net.ipv4.conf.all.arp_announce=2");
            network.exec(endpoint, "ip", "address", "add", SHARED + "/32", "dev", "lo");
        }
    }

    private KernelListener direct(String... endpoints) {
        List<String> addresses =
                List.of(endpoints).stream().map(network::address).toList();
        return Listeners.listener(
                Protocol.TCP,
                new ForwardingMode.Direct(
                        List.of("eth0"), addresses.stream().map(_ -> "eth0").toList()),
                SHARED,
                PORT,
                PORT,
                addresses);
    }

    @Test
    void repliesOfADirectListenerDoNotPassTheBalancer() throws Exception {
        shareAddress();
        network.exec("balancer", "ip", "address", "add", SHARED + "/24", "dev", "eth0");
        var plane = new KernelDataPlane("headgate-test");
        serve(plane, direct("east", "west", "north"));
        int replyBytes = 4 << 20;
        long before = received("balancer");
        long beforeAtClient = received("client");
        try (var conversation = new Conversation(client(0), SHARED, PORT)) {
            conversation.socket.getOutputStream().write((replyBytes + "\n").getBytes(US_ASCII));
            conversation.socket.getInputStream().skipNBytes(replyBytes);
        }
        assertThat(received("client") - beforeAtClient).isGreaterThan(replyBytes);
        // Only the client's requests and acknowledgements.
        assertThat(received("balancer") - before).isLessThan(replyBytes / 4);
        assertThat(network.in("balancer", plane::forwarded).stream()
                        .mapToLong(KernelDataPlane.Forwarded::packets)
                        .sum())
                .isPositive();
        closeThere(plane);
    }

    @Test
    void aDrainedEndpointOfADirectListenerKeepsItsConnectionsAndARemovedOneDoesNot() throws Exception {
        shareAddress();
        network.exec("balancer", "ip", "address", "add", SHARED + "/24", "dev", "eth0");
        var plane = new KernelDataPlane("headgate-test");
        KernelListener listener = direct("east", "west", "north");
        serve(plane, listener);
        try (var living = new Conversation(client(0), SHARED, PORT)) {
            String endpoint = living.ask()[0];
            KernelListener draining = new KernelListener(
                    listener.name(),
                    listener.protocol(),
                    listener.bind(),
                    listener.forwarding(),
                    listener.key(),
                    Listeners.plan(ENDPOINTS.stream().map(network::address).toList(), network.address(endpoint)),
                    listener.endpoints());
            serve(plane, draining);
            assertThat(living.ask()[0]).isEqualTo(endpoint);
            assertThat(whoServes(client(0), SHARED)).isNotEqualTo(endpoint);
            serve(
                    plane,
                    direct(ENDPOINTS.stream()
                            .filter(other -> !other.equals(endpoint))
                            .toArray(String[]::new)));
            // Another endpoint knows nothing of it.
            assertThatThrownBy(living::ask).isInstanceOf(IOException.class);
        }
        try (var last = new Conversation(client(1), SHARED, PORT)) {
            String endpoint = last.ask()[0];
            network.in("balancer", () -> plane.drain(Duration.ZERO));
            assertThat(last.ask()[0]).isEqualTo(endpoint);
            assertThatThrownBy(() -> whoServes(client(1), SHARED)).isInstanceOf(IOException.class);
        }
        closeThere(plane);
    }

    private long received(String host) throws IOException {
        return Long.parseLong(network.exec(host, "cat", "/sys/class/net/eth0/statistics/rx_bytes")
                .strip());
    }

    /** As when the router sends a connection's packets to another balancer from now on. */
    @Test
    void aConnectionSurvivesItsBalancerIfListenersAreDirect() throws Exception {
        shareAddress();
        KernelListener listener = direct("east", "west", "north");
        var first = new KernelDataPlane("headgate-test");
        var second = new KernelDataPlane("headgate-test");
        serve(first, listener);
        network.in("other", () -> {
            second.serve(List.of(listener), Listeners::healthy);
            return second;
        });
        for (int i = 0; i < CLIENTS; i++) {
            network.exec("client", "ip", "route", "replace", SHARED, "via", network.address("balancer"));
            try (var conversation = new Conversation(client(i), SHARED, PORT)) {
                String endpoint = conversation.ask()[0];
                assertThat(endpoint).isEqualTo(names.get(Listeners.chosen(listener.plan(), client(i))));
                network.exec("client", "ip", "route", "replace", SHARED, "via", network.address("other"));
                assertThat(conversation.ask()[0]).isEqualTo(endpoint);
            }
        }
        assertThat(network.in("other", second::forwarded).stream()
                        .mapToLong(KernelDataPlane.Forwarded::packets)
                        .sum())
                .isGreaterThanOrEqualTo(CLIENTS);
    }

    @Test
    void whatAKilledProcessLeftGoesOnAndIsTakenOver() throws Exception {
        network.exec("balancer", "nft", "add", "table", "inet", "somebody");
        String others = network.exec("balancer", "nft", "list", "ruleset");
        serve(new KernelDataPlane("headgate-test"), translated(Protocol.TCP, false, "east"));
        try (var living = new Conversation(client(0), network.address("balancer"), PORT)) {
            assertThat(living.ask()[0]).isEqualTo("east");
            var next = new KernelDataPlane("headgate-test");
            serve(next, translated(Protocol.TCP, false, "west"));
            assertThat(living.ask()[0]).isEqualTo("east");
            assertThat(whoServes(client(0), network.address("balancer"))).isEqualTo("west");
            closeThere(next);
        }
        assertThat(network.exec("balancer", "nft", "list", "ruleset")).isEqualTo(others);
        serve(new KernelDataPlane("headgate-test"), translated(Protocol.TCP, false, "east"));
        serve(new KernelDataPlane("headgate-test"));
        assertThat(network.exec("balancer", "nft", "list", "ruleset")).isEqualTo(others);
    }

    @Test
    void aMachineThatDoesNotForwardIsRefusedAndUnchanged() throws Exception {
        network.exec("balancer", "sysctl", "-qw", "net.ipv4.ip_forward=0");
        var plane = new KernelDataPlane("headgate-test");
        assertThatThrownBy(() -> serve(plane, translated(Protocol.TCP, false, "east")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("net.ipv4.ip_forward is 0. Enable IP forwarding");
        assertThat(network.exec("balancer", "nft", "list", "ruleset")).isEmpty();
    }
}
