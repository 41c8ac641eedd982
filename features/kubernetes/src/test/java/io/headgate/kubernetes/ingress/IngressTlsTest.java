package io.headgate.kubernetes.ingress;

import static io.headgate.kubernetes.ingress.IngressManifest.ingress;
import static io.headgate.kubernetes.ingress.IngressTestbed.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.kubernetes.backend.TlsSecrets;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.Manifests;
import io.headgate.kubernetes.testing.TestbedRequest.Reply;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.kubernetes.values.ObjectValues;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class IngressTlsTest {
    private static final String SHOP = "shop.test";
    private static final String CHALLENGE = "/.well-known/acme-challenge/tok_en-1";

    @AutoClose
    private final IngressTestbed cluster = new IngressTestbed();

    private X509Certificate secret(String key, String... hosts) throws GeneralSecurityException {
        return cluster.bed().tlsSecret(key, hosts).leaf();
    }

    private @Nullable X509Certificate certificateOf(String host) throws Exception {
        return cluster.https(host, "/").send().certificate();
    }

    private static X509Certificate selfSigned() {
        return TlsSecrets.selfSigned().served().leaf();
    }

    @Test
    void aCertificateIsServedOnlyForTheHostsOfItsOwnIngress() throws Exception {
        cluster.services("a/web", "b/web");
        X509Certificate greedy =
                secret("b/tls", "b.test", SHOP, "plain.apps.test", "*.apps.test", "free.test", "alias.test");
        X509Certificate shop = secret("a/tls", SHOP);
        cluster.apply(
                ingress("b/web")
                        .nginx("server-alias", "alias.test")
                        .prefix("b.test", "/", "web")
                        .prefix("*.apps.test", "/", "web")
                        .tls("tls", "b.test", SHOP, "plain.apps.test"),
                ingress("a/web").prefix(SHOP, "/", "web").tls("tls", SHOP),
                ingress("a/plain").prefix("plain.apps.test", "/", "web"),
                ingress("b/late").prefix(SHOP, "/late", "web").tls("tls", SHOP));

        assertThat(certificateOf("b.test")).isEqualTo(greedy);
        assertThat(certificateOf("alias.test")).isEqualTo(greedy);
        assertThat(certificateOf("x.apps.test")).isEqualTo(greedy);
        assertThat(certificateOf(SHOP)).isEqualTo(shop);
        assertThat(certificateOf("plain.apps.test")).isEqualTo(selfSigned());
        assertThat(certificateOf("free.test")).isEqualTo(selfSigned());
        assertThat(outcome(cluster.https(SHOP, "/"))).isEqualTo("a/web");
        assertThat(outcome(cluster.https(SHOP, "/").http2())).isEqualTo("a/web");
        assertThat(cluster.https(SHOP, "/").send().saw("host")).isEqualTo(SHOP);
        assertThat(outcome(cluster.https("free.test", "/"))).isEqualTo("404");

        cluster.bed().delete(ResourceKind.SECRET, "a/tls");
        assertThat(certificateOf(SHOP)).as("not the younger Ingress's").isEqualTo(selfSigned());
    }

    @Test
    void theDefaultCertificateIsServedUntilTheSecretIsUsable() throws Exception {
        ControllerSettings settings = IngressTestbed.settings(
                Set.of(),
                /* servesWithoutClass= */ false,
                new ObjectKey("headgate", "default"),
                /* reservesHosts= */ false);
        try (var own = new IngressTestbed(settings)) {
            own.services("a/web");
            own.apply(ingress("a/web").prefix(SHOP, "/", "web").tls("tls", SHOP));
            assertThat(own.notices())
                    .containsExactly("a/web CertificateUnavailable", "headgate/default CertificateUnavailable");

            X509Certificate fallback =
                    own.bed().tlsSecret("headgate/default", "default.test").leaf();
            Reply reply = own.https(SHOP, "/").send();
            assertThat(reply.certificate()).isEqualTo(fallback);
            assertThat(reply.backend()).isEqualTo("a/web");
            assertThat(own.get(SHOP, "/")).isEqualTo("308 https://shop.test/");

            own.bed().tlsSecret("a/tls", "other.test");
            assertThat(own.https(SHOP, "/").send().certificate()).isEqualTo(fallback);
            assertThat(own.notices()).containsExactly("a/web CertificateUnavailable");

            X509Certificate issued = own.bed().tlsSecret("a/tls", SHOP).leaf();
            assertThat(own.https(SHOP, "/").send().certificate()).isEqualTo(issued);
            assertThat(own.notices()).isEmpty();
        }
    }

    @Test
    void eachIngressOfAHostWithTlsDecidesOnTheRedirectOfItsPaths() throws Exception {
        cluster.services("a/web");
        secret("a/tls", SHOP);
        cluster.apply(
                ingress("a/web").prefix(SHOP, "/app", "web").tls("tls", SHOP),
                ingress("a/feed").nginx("ssl-redirect", "false").prefix(SHOP, "/app/feed", "web"),
                ingress("a/private").prefix(SHOP, "/app/feed/private", "web"),
                ingress("a/blocked").blocked().prefix(SHOP, "/app/admin", "web"),
                ingress("a/plain").prefix("plain.test", "/", "web"),
                ingress("a/forced").nginx("force-ssl-redirect", "true").prefix("plain.test", "/login", "web"));

        assertThat(cluster.get("shop.test:8080", "/app/?q=1")).isEqualTo("308 https://shop.test/app/?q=1");
        assertThat(cluster.get(SHOP, "/unknown")).isEqualTo("308 https://shop.test/unknown");
        assertThat(cluster.get(SHOP, "/app/feed")).isEqualTo("a/web");
        assertThat(cluster.get(SHOP, "/app/feed/private")).isEqualTo("308 https://shop.test/app/feed/private");
        assertThat(cluster.get(SHOP, "/app/admin")).isEqualTo("503");
        assertThat(outcome(cluster.https(SHOP, "/app/feed/private"))).isEqualTo("a/web");
        assertThat(cluster.get("plain.test", "/")).isEqualTo("a/web");
        assertThat(outcome(cluster.http("plain.test", "/login").header("x-forwarded-proto", "https")))
                .isEqualTo("308 https://plain.test/login");
    }

    @Test
    void aHostThatItsIngressDoesNotListForTlsIsRedirectedToTheDefaultCertificate() throws Exception {
        cluster.services("a/web");
        secret("a/tls", SHOP);
        cluster.apply(ingress("a/web")
                .prefix(SHOP, "/", "web")
                .prefix("*.apps.test", "/", "web")
                .tls("tls", SHOP));

        assertThat(cluster.get("x.apps.test", "/")).isEqualTo("308 https://x.apps.test/");
        Reply reply = cluster.https("x.apps.test", "/").send();
        assertThat(reply.backend()).isEqualTo("a/web");
        assertThat(reply.saw("host")).isEqualTo("x.apps.test");
        assertThat(reply.certificate()).isEqualTo(selfSigned());
        assertThat(cluster.get("y.x.apps.test", "/")).isEqualTo("404");
    }

    @Test
    void aTrustedProxyThatHasTerminatedTlsIsNotRedirected() throws Exception {
        try (var own = new IngressTestbed(
                IngressTestbed.behindLoadBalancer(List.of(ObjectValues.network("test", "127.0.0.0/8"))))) {
            own.services("a/web");
            own.apply(ingress("a/web").nginx("force-ssl-redirect", "true").prefix(SHOP, "/", "web"));

            assertThat(outcome(own.http(SHOP, "/")
                            .header("x-forwarded-for", "192.0.2.1")
                            .header("x-forwarded-proto", "https")))
                    .isEqualTo("a/web");
            assertThat(own.get(SHOP, "/")).isEqualTo("308 https://shop.test/");
        }
    }

    @Test
    void solversAreServedOverHttpWithoutTheRestrictionsOfTheirHost() throws Exception {
        cluster.services("a/web", "a/solver");
        cluster.apply(
                ingress("a/web")
                        .nginx("whitelist-source-range", "192.0.2.0/24")
                        .nginx("rewrite-target", "/$1")
                        .prefix(SHOP, "/(.*)", "web")
                        .path(SHOP, "ImplementationSpecific", CHALLENGE + "-in-place", "solver")
                        .tls("pending", SHOP),
                ingress("a/cm-acme-http-solver-x")
                        .nginx("whitelist-source-range", "0.0.0.0/0,::/0")
                        .path(SHOP, "Exact", CHALLENGE, "solver"));

        assertThat(cluster.get(SHOP, CHALLENGE)).isEqualTo("a/solver");
        assertThat(cluster.http(SHOP, CHALLENGE + "-in-place").send().sawTarget())
                .isEqualTo(CHALLENGE + "-in-place");
        assertThat(cluster.get(SHOP, CHALLENGE + "/x")).startsWith("308 ");
        assertThat(outcome(cluster.https(SHOP, "/"))).isEqualTo("403");
    }

    @Test
    void clientCertificatesProtectAllPathsOfTheHostAlsoWithoutTheirCa() throws Exception {
        cluster.services("a/web", "a/solver");
        secret("a/tls", SHOP);
        var ca = CertificateIssuer.create("clients", Instant.now().minusSeconds(60), Duration.ofDays(1));
        cluster.bed().apply(Manifests.secret("a/ca", Map.of("ca.crt", ca.own().certificatesPem())));
        cluster.apply(
                ingress("a/web")
                        .nginx("auth-tls-secret", "a/ca")
                        .prefix(SHOP, "/", "web")
                        .tls("tls", SHOP),
                ingress("a/api").prefix(SHOP, "/api", "web"),
                ingress("a/plain").nginx("ssl-redirect", "false").prefix(SHOP, "/plain", "web"),
                ingress("a/lax")
                        .nginx("auth-tls-secret", "a/ca")
                        .nginx("auth-tls-verify-client", "optional")
                        .prefix(SHOP, "/lax", "web"),
                ingress("a/solver").path(SHOP, "Exact", CHALLENGE, "solver"));

        assertThat(cluster.get(SHOP, CHALLENGE)).isEqualTo("a/solver");
        assertThat(cluster.get(SHOP, "/api")).isEqualTo("308 https://shop.test/api");
        assertThat(cluster.get(SHOP, "/plain")).isEqualTo("403");
        assertThat(cluster.get(SHOP, "/lax")).isEqualTo("503");
        CertifiedKey client =
                ca.issue("client", List.of("client.test"), Instant.now().minusSeconds(60), Duration.ofDays(1));
        assertThat(outcome(cluster.https(SHOP, "/api").clientCertificate(client)))
                .isEqualTo("a/web");
        assertThat(outcome(cluster.https(SHOP, "/api").serverName(null))).isIn("403", "421");

        cluster.bed().delete(ResourceKind.SECRET, "a/ca");
        assertThat(outcome(cluster.https(SHOP, "/api"))).isEqualTo("503");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyTheOldestIngressOfAHostPassesTlsThrough() throws Exception {
        CertifiedKey ofPod = Manifests.certificate(SHOP);
        cluster.bed().tlsService("a/vault", 80, ofPod);
        cluster.services("a/web");
        IngressManifest vault =
                ingress("a/vault").nginx("ssl-passthrough", "true").prefix(SHOP, "/", "vault");
        cluster.apply(
                vault,
                ingress("a/web").prefix("web.test", "/app", "web"),
                ingress("a/late").nginx("ssl-passthrough", "true").prefix("web.test", "/", "vault"));

        Reply reply = cluster.https(SHOP, "/").send();
        assertThat(reply.certificate()).isEqualTo(ofPod.leaf());
        assertThat(reply.backend()).isEqualTo("a/vault");
        assertThat(outcome(cluster.https("web.test", "/app"))).isEqualTo("a/web");
        assertThat(cluster.notices()).containsExactly("a/late HostConflict");

        cluster.apply(vault.blocked());
        assertThat(outcome(cluster.https(SHOP, "/"))).isEqualTo("503");
    }

    @Test
    void anIssuerReplacesTheSecret() throws Exception {
        cluster.services("a/web");
        cluster.apply(ingress("a/web").annotation("headgate.io/issuer", "local").prefix(SHOP, "/", "web"));
        assertThat(cluster.get(SHOP, "/")).as("with an unknown issuer").doesNotStartWith("308");

        cluster.bed().declare(new ClusterTranslator.Declared(Set.of(), Set.of("local"), /* tracing= */ null));
        assertThat(cluster.bed().translation().hosts().getFirst().issuer()).isEqualTo("local");
        assertThat(cluster.get(SHOP, "/")).isEqualTo("308 https://shop.test/");
    }
}
