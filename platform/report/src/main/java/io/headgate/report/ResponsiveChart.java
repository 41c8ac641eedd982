package io.headgate.report;

import static java.util.Map.entry;

import io.headgate.report.Chart.Axis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Builds a chart for an HTML page that takes the available width. Unlike a {@link Chart}, which is scaled like an
 * image, it keeps its height and the size of its text and markers, so it stays legible on a phone. All text is escaped.
 * Confined to one thread.
 */
public final class ResponsiveChart {
    private static final PageTemplate TEMPLATE = PageTemplate.load("responsive-chart.html");

    /** The width and the height of the {@code viewBox} that holds areas and lines, and is stretched over the chart. */
    private static final int RESOLUTION = 10_000;

    /** The shape of a marker. Shapes distinguish series where colors cannot, such as in print. */
    public enum Shape {
        CIRCLE("M-4 0a4 4 0 1 0 8 0a4 4 0 1 0-8 0z"),
        SQUARE("M-3.5-3.5h7v7h-7z"),
        DIAMOND("M0-5l5 5-5 5-5-5z"),
        TRIANGLE("M0-5l4.5 8.5h-9z"),
        INVERTED_TRIANGLE("M0 5l4.5-8.5h-9z"),
        PLUS("M-1.3-5h2.6v3.7h3.7v2.6h-3.7v3.7h-2.6v-3.7h-3.7v-2.6h3.7z"),
        CROSS("M-2.6-4.4l2.6 2.6 2.6-2.6 1.8 1.8-2.6 2.6 2.6 2.6-1.8 1.8-2.6-2.6-2.6 2.6-1.8-1.8 2.6-2.6-2.6-2.6z"),
        BAR("M-5-1.8h10v3.6h-10z");

        private final String path;

        Shape(String path) {
            this.path = path;
        }

        /** Returns the SVG path, which is centered on the origin and at most 10 pixels wide. */
        public String path() {
            return path;
        }
    }

    // The model of responsive-chart.html. Positions are percentages of the width or the height.
    record Outline(String path, String color, boolean isDashed) {}

    record Band(double x, double width, String tooltip) {}

    record Marker(double x, double y, String path, String color, String tooltip) {}

    record Label(double at, String text) {}

    private final String description;
    private final int heightPixels;
    private final Axis xAxis;
    private final Axis yAxis;
    private final List<Outline> areas = new ArrayList<>();
    private final List<Outline> lines = new ArrayList<>();
    private final List<Marker> markers = new ArrayList<>();
    private final List<Marker> events = new ArrayList<>();
    private final List<Band> bands = new ArrayList<>();
    private final List<Label> xTicks = new ArrayList<>();
    private final List<Label> yTicks = new ArrayList<>();
    private final List<Label> rules = new ArrayList<>();
    private String xTitle = "";
    private String yTitle = "";

    /** Creates an empty chart. Screen readers announce its {@code description}. */
    public ResponsiveChart(String description, int heightPixels, Axis xAxis, Axis yAxis) {
        this.description = description;
        this.heightPixels = heightPixels;
        this.xAxis = xAxis;
        this.yAxis = yAxis;
    }

    /** Sets the titles of the axes; an empty one is omitted. */
    public ResponsiveChart titles(String x, String y) {
        xTitle = x;
        yTitle = y;
        return this;
    }

    /**
     * Adds adjacent columns of equal width that fill the chart, in front of earlier ones. They are clipped at its top,
     * and NaN leaves a gap.
     */
    public ResponsiveChart columns(List<Double> values, String color) {
        var path = new StringBuilder("M0 " + RESOLUTION);
        long previous = RESOLUTION;
        for (int i = 0; i < values.size(); i++) {
            long top = values.get(i).isNaN() ? RESOLUTION : Math.max(0, scaled(y(values.get(i))));
            if (top != previous) {
                path.append('H').append((long) i * RESOLUTION / values.size());
                path.append('V').append(top);
                previous = top;
            }
        }
        areas.add(new Outline(path + "H" + RESOLUTION + "V" + RESOLUTION + "z", color, /* isDashed= */ false));
        return this;
    }

    /** Adds a line through the points, which is clipped at the edges of the chart. A y of NaN leaves a gap. */
    public <T> ResponsiveChart line(List<T> points, ToDoubleFunction<T> x, ToDoubleFunction<T> y, String color) {
        return line(points, x, y, color, /* isDashed= */ false);
    }

    /** Like {@link #line}, for values that are uncertain. */
    public <T> ResponsiveChart dashedLine(List<T> points, ToDoubleFunction<T> x, ToDoubleFunction<T> y, String color) {
        return line(points, x, y, color, /* isDashed= */ true);
    }

    private <T> ResponsiveChart line(
            List<T> points, ToDoubleFunction<T> x, ToDoubleFunction<T> y, String color, boolean isDashed) {
        List<String> segment = new ArrayList<>();
        for (T point : points) {
            double value = y.applyAsDouble(point);
            if (Double.isNaN(value)) {
                endSegment(segment, color, isDashed);
            } else {
                segment.add(scaled(x(x.applyAsDouble(point))) + "," + scaled(y(value)));
            }
        }
        endSegment(segment, color, isDashed);
        return this;
    }

    private void endSegment(List<String> points, String color, boolean isDashed) {
        if (points.size() == 1) {
            // A line needs two points. With round caps, one of length zero is a dot.
            points.add(points.getFirst());
        }
        if (!points.isEmpty()) {
            lines.add(new Outline(String.join(" ", points), color, isDashed));
        }
        points.clear();
    }

    /** Adds a marker, if it is on both axes. */
    public ResponsiveChart marker(double x, double y, Shape shape, String color, String tooltip) {
        if (xAxis.contains(x) && yAxis.contains(y)) {
            markers.add(new Marker(x(x), y(y), shape.path, color, tooltip));
        }
        return this;
    }

    /** Adds a vertical line with a marker above the chart, if the value is on the axis. */
    public ResponsiveChart event(double x, Shape shape, String color, String tooltip) {
        if (xAxis.contains(x)) {
            events.add(new Marker(x(x), 0, shape.path, color, tooltip));
        }
        return this;
    }

    /** Shades the part of the chart between two values of the horizontal axis. */
    public ResponsiveChart band(double from, double to, String tooltip) {
        double left = Math.max(0, x(from));
        double right = Math.min(100, x(to));
        if (right > left) {
            bands.add(new Band(left, Math.round(100 * (right - left)) / 100.0, tooltip));
        }
        return this;
    }

    /** Adds a labeled vertical grid line, if the value is on the axis. */
    public ResponsiveChart xTick(double value, String label) {
        if (xAxis.contains(value)) {
            xTicks.add(new Label(x(value), label));
        }
        return this;
    }

    /** Adds a horizontal grid line with a label of at most six characters, if the value is on the axis. */
    public ResponsiveChart yTick(double value, String label) {
        if (yAxis.contains(value)) {
            yTicks.add(new Label(y(value), label));
        }
        return this;
    }

    /** Adds a dashed vertical line with a label above it, if the value is on the axis. */
    public ResponsiveChart rule(double value, String label) {
        if (xAxis.contains(value)) {
            rules.add(new Label(x(value), label));
        }
        return this;
    }

    /** Renders the chart as a {@code div} element, for a page that includes {@code theme.css}. */
    public String html() {
        return TEMPLATE.render(Map.ofEntries(
                entry("description", description),
                entry("height", heightPixels),
                entry("resolution", RESOLUTION),
                entry("xTitle", xTitle),
                entry("yTitle", yTitle),
                entry("areas", areas),
                entry("lines", lines),
                entry("markers", markers),
                entry("events", events),
                entry("bands", bands),
                entry("xTicks", xTicks),
                entry("yTicks", yTicks),
                entry("rules", rules)));
    }

    private double x(double value) {
        return Math.round(10_000 * xAxis.fraction(value)) / 100.0;
    }

    private double y(double value) {
        return Math.round(10_000 * (1 - yAxis.fraction(value))) / 100.0;
    }

    private static long scaled(double percent) {
        return Math.round(percent * RESOLUTION / 100);
    }
}
