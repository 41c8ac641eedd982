package io.headgate.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds an SVG chart of lines and areas. All text is escaped. Confined to one thread. */
public final class Chart {
    // The Okabe-Ito palette, whose colors color-blind readers can tell apart.
    public static final String BLUE = "#0072b2";
    public static final String SKY_BLUE = "#56b4e9";
    public static final String GREEN = "#009e73";
    public static final String YELLOW = "#f0e442";
    public static final String ORANGE = "#e69f00";
    public static final String VERMILION = "#d55e00";
    public static final String PURPLE = "#cc79a7";

    private static final PageTemplate TEMPLATE = PageTemplate.load("chart.svg");
    private static final int WIDTH = 900;
    private static final int MARGIN_X = 60;
    private static final int MARGIN_Y = 30;
    private static final int LEGEND_SPACING = 100;

    /** The range of values that a chart shows in one direction. */
    public record Axis(double min, double max, boolean isLogarithmic) {
        /** The horizontal axis of a chart that shows only lines and areas: 0 is the left end and 1 the right. */
        public static final Axis UNIT = upTo(1);

        /** Returns a linear axis that starts at zero; it ends at 1 if {@code max} is not positive. */
        public static Axis upTo(double max) {
            return new Axis(0, max > 0 ? max : 1, /* isLogarithmic= */ false);
        }

        boolean contains(double value) {
            return value >= min && value <= max;
        }

        double fraction(double value) {
            return isLogarithmic ? Math.log(value / min) / Math.log(max / min) : (value - min) / (max - min);
        }
    }

    record Line(String points, String color, String name) {}

    record Label(double x, double y, String anchor, String color, String text) {}

    record Panel(int top, List<String> areas, List<String> grid, List<Line> lines, List<Label> labels) {}

    private final int height;
    private final Axis xAxis;
    private final Axis yAxis;
    private final List<String> areas = new ArrayList<>();
    private final List<String> grid = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private final List<Label> labels = new ArrayList<>();
    private int legendX = MARGIN_X;

    /** Creates an empty chart that is 900 units wide and {@code height} units high. */
    public Chart(int height, Axis xAxis, Axis yAxis) {
        this.height = height;
        this.xAxis = xAxis;
        this.yAxis = yAxis;
    }

    /** Adds a line through values that are evenly spread over the whole width. Its tooltip is {@code name}. */
    public Chart line(List<? extends Number> values, String color, String name) {
        lines.add(new Line(series(values), color, name));
        return this;
    }

    /** Adds a gray area below values that are evenly spread over the whole width. */
    public Chart area(List<? extends Number> values) {
        double bottom = y(yAxis.min);
        areas.add(pair(MARGIN_X, bottom) + " " + series(values) + " " + pair(WIDTH - MARGIN_X, bottom));
        return this;
    }

    /** Adds a labeled vertical grid line, if the value is on the axis. */
    public Chart xTick(double value, String label) {
        if (xAxis.contains(value)) {
            grid.add(pair(x(value), MARGIN_Y) + " " + pair(x(value), height - MARGIN_Y));
            labels.add(new Label(x(value), height - MARGIN_Y + 16, "middle", "black", label));
        }
        return this;
    }

    /** Adds a labeled horizontal grid line, if the value is on the axis. */
    public Chart yTick(double value, String label) {
        if (yAxis.contains(value)) {
            grid.add(pair(MARGIN_X, y(value)) + " " + pair(WIDTH - MARGIN_X, y(value)));
            labels.add(new Label(MARGIN_X - 4, y(value) + 4, "end", "black", label));
        }
        return this;
    }

    /** Adds text above the chart. Only the last entry may be longer than about 15 characters. */
    public Chart legend(String text, String color) {
        labels.add(new Label(legendX, MARGIN_Y - 10, "start", color, text));
        legendX += LEGEND_SPACING;
        return this;
    }

    /** Renders charts, one below the other, as an {@code svg} element for a page or a file. */
    public static String svg(Chart... charts) {
        List<Panel> panels = new ArrayList<>();
        int top = 0;
        for (Chart chart : charts) {
            panels.add(new Panel(top, chart.areas, chart.grid, chart.lines, chart.labels));
            top += chart.height;
        }
        return TEMPLATE.render(Map.of("width", WIDTH, "height", top, "panels", panels));
    }

    private String series(List<? extends Number> values) {
        double step = (WIDTH - 2.0 * MARGIN_X) / Math.max(1, values.size() - 1);
        return IntStream.range(0, values.size())
                .mapToObj(i -> pair(MARGIN_X + i * step, y(values.get(i).doubleValue())))
                .collect(Collectors.joining(" "));
    }

    private double x(double value) {
        return Math.round(10 * (MARGIN_X + (WIDTH - 2 * MARGIN_X) * xAxis.fraction(value))) / 10.0;
    }

    private double y(double value) {
        return Math.round(10 * (height - MARGIN_Y - (height - 2 * MARGIN_Y) * yAxis.fraction(value))) / 10.0;
    }

    private static String pair(double x, double y) {
        return String.format(Locale.ROOT, "%.1f,%.1f", x, y);
    }
}
