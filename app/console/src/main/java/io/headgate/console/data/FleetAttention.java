package io.headgate.console.data;

import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ProblemCollector;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Finds the problems in the state of the nodes. Confined to one thread. */
final class FleetAttention {
    private static final Pattern LOCKOUT = Pattern.compile("(?i)nobody can authenticate|all tokens are rejected");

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
        attention.checkAuthenticators();
        attention.items.addAll(TrafficAttention.of(fleet));
        attention.items.addAll(LimitAttention.of(fleet.rows(), fleet.errors()));
        attention.items.addAll(LimitAttention.ofConcurrency(
                fleet.rows().rows("concurrency_limits"), fleet.traffic(), fleet::isPerKey));
        attention.items.addAll(CertificateAttention.of(
                fleet.rows().rows("certificates"), fleet.rows().rows("managed_certificates"), now));
        attention.items.addAll(DnssecAttention.of(fleet.rows().rows("signed_zones")));
        attention.checkControllers();
        attention.checkTasks();
        attention.items.addAll(CacheAttention.of(fleet));
        attention.items.addAll(TracingAttention.of(fleet));
        attention.items.addAll(TransferAttention.of(
                fleet.rows().rows("zone_transfers"), fleet.rows().rows("dns_secondaries")));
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
        if (status.has("memory_shedding")) {
            warn(subject + " is short of memory", "Now " + status.text("memory_shedding"), page, RunbookSection.MEMORY);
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
        for (String door : status.texts("shared_open_doors")) {
            report(
                    node,
                    StatusLevel.BAD,
                    "The node has closed an open door",
                    door,
                    Href.to("configuration"),
                    RunbookSection.OPEN_DOOR);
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
                    RunbookSection.CERTIFICATE_ORDER);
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

    private void checkAuthenticators() {
        for (RowGroup failing : groups("authenticators", row -> row.flag("has_problem"), "name")) {
            items.add(authenticator(failing));
        }
    }

    /** Returns the problem of an authenticator, which is critical if a node has no key to verify tokens with. */
    static AttentionItem authenticator(RowGroup failing) {
        Optional<String> lockout = failing.rows().stream()
                .map(row -> row.text("problem"))
                .filter(LOCKOUT.asPredicate())
                .findFirst();
        String problem = HttpUrls.withoutSecrets(lockout.orElse(failing.text("problem")));
        String name = failing.text("name");
        return new AttentionItem(
                        lockout.isPresent() ? StatusLevel.BAD : StatusLevel.WARNING,
                        "Authenticator " + name
                                + (problem.startsWith("cannot fetch") ? " cannot fetch its keys" : " has a problem"),
                        problem.replaceFirst("^cannot fetch the provider's keys: ", ""),
                        Href.to("authenticator", name),
                        RunbookSection.AUTHENTICATOR)
                .explaining(CauseKeys.authenticator(name));
    }

    /** One item for all of them, because one cause, such as a store outage, often fails several. */
    private void checkTasks() {
        // An authenticator reports the failures of its own task.
        List<String> failing =
                groups(
                                "tasks",
                                row -> row.flag("is_failing")
                                        && !row.text("name").equals("jwks-refresh"),
                                "name")
                        .stream()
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
