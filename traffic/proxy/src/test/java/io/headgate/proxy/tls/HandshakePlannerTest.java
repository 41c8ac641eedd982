package io.headgate.proxy.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.tls.HandshakePlanner.Plan;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the default name for clients without SNI. */
final class HandshakePlannerTest {
    private static final String NAME = "shop.test";
    private static final String ADDRESS = "127.0.0.1";

    private final ManagedCertificates managed = new ManagedCertificates();

    @Test
    void theDefaultNameSelectsAManagedCertificateUnlessTheAddressHasOne() throws Exception {
        CertifiedKey key = key(NAME);
        managed.put(NAME, () -> key);
        ServerTls plain = tls(List.of());
        ServerTls withDefault = plain.withDefaultName(NAME);

        assertThat(plan(plain, null)).isInstanceOf(Plan.Reject.class);
        assertThat(plan(withDefault, "other.test")).isInstanceOf(Plan.Missing.class);
        assertServesAnyHost(
                plan(withDefault, null),
                Objects.requireNonNull(managed.find(NAME)).certificate());

        managed.put(ADDRESS, () -> key);
        assertServesAnyHost(
                plan(withDefault, null),
                Objects.requireNonNull(managed.find(ADDRESS)).certificate());
    }

    @Test
    void theDefaultNameSelectsAmongFiles() throws Exception {
        ServerTls tls = tls(List.of(key("first.test"), key(NAME)));

        assertServesAnyHost(plan(tls, null), tls.file(0));
        assertServesAnyHost(plan(tls.withDefaultName(NAME), null), tls.file(1));
    }

    private static void assertServesAnyHost(Plan plan, ServerCertificate certificate) {
        Plan.Serve serve = assertInstanceOf(Plan.Serve.class, plan);
        assertThat(serve.certificate()).isSameAs(certificate);
        assertThat(serve.scope().includes("a.test".getBytes(US_ASCII), 0, 6)).isTrue();
    }

    private Plan plan(ServerTls tls, @Nullable String serverName) {
        return new HandshakePlanner(
                        tls,
                        tls::names,
                        _ -> new HostTls(/* hasIssuer= */ true, /* clientAuth= */ null),
                        managed,
                        /* tickets= */ null,
                        InetAddress.ofLiteral(ADDRESS))
                .plan(serverName, ClientHelloOffer.UNKNOWN);
    }

    private static ServerTls tls(List<CertifiedKey> files) throws Exception {
        return ServerTls.of(files, ServerTls.MinVersion.TLS_1_2, /* http2= */ true, /* before= */ null);
    }

    private static CertifiedKey key(String name) throws Exception {
        return CertificateIssuer.selfSigned(name, List.of(name), Instant.now(), Duration.ofDays(1));
    }
}
