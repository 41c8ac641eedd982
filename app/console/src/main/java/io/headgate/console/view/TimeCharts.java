package io.headgate.console.view;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.ChangeMark;
import io.headgate.console.data.Href;
import io.headgate.console.data.TimeRange;
import io.headgate.report.Chart;
import io.headgate.report.Chart.Axis;
import io.headgate.report.PageTemplate;
import io.headgate.report.ResponsiveChart;
import io.headgate.report.ResponsiveChart.Shape;
import io.headgate.report.RoundScale;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

/** Charts of the same points in time, side by side. Legends show the peaks. Confined to one thread. */
public final class TimeCharts<T> implements PageBlock {
    private static final PageTemplate TEMPLATE = PageTemplate.load("console-charts.html");
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int HEIGHT_PIXELS = 130;

    /** More marks would hide the lines. */
    private static final int MAX_MARKS = 40;

    private static final int LISTED_MARKS = 5;

    /** Above this, an axis would reach a thousand milliseconds. */
    private static final double LONG_MILLIS = 800;

    /** One line of a chart. A value of NaN is a gap. */
    public record Line<T>(String name, String color, ToDoubleFunction<T> value) {}

    // The model of console-charts.html.

    record Panel(String title, String unit, List<Legend> legend, String chart, boolean hasValues) {}

    record Legend(String name, String color, String peak) {}

    record Mark(
            String key,
            String time,
            String shape,
            String color,
            String title,
            Href link,
            String detail,
            String author) {}

    /** A period in which the same nodes are missing. */
    private record Gap(long fromMillis, long toMillis, List<String> nodes) {
        String text() {
            return "No data of " + ProblemCollector.listed(nodes) + " from "
                    + SECONDS.format(Instant.ofEpochMilli(fromMillis)) + " to "
                    + SECONDS.format(Instant.ofEpochMilli(toMillis));
        }
    }

    private final Href current;
    private final TimeRange range;
    private final List<T> points;
    private final ToLongFunction<T> millis;
    private final Axis time;
    private final List<Panel> panels = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private Predicate<T> isPartial = _ -> false;
    private List<ChangeMark> marks = List.of();
    private Predicate<ChangeMark> isRelevant = _ -> true;

    /** @param current the page, whose parameter {@code range} selects the period up to {@code end} */
    public TimeCharts(Href current, Instant end, List<T> points, ToLongFunction<T> millis) {
        this.current = current;
        this.points = points;
        this.millis = millis;
        range = TimeRange.of(current.parameter("range"));
        time = new Axis(
                (double) end.minus(range.length()).toEpochMilli(),
                (double) end.toEpochMilli(),
                /* isLogarithmic= */ false);
    }

    /** Marks the changes of this period on the charts that are added afterwards, and lists them. Newest first. */
    public TimeCharts<T> marking(List<ChangeMark> changes) {
        marks = changes.stream()
                .filter(mark -> mark.time().toEpochMilli() >= (long) time.min())
                .toList();
        return this;
    }

    /** Lists only some of the marked changes, until the viewer asks for all. */
    public TimeCharts<T> listing(Predicate<ChangeMark> relevant) {
        isRelevant = relevant;
        return this;
    }

    /**
     * Shades the points that lack nodes on the charts that are added afterwards. Their lines are dotted and not joined
     * to the others, so that a missing node does not look like a drop.
     */
    public TimeCharts<T> lacking(Function<T, List<String>> nodes) {
        isPartial = point -> !nodes.apply(point).isEmpty();
        long from = (long) time.min();
        for (T point : points) {
            List<String> missing = nodes.apply(point);
            long to = millis.applyAsLong(point);
            if (!missing.isEmpty()) {
                boolean continues = !gaps.isEmpty()
                        && gaps.getLast().toMillis == from
                        && gaps.getLast().nodes.equals(missing);
                gaps.add(new Gap(continues ? gaps.removeLast().fromMillis : from, to, missing));
            }
            from = to;
        }
        return this;
    }

    public TimeCharts<T> add(String title, String unit, List<Line<T>> lines) {
        return add(title, unit, lines, /* lowestTop= */ 0, Formats::compact, Formats::compact);
    }

    /** Adds a chart of percentiles in milliseconds, whose axis is in seconds if they are many. */
    public TimeCharts<T> addLatency(String title, List<Line<T>> lines) {
        boolean isLong = lines.stream().anyMatch(line -> peak(line) > LONG_MILLIS);
        return add(
                title,
                isLong ? "s" : "ms",
                lines,
                /* lowestTop= */ 0,
                millis -> Formats.compact(isLong ? millis / 1_000 : millis),
                Formats::roughMillis);
    }

    /** Adds a chart of whole numbers, whose axis is long enough to need no fractions of one. */
    public TimeCharts<T> addCounts(String title, String unit, List<Line<T>> lines) {
        return add(title, unit, lines, /* lowestTop= */ 3, Formats::compact, Formats::compact);
    }

    private TimeCharts<T> add(
            String title,
            String unit,
            List<Line<T>> lines,
            double lowestTop,
            DoubleFunction<String> tickText,
            DoubleFunction<String> peakText) {
        double[] peaks = lines.stream().mapToDouble(this::peak).toArray();
        RoundScale scale = RoundScale.covering(
                DoubleStream.of(peaks).filter(Double::isFinite).reduce(lowestTop, Math::max));
        var chart = new ResponsiveChart(
                title + " in " + unit + ", last " + range.word(), HEIGHT_PIXELS, time, scale.axis());
        scale.addTicks(chart, tickText);
        long tick = range.tick().toMillis();
        for (long at = Math.ceilDiv((long) time.min(), tick) * tick; at <= (long) time.max(); at += tick) {
            chart.xTick((double) at, CLOCK.format(Instant.ofEpochMilli(at)));
        }
        gaps.forEach(gap -> chart.band((double) gap.fromMillis, (double) gap.toMillis, gap.text()));
        marks.subList(0, Math.min(marks.size(), MAX_MARKS))
                .reversed()
                .forEach(mark -> chart.event(
                        Math.min(time.max(), (double) mark.time().toEpochMilli()),
                        shape(mark),
                        color(mark),
                        tooltip(mark)));
        ToDoubleFunction<T> x = point -> (double) millis.applyAsLong(point);
        List<Legend> legend = new ArrayList<>();
        for (Line<T> line : lines) {
            chart.line(
                    points,
                    x,
                    point -> isPartial.test(point) ? Double.NaN : line.value.applyAsDouble(point),
                    line.color);
            if (!gaps.isEmpty()) {
                chart.dashedLine(
                        points,
                        x,
                        point -> isPartial.test(point) ? line.value.applyAsDouble(point) : Double.NaN,
                        line.color);
            }
            legend.add(new Legend(line.name, line.color, peakText.apply(peaks[legend.size()])));
        }
        panels.add(new Panel(
                title, unit, legend, chart.html(), DoubleStream.of(peaks).anyMatch(Double::isFinite)));
        return this;
    }

    private static Shape shape(ChangeMark mark) {
        return switch (mark.kind()) {
            case CONFIGURATION -> Shape.DIAMOND;
            case DRAIN -> Shape.INVERTED_TRIANGLE;
            case ROLLOUT -> Shape.CIRCLE;
        };
    }

    private static String color(ChangeMark mark) {
        return switch (mark.kind()) {
            case CONFIGURATION -> Chart.SKY_BLUE;
            case DRAIN -> Chart.ORANGE;
            case ROLLOUT -> Chart.PURPLE;
        };
    }

    private static String tooltip(ChangeMark mark) {
        return line(SECONDS.format(mark.time()) + " " + mark.title()
                + (mark.author().isEmpty() ? "" : ", by " + mark.author()));
    }

    private static Mark listed(ChangeMark mark) {
        return new Mark(
                Integer.toHexString(mark.hashCode()),
                SECONDS.format(mark.time()),
                shape(mark).path(),
                color(mark),
                line(mark.title()),
                mark.link(),
                line(mark.detail()),
                line(mark.author()));
    }

    private static String line(String text) {
        return Formats.line(text, Cell.MAX_CHARS);
    }

    private double peak(Line<T> line) {
        return points.stream()
                .mapToDouble(line.value)
                .filter(Double::isFinite)
                .max()
                .orElse(Double.NaN);
    }

    @Override
    public String html() {
        boolean listsAll = current.parameter("changes").equals("all");
        List<Mark> listed = marks.stream()
                .filter(mark -> listsAll || isRelevant.test(mark))
                .limit(listsAll ? MAX_MARKS : LISTED_MARKS)
                .map(TimeCharts::listed)
                .toList();
        List<String> lacking = gaps.stream()
                .flatMap(gap -> gap.nodes.stream())
                .distinct()
                .sorted()
                .toList();
        return TEMPLATE.render(Map.of(
                "ranges",
                Tabs.ofRanges(current).html(),
                "panels",
                panels,
                "lacking",
                line(ProblemCollector.listed(lacking)),
                "hasMarks",
                !marks.isEmpty(),
                "marks",
                listed,
                "earlier",
                marks.size() > listed.size()
                        ? Formats.count(marks.size() - listed.size(), listsAll ? "earlier change" : "other change")
                        : "",
                "listsAll",
                listsAll,
                "all",
                current.with("changes", "all")));
    }
}
