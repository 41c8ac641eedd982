package io.headgate.proxy.tls;

import static io.headgate.proxy.stats.TlsRejection.APPLICATION_PROTOCOL;
import static io.headgate.proxy.stats.TlsRejection.CLIENT_CERTIFICATE_REQUIRED;
import static io.headgate.proxy.stats.TlsRejection.CLIENT_CERTIFICATE_REVOKED;
import static io.headgate.proxy.stats.TlsRejection.CLIENT_CERTIFICATE_UNTRUSTED;
import static io.headgate.proxy.stats.TlsRejection.UNRECOGNIZED_NAME;
import static io.headgate.proxy.testing.Http3Fixture.https;
import static io.headgate.proxy.testing.Http3Fixture.quicAddress;
import static io.headgate.proxy.testing.Http3Fixture.selfSigned;
import static io.headgate.proxy.testing.RunningProxy.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.testing.ClientStream;
import io.headgate.proxy.testing.RawHttp3Connection;
import io.headgate.proxy.testing.RawHttp3Connection.Options;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.testkit.OpenSslCa;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that QUIC selects and verifies certificates as TLS over TCP does. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class QuicHandshakeTest {
    private static final String A = "a.example";
    private static final String B = "b.example";
    private static final CertifiedKey KEY_A = selfSigned(A);
    private static final CertifiedKey KEY_B = selfSigned(B);
    private static final HostTls MANAGED = new HostTls(/* hasIssuer= */ true, /* clientAuth= */ null);

    private final RunningProxy proxy = new RunningProxy(1);
    private final List<RawHttp3Connection> clients = new ArrayList<>();
    private final CertificateIssuer ca = CertificateIssuer.create("ca", Instant.now(), Duration.ofDays(1));

    /** Responds with the subject of the client's certificate. */
    private final SnapshotBuilder configuration = https().tls(tls(KEY_A, KEY_B)).filters(request -> {
        ClientIdentity identity = request.clientIdentity();
        String subject = identity == null
                ? "anonymous"
                : identity.chain().getFirst().getSubjectX500Principal().getName();
        return new FilterResult.Respond(LocalResponse.fixed(200, "text/plain", subject.getBytes(US_ASCII)));
    });

    QuicHandshakeTest() throws IOException, GeneralSecurityException {}

    @AfterEach
    void stop() {
        clients.forEach(RawHttp3Connection::close);
        proxy.close();
    }

    private static ServerTls tls(CertifiedKey... keys) throws IOException {
        return ServerTls.of(List.of(keys), ServerTls.MinVersion.TLS_1_2, /* http2= */ true, /* before= */ null);
    }

    private RawHttp3Connection connect(Options options) throws IOException {
        clients.add(options.connect(quicAddress(proxy.serve(configuration))));
        return clients.getLast();
    }

    private RawHttp3Connection connect(@Nullable String serverName) throws IOException {
        return connect(new Options().serverName(serverName));
    }

    private static ClientStream get(RawHttp3Connection client, String host) {
        return client.open()
                .headers(/* end= */ true, ":method: GET", ":scheme: https", ":authority: " + host, ":path: /");
    }

    private void assertFailedFor(TlsRejection reason) {
        await("the failure to be counted", () -> proxy.listenerStats().tlsFailures() > 0);
        assertThat(proxy.listenerStats().handshakeFailures()).containsOnlyKeys(reason);
    }

    @Test
    void theServerNameSelectsTheCertificate() throws IOException {
        assertThat(connect(A).serverCertificate()).isEqualTo(KEY_A.leaf());
        assertThat(connect("B.Example").serverCertificate()).isEqualTo(KEY_B.leaf());
        assertThat(connect("c.example").serverCertificate()).isEqualTo(KEY_A.leaf());
        RawHttp3Connection nameless = connect((String) null);
        assertThat(nameless.serverCertificate()).isEqualTo(KEY_A.leaf());
        assertThat(get(nameless, B).status()).isEqualTo(200);
    }

    @Test
    void aRequestForTheNameOfAnotherCertificateGetsA421() throws IOException {
        RawHttp3Connection client = connect(A);

        assertThat(get(client, B).status()).isEqualTo(421);
        assertThat(get(client, A).status()).isEqualTo(200);
    }

    @Test
    void aClientThatDoesNotOfferHttp3IsRejected() {
        var tls = RawHttp3Connection.tlsBuilder().applicationProtocols("doq").build();

        assertThatIOException().isThrownBy(() -> connect(new Options().tls(tls)));
        assertFailedFor(APPLICATION_PROTOCOL);
    }

    @Test
    void aNameThatIsPassedThroughIsRejected() throws IOException {
        configuration.tls(
                tls(KEY_A, KEY_B).withNames(ServerNameTable.EMPTY.next(Map.of(), Set.of(B), /* isolated= */ false)));

        assertThatIOException().isThrownBy(() -> connect(B));
        assertThat(get(connect(A), A).status()).isEqualTo(200);
    }

    @Test
    void aReloadedCertificateServesNewConnectionsAndKeepsOldOnes() throws IOException {
        RawHttp3Connection before = connect(A);
        CertifiedKey renewed = selfSigned(A);

        configuration.tls(tls(renewed));

        assertThat(connect(A).serverCertificate()).isEqualTo(renewed.leaf());
        assertThat(get(before, A).status()).isEqualTo(200);
        assertThat(before.goAways()).isEmpty();
    }

    @Test
    void aRenewedManagedCertificateServesNewConnectionsAndKeepsOldOnes() throws IOException {
        configuration.tls(tls()).host("*", MANAGED);
        proxy.proxy().managedCertificates().put(A, () -> KEY_A);
        RawHttp3Connection before = connect(A);
        CertifiedKey renewed = selfSigned(A);

        proxy.proxy().managedCertificates().put(A, () -> renewed);

        assertThat(before.serverCertificate()).isEqualTo(KEY_A.leaf());
        assertThat(connect(A).serverCertificate()).isEqualTo(renewed.leaf());
        assertThat(get(before, A).status()).isEqualTo(200);
        assertThatIOException().isThrownBy(() -> connect(B));
        assertFailedFor(UNRECOGNIZED_NAME);
    }

    @Test
    void aCertificateIsOrderedOnDemandOnlyForAValidatedAddress() throws IOException {
        configuration.tls(tls()).host("*", MANAGED);
        ManagedCertificates managed = proxy.proxy().managedCertificates();
        List<Long> retriesAtOrder = new CopyOnWriteArrayList<>();
        managed.onDemand(name -> CompletableFuture.runAsync(() -> {
            retriesAtOrder.add(proxy.listenerStats().quicRetries);
            managed.put(name, () -> KEY_B);
        }));

        RawHttp3Connection client = connect(B);

        assertThat(client.serverCertificate()).isEqualTo(KEY_B.leaf());
        assertThat(get(client, B).status()).isEqualTo(200);
        assertThat(retriesAtOrder).singleElement().isNotEqualTo(0L);
        assertThat(managed.waitingRoom().availablePermits()).isEqualTo(ManagedCertificates.MAX_WAITING_HANDSHAKES);
    }

    @Test
    void aFailedOrderRejectsTheHandshake() throws IOException {
        configuration.tls(tls()).host("*", MANAGED);
        proxy.proxy().managedCertificates().onDemand(_ -> CompletableFuture.failedFuture(new IOException("denied")));

        assertThatIOException().isThrownBy(() -> connect(B));
        assertFailedFor(UNRECOGNIZED_NAME);
    }

    @Test
    void aResumedSessionAllowsNoEarlyData() throws IOException {
        var options = new Options()
                .tls(RawHttp3Connection.tlsBuilder().earlyData(true).build());
        for (int i = 0; i < 2; i++) {
            RawHttp3Connection client = connect(options);

            // The session ticket precedes the response.
            assertThat(get(client, A).status()).isEqualTo(200);
            assertThat(client.couldSendEarlyData()).isFalse();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Client certificates.

    private static HostTls clientAuth(boolean isRequired, X509Certificate trusted, X509CRL... crls) {
        var id = new ClientAuthPolicy.Id(
                Path.of("ca.pem"), crls.length == 0 ? null : Path.of("ca.crl"), isRequired, /* verifyDepth= */ 10);
        return new HostTls(
                /* hasIssuer= */ false, ClientAuthPolicy.of(id, List.of(trusted), List.of(crls), /* before= */ null));
    }

    private static Options as(String name, CertificateIssuer issuer) throws GeneralSecurityException {
        return new Options().certificate(issuer.issue(name, List.of(name), Instant.now(), Duration.ofDays(1)));
    }

    /** In TLS 1.3, the client's side of the handshake is complete before the server has seen its certificate. */
    private void assertRejected(Options options, TlsRejection reason) {
        try {
            assertThat(get(connect(options), A).awaitError()).isEqualTo(ClientStream.CONNECTION_LOST);
        } catch (IOException _) {
            // The alert has overtaken the client.
        }
        assertFailedFor(reason);
        await("the report", () -> !proxy.events().isEmpty());
        assertThat(proxy.events()).singleElement().isInstanceOfSatisfying(ProxyEvent.ClientRejected.class, event -> {
            assertThat(event.reason()).isEqualTo(reason);
            assertThat(event.serverName()).isEqualTo(A);
            assertThat(event.client().isLoopbackAddress()).isTrue();
        });
    }

    @Test
    void aRequiredCertificateMustBeSent() throws Exception {
        configuration.host("*", clientAuth(/* isRequired= */ true, ca.own().leaf()));

        assertThat(get(connect(as("alice", ca)), A).text()).isEqualTo("CN=alice");
        assertRejected(new Options(), CLIENT_CERTIFICATE_REQUIRED);
    }

    @Test
    void anOptionalCertificateMayBeAbsentButNotUntrusted() throws Exception {
        configuration.host("*", clientAuth(/* isRequired= */ false, ca.own().leaf()));

        assertThat(get(connect(as("alice", ca)), A).text()).isEqualTo("CN=alice");
        assertThat(get(connect(A), A).text()).isEqualTo("anonymous");
        assertRejected(
                as("mallory", CertificateIssuer.create("ca", Instant.now(), Duration.ofDays(1))),
                CLIENT_CERTIFICATE_UNTRUSTED);
    }

    @Test
    void aHostsPolicyCannotBeBypassedWithAnotherServerName() throws Exception {
        CertifiedKey both = CertificateIssuer.selfSigned(A, List.of(A, B), Instant.now(), Duration.ofDays(1));
        configuration
                .tls(tls(both))
                .host(B, clientAuth(/* isRequired= */ true, ca.own().leaf()));
        RawHttp3Connection client = connect(A);

        assertThat(get(client, A).text()).isEqualTo("anonymous");
        assertThat(get(client, B).status()).isEqualTo(421);
        assertThat(proxy.listenerStats().tlsRejections()).isEqualTo(Map.of(TlsRejection.CLIENT_AUTH_MISMATCH, 1L));
        assertThat(get(connect(as("alice", ca).serverName(B)), B).text()).isEqualTo("CN=alice");
    }

    @Test
    void aRevokedCertificateIsRejectedOnOpenAndNewConnections(@TempDir Path directory) throws Exception {
        OpenSslCa root = OpenSslCa.selfSigned(directory, "root", OpenSslCa.CA);
        OpenSslCa alice = root.issue("alice", "extendedKeyUsage=clientAuth");
        X509Certificate trusted =
                PemFile.read(root.certificate()).certificates().getFirst();
        Options options = new Options().certificate(CertifiedKey.read(alice.certificate(), alice.key()));
        configuration.host("*", clientAuth(/* isRequired= */ true, trusted, crl(root)));
        RawHttp3Connection open = connect(options);
        assertThat(get(open, A).text()).isEqualTo("CN=alice");

        proxy.serve(configuration.host("*", clientAuth(/* isRequired= */ true, trusted, crl(root, alice))));

        assertRejected(options, CLIENT_CERTIFICATE_REVOKED);
        assertThat(get(open, A).status()).isEqualTo(403);
    }

    private static X509CRL crl(OpenSslCa issuer, OpenSslCa... revoked) throws Exception {
        String pem = issuer.crl(Instant.now().plus(Duration.ofDays(1)), revoked);
        return (X509CRL)
                CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(pem.getBytes(US_ASCII)));
    }
}
