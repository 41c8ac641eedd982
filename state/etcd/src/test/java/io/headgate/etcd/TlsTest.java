package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.pki.TrustedCas;
import io.headgate.store.Bytes;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.OpenSslCa;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS and client certificates. */
@Tag("slow")
class TlsTest {
    @TempDir
    private static Path folder;

    private static Path certificate;
    private static Path key;

    @BeforeAll
    static void makeCertificate() throws Exception {
        var made = Certificate.make(folder);
        certificate = made.certificate();
        key = made.key();
    }

    /** The authorities that a machine trusts sign for everybody. */
    @Test
    void aStoreOfItsOwnAuthorityIsNotOpenToAnybody() {
        var reached = EtcdServerSettings.at(new InetSocketAddress("192.0.2.1", 2379));
        Path file = Path.of("n1.pem");
        assertThat(reached.isOpenToAnybody()).isTrue();
        assertThat(reached.withTls(new EtcdServerTls(file, file, TrustedCas.SYSTEM))
                        .isOpenToAnybody())
                .isTrue();
        assertThat(reached.withTls(new EtcdServerTls(file, file, Path.of("ca.pem")))
                        .isOpenToAnybody())
                .isFalse();
    }

    @Test
    void whoTrustsTheAuthorityIsServed() throws Exception {
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, /* clientAuthority= */ null));
                EtcdClient trusting = EtcdClient.to(server.address(), client().build());
                EtcdClient plain = EtcdClient.to(server.address())) {
            assertThat(trusting.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance())
                            .getLeader())
                    .isEqualTo(1);
            assertRefused(plain);
        }
    }

    @Test
    void aClientWithoutCertificateIsRefusedWhereOneIsAskedFor() throws Exception {
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, certificate));
                EtcdClient known = EtcdClient.to(
                        server.address(),
                        client().keyManager(certificate.toFile(), key.toFile()).build());
                EtcdClient stranger = EtcdClient.to(server.address(), client().build())) {
            assertThat(known.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance())
                            .getLeader())
                    .isEqualTo(1);
            assertRefused(stranger);
        }
    }

    @Test
    void theCommonNameOfACertificateIsTheUserOnGrpcAndJson() throws Exception {
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, certificate));
                EtcdClient known = EtcdClient.to(
                        server.address(),
                        client().keyManager(certificate.toFile(), key.toFile()).build())) {
            AuthRequests.addUser(known, "root");
            AuthRequests.addUser(known, "localhost");
            AuthRequests.grant(known, "localhost", AuthProto.Permission.Type.WRITE, "a", "");
            AuthRequests.enable(known);
            String token = AuthRequests.login(known, "root", AuthRequests.PASSWORD);

            known.call(EtcdClient.PUT, AuthRequests.put("a").build());
            assertThat(AuthRequests.outcome(() ->
                            known.call(EtcdClient.PUT, AuthRequests.put("b").build())))
                    .startsWith("PERMISSION_DENIED");
            for (String http : List.of("--http1.1", "--http2")) {
                assertThat(readWithCurl(server, http, /* token= */ "")).contains("permission denied");
                assertThat(readWithCurl(server, http, token)).contains("\"count\":\"1\"");
            }
        }
    }

    private static String readWithCurl(EphemeralServer server, String http, String token) throws Exception {
        String url = "https://127.0.0.1:" + server.address().getPort() + "/v3/kv/range";
        List<String> curl = new ArrayList<>(List.of("curl", http, "-sS", url, "-d", "{\"key\":\"YQ==\"}"));
        curl.addAll(List.of("--cacert", certificate.toString(), "-H", "Authorization: " + token));
        curl.addAll(List.of("--cert", certificate.toString(), "--key", key.toString()));
        return Programs.run(folder, Map.of(), curl, "").output();
    }

    @Test
    void aClientIsTheUserOfItsCertificateUnlessItHasALogin() throws Exception {
        var tls = new EtcdClientTls(certificate, certificate, key);
        var login = new EtcdLogin("root", Files.writeString(folder.resolve("root.password"), "secret"));
        Bytes secret = Bytes.of("secret");
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, certificate))) {
            int port = server.address().getPort();
            List<URI> members = List.of(URI.create("https://127.0.0.1:" + port));
            try (var admin = EtcdConnection.to("127.0.0.1", port, tls);
                    var byCertificate = EtcdStore.connect(members, tls, Await.LIMIT);
                    var byPassword = EtcdStore.connect(members, tls, login, Await.LIMIT)) {
                for (String user : List.of("root", "localhost")) {
                    admin.call(
                            EtcdAuthMethods.USER_ADD,
                            AuthUserAddRequest.newBuilder()
                                    .setName(user)
                                    .setPassword("secret")
                                    .build(),
                            Await.LIMIT);
                }
                var rootRole = AuthUserGrantRoleRequest.newBuilder().setRole("root");
                admin.call(
                        EtcdAuthMethods.USER_GRANT_ROLE,
                        rootRole.setUser("root").build(),
                        Await.LIMIT);
                admin.call(EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), Await.LIMIT);

                byPassword.put(secret, secret);
                assertThatThrownBy(() -> byCertificate.get(secret))
                        .hasMessage("permission denied: user CN=localhost of certificate " + certificate
                                + " needs read access to \"secret\"");

                try (var root = EtcdConnection.to("127.0.0.1", port, tls, login)) {
                    root.call(
                            EtcdAuthMethods.USER_GRANT_ROLE,
                            rootRole.setUser("localhost").build(),
                            Await.LIMIT);
                }
                assertThat(byCertificate.get(secret)).isPresent();
            }
        }
    }

    @Test
    void etcdctlShowsItsCertificate() throws Exception {
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, certificate))) {
            Programs.Ended ended = Programs.run(
                    folder,
                    Map.of("ETCDCTL_API", "3"),
                    List.of(
                            "etcdctl",
                            "--endpoints=https://127.0.0.1:" + server.address().getPort(),
                            "--cacert=" + certificate,
                            "--cert=" + certificate,
                            "--key=" + key,
                            "put",
                            "a",
                            "1"),
                    "");
            assertThat(ended.output()).isEqualTo("OK\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--http1.1", "--http2"})
    void whoAsksOverHttpShowsItsCertificateToo(String http) throws Exception {
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, certificate))) {
            List<String> curl = List.of(
                    "curl",
                    http,
                    "--silent",
                    "--show-error",
                    "--write-out",
                    " %{http_version}",
                    "--cacert",
                    certificate.toString(),
                    "https://127.0.0.1:" + server.address().getPort() + "/health");
            List<String> known = new ArrayList<>(curl);
            known.addAll(List.of("--cert", certificate.toString(), "--key", key.toString()));

            assertThat(Programs.run(folder, Map.of(), known, "").output())
                    .isEqualTo("{\"health\":\"true\",\"reason\":\"\"} " + http.replaceFirst("--http", ""));
            assertThat(Programs.run(folder, Map.of(), curl, "").exitCode())
                    .as("without a certificate")
                    .isNotZero();
        }
    }

    @Test
    void aRenewedCertificateIsShownToTheNextConnectionAndOpenOnesGoOn() throws Exception {
        var next = Certificate.make(Files.createDirectory(folder.resolve("next")));
        var shown = new Certificate(folder.resolve("shown.pem"), folder.resolve("shown.key"));
        replace(shown, new Certificate(certificate, key));
        try (EphemeralServer server = serve(new EtcdServerTls(shown.certificate(), shown.key(), null));
                EtcdClient before = EtcdClient.to(server.address(), client().build())) {
            before.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());

            replace(shown, next);

            untilAnswered(() -> {
                SslContextBuilder trusting = GrpcSslContexts.forClient()
                        .trustManager(next.certificate().toFile());
                try (EtcdClient after = EtcdClient.to(server.address(), trusting.build())) {
                    after.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
                }
            });
            before.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
        }
    }

    @Test
    void aStoreThatConnectsAnewShowsItsRenewedCertificate() throws Exception {
        var next = Certificate.make(Files.createDirectory(folder.resolve("renewed")));
        var shown = new Certificate(folder.resolve("client.pem"), folder.resolve("client.key"));
        replace(shown, new Certificate(certificate, key));
        InetSocketAddress address = FreePorts.nextAddress();
        EphemeralServer first = serve(address, new EtcdServerTls(certificate, key, certificate));
        try (EtcdStore store = EtcdStore.connect(
                List.of(URI.create("https://127.0.0.1:" + address.getPort())),
                new EtcdClientTls(certificate, shown.certificate(), shown.key()),
                Duration.ofSeconds(10))) {
            store.get(Bytes.of("a"));
            first.close();
            replace(shown, next);
            try (EphemeralServer _ = serve(address, new EtcdServerTls(certificate, key, next.certificate()))) {
                untilAnswered(() -> store.get(Bytes.of("a")));
            }
        } finally {
            first.close();
        }
    }

    @Test
    void aSharedClientReplacesItsOpenConnectionWhenItsCertificateChanges(@TempDir Path directory) throws Exception {
        OpenSslCa ca = OpenSslCa.selfSigned(directory, "ca", OpenSslCa.CA);
        OpenSslCa guest = ca.issue("guest");
        OpenSslCa root = ca.issue("root");
        var files = new Certificate(guest.certificate(), guest.key());
        try (EphemeralServer server = serve(new EtcdServerTls(certificate, key, ca.certificate()));
                EtcdClient admin = EtcdClient.to(
                        server.address(),
                        client().keyManager(
                                        root.certificate().toFile(), root.key().toFile())
                                .build());
                var shared = new SharedEtcdClient(
                        List.of(URI.create(
                                "https://127.0.0.1:" + server.address().getPort())),
                        new EtcdClientTls(certificate, files.certificate(), files.key()),
                        /* login= */ null)) {
            AuthRequests.addUser(admin, "root");
            AuthRequests.enable(admin);
            Asking read = () -> {
                try (EtcdStore store = shared.open(Await.LIMIT)) {
                    store.get(Bytes.of("a"));
                }
            };
            assertThatThrownBy(read::ask).hasMessageStartingWith("permission denied: user CN=guest");

            replace(files, new Certificate(root.certificate(), root.key()));

            Await.until("a read as root", () -> catchThrowable(read::ask) == null);
        }
    }

    /** One file after the other, as those who renew certificates do. */
    private static void replace(Certificate files, Certificate by) throws IOException {
        Files.copy(by.key(), files.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(by.certificate(), files.certificate(), StandardCopyOption.REPLACE_EXISTING);
    }

    private interface Asking {
        void ask() throws Exception;
    }

    private static void untilAnswered(Asking asking) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Programs.PATIENCE_SECONDS);
        while (true) {
            try {
                asking.ask();
                return;
            } catch (StatusRuntimeException | Unavailable refused) {
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw refused;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    private static void assertRefused(EtcdClient client) {
        assertThatThrownBy(() -> client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith("UNAVAILABLE");
    }

    private static SslContextBuilder client() throws Exception {
        return GrpcSslContexts.forClient().trustManager(certificate.toFile());
    }

    private static EphemeralServer serve(EtcdServerTls tls) throws Exception {
        return serve(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls);
    }

    private static EphemeralServer serve(InetSocketAddress address, EtcdServerTls tls) throws IOException {
        return EphemeralServer.start(EtcdServerSettings.at(address).withTls(tls));
    }
}
