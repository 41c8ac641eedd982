package io.headgate.console.data;

import io.headgate.configuration.measured.MeasuredMapHosts;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.model.MeasuredMapConfig;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a measured DNS map.
 *
 * @param hosts the names that it steers, without the probe hosts
 */
public record MeasuredMapSummary(MeasuredMapConfig config, List<String> hosts, boolean hasProbes) {
    static Map<String, MeasuredMapSummary> byName(@Nullable Configuration configuration) {
        if (configuration == null || configuration.dns() == null) {
            return Map.of();
        }
        Map<String, MeasuredMapSummary> maps = new HashMap<>();
        for (DnsMapConfig map : configuration.dns().maps()) {
            MeasuredMapConfig measured = map.measured();
            if (measured != null) {
                var users = MeasuredMapHosts.of(configuration, map.name());
                List<String> hosts = users.hosts().stream()
                        .map(host -> host.pattern().toString())
                        .toList();
                maps.put(
                        map.name(),
                        new MeasuredMapSummary(
                                measured, hosts, !users.probeHosts().isEmpty()));
            }
        }
        return Collections.unmodifiableMap(maps);
    }
}
