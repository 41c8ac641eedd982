package io.headgate.console.pages;

import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetRows;
import io.headgate.console.data.Href;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.ScalingSeries;
import io.headgate.console.data.ScalingSeries.Point;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.data.TimeRange;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageView;
import io.headgate.console.view.TimeCharts;
import io.headgate.console.view.TimeCharts.Line;
import io.headgate.report.Chart;
import java.util.List;
import java.util.stream.Stream;

/** The autoscaler's targets: their load, their size and the reason for each decision. Stateless. */
final class ScalingPages {
    private ScalingPages() {}

    static PageView all(PageRequest request) throws InterruptedException {
        List<RowGroup> targets = RowGroup.of(request.fleet().rows().rows("scaling"), "name");
        return new PageView("Autoscaling")
                .add(new DataTable<>("Targets", targets)
                        .paged(request.self(), "page")
                        .keyedBy(target -> target.text("name"))
                        .ifEmpty("No pool is autoscaled. Add an entry under scaling to size a pool by its load.")
                        .column(
                                "Target",
                                target -> Cell.of(target.text("name"))
                                        .linkedTo(Href.to("scaling", target.text("name")))
                                        .withNote("pool " + target.text("pool") + " " + target.text("site")))
                        .column("State", ScalingPages::state)
                        .number("Load", ScalingPages::load)
                        .number("Size", ScalingPages::size)
                        .column("Reason", target -> Cell.of(reason(target))));
    }

    private static Cell state(RowGroup target) {
        boolean hasProblem = !target.anyText("problem").isEmpty()
                || !target.anyText("notice").isEmpty();
        String state = target.text("state");
        return Cell.badge(
                hasProblem ? StatusLevel.WARNING : state.equals("settled") ? StatusLevel.GOOD : StatusLevel.NEUTRAL,
                state);
    }

    private static Cell load(RowGroup target) {
        double load =
                target.rows().stream().mapToDouble(row -> row.decimal("load")).sum();
        return Cell.of(Formats.compact(load)).withNote("requests in flight");
    }

    private static Cell size(RowGroup target) {
        Cell size = target.text("state").equals("unknown")
                ? Cell.UNKNOWN
                : Cell.of(target.first().count("replicas"));
        return size.withNote("from " + target.text("min") + " to " + target.text("max"));
    }

    private static String reason(RowGroup target) {
        return Stream.of("blocked", "problem", "notice", "held", "why")
                .map(target::text)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    static PageView target(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetRows rows = request.fleet().rows();
        List<DataRow> nodes = rows.where("scaling", "name", name);
        if (nodes.isEmpty()) {
            throw PageRequest.notFound("scaling target", name);
        }
        var target = new RowGroup(nodes);
        List<String> causes = target.first().texts("causes");
        var view = new PageView("Autoscaling of " + name)
                .subtitle(reason(target))
                .buttons(causes.contains("advise-only") ? List.of() : ConsoleAction.SCALE.button(request, name))
                .buttons(causes.contains("override") ? ConsoleAction.RELEASE.button(request, name) : List.of())
                .buttons(
                        target.text("state").equals("stopped")
                                ? ConsoleAction.RESUME_SCALING.button(request, name)
                                : List.of())
                .add(Cards.facts()
                        .add("State", state(target))
                        .add("Since", request.time(target.first().time("since")))
                        .add("Pool", Cell.of(target.text("pool")).linkedTo(Href.to("pool", target.text("pool"))))
                        .add("Load", load(target))
                        .add("Size", size(target))
                        .add("Serving", Cell.of(target.first().count("serving"))));
        ScalingSeries series = request.optional(request.data().scaling(name, TimeRange.of(request.parameter("range"))));
        if (series != null) {
            view.add(new TimeCharts<>(request.self(), series.end(), series.points(), Point::millis)
                    .marking(TrafficCharts.marks(request))
                    .lacking(Point::missing)
                    .add("Load", "requests in flight", List.of(new Line<>("In flight", Chart.SKY_BLUE, Point::load)))
                    .addCounts(
                            "Size",
                            "replicas",
                            List.of(
                                    new Line<>("Required by the load", Chart.ORANGE, Point::wanted),
                                    new Line<>("Set", Chart.GREEN, Point::replicas))));
        }
        // Every node reports the same decisions.
        List<DataRow> decisions = rows.where("scaling_changes", "scaling", name).stream()
                .filter(row -> row.text("node").equals(target.text("node")))
                .toList();
        return view.add(new DataTable<>("Decisions", decisions)
                .ifEmpty("The size has not changed yet.")
                .column("Time", row -> request.time(row.time("time")))
                .column("Size", row -> Cell.of(row.count("size_before") + " → " + row.count("size_after")))
                .column("Reason", row -> Cell.of(row.text("why"))));
    }
}
