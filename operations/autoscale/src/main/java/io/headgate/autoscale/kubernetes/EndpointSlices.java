package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.kubernetes.PodEndpoint.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Merges the EndpointSlices of a Kubernetes Service into one list of endpoints. Sans-I/O; confined to its owner.
 *
 * <p>While an endpoint moves from one slice to another it stands in both, or, for a moment, in none.
 */
final class EndpointSlices {
    /** A service has one for each hundred of its pods. */
    private final Map<String, List<PodEndpoint>> byName = new HashMap<>();

    private final @Nullable String port;

    /** What is known up to here; a watch goes on from it. */
    private String version = "";

    /** What an event was. */
    enum EventResult {
        /** Endpoints may be others. */
        CHANGE,
        /** Time has passed. */
        NOTHING,
        /** The cluster has forgotten what was after the version: everything has to be listed anew. */
        FORGOTTEN
    }

    /** @param port by its name; null: the slices have but one */
    EndpointSlices(@Nullable String port) {
        this.port = port;
    }

    String version() {
        return version;
    }

    void reset(KubernetesClient.Listing all) {
        byName.clear();
        all.objects().forEach(this::put);
        version = all.version();
    }

    /** @param event of a watch */
    EventResult step(JsonNode event) {
        JsonNode object = event.path("object");
        switch (event.path("type").asString("")) {
            case "ADDED", "MODIFIED" -> put(object);
            case "DELETED" -> byName.remove(name(object));
            case "BOOKMARK" -> {
                version = version(object);
                return EventResult.NOTHING;
            }
            default -> {
                return EventResult.FORGOTTEN;
            }
        }
        version = version(object);
        return EventResult.CHANGE;
    }

    private static String name(JsonNode object) {
        return object.path("metadata").path("name").asString("");
    }

    private String version(JsonNode object) {
        return object.path("metadata").path("resourceVersion").asString(version);
    }

    private void put(JsonNode slice) {
        int its = port(slice);
        List<PodEndpoint> endpoints = new ArrayList<>();
        if (its > 0) {
            for (JsonNode endpoint : slice.path("endpoints")) {
                // All addresses of an endpoint are the same pod's; the first is the one to use.
                String address = endpoint.path("addresses").path(0).asString("");
                String pod = endpoint.path("targetRef").path("name").asString("");
                endpoints.add(new PodEndpoint(address, its, pod, state(endpoint.path("conditions"))));
            }
        }
        byName.put(name(slice), endpoints);
    }

    /** 0 if it has no such port, or several and none was named. */
    private int port(JsonNode slice) {
        JsonNode ports = slice.path("ports");
        for (JsonNode each : ports) {
            boolean isMeant = port == null
                    ? ports.size() == 1
                    : each.path("name").asString("").equals(port);
            if (isMeant) {
                return each.path("port").asInt(0);
            }
        }
        return 0;
    }

    /** Conditions that nobody knows count as if all were well. */
    private static State state(JsonNode conditions) {
        boolean isReady = conditions.path("ready").asBoolean(true);
        boolean isServing = conditions.path("serving").asBoolean(isReady);
        boolean isEnding = conditions.path("terminating").asBoolean(false);
        return isReady && !isEnding ? State.READY : isServing && isEnding ? State.DRAINING : State.NOT_READY;
    }

    /** Each once, in an order that does not depend on that of the events. */
    List<PodEndpoint> endpoints() {
        Map<String, PodEndpoint> once = new TreeMap<>();
        byName.values()
                .forEach(slice -> slice.forEach(endpoint -> once.merge(
                        endpoint.address() + " " + endpoint.port(),
                        endpoint,
                        (one, other) ->
                                Comparator.comparing(PodEndpoint::state).compare(one, other) <= 0 ? one : other)));
        return List.copyOf(once.values());
    }
}
