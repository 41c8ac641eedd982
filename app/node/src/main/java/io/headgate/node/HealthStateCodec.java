package io.headgate.node;

import io.headgate.balance.EndpointHealth;
import io.headgate.proxy.health.HealthPeers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes health check results for the successor in a handover, one line per endpoint. Stateless. */
final class HealthStateCodec {
    private static final String SEPARATOR = "\t";

    private HealthStateCodec() {}

    static List<String> lines(Map<HealthPeers.Endpoint, EndpointHealth> found) {
        return found.entrySet().stream()
                .filter(each -> each.getValue() != EndpointHealth.PENDING)
                .map(each -> String.join(
                        SEPARATOR,
                        each.getValue().name(),
                        each.getKey().pool(),
                        each.getKey().id()))
                .toList();
    }

    /** Skips unrecognized lines, which another version may have written: health checks determine that state again. */
    static Map<HealthPeers.Endpoint, EndpointHealth> of(List<String> lines) {
        Map<HealthPeers.Endpoint, EndpointHealth> found = new HashMap<>();
        for (String line : lines) {
            String[] parts = line.split(SEPARATOR, 3);
            for (EndpointHealth health : EndpointHealth.values()) {
                if (parts.length == 3 && health.name().equals(parts[0])) {
                    found.put(new HealthPeers.Endpoint(parts[1], parts[2]), health);
                }
            }
        }
        return found;
    }
}
