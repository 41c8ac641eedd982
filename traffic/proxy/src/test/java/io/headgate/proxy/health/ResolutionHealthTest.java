package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.HealthPolicy;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.LookupResult;
import io.headgate.proxy.resolve.ResolvedHost;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.LoopbackDnsServer;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that an endpoint with a host name remains one endpoint, whichever addresses the name resolves to. */
@Tag("slow")
class ResolutionHealthTest {
    private static final String API = "api.test";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @AutoClose
    private final LoopbackDnsServer server = new LoopbackDnsServer();

    private final List<AutoCloseable> endpoints = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    private ResolvedHost api = new ResolvedHost("", () -> LookupResult.notFound(""));
    private final int port = FreePorts.next();

    ResolutionHealthTest() throws IOException {}

    @BeforeEach
    void name() throws Exception {
        lookUp("127.0.0.1");
    }

    private void lookUp(String... addresses) throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "");
        Path resolver = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        server.knows(API, addresses);
        api = new HostNameResolver(hosts, resolver, server.port()).name(API);
        HostNameResolver.awaitFirstLookups(List.of(api), Duration.ofSeconds(20));
    }

    @org.junit.jupiter.api.AfterEach
    void close() throws Exception {
        for (AutoCloseable endpoint : endpoints) {
            endpoint.close();
        }
    }

    /** An HTTP server at {@code address} that says where it is. */
    private ScriptedEndpoint serveAt(String address) throws IOException {
        ServerSocketFactory there = new ServerSocketFactory() {
            @Override
            public ServerSocket createServerSocket(int at) throws IOException {
                return new ServerSocket(at, 64, InetAddress.ofLiteral(address));
            }

            @Override
            public ServerSocket createServerSocket(int at, int backlog) throws IOException {
                return createServerSocket(at);
            }

            @Override
            public ServerSocket createServerSocket(int at, int backlog, InetAddress any) throws IOException {
                return createServerSocket(at);
            }
        };
        var endpoint = new ScriptedEndpoint(there, port, ScriptedEndpoint.answers(_ -> ScriptedEndpoint.ok(address)));
        endpoints.add(endpoint);
        return endpoint;
    }

    /** The same with a pool whose endpoints are the name and, if there are any, these addresses. */
    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private ProxySnapshot named(ProxySnapshot snapshot, InetSocketAddress... others) {
        Pool before = snapshot.pools().getFirst();
        List<EndpointSpec> specs = new ArrayList<>();
        List<Pool.Endpoint> all = new ArrayList<>();
        all.add(new Pool.Endpoint(API, "", new EndpointDestination.Named(api, port)));
        for (InetSocketAddress other : others) {
            all.add(new Pool.Endpoint(SnapshotBuilder.idOf(other), "", other));
        }
        all.forEach(endpoint -> specs.add(new EndpointSpec(endpoint.id(), "", 1, NewWorkPolicy.ALWAYS)));
        BalancerConfig config = before.plan().config();
        Pool pool = new Pool(
                before.name(),
                BalancerPlan.compile(
                        new BalancerConfig(
                                config.policy(),
                                config.ownSite(),
                                config.panicPercent(),
                                config.whenAllDown(),
                                config.ejection(),
                                config.slowStart(),
                                config.limits(),
                                config.spillOverPercent(),
                                /* healthChecked= */ true),
                        specs),
                all,
                before.hashKey(),
                before.protocol(),
                before.tls(),
                before.proxyHeader(),
                before.persistence(),
                before.health(),
                before.timeouts(),
                new Pool.RetryBudgetPolicy(0, 1));
        return new ProxySnapshot(snapshot.revision(), snapshot.listeners(), List.of(pool));
    }

    private EndpointStats stats() {
        return proxy.proxy().stats().endpoint(SnapshotBuilder.POOL, API);
    }

    private void awaitAnswer(String expected) {
        RunningProxy.await("an answer of " + expected, () -> {
            try {
                return proxy.get("/").body().equals(expected);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void requestsFollowTheNameAndLeaveTheOldAddress() throws Exception {
        serveAt("127.0.0.1");
        serveAt("127.0.0.2");
        proxy.proxy().swap(named(new SnapshotBuilder().build()));
        awaitAnswer("127.0.0.1");
        server.knows(API, "127.0.0.2");
        awaitAnswer("127.0.0.2");
        assertThat(stats().openConnections()).isEqualTo(1);
        assertThat(stats().connectFailures()).isZero();
    }

    @Test
    void anAddressWhereNobodyListensCostsNoRequest() throws Exception {
        server.knows(API, "127.0.0.1", "127.0.0.2", "::1");
        serveAt("127.0.0.2");
        api.subscribe(() -> {});
        RunningProxy.await("all addresses", () -> api.addresses().size() == 3);
        proxy.proxy().swap(named(new SnapshotBuilder().build()));
        for (int i = 0; i < 20; i++) {
            assertThat(proxy.get("/").body()).isEqualTo("127.0.0.2");
        }
        assertThat(stats().connectFailures()).isZero();
        assertThat(stats().requests()).isEqualTo(20);
    }

    @Test
    void theAddressesOfANameShareItsRequests() throws Exception {
        Map<String, ScriptedEndpoint> servers = new HashMap<>();
        for (String address : List.of("127.0.0.1", "127.0.0.2", "127.0.0.3")) {
            servers.put(address, serveAt(address));
        }
        server.knows(API, servers.keySet().toArray(String[]::new));
        proxy.proxy().swap(named(new SnapshotBuilder().build()));
        awaitAnswer("127.0.0.1");
        String request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
        Map<String, Integer> answers = new HashMap<>();
        try (var client = proxy.connect()) {
            Await.until("a connection to each", () -> {
                answers.put(client.send(request).read().body(), 0);
                return answers.size() == 3;
            });
            for (int i = 0; i < 30; i++) {
                answers.merge(client.send(request).read().body(), 1, Integer::sum);
            }
        }
        assertThat(answers.values()).containsExactly(10, 10, 10);
    }

    @Test
    void aNameThatIsGoneIsOutOfUseAndTheOthersServe() throws Exception {
        ScriptedEndpoint other = ScriptedEndpoint.saying("other");
        endpoints.add(other);
        serveAt("127.0.0.1");
        proxy.proxy().swap(named(new SnapshotBuilder().build(), other.address()));
        awaitAnswer("127.0.0.1");
        server.forgets(API);
        RunningProxy.await(
                "the verdict",
                () -> proxy.verdicts().stream()
                        .anyMatch(verdict -> verdict.to() == EndpointHealth.UNHEALTHY
                                && verdict.reason().contains("no address found in DNS")));
        for (int i = 0; i < 10; i++) {
            assertThat(proxy.get("/").body()).isEqualTo("other");
        }
        server.knows(API, "127.0.0.1");
        awaitAnswer("127.0.0.1");
    }

    @Test
    void anEndpointIsAliveIfOneOfItsAddressesIs() throws Exception {
        Pool pool = named(new SnapshotBuilder().build()).pools().getFirst();
        server.knows(API, "127.0.0.1", "127.0.0.2");
        api.subscribe(() -> {});
        RunningProxy.await("both addresses", () -> api.addresses().size() == 2);
        assertThat(probe(pool)).contains("refused");
        serveAt("127.0.0.2");
        assertThat(probe(pool)).isEqualTo("passed");
        server.forgets(API);
        RunningProxy.await("no address", () -> api.addresses().isEmpty());
        assertThat(probe(pool)).contains("no address found in DNS");
    }

    private static String probe(Pool pool) throws Exception {
        try (var group = new MultiThreadIoEventLoopGroup(1, IoTransport.AUTO.ioHandlerFactory())) {
            var result = new CompletableFuture<String>();
            EndpointProbe.send(
                    group.next(),
                    IoTransport.AUTO,
                    pool,
                    pool.endpoints().getFirst(),
                    new Pool.HealthCheck(
                            new HealthPolicy(Duration.ofSeconds(10), Duration.ofSeconds(10), 1, 1, 0),
                            new Pool.HealthCheck.Probe.Tcp()),
                    Duration.ofSeconds(10),
                    failure -> result.complete(failure == null ? "passed" : failure));
            return result.get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void newConnectionsAtLayer4FollowTheNameAndLivingOnesStay() throws Exception {
        serveAt("127.0.0.1");
        serveAt("127.0.0.2");
        proxy.proxy().swap(named(Layer4Snapshot.to(FreePorts.nextAddress()).tcp()));
        InetSocketAddress listener = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
        try (RawHttp1Connection living = RawHttp1Connection.to(listener)) {
            assertThat(living.send("GET / HTTP/1.1\r\n\r\n").read().body()).isEqualTo("127.0.0.1");
            server.knows(API, "127.0.0.2");
            awaitAnswer("127.0.0.2");
            assertThat(living.send("GET / HTTP/1.1\r\n\r\n").read().body()).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void datagramsFollowTheNameWhileTheirClientGoesOn() throws Exception {
        echoAt("127.0.0.1");
        echoAt("127.0.0.2");
        proxy.proxy().swap(named(Layer4Snapshot.to(FreePorts.nextAddress()).udp()));
        try (DatagramSocket client = new DatagramSocket()) {
            client.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
            client.setSoTimeout(20_000);
            assertThat(ask(client)).isEqualTo("127.0.0.1");
            server.knows(API, "127.0.0.2");
            RunningProxy.await("the other address", () -> ask(client).equals("127.0.0.2"));
        }
    }

    /** Serves UDP for the name with these addresses, and returns a client. */
    private DatagramSocket udpClient(String... addresses) throws Exception {
        lookUp(addresses);
        proxy.proxy().swap(named(Layer4Snapshot.to(FreePorts.nextAddress()).udp()));
        DatagramSocket client = UdpEcho.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
        endpoints.add(client);
        return client;
    }

    @Test
    void datagramsToAnAddressWithAClosedPortGoToTheNextOnceAndInOrder() throws Exception {
        try (var syslog = new DatagramSocket(port, InetAddress.ofLiteral("::1"))) {
            syslog.setSoTimeout(20_000);
            DatagramSocket client = udpClient("127.0.0.1", "127.0.0.2", "::1");
            UdpEcho.send(client, "first");
            UdpEcho.send(client, "second");
            assertThat(UdpEcho.receive(syslog)).isEqualTo("first");
            assertThat(UdpEcho.receive(syslog)).isEqualTo("second");
            UdpEcho.send(client, "third");
            assertThat(UdpEcho.receive(syslog)).isEqualTo("third");
        }
        assertThat(proxy.listenerStats().drops()).isEmpty();
        assertThat(stats().connectFailures()).isZero();
    }

    @Test
    void aQueryIsAnsweredIfAnyAddressListensAndCountedOnceIfNoneDoes() throws Exception {
        DatagramSocket client = udpClient("127.0.0.1", "::1");
        UdpEcho.send(client, "?");
        RunningProxy.await("the failure", () -> stats().connectFailures() == 1);
        echoAt("::1");
        assertThat(ask(client)).isEqualTo("::1");
        assertThat(proxy.listenerStats().drops()).isEqualTo(Map.of(DropReason.UNREACHABLE, 1L));
    }

    private void echoAt(String address) throws IOException {
        DatagramSocket socket = new DatagramSocket(port, InetAddress.ofLiteral(address));
        endpoints.add(socket);
        Thread.ofVirtual().start(() -> {
            while (!socket.isClosed()) {
                try {
                    DatagramPacket packet = new DatagramPacket(new byte[9], 9);
                    socket.receive(packet);
                    packet.setData(address.getBytes(ISO_8859_1));
                    socket.send(packet);
                } catch (IOException _) {
                    return; // closed
                }
            }
        });
    }

    private static String ask(DatagramSocket client) {
        try {
            client.send(new DatagramPacket(new byte[1], 1));
            DatagramPacket answer = new DatagramPacket(new byte[64], 64);
            client.receive(answer);
            return new String(answer.getData(), 0, answer.getLength(), ISO_8859_1);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
