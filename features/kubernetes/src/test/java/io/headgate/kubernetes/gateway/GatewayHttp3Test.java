package io.headgate.kubernetes.gateway;

import static io.headgate.kubernetes.cluster.ResourceKind.SERVICE;
import static io.headgate.kubernetes.gateway.GatewayTestbed.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.TranslationTestbed;
import java.security.GeneralSecurityException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;

@EnabledOnOs(OS.LINUX)
class GatewayHttp3Test {
    private static final String HTTPS = """
            listeners:
              - { name: https, protocol: HTTPS, port: 444,
                  tls: { certificateRefs: [{ name: tls }], options: { headgate.io/http3: "%s" } } }
            """;

    private static GatewayTestbed cluster(ControllerSettings settings) throws GeneralSecurityException {
        var cluster = new GatewayTestbed(settings);
        cluster.bed().tlsSecret("shop/tls", "a.test");
        return cluster;
    }

    private static JsonNode ports(GatewayTestbed cluster) {
        return cluster.owned(SERVICE, "shop/headgate-web").at("/spec/ports");
    }

    private static @Nullable String altSvc(GatewayTestbed cluster) throws Exception {
        return cluster.request("shop/web", 444, "a.test", "/").send().header("alt-svc");
    }

    @Test
    void theOptionAddsTheUdpPortToTheServiceAndAnnouncesTheGatewaysPort() throws Exception {
        try (GatewayTestbed cluster = cluster(TranslationTestbed.SETTINGS)) {
            cluster.gateway("shop/web", HTTPS.formatted(false));
            assertThat(ports(cluster)).hasSize(1);
            assertThat(altSvc(cluster)).isNull();
            int podPort = ports(cluster).at("/0/targetPort").asInt(0);

            cluster.gateway("shop/web", HTTPS.formatted(true));
            assertThat(ports(cluster)).isEqualTo(json("""
                    [{'name': 'tcp-444', 'protocol': 'TCP', 'port': 444, 'targetPort': %1$d},
                     {'name': 'udp-444', 'protocol': 'UDP', 'port': 444, 'targetPort': %1$d}]""".formatted(podPort)));
            assertThat(altSvc(cluster)).isEqualTo("h3=\":444\"; ma=86400");

            cluster.gateway("shop/web", HTTPS.formatted("yes"));
            assertThat(cluster.listenerCondition("shop/web", "https", "Accepted"))
                    .isEqualTo("False/UnsupportedValue");
        }
    }

    @Test
    void aUdpListenerKeepsItsPort() throws Exception {
        try (GatewayTestbed cluster = cluster(TranslationTestbed.SETTINGS)) {
            cluster.gateway("shop/web", HTTPS.formatted(true) + "  - { name: own, protocol: UDP, port: 444 }");

            assertThat(cluster.translation().listeners()).hasSize(2).noneMatch(ListenerConfig::http3);
            assertThat(ports(cluster).findValues("targetPort")).hasSize(2).doesNotHaveDuplicates();
            assertThat(cluster.translation().notices())
                    .singleElement()
                    .asString()
                    .contains("own has UDP port 444");
        }
    }

    @Test
    void behindTheProxyProtocolTheListenerServesOnlyTcp() throws Exception {
        ControllerSettings defaults = TranslationTestbed.SETTINGS;
        var settings = new ControllerSettings(
                defaults.controllerName(),
                defaults.namespace(),
                defaults.service(),
                /* publishedAddresses= */ List.of(),
                defaults.bindAddress(),
                /* trustedProxies= */ List.of(),
                /* proxyProtocol= */ true,
                /* allowsExternalNames= */ false,
                defaults.ingresses(),
                defaults.gatewayPorts(),
                defaults.gatewayServiceType());
        try (GatewayTestbed cluster = cluster(settings)) {
            cluster.gateway("shop/web", HTTPS.formatted(true));

            assertThat(cluster.translation().listeners()).hasSize(1).noneMatch(ListenerConfig::http3);
            assertThat(ports(cluster)).hasSize(1);
            assertThat(cluster.translation().notices())
                    .singleElement()
                    .asString()
                    .contains("--proxy-protocol");
        }
    }
}
