package io.headgate.console.pages;

import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.NodeSummary;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The page of one node, and the events of all nodes. Stateless. */
final class NodePages {
    private NodePages() {}

    static Cell state(NodeSummary node) {
        DataRow status = node.status();
        if (status == null) {
            return Cell.badge(StatusLevel.NEUTRAL, "unknown").withNote("does not respond");
        }
        return node.isSilent()
                ? Cell.badge(StatusLevel.NEUTRAL, status.text("state")).withNote("when it last responded")
                : Cell.badge(node.isServing() ? StatusLevel.GOOD : StatusLevel.WARNING, status.text("state"));
    }

    /** Returns how many of {@code total} nodes serve. One that is slow to respond is not known not to. */
    static Cell count(FleetSnapshot fleet, long total) {
        long silent = fleet.nodes().stream().filter(NodeSummary::isSilent).count();
        long running = fleet.nodes().stream()
                .filter(node -> node.isSilent() || node.isServing())
                .count();
        return Cell.of(Formats.count(running) + " of " + Formats.count(total))
                .withNote(silent == 0 ? "serving" : "registered, " + Formats.count(silent) + " not responding");
    }

    static PageView node(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        NodeSummary node = request.fleet().nodes().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> PageRequest.notFound("running node", name));
        var view = new PageView("Node " + name);
        Cards facts = Cards.facts()
                .add("State", state(node))
                .add("Site", Cell.of(node.site()))
                .add("Revision", Cell.of(node.revision()));
        DataRow status = node.status();
        if (status == null) {
            return view.add(facts);
        }
        facts.add("Applied", request.time(status.time("configuration_applied")))
                .add("Started", request.time(status.time("started")))
                .add("Version", Cell.of(status.text("version")).withNote("Java " + status.text("java")))
                .add("Event loops", Cell.of(status.count("workers")).withNote(status.text("transport")))
                .add("Store member", Cell.of(status.text("member_name")).withNote(status.text("member_problem")))
                .add("File", Cell.code(status.text("file")));
        if (status.has("session_tickets_source")) {
            facts.add(
                    "Session ticket key",
                    Cell.of(status.text("session_tickets_source").equals("fleet") ? "the fleet's" : "the node's own")
                            .withNote("rotated " + status.count("session_tickets_age_seconds") / 60 + " min ago"));
        }
        if (status.has("sql_bind")) {
            facts.add(
                            "SQL sessions waiting",
                            Cell.of(status.count("sql_waiting"))
                                    .withNote(status.count("sql_lock_waits") + " lock waits in total"))
                    .add("SQL deadlocks", Cell.of(status.count("sql_deadlocks")))
                    .add("SQL lost locks", Cell.of(status.count("sql_lost_locks")));
        }
        if (status.has("memory_pressure")) {
            facts.add(
                            "Memory",
                            Cell.of(Formats.bytes(status.count("memory_used_bytes")) + " of "
                                            + Formats.bytes(status.count("memory_capacity_bytes")))
                                    .withNote(status.text("memory_scarcest") + "; limit "
                                            + Formats.bytes(status.count("memory_limit_bytes"))))
                    .add(
                            "Memory pressure",
                            Cell.badge(
                                            status.has("memory_shedding") ? StatusLevel.WARNING : StatusLevel.GOOD,
                                            status.text("memory_pressure"))
                                    .withNote(status.text("memory_shedding")));
        }
        rejection(status).ifPresent(view::add);
        List<DataRow> events =
                Objects.requireNonNullElse(request.optional(request.data().events()), List.of());
        view.add(facts);
        List<DataRow> addresses = request.fleet().rows().where("anycast", "node", name);
        if (!addresses.isEmpty()) {
            view.add(anycast(addresses));
        }
        List<DataRow> uses = request.fleet().rows().where("memory_uses", "node", name);
        if (!uses.isEmpty()) {
            view.add(memory(uses)).add(shed(request.fleet().rows().where("nodes_memory_shed", "node", name)));
        }
        return view.add(table(
                request,
                events.stream().filter(event -> event.text("node").equals(name)).toList()));
    }

    private static DataTable<DataRow> memory(List<DataRow> uses) {
        return new DataTable<>("Memory by use", uses)
                .keyedBy(row -> row.text("use"))
                .column("Use", row -> Cell.of(row.text("use")))
                .column("Kind", row -> Cell.of(row.text("kind")))
                .column("Size", row -> Cell.of(Formats.bytes(row.count("bytes"))));
    }

    private static DataTable<DataRow> shed(List<DataRow> counts) {
        return new DataTable<>("Shed for lack of memory", counts)
                .keyedBy(row -> row.text("what"))
                .column("Action", row -> Cell.of(row.text("what")))
                .number("Count", row -> Cell.of(row.count("count")));
    }

    private static DataTable<DataRow> anycast(List<DataRow> addresses) {
        return new DataTable<>("Anycast addresses", addresses)
                .keyedBy(row -> row.text("address"))
                .column("Address", row -> Cell.code(row.text("address")))
                .column(
                        "State",
                        row -> Cell.badge(
                                row.has("problem") ? StatusLevel.WARNING : StatusLevel.GOOD,
                                row.flag("announced") ? "announced" : "withdrawn"))
                .column("BGP peers", row -> row.has("peers") ? Cell.of(row.count("peers")) : Cell.of("unknown"))
                .column("Problem", row -> Cell.of(row.text("problem")));
    }

    /** Returns the errors of a configuration that a node has rejected. */
    static Optional<Banner> rejection(DataRow status) {
        String message = status.text("node") + " has rejected the latest configuration, and serves the previous one.";
        return status.has("rejected_time")
                ? Optional.of(new Banner(StatusLevel.BAD, message, status.texts("rejected_problems")))
                : Optional.empty();
    }

    static PageView events(PageRequest request) throws InterruptedException {
        List<DataRow> events = request.search(
                request.required(request.data().events()), event -> event.searchText("node", "kind", "message"));
        return new PageView("Events")
                .subtitle("The recent events of the nodes, including the audit log.")
                .add(InputForm.search(request.self(), "Search by node, kind or message"))
                .add(table(request, events));
    }

    private static DataTable<DataRow> table(PageRequest request, List<DataRow> events) {
        return new DataTable<>("Recent events", events)
                .paged(request.self(), "page")
                .keyedBy(event -> event.text("node") + " " + event.count("id"))
                .ifEmpty("No event matches.")
                .column("Time", event -> request.time(event.time("time")))
                .column("Node", event -> Cell.of(event.text("node")))
                .column("Kind", event -> Cell.of(event.text("kind")))
                .column("Message", event -> Cell.of(event.text("message")));
    }
}
