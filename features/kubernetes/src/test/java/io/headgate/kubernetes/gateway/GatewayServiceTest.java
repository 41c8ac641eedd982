package io.headgate.kubernetes.gateway;

import static io.headgate.kubernetes.cluster.ResourceKind.CONFIG_MAP;
import static io.headgate.kubernetes.cluster.ResourceKind.ENDPOINT_SLICE;
import static io.headgate.kubernetes.cluster.ResourceKind.GATEWAY;
import static io.headgate.kubernetes.cluster.ResourceKind.SERVICE;
import static io.headgate.kubernetes.gateway.GatewayTestbed.json;
import static io.headgate.kubernetes.gateway.GatewayTestbed.manifest;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.yaml.IntRange;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.testing.Manifests;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.OwnedObject;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import tools.jackson.databind.JsonNode;

class GatewayServiceTest {
    private static final String HTTP = "listeners: [{ name: http, protocol: HTTP, port: 80 }]\n";
    private static final String PORTS = "headgate/headgate-gateway-ports";

    private static final ControllerSettings TWO_PORTS = new ControllerSettings(
            ControllerSettings.DEFAULT_CONTROLLER_NAME,
            "headgate",
            new ObjectKey("headgate", "edge"),
            /* publishedAddresses= */ List.of(),
            InetAddress.getLoopbackAddress(),
            /* trustedProxies= */ List.of(),
            /* proxyProtocol= */ false,
            /* allowsExternalNames= */ false,
            ControllerSettings.Ingresses.DEFAULT,
            new IntRange(8080, 8082), // the first is that of Ingresses
            "LoadBalancer");

    @AutoClose
    private final GatewayTestbed cluster = new GatewayTestbed(TWO_PORTS);

    private int podPort(String name) {
        return cluster.owned(SERVICE, "shop/headgate-" + name)
                .at("/spec/ports/0/targetPort")
                .asInt(0);
    }

    @Test
    void aListenerExistsOnlyOnceItsPortIsStored() {
        cluster.gateway("shop/web", HTTP);
        ClusterTranslation first = cluster.bed().translation();
        assertThat(first.listeners()).isEmpty();
        assertThat(first.owned()).extracting(OwnedObject::id).containsExactly(GatewayTestbed.id(CONFIG_MAP, PORTS));

        int podPort = cluster.translation().listeners().getFirst().bind().getPort();
        assertThat(podPort).isBetween(8081, 8082).isEqualTo(podPort("web"));
        assertThat(cluster.owned(CONFIG_MAP, PORTS).at("/data/gateway-ports").asString(""))
                .isEqualTo(podPort + " shop/web 80/TCP\n");

        cluster.delete(GATEWAY, "shop/web");
        assertThat(cluster.translation().owned()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theServiceLeadsToTheControllersReplicas() {
        cluster.apply(Manifests.configMap(PORTS, Map.of("gateway-ports", """
                8080 shop/web 80/TCP
                nonsense
                8081 shop/web 53/UDP
                8081 shop/web 80/TCP
                8082 shop/web 80/TCP
                """)));
        cluster.apply(manifest(SERVICE, "headgate/edge", "externalTrafficPolicy: Local"));
        cluster.apply("""
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: { namespace: headgate, name: edge-1, labels: { kubernetes.io/service-name: edge } }
                addressType: IPv4
                endpoints:
                  - { addresses: [10.0.0.2], conditions: { ready: false }, targetRef: { name: pod } }
                  - { addresses: [10.0.0.1], conditions: { ready: true }, nodeName: n1 }
                """);
        cluster.gateway("shop/web", """
                listeners: [{ name: http, protocol: HTTP, port: 80 }, { name: dns, protocol: UDP, port: 53 }]
                infrastructure:
                  labels: { team: shop, headgate.io/managed-by: me }
                  annotations: { example.com/internal: "true" }
                """);
        assertThat(cluster.owned(SERVICE, "shop/headgate-web")).isEqualTo(json("""
                {'apiVersion': 'v1', 'kind': 'Service',
                 'metadata': {'namespace': 'shop', 'name': 'headgate-web',
                   'labels': {'team': 'shop', 'headgate.io/managed-by': 'headgate',
                              'gateway.networking.k8s.io/gateway-name': 'web'},
                   'annotations': {'example.com/internal': 'true'},
                   'ownerReferences': [{'apiVersion': 'gateway.networking.k8s.io/v1', 'kind': 'Gateway',
                                        'name': 'web', 'uid': 'u-1', 'controller': true}]},
                 'spec': {'type': 'LoadBalancer', 'externalTrafficPolicy': 'Local', 'ports': [
                   {'name': 'udp-53', 'protocol': 'UDP', 'port': 53, 'targetPort': 8081},
                   {'name': 'tcp-80', 'protocol': 'TCP', 'port': 80, 'targetPort': 8082}]}}"""));
        JsonNode slice = cluster.owned(ENDPOINT_SLICE, "shop/headgate-web-ipv4");
        assertThat(slice.at("/metadata/labels")
                        .path("kubernetes.io/service-name")
                        .asString(""))
                .isEqualTo("headgate-web");
        assertThat(slice.path("ports")).isEqualTo(json("""
                [{'name': 'udp-53', 'protocol': 'UDP', 'port': 8081},
                 {'name': 'tcp-80', 'protocol': 'TCP', 'port': 8082}]"""));
        assertThat(slice.path("endpoints")).isEqualTo(json("""
                [{'addresses': ['10.0.0.1'], 'conditions': {'ready': true}, 'nodeName': 'n1'},
                 {'addresses': ['10.0.0.2'], 'conditions': {'ready': false}}]"""));

        cluster.delete(ENDPOINT_SLICE, "headgate/edge-1");
        assertThat(cluster.owned(ENDPOINT_SLICE, "shop/headgate-web-ipv4").isMissingNode())
                .isTrue();
    }

    @Test
    void aServiceOfSomeoneElseIsLeftAlone() {
        cluster.bed().service("shop/headgate-web", 80);
        cluster.gateway("shop/web", HTTP);
        assertThat(cluster.owned(SERVICE, "shop/headgate-web").isMissingNode()).isTrue();
        assertThat(cluster.gatewayCondition("shop/web", "Programmed")).isEqualTo("False/AddressNotAssigned");
        assertThat(cluster.translation().notices()).singleElement().asString().contains("Service shop/headgate-web");

        cluster.delete(SERVICE, "shop/headgate-web");
        assertThat(cluster.gatewayCondition("shop/web", "Programmed")).isEqualTo("True/Programmed");
    }

    @Test
    void aGatewayKeepsItsServiceThroughAMistakeAndAChangeOfItsPort() {
        cluster.gateway("shop/web", HTTP);
        int podPort = podPort("web");
        cluster.gateway("shop/web", HTTP + "addresses: [{ value: 192.0.2.9 }]");
        assertThat(cluster.translation().listeners()).isEmpty();
        assertThat(podPort("web")).isEqualTo(podPort);

        cluster.gateway("shop/web", "listeners: [{ name: http, protocol: HTTP, port: 81 }]");
        assertThat(cluster.bed().translation().owned())
                .extracting(OwnedObject::id)
                .contains(GatewayTestbed.id(SERVICE, "shop/headgate-web"));
        assertThat(podPort("web")).isNotIn(0, podPort);
    }

    @Test
    void aPortIsReusedOnlyAfterItsServiceIsGone() {
        cluster.gateway("shop/a", HTTP);
        cluster.gateway("shop/b", HTTP);
        cluster.gateway("shop/c", HTTP);
        assertThat(cluster.gatewayCondition("shop/c", "Programmed")).isEqualTo("False/NoResources");
        int freed = podPort("a");

        // A load balancer's finalizer delays the deletion of a Service.
        cluster.apply(manifest(
                SERVICE,
                "shop/lingering",
                "labels: { headgate.io/managed-by: headgate }",
                "ports: [{ port: 80, targetPort: " + freed + " }]"));
        cluster.delete(GATEWAY, "shop/a");
        assertThat(cluster.gatewayCondition("shop/c", "Programmed")).isEqualTo("False/NoResources");

        cluster.delete(SERVICE, "shop/lingering");
        assertThat(podPort("c")).isEqualTo(freed);
    }

    @Test
    void anUnreadableNamespaceKeepsItsPorts() {
        cluster.gateway("shop/web", HTTP);
        int podPort = podPort("web");

        cluster.bed().cluster().setUnreadable(Set.of("shop"));
        cluster.delete(GATEWAY, "shop/web");
        assertThat(cluster.translation().listeners()).isEmpty();
        assertThat(cluster.owned(CONFIG_MAP, PORTS).at("/data/gateway-ports").asString(""))
                .isEqualTo(podPort + " shop/web 80/TCP\n");

        cluster.bed().cluster().setUnreadable(Set.of());
        assertThat(cluster.translation().owned()).isEmpty();
    }

    @Test
    void aServiceWithMorePortsThanAnyGatewayReservesNone() {
        String ports = IntStream.range(8080, 8209)
                .mapToObj(port -> "{ targetPort: " + port + " }")
                .collect(Collectors.joining(", "));
        cluster.apply(manifest(
                SERVICE, "shop/copy", "labels: { headgate.io/managed-by: headgate }", "ports: [" + ports + "]"));
        cluster.gateway("shop/web", HTTP);
        assertThat(podPort("web")).isBetween(8081, 8082);
    }

    @Test
    void everyGatewayHasAValidServiceNameOfItsOwn() {
        String shortened = GatewayService.key(new ObjectKey("shop", "a.b")).name();
        List<String> names = Stream.of(
                        "a-b",
                        "a.b",
                        shortened.substring("headgate-".length()),
                        "1",
                        "x".repeat(49),
                        "x".repeat(50),
                        "x".repeat(253))
                .map(name -> GatewayService.key(new ObjectKey("shop", name)).name())
                .toList();
        assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[a-z][-a-z0-9]{0,56}[a-z0-9]"));
    }
}
