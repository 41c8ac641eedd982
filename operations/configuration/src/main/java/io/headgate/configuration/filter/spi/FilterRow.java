package io.headgate.configuration.filter.spi;

import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The status row of one route's filter: the route, and the counters that its filters have incremented. */
public record FilterRow(String host, String route, RouteStats counters) {
    private static final RouteStats UNUSED = new RouteStats();

    /** Returns the column of a node's status that lists the routes with a filter of this type. */
    public static <R> StatusColumn<R> column(RouteFilterType<?> type, Function<R, List<FilterRow>> rows) {
        Relation<FilterRow> relation = Relation.<FilterRow>of(type.key())
                .labelled("host", FilterRow::host)
                .labelled("route", FilterRow::route)
                .with(
                        text("host", "Host pattern.", FilterRow::host, shown("HOST")),
                        text("route", "Route name.", FilterRow::route, shown("ROUTE")))
                .withAll(type.columns());
        return rows(
                type.key(), "Routes that have the key " + type.key() + ", in the order of the file.", relation, rows);
    }

    /** Returns a row for each route with a filter of this type. */
    public static List<FilterRow> of(RouteFilterType<?> type, Configuration frontDoor, ProxyStats stats) {
        List<FilterRow> rows = new ArrayList<>();
        for (HostConfig host : frontDoor.hosts()) {
            for (RouteConfig route : host.routes()) {
                if (route.filter(type.settingsType()).isPresent()) {
                    String name = host.pattern().toString();
                    Map<String, RouteStats> counted = stats.routes().getOrDefault(name, Map.of());
                    rows.add(new FilterRow(name, route.name(), counted.getOrDefault(route.name(), UNUSED)));
                }
            }
        }
        return rows;
    }
}
