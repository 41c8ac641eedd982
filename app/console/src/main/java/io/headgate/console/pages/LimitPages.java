package io.headgate.console.pages;

import io.headgate.base.Json;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.console.data.CurrentTraffic;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetRows;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.LimitedKey;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageView;
import io.headgate.console.view.Tabs;
import io.headgate.systables.TrafficKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Rate limits with their keys, shares and bans; concurrency limits; quotas. Stateless. */
final class LimitPages {
    private LimitPages() {}

    static PageView all(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        List<DataTable<RowGroup>> tables = List.of(
                table(request, "Rate limits", fleet, "limits")
                        .column("Limit", limit -> name(limit).linkedTo(Href.to("limit", limit.text("name"))))
                        .column("Rate", limit -> Cell.of(limit.text("rate")).withNote("burst " + limit.text("burst")))
                        .column("Key", limit -> Cell.of(limit.text("key")))
                        .column(
                                "Scope",
                                limit -> Cell.of(limit.first().has("share_part_percent") ? "global" : "per node"))
                        .number("Banned keys", limit -> Cell.of((long) limit.max("banned"))),
                table(request, "Concurrency limits", fleet, "concurrency_limits")
                        .column("Limit", limit -> name(limit).linkedTo(Href.to("limit", limit.text("name"))))
                        .number(
                                "Allowed",
                                limit -> Cell.of(limit.sum("concurrency"))
                                        .withNote(limit.first().flag("adaptive") ? "adaptive" : ""))
                        .number("In flight", limit -> inFlight(fleet, limit))
                        .number("Waiting", limit -> Cell.of(limit.sum("waiting"))),
                table(request, "Quotas", fleet, "quotas")
                        .column("Limit", limit -> name(limit).linkedTo(Href.to("limit", limit.text("name"))))
                        .column("Quota", limit -> Cell.of(limit.text("quota")))
                        .column("Key", limit -> Cell.of(limit.text("key")))
                        .column(
                                "Period ends",
                                limit -> request.time(limit.first().time("period_end"))));
        var view = new PageView("Limits").subtitle(RateCells.WINDOW);
        CurrentTraffic traffic = fleet.traffic();
        tables.forEach(
                table -> view.addUnlessEmpty(RateCells.decisions(table, limit -> traffic.limit(limit.text("name")))));
        return tables.stream().allMatch(DataTable::isEmpty)
                ? view.add(new Banner(
                        StatusLevel.NEUTRAL,
                        "No limit is configured. Define one under limits, and name it in a route."))
                : view;
    }

    private static DataTable<RowGroup> table(PageRequest request, String title, FleetSnapshot fleet, String table) {
        List<RowGroup> worstFirst = RowGroup.of(fleet.rows().rows(table), "name").stream()
                .sorted(Comparator.comparing(
                        limit -> fleet.traffic().limit(limit.text("name")).level()))
                .toList();
        return new DataTable<>(title, worstFirst).paged(request.self(), table).keyedBy(limit -> limit.text("name"));
    }

    /** Each node enforces a concurrency limit by itself, so a sum would hide that one is full. */
    private static Cell inFlight(FleetSnapshot fleet, RowGroup limit) {
        var full = new RowGroup(limit.rows().stream()
                .filter(row -> row.count("live") >= row.count("concurrency"))
                .toList());
        return full.rows().isEmpty() || fleet.isPerKey(limit.text("name"))
                ? Cell.of(limit.sum("live"))
                : Cell.badge(StatusLevel.WARNING, Formats.count(limit.sum("live")))
                        .withNote("full on " + full.nodes());
    }

    private static Cell name(RowGroup limit) {
        return Cell.of(limit.text("name")).withNote(limit.first().flag("shadow") ? "shadow mode: rejects nothing" : "");
    }

    static Cell rejected(RowGroup limit) {
        long refused = limit.sum("refused");
        return Cell.of(refused).withNote(refused == 0 ? "" : Formats.percent(refused, refused + limit.sum("admitted")));
    }

    static PageView limit(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetRows rows = request.fleet().rows();
        List<DataRow> nodes = rows.where("limits", "name", name);
        if (nodes.isEmpty()) {
            List<DataRow> gates = rows.where("concurrency_limits", "name", name);
            return gates.isEmpty()
                    ? QuotaPages.quota(request, rows, name)
                    : concurrencyLimit(request, name, new RowGroup(gates));
        }
        var limit = new RowGroup(nodes);
        // The plans of a limit have counters of their own, but share its definition and its bans.
        String declared = name.split(String.valueOf(RateLimitConfig.PLAN_SEPARATOR), 2)[0];
        DataRow bans = request.optional(request.poll("the bans", "/v1/limits/bans", Map.of("limit", declared)));
        List<String> banIds = bans == null
                ? List.of()
                : bans.rows("bans").stream().map(ban -> ban.text("id")).toList();
        CurrentTraffic traffic = request.fleet().traffic();
        var view = new PageView("Limit " + name)
                .subtitle(RateCells.WINDOW)
                .buttons(ConsoleAction.BAN.button(request, declared))
                .buttons(ConfigurationPages.definition(request, "limits/" + declared));
        addPlanTabs(view, rows, declared, name);
        view.add(Cards.facts()
                        .add("Rate", Cell.of(limit.text("rate")))
                        .add("Burst", Cell.of(limit.first().count("burst")))
                        .add("Key", Cell.of(limit.text("key")))
                        .add("Admitted since start", Cell.of(limit.sum("admitted")))
                        .add("Rejected since start", rejected(limit)))
                .add(RateCells.decisionCards(traffic.limit(name)))
                .add(rejectedKeys(
                                request,
                                rows.where("top_keys", "limit_name", name),
                                key -> banIds.stream().anyMatch(key::hasBan))
                        .buttons(key -> key.fingerprint().isEmpty()
                                ? List.of()
                                : ConsoleAction.BAN_LISTED.button(request, key.fingerprint(), declared)))
                .add(TrafficCharts.of(request, TrafficKey.limit(name)))
                .add(RateCells.decisions(
                        nodes(request, nodes), row -> traffic.on(row.text("node"), TrafficKey.limit(name))))
                .addUnlessEmpty(keyShares(request, rows.where("share_keys", "limit_name", name)));
        return bans == null ? view : view.add(bans(request, declared, bans));
    }

    private static PageView concurrencyLimit(PageRequest request, String name, RowGroup limit)
            throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        CurrentTraffic traffic = fleet.traffic();
        var nodes = new DataTable<>("On each node", limit.rows())
                .paged(request.self(), "nodes")
                .column("Node", request::nodeOf)
                .number("Allowed", row -> Cell.of(row.count("concurrency")))
                .number("In flight", row -> inFlight(fleet, new RowGroup(List.of(row))))
                .number("Waiting", row -> Cell.of(row.count("waiting")));
        return new PageView("Limit " + name)
                .subtitle(RateCells.WINDOW)
                .buttons(ConfigurationPages.definition(request, "limits/" + name))
                .add(RateCells.decisionCards(traffic.limit(name)))
                .add(TrafficCharts.of(request, TrafficKey.limit(name)))
                .add(RateCells.decisions(nodes, row -> traffic.on(row.text("node"), TrafficKey.limit(name))));
    }

    private static void addPlanTabs(PageView view, FleetRows rows, String declared, String shown) {
        String prefix = declared + RateLimitConfig.PLAN_SEPARATOR;
        List<String> plans = rows.rows("limits").stream()
                .map(row -> row.text("name"))
                .filter(name -> name.startsWith(prefix))
                .distinct()
                .toList();
        if (!plans.isEmpty()) {
            var tabs = new Tabs("Plans").add("Without a plan", Href.to("limit", declared), shown.equals(declared));
            plans.forEach(
                    plan -> tabs.add(plan.substring(prefix.length()), Href.to("limit", plan), shown.equals(plan)));
            view.add(tabs);
        }
    }

    /** Returns the body of a request about the key in the parameter {@code key}, which has a line for each part. */
    static String keyBody(PageRequest request) {
        return Json.line(Map.of("key", request.parameter("key").strip().lines().toList()));
    }

    static DataTable<LimitedKey> rejectedKeys(PageRequest request, List<DataRow> rows, Predicate<LimitedKey> isBanned) {
        List<LimitedKey> keys = LimitedKey.of(rows);
        double most = (double)
                Math.max(1, keys.stream().mapToLong(LimitedKey::refused).max().orElse(1));
        return new DataTable<>("Rejected keys", keys)
                .paged(request.self(), "keys", 10)
                .keyedBy(key -> key.text() + key.fingerprint())
                .hint("Values that may be credentials are truncated. The fingerprint identifies a key on all nodes.")
                .ifEmpty("No request has been rejected.")
                .column("Key", key -> Cell.code(key.text()))
                .column("Fingerprint", key -> Cell.code(key.fingerprint()))
                .column("State", key -> isBanned.test(key) ? Cell.badge(StatusLevel.NEUTRAL, "banned") : keyState(key))
                .column(
                        "Rejected since start",
                        key -> Cell.of(key.refused()).withBar(0, key.refused() / most, StatusLevel.WARNING));
    }

    private static Cell keyState(LimitedKey key) {
        return key.recent() == 0
                ? Cell.UNKNOWN
                : Cell.badge(StatusLevel.WARNING, "at its limit").withNote("rejected within the last minute");
    }

    private static DataTable<DataRow> nodes(PageRequest request, List<DataRow> nodes) {
        var table = new DataTable<>("On each node", nodes)
                .paged(request.self(), "nodes")
                .column("Node", request::nodeOf);
        if (nodes.getFirst().has("share_part_percent")) {
            table.hint("A node's share applies to each key whose rate is not divided by demand.")
                    .column("Share", row -> share(row, "share_part_percent"));
        }
        return table.number("Active keys", row -> Cell.of(row.count("keys")));
    }

    private static DataTable<DataRow> keyShares(PageRequest request, List<DataRow> shares) {
        return new DataTable<>(
                        "Shares by demand",
                        shares.stream()
                                .sorted(Comparator.comparing(row -> row.text("key")))
                                .toList())
                .paged(request.self(), "shares")
                .hint("The keys with the highest demand, as percentages of their rate.")
                .column("Key", row -> Cell.code(row.text("key")))
                .column("Node", request::nodeOf)
                .column("Share", row -> share(row, "has_percent"))
                .number("Demand", row -> Cell.of(Formats.withUnit(row.decimal("wants_percent"), "%")));
    }

    private static Cell share(DataRow row, String column) {
        return Cell.of(Formats.withUnit(row.decimal(column), "%"))
                .withBar(0, row.decimal(column) / 100, StatusLevel.NEUTRAL);
    }

    private static DataTable<DataRow> bans(PageRequest request, String limit, DataRow bans) {
        boolean isPartial = bans.flag("incomplete") || !bans.texts("silent").isEmpty();
        return new DataTable<>("Bans", bans.rows("bans"))
                .paged(request.self(), "bans")
                .keyedBy(ban -> ban.text("id") + ban.text("node"))
                .hint(
                        isPartial
                                ? "The list is incomplete: a node has not responded, or has more bans than it lists."
                                : "")
                .ifEmpty("No key is banned.")
                .column("Key", ban -> Cell.code(ban.text("key")).withNote(ban.text("id")))
                .column("Kind", ban -> Cell.of(ban.flag("manual") ? "manual" : "automatic"))
                .column("Applies on", ban -> Cell.of(ban.text("node").isEmpty() ? "all nodes" : ban.text("node")))
                .column(
                        "Ends",
                        ban -> Cell.of("in " + Formats.duration(Duration.ofSeconds(ban.count("remainingSeconds")))))
                .buttons(ban -> ConsoleAction.UNBAN.button(request, ban.text("id"), limit));
    }
}
