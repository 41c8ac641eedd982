package io.headgate.configuration.filter.spi;

import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.rows;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.StatusColumn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The status row of one route's filter: the route, and the counters that its filters have incremented.
 *
 * @param inherited whether the filter is the host's default
 */
public record FilterRow(String host, String route, boolean inherited, RouteStats counters) {
    private static final RouteStats UNUSED = new RouteStats();
    private static final String HOST_DEFAULT = "(host default)";

    /** Returns the column of a node's status that lists the routes with a filter of this type. */
    public static <R> StatusColumn<R> column(RouteFilterType<?> type, Function<R, List<FilterRow>> rows) {
        return rows(
                type.key(),
                "Routes that have the key " + type.key() + ", in the order of the file.",
                relation(type),
                rows);
    }

    private static Relation<FilterRow> relation(RouteFilterType<?> type) {
        return Relation.<FilterRow>of(type.key())
                .labelled("host", FilterRow::host)
                .labelled("route", FilterRow::route)
                .with(
                        text("host", "Host pattern.", FilterRow::host, shown("HOST")),
                        text("route", "Route name.", FilterRow::route, shown("ROUTE")),
                        flag("inherited", "Whether the route inherits the key from its host.", FilterRow::inherited))
                .withAll(type.columns());
    }

    /** Returns the rows for a text table, in which the routes that inherit a host's default share one row of sums. */
    public static List<RowCells> summarised(RouteFilterType<?> type, List<RowCells> rows) {
        Map<List<String>, Map<Object, Object>> merged = new LinkedHashMap<>();
        for (RowCells row : rows) {
            String route = row.flag("inherited") ? HOST_DEFAULT : row.text("route");
            Map<Object, Object> cells = merged.computeIfAbsent(
                    List.of(row.text("host"), route), _ -> new HashMap<>(Map.of("route", route)));
            row.json().forEach((column, value) -> cells.merge(column, value, FilterRow::sumOrFirst));
        }
        Relation<FilterRow> relation = relation(type);
        return merged.values().stream()
                .map(cells -> RowCells.of(relation, cells))
                .toList();
    }

    private static Object sumOrFirst(Object first, Object second) {
        return first instanceof Number one && second instanceof Number other
                ? one.longValue() + other.longValue()
                : first;
    }

    /** Returns a row for each route with a filter of this type. */
    public static List<FilterRow> of(RouteFilterType<?> type, Configuration configuration, ProxyStats stats) {
        List<FilterRow> rows = new ArrayList<>();
        for (HostConfig host : configuration.hosts()) {
            for (RouteConfig route : host.routes()) {
                RouteStats counted =
                        stats.routes().getOrDefault(host.id(), Map.of()).getOrDefault(route.name(), UNUSED);
                if (route.filter(type.settingsType())
                        .map(settings -> !settings.equals(type.whenOff()))
                        .orElseGet(() -> type.hasActed(counted))) {
                    boolean inherited = route.inheritedFilters().contains(type.key());
                    rows.add(new FilterRow(host.id(), route.name(), inherited, counted));
                }
            }
        }
        return rows;
    }
}
