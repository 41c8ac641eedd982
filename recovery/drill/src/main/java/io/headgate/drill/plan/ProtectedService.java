package io.headgate.drill.plan;

import io.headgate.probe.CanarySpec;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client-facing service in a drill plan, with its hosts, synthetic checks and recovery objectives (RTO and RPO).
 *
 * @param hosts of the configuration, as clients name them
 * @param journeys that work as long as the service does
 * @param recoveryTime clients are served again after this at the latest (RTO)
 * @param recoveryPoint a disaster loses the writes of this time at most (RPO); a planned failover loses none
 * @param peakPerSecond new connections when there are the most; 0: nobody has said
 * @param canary what is written and read from outside; null: nothing, and then nobody measures
 */
public record ProtectedService(
        String name,
        List<String> hosts,
        List<String> journeys,
        Duration recoveryTime,
        Duration recoveryPoint,
        int peakPerSecond,
        @Nullable CanarySpec canary) {
    public ProtectedService {
        hosts = List.copyOf(hosts);
        journeys = List.copyOf(journeys);
    }
}
