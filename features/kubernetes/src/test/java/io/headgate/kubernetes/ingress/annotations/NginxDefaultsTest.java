package io.headgate.kubernetes.ingress.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.buffer.BufferPolicy;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterState;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.Manifests;
import io.headgate.kubernetes.testing.TestbedRequest.Reply;
import io.headgate.proxy.message.ForwardingTrust;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

final class NginxDefaultsTest {
    private static final String SETTINGS = "headgate/nginx";
    private static final String HSTS = "strict-transport-security";

    @AutoClose
    private final AnnotationTestbed testbed = new AnnotationTestbed(Manifests.key(SETTINGS), new String[0]);

    private void configure(String... entries) {
        testbed.bed.apply(Manifests.configMap(
                SETTINGS,
                Stream.of(entries)
                        .map(entry -> entry.split("=", 2))
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]))));
    }

    @Test
    void hstsIsSentOnlyOverTlsAndOnlyWithTheOption() throws Exception {
        configure();
        testbed.annotatePath("/a", "from-to-www-redirect=true");
        assertThat(testbed.https("/a").send().header(HSTS)).isEqualTo("max-age=31536000; includeSubDomains");
        assertThat(testbed.https("/unmatched").send().header(HSTS)).isNotNull();
        assertThat(testbed.get("/a").header(HSTS)).isNull();
        assertThat(testbed.bed
                        .request("ingress-https", "www." + AnnotationTestbed.HOST, "/")
                        .send()
                        .header(HSTS))
                .isNull();

        configure("hsts-max-age=60", "hsts-include-subdomains=false", "hsts-preload=true", "hide-headers=" + HSTS);
        assertThat(testbed.https("/a").send().header(HSTS)).isEqualTo("max-age=60; preload");
        testbed.annotate("configuration-snippet=more_set_headers 'Strict-Transport-Security: max-age=0';");
        assertThat(testbed.https("/").send().header(HSTS)).isEqualTo("max-age=0");
        configure("hsts=false");
        testbed.annotate();
        assertThat(testbed.https("/").send().header(HSTS)).isNull();

        try (var plain = new AnnotationTestbed()) {
            plain.annotate();
            assertThat(plain.https("/").send().header(HSTS)).isNull();
        }
    }

    @Test
    void theReadTimeoutLimitsPausesOnlyWithTheOption() throws Exception {
        configure();
        testbed.annotate("proxy-read-timeout=7");
        assertThat(testbed.bed.translation().pools())
                .isNotEmpty()
                .allMatch(pool -> pool.config().timeouts().readsPerTry());

        try (var plain = new AnnotationTestbed()) {
            plain.annotate("proxy-read-timeout=7");
            assertThat(plain.bed.translation().pools())
                    .isNotEmpty()
                    .noneMatch(pool -> pool.config().timeouts().readsPerTry());
        }
    }

    @Test
    void aSiblingGetsTheClientsAuthorizationButNoIdentityHeader() throws Exception {
        configure();
        testbed.annotate("auth-url=http://login.example.com/", "auth-response-headers=Authorization,X-User");
        testbed.bed.apply(AnnotationTestbed.manifest("api", "/api", "web"));

        Reply sibling = testbed.http("/api")
                .header("authorization", "Bearer a")
                .header("x-user", "root")
                .send();
        assertThat(Stream.of("authorization", "x-user").map(sibling::saw)).containsExactly("Bearer a", null);
        Reply own = testbed.http("/").header("authorization", "Bearer a").send();
        assertThat(Stream.of("echo-backend", "saw-authorization").map(own::header))
                .containsExactly("web", null);
    }

    @Test
    void anAnnotationReplacesTheDefaultOfTheConfigMap() throws Exception {
        configure("whitelist-source-range=192.0.2.0/24", "proxy-body-size=1");
        testbed.annotate();
        assertThat(testbed.get("/").status()).isEqualTo(403);

        testbed.annotate("allowlist-source-range=127.0.0.0/8", "proxy-body-size=large");
        assertThat(testbed.get("/").status()).isEqualTo(200);
        assertThat(testbed.http("/").method("POST").body("12").send().status()).isEqualTo(413);

        configure("block-cidrs=127.0.0.0/8");
        assertThat(testbed.get("/").status()).isEqualTo(403);
    }

    @Test
    void requestsAreBufferedByDefaultAndResponsesOnRequest() throws Exception {
        configure();
        testbed.annotate();
        assertThat(buffering(testbed)).contains(new BufferPolicy(/* request= */ true, /* response= */ null));
        assertThat(testbed.http("/").method("POST").body("12").send().status()).isEqualTo(200);

        configure("proxy-request-buffering=off");
        assertThat(buffering(testbed)).contains(new BufferPolicy(/* request= */ false, /* response= */ null));
        configure("proxy-request-buffering=off", "proxy-buffering=on");
        assertThat(buffering(testbed)).contains(new BufferPolicy(/* request= */ false, /* response= */ true));

        try (var plain = new AnnotationTestbed()) {
            plain.annotate();
            assertThat(buffering(plain)).isEmpty();
            plain.annotate("proxy-request-buffering=on", "proxy-buffering=on");
            assertThat(buffering(plain)).contains(new BufferPolicy(/* request= */ true, /* response= */ true));
        }
    }

    private static Optional<BufferPolicy> buffering(AnnotationTestbed of) {
        return of.bed.translation().hosts().stream()
                .flatMap(host -> host.routes().stream())
                .flatMap(route -> route.filter(BufferPolicy.class).stream())
                .findFirst();
    }

    @Test
    void globalAuthenticationAppliesUnlessTheIngressHasItsOwnOrOptsOut() throws Exception {
        configure("global-auth-url=http://login.example.com/global", "no-auth-locations=/open");
        testbed.annotate("auth-method=POST");
        testbed.bed.apply(AnnotationTestbed.manifest("own", "/own", "web", "auth-url=http://login.example.com/own"));
        testbed.bed.apply(AnnotationTestbed.manifest("out", "/out", "web", "enable-global-auth=false"));
        testbed.bed.apply(AnnotationTestbed.manifest("open", "/open", "web"));

        for (String path : List.of("/", "/own", "/out", "/open")) {
            assertThat(testbed.get(path).status()).isEqualTo(200);
        }
        assertThat(testbed.login.received()).containsExactly("GET /global", "GET /own");
    }

    @Test
    void globalHeadersApply() throws Exception {
        testbed.bed.apply(Manifests.configMap("headgate/out", Map.of("X-Frame-Options", "DENY")));
        testbed.bed.apply(Manifests.configMap("headgate/in", Map.of("X-Service", "$service_name")));
        configure("add-headers=headgate/out", "proxy-set-headers=headgate/in", "hide-headers=X-Powered-By");
        testbed.annotate();

        Reply reply = testbed.http("/")
                .header("echo-header", "server: pod")
                .header("echo-header", "x-powered-by: PHP")
                .header("x-forwarded-for", "192.0.2.1")
                .send();
        assertThat(Stream.of(
                                "x-frame-options",
                                "saw-x-service",
                                "saw-x-original-forwarded-for",
                                "server",
                                "x-powered-by")
                        .map(reply::header))
                .containsExactly("DENY", "web", "192.0.2.1", null, null);
        assertThat(testbed.notices()).isEmpty();
    }

    @Test
    void aRestrictionOfTheConfigMapThatCannotBeEnforcedBlocksIngresses() throws Exception {
        testbed.annotate();
        assertThat(testbed.get("/").status()).as("no ConfigMap").isEqualTo(503);
        for (String entries : List.of(
                "enable-modsecurity=true",
                "block-user-agents=curl",
                "block-cidrs=office",
                "allowlist-source-range=127.0.0.0/8",
                "global-auth-ulr=http://login.example.com",
                "allow-snippet-annotations=never",
                "whitelist-source-range=office",
                "global-auth-url=login",
                "global-auth-url=https://ada:hunter2@login.example.com",
                "server-snippet=deny all;",
                "location-snippet=deny all;",
                "http-snippet=deny all;",
                "add-headers=headgate/gone",
                "use-forwarded-headers=true&whitelist-source-range=127.0.0.0/8",
                "use-proxy-protocol=true&block-cidrs=192.0.2.1")) {
            configure(entries.split("&", -1));

            assertThat(testbed.get("/").status()).as(entries).isEqualTo(503);
            assertThat(testbed.notices())
                    .anyMatch(notice -> notice.contains(entries.split("=", 2)[0]))
                    .noneMatch(notice -> notice.contains("hunter2"));
        }

        configure("enable-modsecurity=false", "use-gzip=true", "wokrer-processes=2", "use-http2=true");
        assertThat(testbed.get("/").status()).isEqualTo(200);
        assertThat(testbed.notices()).hasSize(2).allMatch(notice -> notice.startsWith("IGNORED"));
    }

    @Test
    void clientAddressesAreUnknownIfTheLoadBalancerSendsThemInAnotherHeader() {
        assertThat(behindProxy("X-Real-IP").clientAddressProblem()).hasMessageContaining("forwarded-for-header");
        assertThat(behindProxy("X-Forwarded-For").clientAddressProblem()).isNull();
    }

    @Test
    void anExemptionFromLimitsNeedsTheAddressesOfClients() throws Exception {
        configure("use-forwarded-headers=true");
        testbed.annotate("limit-rps=5");
        assertThat(testbed.get("/").status()).isEqualTo(200);

        testbed.annotate("limit-rps=5", "limit-allowlist=10.0.0.0/8");
        assertThat(testbed.get("/").status()).isEqualTo(503);
    }

    @Test
    void useForwardedHeadersSelectsTheHeadersThatIngressNginxUses() {
        configure("use-forwarded-headers=true");

        assertThat(testbed.bed.translation().listeners())
                .hasSize(2)
                .allSatisfy(listener -> assertThat(
                                ((ListenerConfig.Http) listener).forwarding().headers())
                        .containsExactlyInAnyOrder(
                                ForwardingTrust.Header.X_FORWARDED_FOR,
                                ForwardingTrust.Header.X_FORWARDED_HOST,
                                ForwardingTrust.Header.X_FORWARDED_PROTO));
    }

    private static NginxDefaults behindProxy(String header) {
        var ingresses = new ControllerSettings.Ingresses(
                8080,
                8443,
                Set.of(),
                /* servesWithoutClass= */ false,
                /* defaultCertificate= */ null,
                /* reservesHosts= */ false,
                Set.of(),
                /* isNginxCompatible= */ true,
                Manifests.key(SETTINGS),
                /* http3= */ false);
        ControllerSettings base = ControllerSettings.defaults("headgate", ingresses);
        var settings = new ControllerSettings(
                base.controllerName(),
                base.namespace(),
                base.service(),
                base.publishedAddresses(),
                base.bindAddress(),
                new AnnotationValue("trusted", "192.0.2.0/24").networks(),
                base.proxyProtocol(),
                base.allowsExternalNames(),
                ingresses,
                base.gatewayPorts(),
                base.gatewayServiceType());
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.putObject("metadata").put("namespace", "headgate").put("name", "nginx");
        json.putObject("data").put("enable-real-ip", "true").put("forwarded-for-header", header);
        var cluster = new ClusterState();
        cluster.put(ClusterObject.of(ResourceKind.CONFIG_MAP, json, /* keepsSettings= */ true));
        return new NginxDefaults(cluster, settings);
    }

    @Test
    void aSecretOfAnotherNamespaceNeedsAGrantOrTheConfigMapsConsent() throws Exception {
        configure();
        testbed.bed.apply(Manifests.secret(
                "pki/ca", Map.of("ca.crt", Manifests.certificate("ca").certificatesPem())));
        testbed.annotate("auth-tls-secret=pki/ca", "auth-tls-verify-client=optional");
        assertThat(testbed.get("/").status()).isEqualTo(503);

        configure("allow-cross-namespace-resources=true");
        assertThat(testbed.get("/").status()).isEqualTo(200);

        configure();
        assertThat(testbed.get("/").status()).isEqualTo(503);
        testbed.bed.apply("""
                apiVersion: gateway.networking.k8s.io/v1beta1
                kind: ReferenceGrant
                metadata: {namespace: pki, name: ca}
                spec:
                  from: [{group: networking.k8s.io, kind: Ingress, namespace: default}]
                  to: [{group: "", kind: Secret, name: ca}]
                """);
        assertThat(testbed.get("/").status()).isEqualTo(200);
    }

    @Test
    void anUnknownAnnotationBlocksOnlyIfItResemblesARestriction() throws Exception {
        configure();
        testbed.annotate("colour=blue", "enable-cors=true", "cors-allow-methods=GET POST");
        assertThat(testbed.get("/").status()).isEqualTo(200);
        testbed.annotate("whitelist-source-rnage=192.0.2.0/24");
        assertThat(testbed.get("/").status()).isEqualTo(503);

        try (var plain = new AnnotationTestbed()) {
            plain.annotate("set-real-ip-from=10.0.0.0/8");
            assertThat(plain.get("/").status()).isEqualTo(200);
            plain.annotate("auht-url=http://login.example.com");
            assertThat(plain.get("/").status()).isEqualTo(503);
            plain.annotate("enable-global-auth=true");
            assertThat(plain.get("/").status()).isEqualTo(503);
        }
    }

    @Test
    void theConfigMapDecidesAboutRedirectsSnippetsRetriesAndTlsVersions() throws Exception {
        configure(
                "force-ssl-redirect=true",
                "no-tls-redirect-locations=/plain",
                "ssl-protocols=TLSv1.3",
                "retry-non-idempotent=true",
                "server-snippet=add_header X-A 1;",
                "location-snippet=proxy_set_header X-B 1;");
        testbed.annotate("configuration-snippet=more_clear_headers X-C;");
        testbed.bed.apply(AnnotationTestbed.manifest("plain", "/plain", "web"));

        assertThat(testbed.get("/").status()).isEqualTo(308);
        assertThat(Stream.of("x-a", "saw-x-b").map(testbed.get("/plain")::header))
                .containsExactly("1", "1");
        assertThat(testbed.bed.translation().listeners().getLast().toString()).contains("TLS_1_3");
        assertThat(testbed.bed
                        .translation()
                        .hosts()
                        .getFirst()
                        .routes()
                        .getFirst()
                        .action()
                        .toString())
                .contains("POST");

        configure("allow-snippet-annotations=false");
        assertThat(testbed.get("/").status()).isEqualTo(503);
    }
}
