package io.headgate.configuration.filter.stats;

import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code stats}: its reader, schema, status and metrics. The node provides the filter. */
public final class StatsFilterType implements RouteFilterType<StatsConfig> {
    /** The counters of a route. */
    public enum Counter {
        PAGES
    }

    /** Gives stats routes a filter where there is no node. A {@link FilterProvider.Factory}. */
    public static @Nullable HttpFilter rejectAll(HostConfig unused, RouteConfig route) {
        return route.filter(StatsConfig.class)
                .map(new StatsFilterType()::compile)
                .orElse(null);
    }

    @Override
    public String key() {
        return "stats";
    }

    @Override
    public Class<StatsConfig> settingsType() {
        return StatsConfig.class;
    }

    @Override
    public boolean isAction() {
        return true;
    }

    @Override
    public @Nullable StatsConfig read(YamlValue value, RouteScope scope) {
        StatsConfig.Format format = value.word(StatsConfig.Format.values());
        return format == null ? null : new StatsConfig(format);
    }

    @Override
    public String schema() {
        return """
                {
                  "description": "Responds with the node's traffic statistics. nginx is the text of stub_status.",
                  "enum": ["html", "nginx", "prometheus"]
                }
                """;
    }

    /** Returns a filter that rejects all requests, because only a node has statistics. */
    @Override
    public HttpFilter compile(StatsConfig settings) {
        var unavailable = new FilterResult.Respond(LocalResponse.error(503, "stats-unavailable"));
        return _ -> unavailable;
    }

    @Override
    public FilterProvider.Factory factory(Configuration configuration) {
        return FilterProvider.Factory.NONE;
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(CounterColumn.of(
                Counter.PAGES,
                "pages",
                "Requests for the statistics that were admitted.",
                "headgate_stats_pages_total",
                "PAGES"));
    }
}
