package io.headgate.configuration.compile;

import static io.headgate.configuration.compile.TcpTestbed.TLS;
import static io.headgate.configuration.compile.TcpTestbed.greeting;
import static io.headgate.configuration.compile.TcpTestbed.line;
import static io.headgate.configuration.compile.TcpTestbed.overTls;
import static io.headgate.configuration.compile.TcpTestbed.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.balance.BalanceEvent;
import io.headgate.balance.EndpointHealth;
import io.headgate.configuration.compile.TcpTestbed.Service;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.testkit.Await;
import io.headgate.testkit.OpenSslCa;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS on both sides of a tcp listener against the JDK's implementation. */
@Tag("slow")
final class TcpTlsTest {
    private static final String NAME = "db.example.com";
    private static final String VERIFIED = "tls: { ca: DIR/ca.pem, server-name: db.example.com }";

    @TempDir
    private Path directory;

    private TcpTestbed testbed;

    @BeforeEach
    void start() throws Exception {
        testbed = new TcpTestbed(directory);
    }

    @AfterEach
    void stop() throws Exception {
        testbed.close();
    }

    private String pool(Service service) throws IOException {
        return "p: { endpoints: [%s] }".formatted(testbed.endpoint(service));
    }

    private String tlsPool(Service service) throws Exception {
        return "p: { %s, endpoints: [%s] }"
                .formatted(VERIFIED, testbed.endpoint(overTls(testbed.serverKey, false, service)));
    }

    private void awaitFailures(Map<TlsRejection, Long> expected) throws Exception {
        Await.until(
                () -> expected + " in " + testbed.stats().handshakeFailures(),
                () -> testbed.stats().handshakeFailures().equals(expected));
    }

    private static String subject(SSLSocket client) throws IOException {
        client.startHandshake();
        return client.getSession().getPeerPrincipal().getName();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void theServerNameSelectsThePoolAndTheServerMaySpeakFirst(String version) throws Exception {
        testbed.serve(
                TLS + ", sni: { db.example.com: named }, pool: p",
                pool(greeting("other")) + ", named: { endpoints: [%s] }".formatted(testbed.endpoint(greeting("db"))));
        SSLSocket client = testbed.connectTls("DB.example.com", "ignored");
        client.setEnabledProtocols(new String[] {version});

        assertThat(line(client)).isEqualTo("db");
        send(client, "echo\n");
        assertThat(line(client)).isEqualTo("echo");
        assertThat(line(testbed.connectTls(/* serverName= */ null))).isEqualTo("other");
    }

    @Test
    void theResponseToAHalfClosedClientArrivesThroughTlsOnBothSides() throws Exception {
        testbed.serve(
                TLS + ", pool: p",
                tlsPool(connection ->
                        send(connection, connection.getInputStream().readAllBytes().length + " bytes")));
        SSLSocket client = testbed.connectTls(NAME);
        send(client, "12345");
        client.shutdownOutput();

        assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo("5 bytes");
        Await.until("the relay has closed", () -> testbed.stats().open() == 0);
    }

    @Test
    void aClientCanSendAfterTheEndpointHasHalfClosed() throws Exception {
        var received = new CompletableFuture<String>();
        testbed.serve(TLS + ", pool: p", tlsPool(connection -> {
            connection.shutdownOutput();
            received.complete(line(connection));
        }));
        SSLSocket client = testbed.connectTls(NAME);

        assertThat(line(client)).isEmpty();
        send(client, "late\n");
        assertThat(received.get(30, TimeUnit.SECONDS)).isEqualTo("late");
    }

    @Test
    void aSlowReaderPausesTheSenderAndLosesNothing() throws Exception {
        echoToSlowReader(pool(greeting("")));
    }

    @Test
    @Tag("exhaustive")
    void aSlowReaderLosesNothingWithTlsOnBothSides() throws Exception {
        echoToSlowReader(tlsPool(greeting("")));
    }

    /** The transfer exceeds the sockets' buffers, and the client starts to read only when the proxy has stopped. */
    private void echoToSlowReader(String pool) throws Exception {
        testbed.serve(TLS + ", pool: p", pool);
        byte[] data = new byte[8 << 20];
        new Random(1).nextBytes(data);
        Socket plain = testbed.connect();
        plain.setReceiveBufferSize(256 << 10);
        SSLSocket client = testbed.startTls(plain, TlsTestClient.context(/* identity= */ null), NAME);
        line(client);
        var writer = new FutureTask<>(() -> {
            client.getOutputStream().write(data);
            client.shutdownOutput();
            return null;
        });
        Thread.startVirtualThread(writer);
        long[] sent = {0};
        Await.until("the proxy has paused", () -> {
            long before = sent[0];
            sent[0] = testbed.stats().sent();
            return before == sent[0] && before > 1 << 20;
        });

        assertThat(sent[0]).isLessThan(data.length);
        assertThat(Arrays.mismatch(client.getInputStream().readAllBytes(), data))
                .isEqualTo(-1);
        writer.get(30, TimeUnit.SECONDS);
    }

    @Test
    void recordsMayArriveByteByByteAndAnAlteredOneResetsTheEndpoint() throws Exception {
        var end = new CompletableFuture<Class<?>>();
        testbed.serve(TLS + ", pool: p", pool(connection -> {
            try {
                greeting("hello").serve(connection);
            } catch (IOException e) {
                end.complete(e.getClass());
            }
        }));
        boolean[] alters = {false};
        try (var plain = new Socket(TcpTestbed.LOOPBACK, testbed.port) {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int from, int length) throws IOException {
                        bytes[from + length - 1] ^= (byte) (alters[0] ? 1 : 0);
                        for (int i = 0; i < length; i++) {
                            out.write(bytes[from + i]);
                        }
                    }
                };
            }
        }) {
            plain.setTcpNoDelay(true);
            SSLSocket client = testbed.startTls(plain, TlsTestClient.context(/* identity= */ null), NAME);
            send(client, "x".repeat(500) + "\n");
            assertThat(line(client) + line(client)).isEqualTo("hello" + "x".repeat(500));

            alters[0] = true;
            send(client, "altered");
            assertThat(end.get(30, TimeUnit.SECONDS)).isEqualTo(SocketException.class);
        }
    }

    @Test
    void clientsWithoutAHandshakeReachNoEndpointAndAreCounted() throws Exception {
        String pools = pool(greeting("hello"));
        testbed.serve(TLS + ", pool: p, tls: { alpn: [mqtt], min-version: '1.3' }", pools);
        Socket clearText = testbed.connect();
        send(clearText, "PING PING\r\n");
        assertThat(line(clearText)).doesNotContain("hello");
        assertThatThrownBy(() -> line(testbed.connectTls(NAME, "h2"))).hasMessageContaining("no_application_protocol");
        SSLSocket old = testbed.connectTls(NAME);
        old.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThatThrownBy(() -> line(old)).hasMessageContaining("protocol_version");
        SSLSocket good = testbed.connectTls(NAME, "h2", "mqtt");
        assertThat(line(good) + " " + good.getApplicationProtocol()).isEqualTo("hello mqtt");
        testbed.serve(TLS + ", pool: p, timeouts: { head: 100ms }", pools);
        assertThat(line(testbed.connect())).isEmpty();

        awaitFailures(Map.of(
                TlsRejection.OTHER, 1L,
                TlsRejection.APPLICATION_PROTOCOL, 1L,
                TlsRejection.NO_COMMON_PARAMETERS, 1L,
                TlsRejection.TIMEOUT, 1L));
        assertThat(testbed.stats().open()).isOne();
    }

    @Test
    void malformedRecordsAfterTheClientHelloEndOnlyThatConnection() throws Exception {
        testbed.serve(TLS + ", pool: p", pool(greeting("hello")));
        List<String> records = List.of("1603030000", "1703030001ff", "8000010300", "150303000202ff", "ffffffffffff");
        SSLContext context = TlsTestClient.context(/* identity= */ null);
        for (String record : records) {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(true);
            ByteBuffer bytes = ByteBuffer.allocate(32 * 1024);
            engine.wrap(ByteBuffer.allocate(0), bytes);
            bytes.put(HexFormat.of().parseHex(record));
            Socket client = testbed.connect();
            client.getOutputStream().write(bytes.array(), 0, bytes.position());
            client.shutdownOutput();
        }

        awaitFailures(Map.of(TlsRejection.OTHER, (long) records.size()));
        assertThat(line(testbed.connectTls(NAME))).isEqualTo("hello");
        assertThat(testbed.stats().open()).isOne();
    }

    @Test
    void aClientNeedsACertificateThatIsNotRevokedAlsoToResumeASession() throws Exception {
        OpenSslCa staff = OpenSslCa.selfSigned(directory, "staff", OpenSslCa.CA);
        OpenSslCa alice = staff.issue("alice", "extendedKeyUsage=clientAuth");
        Instant nextWeek = Instant.now().plus(Duration.ofDays(7));
        Files.writeString(directory.resolve("staff.crl"), staff.crl(nextWeek));
        String listener = TLS + ", pool: p, tls: { client-auth: { ca: DIR/staff.pem, crl: DIR/staff.crl } }";
        String pools = pool(greeting("hello"));
        testbed.serve(listener, pools);
        SSLContext asAlice = TlsTestClient.context(CertifiedKey.read(alice.certificate(), alice.key()));

        assertThatThrownBy(() -> line(testbed.connectTls(NAME))).isInstanceOf(IOException.class);
        assertThat(line(testbed.startTls(testbed.connect(), asAlice, NAME))).isEqualTo("hello");
        assertThat(line(testbed.startTls(testbed.connect(), asAlice, NAME))).isEqualTo("hello");
        Files.writeString(directory.resolve("staff.crl"), staff.crl(nextWeek, alice));
        testbed.serve(listener, pools);
        assertThatThrownBy(() -> line(testbed.startTls(testbed.connect(), asAlice, NAME)))
                .isInstanceOf(IOException.class);

        awaitFailures(
                Map.of(TlsRejection.CLIENT_CERTIFICATE_REQUIRED, 1L, TlsRejection.CLIENT_CERTIFICATE_REVOKED, 1L));
        assertThat(testbed.events).anyMatch(ProxyEvent.ClientRejected.class::isInstance);
    }

    @Test
    void managedCertificatesAreServedForTheListenersNamesOnlyAndRenewedInPlace() throws Exception {
        CertifiedKey first = TlsTestbed.certificate("first", NAME);
        CertifiedKey renewed = TlsTestbed.certificate("renewed", NAME);
        testbed.proxy.managedCertificates().put(NAME, () -> first);
        testbed.proxy.managedCertificates().put("web.example.com", () -> first);
        testbed.serve("protocol: tcp, pool: p, tls: { issuer: local, names: [db.example.com] }", pool(greeting("hi")));
        SSLSocket early = testbed.connectTls(NAME);
        assertThat(subject(early)).isEqualTo("CN=first");

        testbed.proxy.managedCertificates().put(NAME, () -> renewed);

        assertThat(subject(testbed.connectTls(/* serverName= */ null))).isEqualTo("CN=renewed");
        assertThat(line(early)).isEqualTo("hi");
        assertThatThrownBy(() -> subject(testbed.connectTls("web.example.com")))
                .hasMessageContaining("unrecognized_name");

        testbed.proxy.managedCertificates().putAlpnChallenge(NAME, TlsTestbed.certificate("challenge", NAME));
        SSLSocket validation = testbed.connectTls(NAME, "acme-tls/1");
        assertThat(subject(validation)).isEqualTo("CN=challenge");
        assertThat(line(validation)).isEmpty();
    }

    @Test
    void proxyHeadersPrecedeBothHandshakes() throws Exception {
        String endpoint = testbed.endpoint(connection ->
                overTls(testbed.serverKey, false, greeting(line(connection))).serve(connection));
        testbed.serve(
                TLS + ", pool: p, proxy-protocol: true, trusted-proxies: [127.0.0.1/32]",
                "p: { proxy-protocol: v1, %s, endpoints: [%s] }".formatted(VERIFIED, endpoint));
        Socket plain = testbed.connect();
        send(plain, "PROXY TCP4 192.0.2.1 192.0.2.2 1000 2000\r\n");

        assertThat(line(testbed.startTls(plain, TlsTestClient.context(/* identity= */ null), NAME)))
                .isEqualTo("PROXY TCP4 192.0.2.1 192.0.2.2 1000 2000");
    }

    @Test
    void anEndpointThatFailsTheHandshakeIsSkippedWithoutLosingData() throws Exception {
        String untrusted = testbed.endpoint(overTls(TlsTestbed.certificate("other", NAME), false, greeting("bad")));
        String clearText = testbed.endpoint(greeting("not TLS at all"));
        String good = testbed.endpoint(overTls(testbed.serverKey, false, greeting("good")));
        testbed.serve(
                "protocol: tcp, pool: p",
                "p: { %s, endpoints: [%s, %s, { address: %s, backup: true }] }"
                        .formatted(VERIFIED, untrusted, clearText, good));
        Socket client = testbed.connect();
        send(client, "early\n");

        assertThat(line(client) + " " + line(client)).isEqualTo("good early");
        assertThat(testbed.events)
                .filteredOn(ProxyEvent.TlsFailed.class::isInstance)
                .hasSize(2);
    }

    @Test
    void failedHandshakesEjectAnEndpointButThoseOfClientsDoNot() throws Exception {
        var attempts = new AtomicInteger();
        String clearText = testbed.endpoint(connection -> {
            attempts.incrementAndGet();
            greeting("not TLS at all").serve(connection);
        });
        String good = testbed.endpoint(overTls(testbed.serverKey, false, greeting("good")));
        testbed.serve(
                TLS + ", pool: p",
                "p: { %s, policy: round-robin, ejection: { consecutive-failures: 2, base: 1h }, endpoints: [%s, %s] }"
                        .formatted(VERIFIED, clearText, good));
        for (int i = 0; i < 2; i++) {
            Socket client = testbed.connect();
            send(client, "not TLS either\n");
            line(client);
        }
        assertThat(attempts).hasValue(0);

        for (int i = 0; i < 6; i++) {
            assertThat(line(testbed.connectTls(NAME))).isEqualTo("good");
        }

        assertThat(attempts).hasValue(2);
        assertThat(testbed.events)
                .filteredOn(event -> event instanceof ProxyEvent.Balance(var _, var _, BalanceEvent.Ejected _))
                .singleElement()
                .asString()
                .contains(clearText.replace("'", ""));
    }

    @Test
    void anEndpointWithAnotherNameOrWithoutAReplyIsAConnectFailure() throws Exception {
        testbed.serve("protocol: tcp, pool: p", tlsPool(greeting("hello")).replace(NAME, "db.example.org"));
        assertThat(line(testbed.connect())).isEmpty();
        String silent =
                testbed.endpoint(connection -> connection.getInputStream().readAllBytes());
        testbed.serve(
                "protocol: tcp, pool: p",
                "p: { %s, timeouts: { connect: 50ms }, endpoints: [%s] }".formatted(VERIFIED, silent));
        assertThat(line(testbed.connect())).isEmpty();

        assertThat(testbed.stats().disconnects()).isEqualTo(Map.of(DisconnectReason.CONNECT_FAILURE, 2L));
        assertThat(testbed.events.toString()).contains("db.example.org", "the handshake timed out");
    }

    @Test
    void thePoolPresentsItsCertificateAndARejectionIsReported() throws Exception {
        String endpoint = testbed.endpoint(overTls(testbed.serverKey, true, greeting("hello")));
        String pools = "p: { tls: { verify: false%s }, endpoints: [" + endpoint + "] }";
        testbed.serve("protocol: tcp, pool: p", pools.replace("%s", ", cert: DIR/server.pem"));
        assertThat(line(testbed.connect())).isEqualTo("hello");

        testbed.serve("protocol: tcp, pool: p", pools.replace("%s", ""));
        testbed.connect();
        Await.until("the report", () -> testbed.events.stream().anyMatch(ProxyEvent.TlsFailed.class::isInstance));
    }

    @Test
    void aDrainLetsAHandshakeFinishAndAllSlotsMayHandshakeAtOnce() throws Exception {
        testbed.serve(TLS + ", pool: p, limits: { connections: 2 }", pool(greeting("hello")));
        Socket first = testbed.connect();
        Socket second = testbed.connect();
        Await.until("both are accepted", () -> testbed.stats().open() == 2);
        assertThat(line(testbed.connect())).isEmpty();

        var drained = new FutureTask<>(() -> testbed.proxy.drain(Await.LIMIT));
        Thread.startVirtualThread(drained);
        Await.until("the listener is closed", () -> {
            try {
                testbed.connect().close();
                return false;
            } catch (SocketException _) {
                return true;
            }
        });

        for (Socket plain : List.of(first, second)) {
            try (SSLSocket client = testbed.startTls(plain, TlsTestClient.context(/* identity= */ null), NAME)) {
                assertThat(line(client)).isEqualTo("hello");
            }
        }
        assertThat(drained.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag("exhaustive")
    void anIdleConnectionIsClosed() throws Exception {
        var closed = new CountDownLatch(1);
        testbed.serve(TLS + ", pool: p, timeouts: { idle: 1s }", tlsPool(connection -> {
            line(connection);
            closed.countDown();
        }));

        assertThat(line(testbed.connectTls(NAME))).isEmpty();
        assertThat(closed.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(testbed.stats().disconnects()).isEqualTo(Map.of(DisconnectReason.IDLE, 1L));
    }

    @Test
    void aScriptChecksThroughProxyHeaderAndTlsAndAFailureClosesClients() throws Exception {
        var role = new AtomicReference<>("primary");
        Service roles = overTls(testbed.serverKey, false, connection -> {
            send(connection, "ready\n");
            while (line(connection).equals("ROLE")) {
                send(connection, role.get() + "\n");
            }
        });
        String endpoint = testbed.endpoint(connection -> {
            if (line(connection).startsWith("PROXY ")) {
                roles.serve(connection);
            }
        });
        testbed.serve(TLS + ", pool: p", """
                p: { proxy-protocol: v1, %s, close-when-down: true, panic: 0%%, when-all-down: refuse, endpoints: [%s],
                     health: { tcp: [{ expect: ready }, { send: "ROLE\\n", expect: primary }, { send: "QUIT\\n" }],
                               interval: 300ms, unhealthy: 1 } }
                """.formatted(VERIFIED, endpoint).replace('\n', ' '));
        Await.until("a passed check", () -> testbed.proxy.healthStatuses().containsValue(EndpointHealth.HEALTHY));
        SSLSocket client = testbed.connectTls(NAME);
        assertThat(line(client)).isEqualTo("ready");

        role.set("replica");

        assertThatThrownBy(() -> line(client)).isInstanceOf(SocketException.class);
        assertThat(testbed.stats().disconnects()).containsKey(DisconnectReason.ENDPOINT_DOWN);
    }
}
