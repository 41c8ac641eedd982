package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.testing.Http2ScriptedEndpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** NTLM and Negotiate authenticate an upstream connection, which then belongs to one client. */
class ConnectionBindingTest {
    private static final String ANONYMOUS = "anonymous";
    private static final String ALICE = "Authorization: NTLM alice";
    private static final String BOB = "Authorization: NTLM bob";
    private static final String IGNORED = "Authorization: NTLM ignored";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    private final CountDownLatch slowResponse = new CountDownLatch(1);

    @AutoClose
    private final ScriptedEndpoint endpoint = new ScriptedEndpoint(this::authenticateConnection);

    ConnectionBindingTest() throws IOException {}

    /**
     * Responds with the last user that has sent credentials on this connection. The tokens {@code hello} and {@code
     * answer} are a handshake of two messages for alice, and {@code ignored} changes nothing.
     */
    private void authenticateConnection(ScriptedEndpoint self, RawHttp1Connection wire)
            throws IOException, InterruptedException {
        String user = ANONYMOUS;
        while (true) {
            RawHttp1Connection.Message request = self.receive(wire);
            for (String line : request.head().split("\r\n", -1)) {
                if (line.matches("(?i)(proxy-)?authorization: (?!basic).*") && !line.endsWith("ignored")) {
                    String token = line.replaceAll(".*\\s", "");
                    user = token.equals("answer") && user.equals("hello") ? "alice" : token;
                }
            }
            if (request.body().equals("slow")) {
                slowResponse.await();
            }
            wire.send(
                    switch (user) {
                        case "hello" -> unauthorized("NTLM challenge", user);
                        case "denied" -> unauthorized("Negotiate, NTLM", user);
                        default -> ScriptedEndpoint.ok(user);
                    });
        }
    }

    private static String unauthorized(String challenge, String body) {
        return "HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(challenge, body.length(), body);
    }

    private TestClient connect(TestClient.Version version) throws IOException {
        return version.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
    }

    private TestClient connect() throws IOException {
        return connect(TestClient.Version.HTTP1);
    }

    private static String user(TestClient client, String... headers) throws IOException {
        return client.post("", headers).answer().body();
    }

    private EndpointStats stats() {
        return proxy.endpointStats(endpoint);
    }

    private SnapshotBuilder limitedTo(int connections) {
        return SnapshotBuilder.to(endpoint).endpointLimits(new EndpointLimits(connections, 10, 10));
    }

    @ParameterizedTest
    @EnumSource
    void anAuthenticatedConnectionServesOnlyItsClientAndClosesWithIt(TestClient.Version version) throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        try (TestClient other = connect(version)) {
            try (TestClient alice = connect(version)) {
                assertThat(user(alice, "authorization: NTLM alice")).isEqualTo("alice");
                assertThat(user(other)).isEqualTo(ANONYMOUS);
                assertThat(user(alice)).isEqualTo("alice");
                assertThat(stats().boundClients()).isEqualTo(1);
            }
            RunningProxy.await("the binding to end", () -> stats().boundClients() == 0);
            assertThat(stats().openConnections()).isEqualTo(1);
            assertThat(user(other)).isEqualTo(ANONYMOUS);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Authorization: Negotiate alice",
                "AUTHORIZATION: ntlm\talice",
                "Authorization: Kerberos alice",
                "Authorization: CredSSP alice",
                "Authorization: Basic x\r\nAuthorization: NTLM alice"
            })
    void everySchemeAndSpellingBinds(String header) throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        try (TestClient alice = connect()) {
            assertThat(user(alice, header)).isEqualTo("alice");
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization: Basic x", "Proxy-Authorization: NTLM alice"})
    void otherCredentialsLeaveTheConnectionShared(String header) throws Exception {
        // Below the connection limit, a client on another worker would get a new connection.
        proxy.serve(limitedTo(1));
        try (TestClient client = connect()) {
            assertThat(user(client, header)).isEqualTo(ANONYMOUS);
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
            assertThat(endpoint.accepted()).isEqualTo(1);
        }
    }

    @Test
    void aBoundClientStaysAtItsEndpointAcrossAReloadUntilThatIsRemoved() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint));
        try (ScriptedEndpoint second = new ScriptedEndpoint(this::authenticateConnection);
                TestClient alice = connect()) {
            user(alice, ALICE);
            proxy.serve(SnapshotBuilder.to(second, endpoint));
            for (int i = 0; i < 4; i++) {
                assertThat(user(alice)).isEqualTo("alice");
            }
            proxy.serve(SnapshotBuilder.to(second));
            assertThat(user(alice)).isEqualTo(ANONYMOUS);
            RunningProxy.await("the connection to close", () -> stats().openConnections() == 0);
        }
    }

    @Test
    void aBoundClientStaysInItsPoolOfASplit() throws Exception {
        try (ScriptedEndpoint second = new ScriptedEndpoint(this::authenticateConnection)) {
            ProxySnapshot other = SnapshotBuilder.to(second).pool("other").build();
            List<Pool> pools = List.of(
                    SnapshotBuilder.to(endpoint).build().pools().getFirst(),
                    other.pools().getFirst());
            ProxySnapshot split = SnapshotBuilder.to(endpoint)
                    .action(new RouteAction.Split(pools.stream().map(Pool::name).toList(), List.of(1, 1)))
                    .build();
            proxy.proxy().swap(new ProxySnapshot(1, split.listeners(), pools));
            try (TestClient alice = connect()) {
                user(alice, ALICE);
                for (int i = 0; i < 20; i++) {
                    assertThat(user(alice)).isEqualTo("alice");
                }
            }
        }
    }

    @Test
    void aRetryBindsTheConnectionToTheNextEndpoint() throws Exception {
        try (ScriptedEndpoint failing = new ScriptedEndpoint(ScriptedEndpoint::receive)) {
            proxy.serve(SnapshotBuilder.to(failing, endpoint));
            while (failing.requests().isEmpty()) {
                try (RawHttp1Connection alice = proxy.connect()) {
                    String get = "GET / HTTP/1.1\r\nHost: a\r\n";
                    assertThat(alice.send(get + ALICE + "\r\n\r\n").read().body())
                            .isEqualTo("alice");
                    assertThat(alice.send(get + "\r\n").read().body()).isEqualTo("alice");
                }
            }
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
            assertThat(proxy.endpointStats(failing).boundClients()).isZero();
        }
    }

    @Test
    void clientsBehindOneConnectionOfATrustedProxyAreBoundSeparately() throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).trusted("127.0.0.0/8"));
        try (TestClient balancer = connect()) {
            user(balancer, "X-Forwarded-For: 192.0.2.1", ALICE);
            assertThat(user(balancer, "X-Forwarded-For: 192.0.2.2")).isEqualTo(ANONYMOUS);
            assertThat(user(balancer, "X-Forwarded-For: 192.0.2.1")).isEqualTo("alice");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-Real-IP: 192.0.2.1",
                "Forwarded: for=_hidden",
                "X-Forwarded-For: unknown",
                "X-Forwarded-For: 127.0.0.2"
            })
    void withoutAClientAddressATrustedProxyIsBoundForOneHandshake(String source) throws Exception {
        proxy.serve(SnapshotBuilder.to(endpoint).trusted("127.0.0.0/8"));
        try (TestClient balancer = connect()) {
            assertThat(user(balancer, source, "Authorization: NTLM hello")).isEqualTo("hello");
            assertThat(user(balancer, source)).isEqualTo(ANONYMOUS);
            assertThat(user(balancer, source, "Authorization: NTLM answer")).isEqualTo("alice");
            assertThat(user(balancer, source)).isEqualTo(ANONYMOUS);
            assertThat(user(balancer, source, IGNORED)).isEqualTo(ANONYMOUS);
            assertThat(user(balancer, source, "Authorization: NTLM denied")).isEqualTo("denied");
            assertThat(user(balancer, source, IGNORED)).isEqualTo(ANONYMOUS);
            RunningProxy.await("the bindings to end", () -> stats().boundClients() == 0);
        }
    }

    @Test
    void concurrentRequestsWithoutAClientAddressDoNotShareAnHttp2Connection() throws Exception {
        try (Http2ScriptedEndpoint numbering = numberingEndpoint()) {
            proxy.serve(toHttp2(numbering).trusted("127.0.0.0/8"));
            try (RawHttp2Connection balancer =
                    RawHttp2Connection.client(proxy.proxy().localAddress(SnapshotBuilder.LISTENER))) {
                balancer.headers(
                        1, /* end= */ true, RawHttp2Connection.request("GET", "/", "authorization: NTLM alice"));
                balancer.headers(3, /* end= */ true, RawHttp2Connection.request("GET", "/", "authorization: NTLM bob"));
                List<String> first = balancer.over(1).blocks.getFirst();
                List<String> second = balancer.over(3).blocks.getFirst();
                assertThat(Stream.concat(first.stream(), second.stream())).contains("number: 0", "number: 1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void credentialsThatARouteWritesServeNoOtherClientOrRoute(boolean replaces) throws Exception {
        Map.Entry<String, String> rule = Map.entry("Authorization", " Negotiate service");
        HeaderEdits edits = replaces
                ? new HeaderEdits(Map.ofEntries(rule), List.of(), List.of())
                : new HeaderEdits(Map.of(), List.of(rule), List.of());
        proxy.serve(SnapshotBuilder.to(endpoint).edits(edits, HeaderEdits.NONE));
        try (TestClient client = connect()) {
            assertThat(user(client)).isEqualTo("service");
            assertThat(user(client)).isEqualTo("service");
            assertThat(endpoint.accepted()).isEqualTo(1);
            proxy.serve(SnapshotBuilder.to(endpoint));
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
            assertThat(user(client)).isEqualTo(ANONYMOUS);
        }
    }

    @Test
    void credentialsThatARouteRemovesBindNothing() throws Exception {
        HeaderEdits removes = new HeaderEdits(Map.of(), List.of(), List.of("Authorization"));
        proxy.serve(SnapshotBuilder.to(endpoint).edits(removes, HeaderEdits.NONE));
        try (TestClient alice = connect()) {
            assertThat(user(alice, ALICE)).isEqualTo(ANONYMOUS);
            assertThat(stats().boundClients()).isZero();
        }
    }

    @Test
    void theIdleTimeoutEndsABinding() throws Exception {
        Duration patient = Duration.ofSeconds(20);
        proxy.serve(
                SnapshotBuilder.to(endpoint).poolTimeouts(new Pool.Timeouts(patient, Duration.ofMillis(20), patient)));
        try (TestClient alice = connect()) {
            user(alice, ALICE);
            RunningProxy.await("the binding to end", () -> stats().boundClients() == 0);
            assertThat(user(alice)).isEqualTo(ANONYMOUS);
        }
    }

    @Test
    void atTheConnectionLimitTheOldestIdleBindingMakesRoom() throws Exception {
        proxy.serve(limitedTo(2));
        try (TestClient alice = connect();
                TestClient bob = connect()) {
            user(alice, ALICE);
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
            assertThat(user(bob, BOB)).isEqualTo("bob");
            assertThat(user(alice)).as("the shared connection goes first").isEqualTo("alice");
            assertThat(proxy.get("/").body()).isEqualTo(ANONYMOUS);
            assertThat(user(bob)).isEqualTo("bob");
            assertThat(user(alice)).isEqualTo(ANONYMOUS);
            assertThat(stats().openConnections()).isEqualTo(2);
        }
    }

    @Test
    void queuedRequestsDoNotInheritAnAuthenticatedConnection() throws Exception {
        proxy.serve(limitedTo(1));
        try (TestClient alice = connect();
                TestClient bob = connect();
                TestClient other = connect()) {
            alice.post("slow", ALICE);
            endpoint.awaitRequest();
            other.post("");
            bob.post("", BOB);
            RunningProxy.await("both to be queued", () -> stats().pending() == 2);
            slowResponse.countDown();
            assertThat(alice.answer().body()).isEqualTo("alice");
            assertThat(other.answer().body()).isEqualTo(ANONYMOUS);
            assertThat(bob.answer().body()).isEqualTo("bob");
        }
    }

    /** Responds with the number of the connection. */
    private static Http2ScriptedEndpoint numberingEndpoint() throws IOException {
        return new Http2ScriptedEndpoint((connection, wire) -> {
            for (int answered = 0; wire.read() != null; ) {
                for (; answered < wire.opened.size(); answered++) {
                    wire.headers(wire.opened.get(answered), /* end= */ true, ":status: 200", "number: " + connection);
                }
            }
        });
    }

    private static SnapshotBuilder toHttp2(Http2ScriptedEndpoint endpoint) {
        return new SnapshotBuilder()
                .endpoint(endpoint.address(), /* draining= */ false)
                .protocol(Pool.Protocol.HTTP2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void connectionsToAnHttp2PoolAreBoundToo(int connectionLimit) throws Exception {
        try (Http2ScriptedEndpoint numbering = numberingEndpoint()) {
            proxy.serve(toHttp2(numbering).endpointLimits(new EndpointLimits(connectionLimit, 10, 10)));
            List<String> numbers = new ArrayList<>();
            try (TestClient alice = connect();
                    TestClient other = connect()) {
                numbers.add(other.post("").answer().field("number"));
                numbers.add(alice.post("", ALICE).answer().field("number"));
                numbers.add(alice.post("").answer().field("number"));
                numbers.add(other.post("").answer().field("number"));
            }
            assertThat(numbers).containsExactly("0", "1", "1", connectionLimit == 1 ? "2" : "0");
        }
    }
}
