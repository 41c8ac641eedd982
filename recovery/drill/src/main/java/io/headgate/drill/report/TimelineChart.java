package io.headgate.drill.report;

import static io.headgate.drill.report.ReportTime.format;

import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.drill.report.ReportDetails.StepSummary;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.report.Chart;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The timeline section of the HTML report. Its axis starts when the run began, and the time before, during and after
 * the steps adds up to the duration in the report's header. Confined to one thread.
 */
final class TimelineChart {
    /** The shortest bar that is still visible, in percent of the axis. */
    private static final double MIN_WIDTH = 0.4;

    /** A step that was retried more often shows only its total duration. */
    private static final int MOST_DURATIONS = 3;

    private enum Style {
        OVERHEAD("#bbbbbb", "outside the steps"),
        PRECONDITION(Chart.SKY_BLUE, "precondition"),
        ACTION(Chart.BLUE, "action"),
        POSTCONDITION(Chart.GREEN, "postcondition"),
        ROLLBACK(Chart.ORANGE, "rollback"),
        FAILED(Chart.VERMILION, "failed"),
        OUTAGE(Chart.PURPLE, "clients saw errors");

        private final String color;
        private final String label;

        Style(String color, String label) {
            this.color = color;
            this.label = label;
        }
    }

    private record Bar(long beginMillis, long endMillis, Style style, String tooltip) {}

    private record Row(String name, List<Bar> bars, String duration) {}

    // The model of the timeline in drill-report.html. Positions are in percent of the axis.
    record Section(
            String explanation,
            List<PlacedRow> rows,
            String axisEnd,
            List<LegendEntry> legend,
            boolean isExtended,
            List<String> events) {}

    record PlacedRow(String name, List<PlacedBar> bars, String duration) {}

    record PlacedBar(String left, String width, String color, String tooltip) {}

    record LegendEntry(String color, String label) {}

    private final DrillReport report;
    private final long beginMillis;
    private final List<Row> rows = new ArrayList<>();

    private TimelineChart(DrillReport report) {
        this.report = report;
        beginMillis = Instant.parse(report.run().begun()).toEpochMilli();
    }

    /** Lays out the section; returns null if no step ran. */
    static @Nullable Section of(DrillReport report) {
        List<StepSummary> steps = ReportDetails.steps(report).stream()
                .filter(step -> !step.parts().isEmpty())
                .toList();
        return steps.isEmpty() ? null : new TimelineChart(report).layOut(steps);
    }

    private Section layOut(List<StepSummary> steps) {
        List<PartTime> parts =
                steps.stream().flatMap(step -> step.parts().stream()).toList();
        long lastMillis = parts.stream()
                        .mapToLong(part -> part.beginMillis() + part.tookMillis())
                        .max()
                        .orElseThrow()
                - beginMillis;
        long total = Math.max(0, Objects.requireNonNullElse(ReportTime.millisOf(report.run()), lastMillis));
        // Clamped because a resumed run has times from the clocks of several machines.
        long first =
                Math.clamp(parts.stream().mapToLong(PartTime::beginMillis).min().orElseThrow() - beginMillis, 0, total);
        long last = Math.clamp(lastMillis, first, total);
        // Rounding the boundaries instead of the durations makes the shown values add up.
        long before = ReportTime.round(first, total);
        long during = ReportTime.round(last, total) - before;
        long after = ReportTime.round(total, total) - before - during;

        addOverhead("Before the first step", 0, first, before);
        steps.forEach(this::addStep);
        addOverhead("After the last step", last, total, after);
        ClientImpact.of(report).forEach(impact -> addOutages(impact, beginMillis + total));

        return section(explain(total, before, during, after), beginMillis + total);
    }

    private String explain(long total, long before, long during, long after) {
        boolean isRehearsal = report.run().kind().equals("rehearsal");
        List<String> spans = new ArrayList<>();
        if (before > 0) {
            spans.add(format(before) + " before the first step ("
                    + (isRehearsal ? "starting the sandbox and the copies" : "preparing the run and any canaries")
                    + ")");
        }
        spans.add((during > 0 ? format(during) : "a moment") + " from the first step to the end of the last");
        if (after > 0) {
            spans.add(format(after) + " after the last step ("
                    + (isRehearsal ? "final checks and removing the copies" : "finishing the run") + ")");
        }
        return "The run took " + format(total) + ": " + String.join(", ", spans) + ".";
    }

    private void addOverhead(String name, long fromMillis, long toMillis, long shownMillis) {
        if (shownMillis > 0) {
            var bar = new Bar(beginMillis + fromMillis, beginMillis + toMillis, Style.OVERHEAD, name);
            rows.add(new Row(name, List.of(bar), format(shownMillis)));
        }
    }

    private void addStep(StepSummary step) {
        List<Bar> bars = new ArrayList<>();
        for (PartTime part : step.parts()) {
            Style style = style(part);
            String tooltip = style.label + ", " + duration(part) + ": " + part.words();
            bars.add(new Bar(part.beginMillis(), part.beginMillis() + part.tookMillis(), style, tooltip));
        }
        String duration = bars.size() > MOST_DURATIONS
                ? step.took() + " in " + bars.size() + " parts"
                : step.parts().stream().map(TimelineChart::duration).collect(Collectors.joining(" + "));
        rows.add(new Row(step.name(), bars, duration));
    }

    private static String duration(PartTime part) {
        if (part.endMillis() == null) {
            return "interrupted";
        }
        return part.tookMillis() <= 0 ? "<1ms" : format(part.tookMillis());
    }

    private static Style style(PartTime part) {
        if (!part.result().equals("done")) {
            return Style.FAILED;
        }
        return switch (part.part()) {
            case "check" -> Style.PRECONDITION;
            case "prove" -> Style.POSTCONDITION;
            case "undo" -> Style.ROLLBACK;
            default -> Style.ACTION;
        };
    }

    private void addOutages(ClientImpact impact, long runEndMillis) {
        FailoverMeasurement measured = impact.measured();
        if (measured == null) {
            return;
        }
        List<Bar> bars = new ArrayList<>();
        for (FailoverMeasurement.Outage outage : measured.outages()) {
            long from = outage.begin().toEpochMilli();
            Instant end = outage.end();
            long to = end == null ? Math.max(from, runEndMillis) : end.toEpochMilli();
            bars.add(new Bar(from, to, Style.OUTAGE, outage.client() + ": " + outage.problem()));
        }
        String duration = bars.isEmpty() ? "no errors" : "about " + format(Math.round(measured.errorSeconds() * 1_000));
        rows.add(new Row("Clients of " + impact.service().service(), bars, duration));
    }

    private Section section(String explanation, long runEndMillis) {
        long endMillis = rows.stream()
                .flatMap(row -> row.bars().stream())
                .filter(bar -> bar.style() == Style.OUTAGE)
                .mapToLong(Bar::endMillis)
                .reduce(runEndMillis, Math::max);
        List<PlacedRow> placed = new ArrayList<>();
        for (Row row : rows) {
            var bars = row.bars().stream().map(bar -> place(bar, endMillis)).toList();
            placed.add(new PlacedRow(row.name(), bars, row.duration()));
        }
        List<LegendEntry> legend = rows.stream()
                .flatMap(row -> row.bars().stream().map(Bar::style))
                .distinct()
                .sorted()
                .map(style -> new LegendEntry(style.color, style.label))
                .toList();
        List<String> events = report.turns().stream()
                .map(turn -> "At " + format(Math.max(0, turn.millis() - beginMillis)) + ": " + turn.words())
                .toList();
        return new Section(
                explanation, placed, format(endMillis - beginMillis), legend, endMillis > runEndMillis, events);
    }

    private PlacedBar place(Bar bar, long endMillis) {
        double left = Math.min(percent(bar.beginMillis(), endMillis), 100 - MIN_WIDTH);
        double width = Math.max(MIN_WIDTH, percent(bar.endMillis(), endMillis) - left);
        return new PlacedBar(
                String.format(Locale.ROOT, "%.2f", left),
                String.format(Locale.ROOT, "%.2f", width),
                bar.style().color,
                bar.tooltip());
    }

    private double percent(long millis, long endMillis) {
        return Math.clamp(100.0 * (millis - beginMillis) / Math.max(1, endMillis - beginMillis), 0, 100);
    }
}
