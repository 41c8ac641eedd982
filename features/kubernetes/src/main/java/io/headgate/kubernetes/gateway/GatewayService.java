package io.headgate.kubernetes.gateway;

import io.headgate.base.Sha256;
import io.headgate.kubernetes.backend.PublishedAddresses;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.OwnedObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Service that gives a Gateway its address. A Service cannot select pods of another namespace, so it has no
 * selector, and its EndpointSlices mirror those of the controller's own Service.
 *
 * @param objects the Service and its EndpointSlices
 * @param conflict an object that has one of their names and is not this controller's; there are then no objects
 */
record GatewayService(
        List<OwnedObject> objects,
        List<PublishedAddresses.Address> addresses,
        @Nullable ObjectId conflict) {

    private static final String PREFIX = "headgate-";

    /** Separates a shortened name from its hash. A name that is used unchanged never contains it. */
    private static final String BEFORE_HASH = "--";

    private static final int HASH_CHARACTERS = 10;
    private static final int MAX_LABEL_CHARACTERS = 63;

    /** Leaves room for the suffix of an EndpointSlice. */
    private static final int MAX_NAME_CHARACTERS = MAX_LABEL_CHARACTERS - "-ipv4".length();

    /** The most that the API server accepts in one EndpointSlice. */
    private static final int MAX_ENDPOINTS = 1_000;

    /**
     * Two for each of a Gateway's 64 listeners, with HTTP/3. A Service with more ports has only copied the label, and
     * reserves none.
     */
    private static final int MAX_PORTS = 128;

    private static final List<String> ADDRESS_TYPES = List.of("IPv4", "IPv6");

    /** Returns the name of a Gateway's Service, which differs from that of every other Gateway. */
    static ObjectKey key(ObjectKey gateway) {
        String name = PREFIX + gateway.name();
        if (name.length() > MAX_NAME_CHARACTERS || name.contains(".") || name.contains(BEFORE_HASH)) {
            int kept = Math.min(name.length(), MAX_NAME_CHARACTERS - BEFORE_HASH.length() - HASH_CHARACTERS);
            name = name.substring(0, kept).replace('.', '-') + BEFORE_HASH + hash(gateway.name());
        }
        return new ObjectKey(gateway.namespace(), name);
    }

    private static String hash(String name) {
        byte[] digest = Sha256.of(name.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest).substring(0, HASH_CHARACTERS);
    }

    /** Returns the Service for a Gateway with these ports in the pods. Without ports it has no objects. */
    static GatewayService of(
            ClusterView view, ControllerSettings settings, ClusterObject gateway, Map<GatewayPort, Integer> ports) {
        if (ports.isEmpty()) {
            return new GatewayService(List.of(), List.of(), /* conflict= */ null);
        }
        ObjectKey key = key(gateway.key());
        List<OwnedObject> objects = new ArrayList<>(List.of(service(view, settings, gateway, ports)));
        for (String addressType : ADDRESS_TYPES) {
            ArrayNode replicas = replicas(view, settings, addressType);
            if (!replicas.isEmpty()) {
                objects.add(slice(settings, gateway, ports, addressType, replicas));
            }
        }
        for (OwnedObject object : objects) {
            ClusterObject existing = view.find(object.id().kind(), object.id().key());
            if (existing != null && !isOurs(existing, settings)) {
                return new GatewayService(List.of(), List.of(), object.id());
            }
        }
        return new GatewayService(
                List.copyOf(objects), PublishedAddresses.of(view, settings, key), /* conflict= */ null);
    }

    /** Returns the Services of Gateways, including deleted ones, by the ports in the pods that they lead to. */
    static Map<Integer, Set<ObjectKey>> targetPorts(ClusterView view, ControllerSettings settings) {
        Map<Integer, Set<ObjectKey>> services = new HashMap<>();
        for (ClusterObject service : view.all(ResourceKind.SERVICE)) {
            JsonNode ports = service.spec().path("ports");
            if (isOurs(service, settings) && ports.size() <= MAX_PORTS) {
                for (JsonNode port : ports) {
                    services.computeIfAbsent(port.path("targetPort").asInt(0), _ -> new HashSet<>())
                            .add(service.key());
                }
            }
        }
        return services;
    }

    private static boolean isOurs(ClusterObject object, ControllerSettings settings) {
        return settings.namespace().equals(object.labels().get(OwnedObject.LABEL));
    }

    private static OwnedObject service(
            ClusterView view, ControllerSettings settings, ClusterObject gateway, Map<GatewayPort, Integer> ports) {
        var id = new ObjectId(ResourceKind.SERVICE, key(gateway.key()));
        ObjectNode manifest = ownedBy(gateway, id, Map.of(OwnedObject.LABEL, settings.namespace()));
        ObjectNode spec = manifest.putObject("spec").put("type", settings.gatewayServiceType());
        ClusterObject own = settings.service() == null ? null : view.find(ResourceKind.SERVICE, settings.service());
        if (own != null) {
            List<String> inherited = settings.gatewayServiceType().equals("ClusterIP")
                    ? List.of("ipFamilyPolicy", "ipFamilies")
                    : List.of("ipFamilyPolicy", "ipFamilies", "externalTrafficPolicy");
            copy(own.spec(), inherited, spec);
        }
        ArrayNode list = spec.putArray("ports");
        ports.forEach((port, podPort) -> list.add(port(port, port.number()).put("targetPort", podPort.intValue())));
        return new OwnedObject(id, manifest);
    }

    private static OwnedObject slice(
            ControllerSettings settings,
            ClusterObject gateway,
            Map<GatewayPort, Integer> ports,
            String addressType,
            ArrayNode replicas) {
        String service = key(gateway.key()).name();
        var key = new ObjectKey(gateway.namespace(), service + "-" + addressType.toLowerCase(Locale.ROOT));
        var id = new ObjectId(ResourceKind.ENDPOINT_SLICE, key);
        Map<String, String> labels = Map.ofEntries(
                Map.entry(OwnedObject.LABEL, settings.namespace()),
                Map.entry("kubernetes.io/service-name", service),
                Map.entry("endpointslice.kubernetes.io/managed-by", "headgate.io"));
        ObjectNode manifest = ownedBy(gateway, id, labels).put("addressType", addressType);
        manifest.set("endpoints", replicas);
        ArrayNode list = manifest.putArray("ports");
        ports.forEach((port, podPort) -> list.add(port(port, podPort)));
        return new OwnedObject(id, manifest);
    }

    private static ObjectNode port(GatewayPort port, int number) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", port.transport().toLowerCase(Locale.ROOT) + "-" + port.number())
                .put("protocol", port.transport())
                .put("port", number);
    }

    /** Returns the controller's endpoints, each once and sorted, with their readiness and their place. */
    private static ArrayNode replicas(ClusterView view, ControllerSettings settings, String addressType) {
        List<ClusterObject> slices = settings.service() == null ? List.of() : view.endpointSlices(settings.service());
        SortedMap<String, JsonNode> byAddress = new TreeMap<>();
        for (ClusterObject slice : slices) {
            if (slice.content().path("addressType").asString("").equals(addressType)) {
                for (JsonNode endpoint : slice.content().path("endpoints")) {
                    byAddress.put(endpoint.at("/addresses/0").asString(""), endpoint);
                }
            }
        }
        ArrayNode replicas = JsonNodeFactory.instance.arrayNode();
        List<String> fields = List.of("addresses", "conditions", "nodeName", "zone");
        byAddress.values().stream().limit(MAX_ENDPOINTS).forEach(each -> copy(each, fields, replicas.addObject()));
        return replicas;
    }

    private static void copy(JsonNode from, List<String> fields, ObjectNode to) {
        fields.stream().filter(from::hasNonNull).forEach(field -> to.set(field, from.path(field)));
    }

    /** Starts the manifest of a Gateway's object. The Gateway's own labels cannot replace {@code required}. */
    private static ObjectNode ownedBy(ClusterObject gateway, ObjectId id, Map<String, String> required) {
        JsonNode infrastructure = gateway.spec().path("infrastructure");
        Map<String, String> labels = new HashMap<>();
        for (var label : infrastructure.path("labels").properties()) {
            labels.put(label.getKey(), label.getValue().asString(""));
        }
        if (gateway.key().name().length() <= MAX_LABEL_CHARACTERS) {
            labels.put(ResourceKind.GATEWAY_API + "/gateway-name", gateway.key().name());
        }
        labels.putAll(required);
        ObjectNode manifest = manifest(id, labels);
        ObjectNode metadata = manifest.withObjectProperty("metadata");
        copy(infrastructure, List.of("annotations"), metadata);
        metadata.putArray("ownerReferences")
                .addObject()
                .put("apiVersion", ResourceKind.GATEWAY.apiVersion())
                .put("kind", ResourceKind.GATEWAY.kind())
                .put("name", gateway.key().name())
                .put("uid", gateway.uid())
                .put("controller", true);
        return manifest;
    }

    /** Starts a manifest with its type, name and labels. */
    static ObjectNode manifest(ObjectId id, Map<String, String> labels) {
        ObjectNode manifest = JsonNodeFactory.instance
                .objectNode()
                .put("apiVersion", id.kind().apiVersion())
                .put("kind", id.kind().kind());
        ObjectNode labelsJson = manifest.putObject("metadata")
                .put("namespace", id.key().namespace())
                .put("name", id.key().name())
                .putObject("labels");
        new TreeMap<>(labels).forEach((name, value) -> labelsJson.put(name, value));
        return manifest;
    }
}
