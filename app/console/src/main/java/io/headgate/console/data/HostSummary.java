package io.headgate.console.data;

import io.headgate.configuration.model.HostConfig;
import java.util.List;
import java.util.Locale;

/**
 * One host of this node's configuration, with the counters of all nodes.
 *
 * @param routes the worst first, and otherwise as configured
 * @param responses those since each node started
 * @param level the worst of its own traffic and of its routes'
 * @param dnsSites its rows in this node's table {@code dns_sites}
 * @param searchText its names in lower case
 */
public record HostSummary(
        HostConfig config,
        List<RouteSummary> routes,
        List<DataRow> dnsSites,
        long responses,
        TrafficRates traffic,
        StatusLevel level,
        String searchText) {

    static HostSummary of(HostConfig config, List<RouteSummary> routes, List<DataRow> dnsSites, TrafficRates traffic) {
        return new HostSummary(
                config,
                routes,
                dnsSites,
                routes.stream().mapToLong(RouteSummary::responses).sum(),
                traffic,
                routes.stream().map(RouteSummary::level).reduce(traffic.level(), StatusLevel::or),
                (config.id() + " " + config.aliases()).toLowerCase(Locale.ROOT));
    }

    public String id() {
        return config.id();
    }
}
