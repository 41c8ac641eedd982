package io.headgate.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.HealthPolicy;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.HandoverLink.MessageType;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a proxy takes over from another one. Both run in this process; sockets are passed as they are between
 * processes.
 */
@EnabledOnOs(OS.LINUX)
class ProxyHandoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    @TempDir
    Path folder;

    @AutoClose
    private final RunningProxy old = RunningProxy.withExactly(4);

    @AutoClose
    private final RunningProxy next = RunningProxy.withExactly(3);

    private InheritedSockets passed() throws IOException {
        Path path = folder.resolve("door");
        try (HandoverLink.Listener door = HandoverLink.open(path);
                HandoverLink one = HandoverLink.to(path);
                HandoverLink other = door.accept(PATIENCE)) {
            one.send(MessageType.SOCKETS, List.of(), InheritedSockets.ofThisProcess());
            return InheritedSockets.of(
                    Objects.requireNonNull(other.receive(PATIENCE)).descriptors());
        }
    }

    @Test
    void clientsThatWaitAtASocketWhichNobodyServesAreServedByTheNextProxy() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("done")) {
            InetSocketAddress address =
                    old.serve(SnapshotBuilder.to(endpoint)).proxy().localAddress(SnapshotBuilder.LISTENER);
            try (InheritedSockets sockets = passed()) {
                old.proxy().releaseSockets();
                List<RawHttp1Connection> waiting = new ArrayList<>();
                for (int i = 0; i < 40; i++) {
                    waiting.add(RawHttp1Connection.to(address).send(GET));
                }
                next.proxy().inherit(sockets, Map.of());
                next.serve(SnapshotBuilder.to(endpoint).bind(address));
                for (RawHttp1Connection client : waiting) {
                    assertThat(client.read().body()).isEqualTo("done");
                    client.close();
                }
            }
            assertThat(next.listenerStats().accepted()).isEqualTo(40);
            assertNobodyWaitsForEventsOfAClosedSocket();
        }
    }

    @Test
    void soAreThoseOfLayer4() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("done")) {
            old.proxy().swap(Layer4Snapshot.to(endpoint.address()).tcp());
            InetSocketAddress address = old.proxy().localAddress(SnapshotBuilder.LISTENER);
            try (InheritedSockets sockets = passed();
                    RawHttp1Connection before = RawHttp1Connection.to(address).send(GET)) {
                assertThat(before.read().body()).isEqualTo("done");
                old.proxy().releaseSockets();
                try (RawHttp1Connection waiting = RawHttp1Connection.to(address).send(GET)) {
                    next.proxy().inherit(sockets, Map.of());
                    next.proxy()
                            .swap(Layer4Snapshot.to(endpoint.address())
                                    .bind(address)
                                    .tcp());
                    assertThat(waiting.read().body()).isEqualTo("done");
                    assertThat(before.send(GET).read().body()).isEqualTo("done");
                }
            }
            assertNobodyWaitsForEventsOfAClosedSocket();
        }
    }

    @Test
    void theClientsOfAUdpListenerStayWithTheirEndpoints() throws Exception {
        try (var a = new UdpEcho("a");
                var b = new UdpEcho("b")) {
            Layer4Snapshot configuration = Layer4Snapshot.to(a.address(), b.address());
            old.proxy().swap(configuration.udp());
            InetSocketAddress address = old.proxy().localAddress(SnapshotBuilder.LISTENER);
            List<DatagramSocket> clients = new ArrayList<>();
            List<String> endpoints = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                DatagramSocket client = UdpEcho.client(address);
                clients.add(client);
                endpoints.add(UdpEcho.ask(client, "?"));
            }
            assertThat(endpoints).contains("a?", "b?");
            try (InheritedSockets sockets = passed()) {
                next.proxy().inherit(sockets, Map.of());
                next.proxy().swap(configuration.bind(address).udp());
                assertThat(UdpEcho.ask(clients.getFirst(), "still ")).endsWith("still ");

                List<UdpSessionHandover> sessions = old.proxy().pauseDatagrams();
                assertThat(sessions).hasSize(20);
                UdpEcho.send(clients.getLast(), "? while nobody reads");
                next.proxy().resumeDatagrams(passed(sessions));
                old.proxy().releaseSockets();
            }
            assertThat(UdpEcho.receive(clients.getLast())).isEqualTo(endpoints.getLast() + " while nobody reads");
            for (int i = 0; i < clients.size(); i++) {
                assertThat(UdpEcho.ask(clients.get(i), "?")).isEqualTo(endpoints.get(i));
                clients.get(i).close();
            }
            assertThat(next.listenerStats().accepted()).isEqualTo(20);
            assertNobodyWaitsForEventsOfAClosedSocket();
        }
    }

    @Test
    void aReplyAfterTheHandoverLeavesFromTheAddressThatTheClientSentTo() throws Exception {
        try (var endpoint = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            endpoint.setSoTimeout(20_000);
            Layer4Snapshot configuration = Layer4Snapshot.to((InetSocketAddress) endpoint.getLocalSocketAddress());
            old.proxy().swap(configuration.bind(new InetSocketAddress(0)).udp());
            int port = old.proxy().localAddress(SnapshotBuilder.LISTENER).getPort();
            try (DatagramSocket client =
                            UdpEcho.client(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.5"), port));
                    InheritedSockets sockets = passed()) {
                UdpEcho.send(client, "?");
                var request = new DatagramPacket(new byte[1], 1);
                endpoint.receive(request);
                next.proxy().inherit(sockets, Map.of());
                next.proxy()
                        .swap(configuration.bind(new InetSocketAddress(port)).udp());
                next.proxy().resumeDatagrams(passed(old.proxy().pauseDatagrams()));
                old.proxy().releaseSockets();
                endpoint.send(request);
                assertThat(UdpEcho.receive(client)).isEqualTo("?");
            }
        }
    }

    private List<UdpSessionHandover> passed(List<UdpSessionHandover> clients) throws IOException {
        Path path = folder.resolve("door");
        try (HandoverLink.Listener door = HandoverLink.open(path);
                HandoverLink one = HandoverLink.to(path);
                HandoverLink other = door.accept(PATIENCE)) {
            one.send(
                    MessageType.SESSIONS,
                    clients.stream().map(UdpSessionHandover::line).toList(),
                    clients.stream().map(UdpSessionHandover::descriptor).toList());
            HandoverLink.Packet parcel = Objects.requireNonNull(other.receive(PATIENCE));
            List<UdpSessionHandover> passed = new ArrayList<>();
            for (int i = 0; i < clients.size(); i++) {
                passed.add(UdpSessionHandover.of(
                        parcel.lines().get(i), parcel.descriptors().get(i)));
            }
            return passed;
        }
    }

    @Test
    void whatHealthChecksHaveFoundHoldsFromTheStart() throws Exception {
        var check = new Pool.HealthCheck(
                new HealthPolicy(Duration.ofHours(1), Duration.ofSeconds(1), 100, 100, 0),
                new Pool.HealthCheck.Probe.Tcp());
        try (ScriptedEndpoint dead = ScriptedEndpoint.saying("dead");
                ScriptedEndpoint alive = ScriptedEndpoint.saying("alive")) {
            next.proxy()
                    .inherit(
                            InheritedSockets.NONE,
                            Map.of(
                                    key(dead), EndpointHealth.UNHEALTHY,
                                    key(alive), EndpointHealth.HEALTHY));
            next.serve(SnapshotBuilder.to(dead, alive).health(check));

            assertThat(next.proxy().healthStatuses()).containsEntry(key(dead), EndpointHealth.UNHEALTHY);
            for (int i = 0; i < 6; i++) {
                assertThat(next.get("/").body()).isEqualTo("alive");
            }
        }
    }

    @Test
    void aListenerAcceptsOnlyAfterTheInheritedHealthHasBeenPublished() throws Exception {
        try (ScriptedEndpoint dead = ScriptedEndpoint.saying("dead")) {
            next.proxy().inherit(InheritedSockets.NONE, Map.of(key(dead), EndpointHealth.UNHEALTHY));

            assertThat(isAcceptingAtFirstStatus(dead, Duration.ZERO)).isFalse();
        }
    }

    @Test
    void aListenerAcceptsOnlyAfterTheFirstChecksIfItMayWaitForThem() throws Exception {
        try (ScriptedEndpoint alive = ScriptedEndpoint.saying("alive")) {
            assertThat(isAcceptingAtFirstStatus(alive, Duration.ofSeconds(30))).isFalse();
        }
    }

    private boolean isAcceptingAtFirstStatus(ScriptedEndpoint endpoint, Duration firstHealthTimeout) throws Exception {
        var check = new Pool.HealthCheck(
                new HealthPolicy(Duration.ofHours(1), Duration.ofSeconds(30), 100, 100, 0),
                new Pool.HealthCheck.Probe.Tcp());
        ProxySnapshot snapshot = SnapshotBuilder.to(endpoint).health(check).build();
        String listener = snapshot.listeners().getFirst().name();
        var isAccepting = new CompletableFuture<Boolean>();
        next.proxy()
                .health()
                .subscribe(
                        Runnable::run,
                        _ -> isAccepting.complete(
                                catchThrowable(() -> next.proxy().localAddress(listener)) == null));
        next.proxy().swap(snapshot, firstHealthTimeout);
        assertThat(next.proxy().localAddress(listener)).isNotNull();
        return isAccepting.get();
    }

    private static HealthPeers.Endpoint key(ScriptedEndpoint endpoint) {
        return new HealthPeers.Endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(endpoint.address()));
    }

    /**
     * The kernel takes a socket out of an epoll set only when the last process has closed it: whoever closes it earlier
     * has to take it out, or hears of it for ever.
     */
    private static void assertNobodyWaitsForEventsOfAClosedSocket() {
        // One that is about to be closed may be gone before it was looked at.
        RunningProxy.await("no closed socket in an epoll set", () -> {
            try {
                return isNoneClosed();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static boolean isNoneClosed() throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/self/fdinfo"))) {
            for (Path info : all) {
                List<String> lines = Files.exists(info) ? Files.readAllLines(info) : List.of();
                for (String line : lines) {
                    if (line.startsWith("tfd:")) {
                        String descriptor = line.substring(4).strip().split(" +", 2)[0];
                        if (!Files.exists(Path.of("/proc/self/fd", descriptor), LinkOption.NOFOLLOW_LINKS)) {
                            return false;
                        }
                    }
                }
            }
        }
        return true;
    }
}
