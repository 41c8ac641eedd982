package io.headgate.console.data;

import io.headgate.systables.TrafficCount;
import java.util.ArrayList;
import java.util.List;

/** Finds the routes whose cache hides failing endpoints, and the nodes whose cache has a problem. Stateless. */
final class CacheAttention {
    private CacheAttention() {}

    static List<AttentionItem> of(FleetSnapshot fleet) {
        List<AttentionItem> items = new ArrayList<>();
        for (RouteSummary route : fleet.cachedRoutes()) {
            if (route.traffic().level(TrafficCount.CACHE_STALE) != StatusLevel.GOOD) {
                String name = route.config().name();
                items.add(new AttentionItem(
                        StatusLevel.WARNING,
                        "Route " + TrafficAttention.routeName(route.host(), name) + " serves stale responses",
                        "Its endpoints fail, and the cache hides that from clients until stale-if-error ends",
                        Href.toRoute(route.host(), name),
                        RunbookSection.STALE_RESPONSES));
            }
        }
        addProblems(fleet, "response_cache_disk_problem", "The cache cannot use its disk", items);
        addProblems(fleet, "response_cache_memory_problem", "The cache has less memory than configured", items);
        return items;
    }

    private static void addProblems(FleetSnapshot fleet, String column, String title, List<AttentionItem> items) {
        List<DataRow> nodes = fleet.rows().rows("nodes").stream()
                .filter(row -> row.has(column))
                .toList();
        for (RowGroup same : RowGroup.of(nodes, column)) {
            items.add(new AttentionItem(
                    StatusLevel.WARNING,
                    title + (same.rows().size() < fleet.nodes().size() ? " on " + same.nodes() : ""),
                    same.text(column),
                    Href.to("cache"),
                    RunbookSection.CACHE));
        }
    }
}
