package io.headgate.server.tickets;

import static io.headgate.server.tickets.TlsSite.OPEN;
import static io.headgate.server.tickets.TlsSite.OPTIONAL;
import static io.headgate.server.tickets.TlsSite.STAFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.server.tickets.TlsSite.Connection;
import io.headgate.server.tickets.TlsSite.Ports;
import io.headgate.server.tickets.TlsSite.Transport;
import io.headgate.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which sessions resume between two proxies, whose secrets the test sets. Each case covers all transports. */
@Tag("system-proxy")
final class SessionResumptionTest {
    private final TlsSite site;
    private final Server a;
    private final Server b;

    private final class Server {
        final Ports ports = Ports.free();
        final Proxy proxy = new Proxy(2, IoTransport.AUTO, _ -> {});
        final SnapshotCompiler compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
        long revision;

        Server() throws Exception {
            useSecrets(1);
            reload();
        }

        void reload() throws Exception {
            ConfigResult result = ConfigReader.read("front.yaml", site.configuration(ports));
            if (!(result instanceof ConfigResult.Valid valid)) {
                throw new AssertionError(result);
            }
            proxy.swap(compiler.compile(valid.configuration(), ++revision));
        }

        /** Equal numbers give equal secrets. The first protects new tickets. */
        void useSecrets(int... numbers) {
            proxy.sessionTickets()
                    .use(IntStream.of(numbers)
                            .mapToObj(number -> {
                                byte[] secret = new byte[32];
                                Arrays.fill(secret, (byte) number);
                                return secret;
                            })
                            .toList());
        }
    }

    SessionResumptionTest(@TempDir Path directory) throws Exception {
        site = new TlsSite(directory);
        a = new Server();
        b = new Server();
    }

    @AfterEach
    void stop() {
        a.proxy.close();
        b.proxy.close();
        site.close();
    }

    private List<Connection> connectToA(String host) throws Exception {
        List<Connection> connections = new ArrayList<>();
        for (Transport transport : Transport.values()) {
            connections.add(site.connect(transport, a.ports, host));
        }
        return connections;
    }

    private List<Connection> resume(List<Connection> earlier, Server server) throws Exception {
        List<Connection> connections = new ArrayList<>();
        for (Connection connection : earlier) {
            connections.add(site.resume(connection, server.ports));
        }
        return connections;
    }

    private static void assertResumed(List<Connection> connections) {
        assertThat(connections).allMatch(Connection::isResumed).allMatch(Connection::isServed);
    }

    @Test
    void aTicketOfAnOlderKeyResumesAndIsRenewedUntilThatKeyIsGone() throws Exception {
        List<Connection> first = connectToA(OPEN);

        b.useSecrets(2, 3, 1);
        List<Connection> renewed = resume(first, b);
        assertResumed(renewed);
        // s_client receives the renewed ticket of a TLS 1.2 session, but does not save it.
        assertThat(renewed)
                .filteredOn(connection -> connection.transport().isTls12())
                .allMatch(connection -> connection.output().contains("read server session ticket"));

        a.useSecrets(3, 2);
        assertThat(resume(first, a)).noneMatch(Connection::isResumed).allMatch(Connection::isServed);
        assertResumed(resume(
                renewed.stream().filter(each -> !each.transport().isTls12()).toList(), a));
    }

    @Test
    void earlyDataIsRejectedAndATls12SessionLastsAnHour() throws Exception {
        Connection quic = site.resume(site.connect(Transport.QUIC, a.ports, OPEN), b.ports);

        assertResumed(List.of(quic));
        assertThat(quic.output()).contains("Early data was rejected by server");
        assertThat(site.connect(Transport.HTTPS_1_3, a.ports, OPEN).output()).contains("Max Early Data: 0");
        assertThat(site.connect(Transport.HTTPS_1_2, a.ports, OPEN).output()).contains("lifetime hint: 3600 ");
    }

    @Test
    void aResumedSessionKeepsItsClientCertificateUntilThatIsRevoked() throws Exception {
        List<Connection> first = connectToA(STAFF);
        a.reload();

        for (Server server : List.of(a, b)) {
            List<Connection> resumed = resume(first, server);
            assertResumed(resumed);
            assertThat(resumed)
                    .filteredOn(connection -> !connection.transport().isTcpListener())
                    .allMatch(connection -> connection.output().contains("served CN=alice"));
        }

        site.revokeAlice();
        for (Server server : List.of(a, b)) {
            server.reload();
            assertThat(resume(first, server)).noneMatch(Connection::isResumed).noneMatch(Connection::isServed);
        }
    }

    @Test
    void aTicketDoesNotResumeUnderAnotherPolicy() throws Exception {
        for (Connection first : connectToA(OPTIONAL)) {
            assertResumed(List.of(site.resume(first, b.ports)));

            assertThat(List.of(site.resume(first, a.ports, STAFF), site.resume(first, b.ports, STAFF)))
                    .noneMatch(Connection::isResumed)
                    .noneMatch(Connection::isServed);
            assertThat(site.resume(first, b.ports, OPEN)).matches(open -> !open.isResumed() && open.isServed());
        }
    }

    @Test
    @Tag("exhaustive")
    void anExpiredCertificateGetsNoAccessThroughAResumedSession() throws Exception {
        var ca = CertificateIssuer.create("staff", Instant.now(), Duration.ofDays(1));
        Files.writeString(site.directory.resolve("staff.pem"), ca.own().certificatesPem());
        Files.writeString(site.directory.resolve("staff.key"), ca.own().keyPem());
        site.writeCrl();
        a.reload();
        b.reload();
        CertifiedKey alice = ca.issue("alice", List.of("alice"), Instant.now(), Await.LIMIT);
        Files.writeString(site.directory.resolve("alice.pem"), alice.certificatesPem());
        Files.writeString(site.directory.resolve("jdk.key"), alice.keyPem());
        // GnuTLS cannot read the JDK's encoding of the key.
        site.execute("openssl ec -in jdk.key -out alice.key");
        List<Connection> first = connectToA(STAFF);
        assertResumed(resume(first, b));

        Instant expired = alice.leaf().getNotAfter().toInstant().plusSeconds(1);
        Await.until(
                Await.LIMIT.multipliedBy(2),
                () -> "the expiry",
                () -> Instant.now().isAfter(expired));

        List<Connection> late = resume(first, b);
        assertThat(late).allMatch(Connection::isResumed).noneMatch(Connection::isServed);
        assertThat(late)
                .filteredOn(connection -> !connection.transport().isTcpListener())
                .allMatch(connection -> connection.output().contains("client-certificate-expired"));
    }

    @Test
    @Tag("exhaustive")
    void sessionsResumeWhileAnotherThreadReplacesTheKeys() throws Exception {
        var isDone = new AtomicBoolean();
        a.useSecrets(1, 2);
        var rotation = new FutureTask<Void>(
                () -> {
                    while (!isDone.get()) {
                        a.useSecrets(2, 3, 4, 1);
                        a.useSecrets(1, 2);
                    }
                },
                null);
        Thread.ofPlatform().start(rotation);
        try {
            for (int i = 0; i < 10; i++) {
                assertResumed(resume(connectToA(OPEN), a));
            }
        } finally {
            isDone.set(true);
            rotation.get();
        }
    }
}
