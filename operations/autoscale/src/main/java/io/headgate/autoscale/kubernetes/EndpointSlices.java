package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.kubernetes.PodEndpoint.State;
import io.headgate.kubernetes.client.ObjectName;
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
 * <p>While an endpoint moves from one slice to another it can be in both, or briefly in neither.
 */
final class EndpointSlices {
    /** A Service has one slice for every hundred pods. */
    private final Map<String, List<PodEndpoint>> byName = new HashMap<>();

    private final @Nullable String port;

    /** @param port the port's name; null if the Service has only one port */
    EndpointSlices(@Nullable String port) {
        this.port = port;
    }

    void remove(String slice) {
        byName.remove(slice);
    }

    void put(JsonNode slice) {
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
        byName.put(ObjectName.of(slice).name(), endpoints);
    }

    /** Returns 0 if the slice lacks the port, or has several and none was named. */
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

    /** An unknown condition counts as healthy, as the API specifies. */
    private static State state(JsonNode conditions) {
        boolean isReady = conditions.path("ready").asBoolean(true);
        boolean isServing = conditions.path("serving").asBoolean(isReady);
        boolean isEnding = conditions.path("terminating").asBoolean(false);
        return isReady && !isEnding ? State.READY : isServing && isEnding ? State.DRAINING : State.NOT_READY;
    }

    /** Returns each endpoint once, in an order that does not depend on the order of events. */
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
