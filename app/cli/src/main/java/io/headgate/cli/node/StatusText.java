package io.headgate.cli.node;

import io.headgate.admin.CertificateExpiry;
import io.headgate.base.UnitText;
import io.headgate.cli.delivery.DeliveryText;
import io.headgate.cli.dnssec.SignedZoneText;
import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.fleet.clock.ClockStatus;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.node.status.ListenerRow;
import io.headgate.node.status.NodeStatus;
import io.headgate.telemetry.ColumnValue;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.StatusColumn;
import io.headgate.telemetry.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the response of {@code /status} for the terminal: a summary and one table per kind of object. Stateless. */
public final class StatusText {
    private StatusText() {}

    /** The whole of it, each line ended; {@code json} is what the node has answered. */
    public static String render(Map<?, ?> json) {
        RowCells status = RowCells.of(NodeStatus.RELATION, json);
        var text = new StringBuilder();
        head(text, status);
        section(
                text,
                "FAILING TASKS",
                TextTable.of(status.rows("tasks").stream()
                        .filter(task -> task.flag("isFailing"))
                        .toList()));
        RowCells kubernetes = status.part("kubernetes");
        if (kubernetes != null) {
            kubernetes(text, kubernetes);
        }
        List<RowCells> listeners = status.rows("listeners");
        section(text, "LISTENERS", TextTable.of(listeners, ListenerRow.LAYER_7));
        section(text, "LAYER 4", TextTable.of(listeners, ListenerRow.LAYER_4));
        section(text, "FORWARDED BY THE KERNEL", TextTable.of(status.rows("forwarded")));
        List<RowCells> endpoints = status.rows("pools").stream()
                .flatMap(pool -> pool.rows("endpoints").stream())
                .toList();
        section(text, "ENDPOINTS", TextTable.of(endpoints));
        section(text, "ROUTES", TextTable.of(status.rows("routes")));
        for (RouteFilterType<?> type : FilterTypes.OF_ROUTES) {
            List<RowCells> rows = FilterRow.summarised(type, status.rows(type.key()));
            section(text, type.key().toUpperCase(Locale.ROOT), TextTable.of(rows));
        }
        RowCells cache = status.part("responseCache");
        if (cache != null) {
            section(text, "CACHE STORAGE", TextTable.of(List.of(cache)));
            Stream.of("memoryProblem", "diskProblem")
                    .filter(cache::has)
                    .forEach(problem -> line(text, "PROBLEM: " + cache.text(problem)));
        }
        RowCells issuance = status.part("issuance");
        if (issuance != null) {
            text.append("\nMANAGED CERTIFICATES\n");
            if (issuance.has("problem")) {
                line(text, "PROBLEM: " + issuance.text("problem"));
            }
            text.append(ManagedCertificateText.summary(status.rows("managedCertificates")));
        }
        NodeStatus.RELATION.inJson().forEach(column -> feature(text, status, column));
        return text.toString();
    }

    /** Appends the table of a relation that has a title, or the several tables of delivery or DNS. */
    private static void feature(StringBuilder text, RowCells status, StatusColumn<NodeStatus> column) {
        String name = column.name();
        if (column.value() instanceof ColumnValue.Rows<NodeStatus, ?> rows) {
            rows.relation().title().ifPresent(title -> section(text, title, TextTable.of(status.rows(name))));
        } else if (column.value() instanceof ColumnValue.Part<NodeStatus, ?> part && status.has(name)) {
            RowCells row = Objects.requireNonNull(status.part(name));
            switch (name) {
                case "delivery" -> text.append("\nDELIVERY\n").append(DeliveryText.status(row));
                case "dns" -> dns(text, row);
                case "signing" -> signing(text, row, status.rows("signedZones"));
                default -> part.relation().title().ifPresent(title -> section(text, title, TextTable.of(List.of(row))));
            }
        }
    }

    private static void dns(StringBuilder text, RowCells dns) {
        section(text, "DNS", TextTable.of(dns.rows("addresses")));
        section(text, "ZONES", TextTable.of(dns.rows("zones")));
        section(text, "MAPS", TextTable.of(dns.rows("maps")));
        section(text, "HOSTS BY SITE", TextTable.of(dns.rows("hosts")));
    }

    private static void signing(StringBuilder text, RowCells signing, List<RowCells> zones) {
        text.append("\nDNSSEC\n");
        if (signing.has("problem")) {
            line(text, "PROBLEM: " + signing.text("problem"));
        }
        text.append(zones.isEmpty() ? "no signed zones\n" : SignedZoneText.table(zones));
    }

    private static void section(StringBuilder text, String title, TextTable table) {
        if (!table.isEmpty()) {
            text.append('\n').append(title).append('\n').append(table.render());
        }
    }

    private static void head(StringBuilder text, RowCells status) {
        line(
                text,
                "headgate " + status.text("version") + ": " + status.text("state") + ", up "
                        + duration(status.count("uptimeSeconds")) + " since " + seconds(status, "started") + ", "
                        + status.count("workers") + " workers on " + status.text("transport"));
        RowCells inForce = status.part("configuration");
        line(
                text,
                status.text("file") + ": "
                        + (inForce == null
                                ? "no active configuration yet"
                                : "revision " + inForce.count("revision") + " since " + seconds(inForce, "applied")
                                        + ": " + inForce.text("summary")));
        RowCells shared = status.part("shared");
        if (shared != null) {
            shared(text, shared);
        }
        RowCells clock = status.part("clock");
        if (clock != null && clock.has("problem")) {
            line(text, "PROBLEM: " + clock.text("problem") + ". " + ClockStatus.ADVICE);
        }
        RowCells shares = status.part("shares");
        if (shares != null) {
            line(text, shares(shares));
        }
        RowCells tickets = status.part("sessionTickets");
        // A standalone node always uses its own key.
        if (tickets != null && shared != null) {
            line(
                    text,
                    "TLS session tickets: "
                            + (tickets.text("source").equals("fleet") ? "the fleet's" : "this node's own")
                            + " key, rotated " + duration(tickets.count("ageSeconds")) + " ago");
        }
        RowCells member = status.part("member");
        if (member != null) {
            line(
                    text,
                    "store member " + member.text("name") + ": " + state(member)
                            + (member.has("problem") ? ", PROBLEM: " + member.text("problem") : ""));
        }
        RowCells sql = status.part("sql");
        if (sql != null) {
            line(
                    text,
                    "SQL on " + sql.text("bind") + ": " + sql.count("clients") + " clients, " + sql.count("statements")
                            + " statements, " + sql.count("refused") + " rejected or failed"
                            + (sql.has("running") ? ", " + sql.count("running") + " running" : ""));
        }
        RowCells console = status.part("console");
        if (console != null) {
            line(
                    text,
                    "console: " + console.count("sessions") + " sessions, " + console.count("views") + " pages served");
        }
        RowCells memory = status.part("memory");
        if (memory != null) {
            memory(text, memory, status.rows("memoryUses"));
        }
        RowCells warmUp = status.part("warmUp");
        if (warmUp != null) {
            line(
                    text,
                    "warm-up " + warmUp.text("state") + ": " + Math.round(warmUp.decimal("seconds")) + " s, "
                            + warmUp.count("requests") + " requests");
        }
        RowCells before = status.part("predecessor");
        if (before != null) {
            line(
                    text,
                    "took over from process " + before.count("process") + " at " + seconds(before, "time")
                            + (before.flag("isEnding") ? ", which is still draining connections" : ""));
        }
        Instant now = status.time("started").plusSeconds(status.count("uptimeSeconds"));
        for (RowCells each : status.rows("certificates")) {
            var certificate =
                    new CertificateExpiry(each.text("file"), each.text("use"), each.time("due"), each.time("end"));
            RowCells machine = each.part("machine");
            if (machine != null) {
                line(text, enrolment(machine, certificate.end(), now));
            }
            if (machine == null && certificate.isDue(now)) {
                line(text, "CERTIFICATE " + certificate.words(now));
            }
            if (each.has("problem")) {
                line(text, "CERTIFICATE " + certificate.describe(each.text("problem")));
            }
        }
        RowCells rejected = status.part("rejected");
        if (rejected != null) {
            line(text, "REJECTED at " + seconds(rejected, "time") + ":");
            rejected.texts("problems").forEach(problem -> line(text, "  " + problem));
        }
    }

    private static void memory(StringBuilder text, RowCells memory, List<RowCells> uses) {
        line(
                text,
                "memory: %d of %d MiB (%s), limit %d MiB"
                                .formatted(
                                        memory.count("usedBytes") >> 20,
                                        memory.count("capacityBytes") >> 20,
                                        memory.text("scarcest"),
                                        memory.count("limitBytes") >> 20)
                        + (memory.has("shedding") ? ", PRESSURE: " + memory.text("shedding") : ""));
        for (String kind : List.of("measured", "reserved")) {
            nonZero(
                    text,
                    kind + " MiB",
                    uses.stream()
                            .filter(use -> use.text("kind").equals(kind))
                            .map(use -> Map.entry(use.text("use"), use.count("bytes") >> 20)));
        }
        nonZero(text, "shed", memory.counts("shed").entrySet().stream());
    }

    private static void nonZero(StringBuilder text, String title, Stream<Map.Entry<String, Long>> counts) {
        String listed = counts.filter(each -> each.getValue() > 0)
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
        if (!listed.isEmpty()) {
            line(text, "  " + title + ": " + listed);
        }
    }

    private static String enrolment(RowCells machine, Instant end, Instant now) {
        String enrolled = "enrolled as " + machine.text("role");
        if (now.isAfter(end)) {
            return enrolled + ", but its CERTIFICATE EXPIRED at " + end + ": repeat its join with a new token";
        }
        String valid = enrolled + ", certificate valid until " + end;
        if (!machine.flag("isRenewalFailing")) {
            return valid + ", renewed automatically";
        }
        return valid + ", RENEWAL IS FAILING"
                + (machine.has("checked") ? " since " + seconds(machine, "checked") : "")
                + ": check that it reaches a member, and that it was not removed";
    }

    private static void kubernetes(StringBuilder text, RowCells kubernetes) {
        String leader = kubernetes.flag("isLeader")
                ? "this replica is the leader"
                : kubernetes.has("leader") ? "the leader is " + kubernetes.text("leader") : "no leader is known";
        text.append("\nKUBERNETES\n");
        line(
                text,
                kubernetes.text("server") + ": " + (kubernetes.flag("isSynced") ? "synced" : "NOT SYNCED YET") + "; "
                        + leader);
        kubernetes.texts("problems").forEach(problem -> line(text, "PROBLEM: " + problem));
        text.append(TextTable.of(kubernetes.rows("kinds")).render());
        section(text, "KUBERNETES OBJECTS WITH PROBLEMS", TextTable.of(kubernetes.rows("notices")));
    }

    private static void shared(StringBuilder text, RowCells shared) {
        line(
                text,
                "node " + shared.text("node") + (shared.has("site") ? " in " + shared.text("site") : "")
                        + ", configuration from the store at " + shared.text("store")
                        + (shared.flag("isUp")
                                ? ", newest revision " + shared.count("newest")
                                : ", WHICH CANNOT BE USED: " + shared.text("problem")));
        if (shared.has("openDoors")) {
            shared.texts("openDoors").forEach(door -> line(text, "CRITICAL: closed an open door: " + door));
        }
        if (shared.has("files")) {
            line(text, "its files are in " + shared.text("files"));
        }
        RowCells secrets = shared.part("secrets");
        if (secrets != null) {
            List<Long> accepted =
                    secrets.texts("accepts").stream().map(Long::valueOf).toList();
            line(text, new FleetSecrets.Known(secrets.count("uses"), accepted, null).words());
        }
        List<String> present = shared.texts("present");
        if (!present.isEmpty()) {
            line(text, "health checks are shared by " + String.join(", ", present));
        }
    }

    private static String shares(RowCells shares) {
        String parts = shares.decimal("leaseSeconds") > 0
                ? "this node has its shares"
                : "THIS NODE'S SHARES HAVE EXPIRED because it cannot reach the store";
        String divider = shares.has("divider") ? "divided by " + shares.text("divider") : "not divided yet";
        return "global rate limits: " + divider
                + (shares.has("nodes")
                        ? " among " + shares.count("nodes") + ", of which " + shares.count("unconfirmed")
                                + " have not confirmed the last change"
                        : "")
                + "; " + parts;
    }

    private static String state(RowCells member) {
        if (member.text("id").isEmpty()) {
            return "ended";
        }
        String role = member.flag("isLeader") ? "leads" : member.flag("hasLeader") ? "follows" : "KNOWS NO LEADER";
        return role + ", at revision " + member.count("revision");
    }

    private static void line(StringBuilder text, String line) {
        text.append(DisplayText.text(line)).append('\n');
    }

    private static Instant seconds(RowCells row, String column) {
        return row.time(column).truncatedTo(ChronoUnit.SECONDS);
    }

    /** {@code 3d 4h}, {@code 4h 12m}, {@code 12m 5s}, {@code 5s}: the two largest units. */
    private static String duration(long seconds) {
        return UnitText.roughDuration(Duration.ofSeconds(seconds), /* separator= */ " ");
    }
}
