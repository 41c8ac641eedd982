package io.headgate.console.pages;

import io.headgate.base.Json;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.RouteSummary;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.systables.TrafficKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The response cache: its hit ratios, the memory and disk of each node, and purges. Stateless. */
final class CachePage {
    /** The prefix of the cache's columns in the table {@code nodes}. */
    private static final String OF_NODE = "response_cache_";

    private CachePage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        var view = new PageView("Cache");
        if (fleet.cachedRoutes().isEmpty()) {
            return view.add(new Banner(
                    StatusLevel.NEUTRAL,
                    "No route has a cache.",
                    List.of("Add cache: true to a host or to a route with a pool.")));
        }
        List<DataRow> nodes = fleet.rows().rows("nodes").stream()
                .filter(row -> row.has(OF_NODE + "entries"))
                .toList();
        return view.subtitle(RateCells.WINDOW)
                .buttons(ConsoleAction.PURGE.button(request))
                .buttons(ConsoleAction.PURGE_ALL.button(request))
                .buttons(List.of(
                        Button.of("Live misses", Href.to("tail").with("cache", "miss,expired,bypass")),
                        Button.of("Explain a URL", Href.to("explain"))))
                .add(RateCells.cacheCards(fleet.traffic().total()))
                .add(nodes(request, fleet, nodes))
                .add(routes(request, fleet))
                .add(TrafficCharts.ofCache(request));
    }

    private static DataTable<DataRow> nodes(PageRequest request, FleetSnapshot fleet, List<DataRow> nodes) {
        return new DataTable<>("On each node", nodes)
                .paged(request.self(), "nodes")
                .column("Node", request::nodeOf)
                .column("State", CachePage::state)
                .column("Memory", row -> usage(row, "memory_bytes", "entries"))
                .column("Disk", row -> usage(row, "disk_bytes", "disk_entries"))
                .number("Evictions", row -> Cell.of(row.count(OF_NODE + "evictions")))
                .number("Hit ratio", row -> RateCells.hitRatio(fleet.traffic().on(row.text("node"), TrafficKey.TOTAL)));
    }

    private static Cell state(DataRow node) {
        String problems = (node.text(OF_NODE + "disk_problem") + " " + node.text(OF_NODE + "memory_problem")).strip();
        return problems.isEmpty()
                ? Cell.badge(StatusLevel.GOOD, "working")
                : Cell.badge(StatusLevel.WARNING, "has a problem").withNote(Formats.sentence(problems));
    }

    private static Cell usage(DataRow node, String bytesColumn, String entriesColumn) {
        long used = node.count(OF_NODE + bytesColumn);
        long max = node.count(OF_NODE + "max_" + bytesColumn);
        long entries = node.count(OF_NODE + entriesColumn);
        return max == 0
                ? Cell.muted("none")
                : Cell.of(Formats.bytes(used) + " of " + Formats.bytes(max))
                        .withNote(Formats.count(entries) + (entries == 1 ? " entry" : " entries"))
                        .withBar(0, Math.min(1, (double) used / max), StatusLevel.GOOD);
    }

    private static DataTable<RouteSummary> routes(PageRequest request, FleetSnapshot fleet) {
        Map<List<String>, RowGroup> counters = new HashMap<>();
        RowGroup.of(fleet.rows().rows("cache"), "host", "route")
                .forEach(group -> counters.put(List.of(group.text("host"), group.text("route")), group));
        var table = new DataTable<>("Routes", fleet.cachedRoutes())
                .paged(request.self(), "routes")
                .hint("The hit ratio is the current one. The counts are those since the nodes started.")
                .column(
                        "Route",
                        route -> Cell.of(route.config().name())
                                .linkedTo(Href.toRoute(
                                        route.host(), route.config().name()))
                                .withNote(route.host()))
                .number("Hit ratio", route -> RateCells.hitRatio(route.traffic()));
        for (CacheOutcome outcome : CacheOutcome.values()) {
            table.number(Formats.sentence(column(outcome)), route -> {
                RowGroup nodes =
                        counters.get(List.of(route.host(), route.config().name()));
                long count = nodes == null ? 0 : nodes.sum(column(outcome));
                return count == 0 ? Cell.muted("0") : Cell.of(count);
            });
        }
        return table;
    }

    private static String column(CacheOutcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the key figures for the page of a route with a cache. */
    static Cards figures(FleetSnapshot fleet, RouteSummary route) {
        var nodes = new RowGroup(fleet.rows().where("cache", "host", route.host()).stream()
                .filter(row -> row.text("route").equals(route.config().name()))
                .toList());
        long lookups = sum(nodes, CacheOutcome::isLookup);
        return RateCells.cacheCards(route.traffic())
                .add(
                        "Hit ratio since start",
                        Cell.of(Formats.percent(sum(nodes, CacheOutcome::isHit), lookups))
                                .withNote(Formats.count(lookups, "lookup") + ", "
                                        + Formats.count(nodes.sum(column(CacheOutcome.BYPASS))) + " bypassed"));
    }

    private static long sum(RowGroup nodes, Predicate<CacheOutcome> outcomes) {
        return Stream.of(CacheOutcome.values())
                .filter(outcomes)
                .mapToLong(outcome -> nodes.sum(column(outcome)))
                .sum();
    }

    /** Returns the body of the admin request for the form of {@link ConsoleAction#PURGE}. */
    static String purgeBody(PageRequest request) {
        Map<String, List<String>> lists = new HashMap<>();
        for (InputForm.Field field : ConsoleAction.PURGE.inputs) {
            lists.put(
                    field.name(),
                    request.parameter(field.name())
                            .lines()
                            .filter(line -> !line.isBlank())
                            .toList());
        }
        return Json.line(lists);
    }

    /** Returns the banners for the result of a purge. */
    static List<Banner> purgeResult(DataRow result) {
        List<Banner> banners = new ArrayList<>();
        List<DataRow> pending = result.rows("pending");
        int purged = Math.max(pending.isEmpty() ? 1 : 0, result.texts("purged").size());
        if (pending.isEmpty()) {
            banners.add(new Banner(StatusLevel.GOOD, "Done. Purged on " + Formats.count(purged, "node") + "."));
        } else {
            List<String> lines = new ArrayList<>();
            pending.forEach(node -> lines.add(node.text("node") + ": " + node.text("state")));
            lines.add("A pending node may serve the old responses until it reaches the store. Then it catches up.");
            banners.add(new Banner(
                    StatusLevel.WARNING,
                    "Purged on " + Formats.count(purged, "node") + ", and pending on " + pending.size() + ".",
                    lines));
        }
        if (!result.texts("warnings").isEmpty()) {
            banners.add(new Banner(StatusLevel.WARNING, "Warnings", result.texts("warnings")));
        }
        return banners;
    }
}
