package io.headgate.console.data;

import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.yaml.ProblemCollector;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Finds the problems in the state of the nodes. Confined to one thread. */
final class FleetAttention {
    private final FleetSnapshot fleet;
    private final List<AttentionItem> items = new ArrayList<>();

    /** The names of the nodes that report each problem. */
    private final Map<AttentionItem, List<String>> reporters = new LinkedHashMap<>();

    private FleetAttention(FleetSnapshot fleet) {
        this.fleet = fleet;
    }

    /** Returns them, the worst first. */
    static List<AttentionItem> of(FleetSnapshot fleet, Instant now) {
        var attention = new FleetAttention(fleet);
        attention.checkWriters(); // First, because it may be the cause of many other items.
        fleet.nodes().forEach(attention::checkNode);
        attention.reporters.forEach(attention::addReported);
        attention.checkSites(now);
        attention.checkTraffic();
        attention.checkCertificates(now);
        attention.checkControllers();
        attention.checkTasks();
        attention.items.addAll(TracingAttention.of(fleet));
        return attention.items.stream().sorted(AttentionItem.WORST_FIRST).toList();
    }

    private void bad(String title, String detail, Href page, RunbookSection runbook) {
        items.add(new AttentionItem(StatusLevel.BAD, title, detail, page, runbook));
    }

    private void warn(String title, String detail, Href page, RunbookSection runbook) {
        items.add(new AttentionItem(StatusLevel.WARNING, title, detail, page, runbook));
    }

    private List<RowGroup> groups(String table, Predicate<DataRow> condition, String... keyColumns) {
        return RowGroup.of(fleet.rows().rows(table).stream().filter(condition).toList(), keyColumns);
    }

    private void checkNode(NodeSummary node) {
        String subject = "Node " + node.name();
        Href page = Href.to("node", node.name());
        DataRow status = node.status();
        if (status == null || node.isSilent()) {
            warn(
                    subject + " does not respond, so its current values are missing here",
                    node.silence(),
                    page,
                    RunbookSection.NODE_SILENT);
            return;
        }
        if (!node.isServing()) {
            warn(subject + " is " + status.text("state"), "", page, RunbookSection.NODE_NOT_READY);
        }
        if (node.isOutdated()) {
            report(
                    node,
                    StatusLevel.WARNING,
                    "An earlier release runs",
                    "The charts and some sums omit the traffic of these nodes until they are upgraded",
                    Href.to("overview"),
                    RunbookSection.NODE_SILENT);
        }
        if (status.has("rejected_time")) {
            String problems = String.join("; ", status.texts("rejected_problems"));
            report(
                    node,
                    StatusLevel.BAD,
                    "The latest configuration is rejected",
                    problems,
                    Href.to("configuration"),
                    RunbookSection.REJECTED);
        }
        if (status.has("shared_is_up") && !status.flag("shared_is_up")) {
            report(
                    node,
                    StatusLevel.BAD,
                    "The store is unavailable",
                    status.text("shared_problem"),
                    Href.to("store"),
                    RunbookSection.NO_LEADER);
        }
        if (status.has("issuance_problem")) {
            report(
                    node,
                    StatusLevel.WARNING,
                    "Certificates cannot be obtained",
                    status.text("issuance_problem"),
                    Href.to("certificates"),
                    RunbookSection.CERTIFICATE);
        }
        for (String problem : status.texts("kubernetes_problems")) {
            report(
                    node,
                    StatusLevel.WARNING,
                    "The Kubernetes controller has a problem",
                    problem,
                    Href.to("configuration"),
                    RunbookSection.KUBERNETES);
        }
        for (String problem : status.texts("sql_problems")) {
            report(
                    node,
                    StatusLevel.WARNING,
                    "A setting does not suit the SQL database",
                    problem,
                    Href.to("store"),
                    RunbookSection.SQL_SETTINGS);
        }
        for (String problem : status.texts("delivery_problems")) {
            report(
                    node,
                    StatusLevel.WARNING,
                    "Deliveries have a problem",
                    problem,
                    Href.to("deliveries"),
                    RunbookSection.DELIVERY);
        }
    }

    private void report(
            NodeSummary node, StatusLevel level, String title, String detail, Href page, RunbookSection runbook) {
        reporters
                .computeIfAbsent(new AttentionItem(level, title, detail, page, runbook), _ -> new ArrayList<>())
                .add(node.name());
    }

    /** Adds a problem once, however many nodes have it. */
    private void addReported(AttentionItem item, List<String> nodes) {
        String where = nodes.size() < fleet.nodes().size() ? " on " + ProblemCollector.listed(nodes) : "";
        items.add(new AttentionItem(item.level(), item.title() + where, item.detail(), item.page(), item.runbook()));
    }

    private void checkSites(Instant now) {
        for (SiteConfig site : fleet.sites()) {
            SiteDrain drain = site.drain();
            if (drain != null && (drain.isWhole() || drain.share(Duration.between(drain.since(), now)) > 0)) {
                String detail = drain.percent() + "% of its clients are sent elsewhere";
                warn("Site " + site.name() + " is drained", detail, Href.to("configuration"), RunbookSection.SITE);
            }
        }
        Predicate<DataRow> isDown = row -> row.text("state").equals("down");
        for (RowGroup site : groups("dns_sites", isDown, "site")) {
            List<String> hosts =
                    site.rows().stream().map(row -> row.text("host")).distinct().toList();
            bad(
                    "Site " + site.text("site") + " cannot serve " + ProblemCollector.listed(hosts),
                    site.text("reason"),
                    Href.to("explain").with("host", hosts.getFirst()),
                    RunbookSection.SITE);
        }
    }

    private void checkWriters() {
        for (RowGroup store : groups("writers", row -> row.has("problem"), "data_store")) {
            bad(
                    "The writer of " + store.text("data_store") + " has a problem",
                    store.anyText("problem"),
                    Href.to("drills"),
                    RunbookSection.WRITER);
        }
    }

    private void checkTraffic() {
        for (PoolSummary pool : fleet.pools()) {
            if (pool.level() == StatusLevel.BAD) {
                boolean isInPanic = pool.nodes().sum("panic_workers") > 0;
                bad(
                        "Pool " + pool.name() + (isInPanic ? " is in panic mode" : " has no available endpoint"),
                        pool.available() + " of " + pool.endpoints().size() + " endpoints are available",
                        Href.to("pool", pool.name()),
                        isInPanic ? RunbookSection.PANIC : RunbookSection.SERVER_ERRORS);
            }
        }
        for (EndpointSummary endpoint : fleet.endpoints()) {
            if (endpoint.level().compareTo(StatusLevel.WARNING) <= 0) {
                items.add(new AttentionItem(
                        endpoint.level(),
                        "Endpoint " + endpoint.id() + " of pool " + endpoint.pool() + " is " + endpoint.state(),
                        endpoint.reason(),
                        Href.toEndpoint(endpoint.pool(), endpoint.id()),
                        endpoint.level() == StatusLevel.BAD ? RunbookSection.ENDPOINT : RunbookSection.SERVER_ERRORS));
            }
        }
        for (RowGroup route : RowGroup.of(fleet.errors().current(fleet.errors().all()), "host", "route")) {
            if (route.rows().size() >= RecentErrors.THRESHOLD && route.first().has("route")) {
                // The default name of a route contains its host.
                String name =
                        route.text("route") + (route.text("route").contains("[") ? "" : " of " + route.text("host"));
                warn(
                        "Route " + name + " returns server errors",
                        RecentErrors.describe(route.rows()),
                        Href.to("errors").with("q", route.text("route")),
                        RunbookSection.SERVER_ERRORS);
            }
        }
        for (RowGroup failing : groups("authenticators", row -> row.flag("has_problem"), "name")) {
            warn(
                    "Authenticator " + failing.text("name") + " has a problem",
                    failing.text("problem"),
                    Href.to("events").with("q", "auth"),
                    RunbookSection.AUTHENTICATOR);
        }
    }

    private void checkCertificates(Instant now) {
        Href page = Href.to("certificates");
        for (RowGroup file :
                groups("certificates", row -> row.hasPassed("due", now) && !row.has("machine_role"), "file")) {
            boolean hasExpired = file.first().hasPassed("ends", now);
            items.add(new AttentionItem(
                    hasExpired ? StatusLevel.BAD : StatusLevel.WARNING,
                    "Certificate " + file.text("file") + (hasExpired ? " has expired" : " expires soon"),
                    "Used by " + file.text("use") + " on " + file.nodes(),
                    page,
                    RunbookSection.CERTIFICATE));
        }
        for (RowGroup node : groups("certificates", row -> row.flag("machine_is_renewal_failing"), "node")) {
            boolean hasExpired = node.first().hasPassed("ends", now);
            items.add(new AttentionItem(
                    hasExpired ? StatusLevel.BAD : StatusLevel.WARNING,
                    "The certificate of " + node.nodes() + (hasExpired ? " has expired" : " is not being renewed"),
                    "The machine needs it to use the store",
                    page,
                    RunbookSection.MACHINE_CERTIFICATE));
        }
        Predicate<DataRow> isLate = row -> row.flag("is_overdue") || row.count("failures") > 0;
        for (RowGroup name : groups("managed_certificates", isLate, "name")) {
            items.add(new AttentionItem(
                    name.first().flag("is_overdue") ? StatusLevel.BAD : StatusLevel.WARNING,
                    "No new certificate could be obtained for " + name.text("name"),
                    name.anyText("last_error"),
                    page,
                    RunbookSection.CERTIFICATE));
        }
    }

    /** One item for all of them, because one cause, such as a store outage, often fails several. */
    private void checkTasks() {
        List<String> failing = groups("tasks", row -> row.flag("is_failing"), "name").stream()
                .map(task -> task.text("name") + ": " + task.anyText("last_error"))
                .toList();
        if (!failing.isEmpty()) {
            warn("Background tasks fail", String.join("; ", failing), Href.to("events"), RunbookSection.TASK);
        }
    }

    private void checkControllers() {
        for (RowGroup target : groups("scaling", row -> row.has("problem") || row.has("notice"), "name")) {
            String problem = target.anyText("problem");
            warn(
                    "Autoscaling of " + target.text("name") + " has a problem",
                    problem.isEmpty() ? target.anyText("notice") : problem,
                    Href.to("scaling", target.text("name")),
                    RunbookSection.SCALING);
        }
        for (RowGroup plan : groups("drills", row -> row.count("critical") > 0, "plan")) {
            warn(
                    "A failover with the plan " + plan.text("plan") + " would fail",
                    plan.text("worst"),
                    Href.to("drills"),
                    RunbookSection.DRILL);
        }
        for (RowGroup object :
                groups("kubernetes_notices", row -> row.text("severity").equals("rejected"), "object")) {
            warn(
                    object.text("object") + " is rejected",
                    object.text("message"),
                    Href.to("configuration"),
                    RunbookSection.KUBERNETES);
        }
    }
}
