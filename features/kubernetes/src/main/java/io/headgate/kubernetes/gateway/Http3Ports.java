package io.headgate.kubernetes.gateway;

import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.kubernetes.values.InvalidObjectException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The ports of a Gateway with HTTP/3. It is a listener's option and not the controller's, because it adds a UDP port to
 * the Gateway's Service, which not every load balancer accepts. It uses the number of the TCP port in the pods too,
 * which {@link PortAssignments} never gives to a UDP listener.
 *
 * @param ports the TCP ports whose number also serves HTTP/3. An invalid listener keeps its entry.
 * @param notices for the listeners that have the option, but serve only TCP
 */
record Http3Ports(Set<GatewayPort> ports, List<ObjectNotice> notices) {
    /** The key in a listener's {@code tls.options}. */
    static final String OPTION = "headgate.io/http3";

    static final Http3Ports NONE = new Http3Ports(Set.of(), List.of());

    /** @throws InvalidObjectException if the listener cannot have this value of {@link #OPTION} */
    static void checkOption(String field, String value, ListenerProtocol protocol) {
        if (protocol != ListenerProtocol.HTTPS) {
            throw InvalidObjectException.expected(field, OPTION, "this option only with protocol HTTPS");
        }
        if (!value.equals("true") && !value.equals("false")) {
            throw InvalidObjectException.expected(field + "[" + OPTION + "]", value, "true or false");
        }
    }

    /** @param listeners those of {@code spec.listeners}, in its order */
    static Http3Ports of(ControllerSettings settings, ClusterObject gateway, List<GatewayListener> listeners) {
        Set<GatewayPort> ports = new HashSet<>();
        List<ObjectNotice> notices = new ArrayList<>();
        for (int i = 0; i < listeners.size(); i++) {
            GatewayListener listener = listeners.get(i);
            JsonNode options = gateway.spec().path("listeners").path(i).at("/tls/options");
            if (listener.protocol() != ListenerProtocol.HTTPS
                    || !options.path(OPTION).asString("").equals("true")) {
                continue;
            }
            String obstacle = obstacle(settings, listener.port(), listeners);
            if (obstacle == null) {
                ports.add(listener.port());
            } else {
                String message = "Listener " + listener.name() + " does not serve HTTP/3: " + obstacle;
                notices.add(
                        new ObjectNotice(gateway.id(), ObjectNotice.Severity.DEGRADED, "Http3Unavailable", message));
            }
        }
        return new Http3Ports(Set.copyOf(ports), List.copyOf(notices));
    }

    private static @Nullable String obstacle(
            ControllerSettings settings, GatewayPort port, List<GatewayListener> listeners) {
        if (settings.proxyProtocol()) {
            return "the controller has --proxy-protocol, and UDP has no PROXY header.";
        }
        return listeners.stream()
                .filter(other -> other.port().equals(port.overUdp()))
                .findFirst()
                .map(other -> "listener " + other.name() + " has UDP port " + port.number() + ". Give it another port.")
                .orElse(null);
    }

    boolean contains(GatewayPort port) {
        return ports.contains(port);
    }

    /** Returns the ports in the pods by the ports of the Gateway's Service: these, and the UDP ports for HTTP/3. */
    Map<GatewayPort, Integer> withUdp(Map<GatewayPort, Integer> podPorts) {
        Map<GatewayPort, Integer> all = new LinkedHashMap<>(podPorts);
        podPorts.forEach((port, podPort) -> {
            if (contains(port)) {
                all.put(port.overUdp(), podPort);
            }
        });
        return all;
    }
}
