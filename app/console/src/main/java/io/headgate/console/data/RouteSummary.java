package io.headgate.console.data;

import io.headgate.configuration.explain.MatchSummary;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.model.RouteConfig;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One route of this node's configuration, with the counters of all nodes.
 *
 * @param nodes its rows in the table {@code routes}; null if a reload has just added it
 * @param searchText its host, name, conditions and pools in lower case
 */
public record RouteSummary(
        String host,
        RouteConfig config,
        String conditions,
        @Nullable RowGroup nodes,
        TrafficRates traffic,
        String searchText) {
    static RouteSummary of(String host, RouteConfig config, @Nullable RowGroup nodes, TrafficRates traffic) {
        String conditions = MatchSummary.of(config.match());
        String text = String.join(" ", host, config.name(), conditions, String.join(" ", config.pools()));
        return new RouteSummary(host, config, conditions, nodes, traffic, text.toLowerCase(Locale.ROOT));
    }

    public long responses() {
        return nodes == null ? 0 : nodes.sum("responses");
    }

    public boolean hasCache() {
        return config.filter(CachePolicy.class).isPresent();
    }

    public StatusLevel level() {
        return traffic.level();
    }
}
