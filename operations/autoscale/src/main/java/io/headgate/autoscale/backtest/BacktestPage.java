package io.headgate.autoscale.backtest;

import static java.util.Map.entry;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.backtest.BacktestReport.Plot;
import io.headgate.autoscale.backtest.BacktestReport.Service;
import io.headgate.report.Chart;
import io.headgate.report.Chart.Axis;
import io.headgate.report.PageTemplate;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Renders a {@link BacktestReport} as one self-contained HTML page that can be sent by email. Stateless. */
public final class BacktestPage {
    /** In the order of {@link PolicyKind}. */
    private static final List<String> COLORS = List.of(
            "#444444",
            Chart.BLUE,
            Chart.ORANGE,
            Chart.YELLOW,
            Chart.VERMILION,
            Chart.GREEN,
            Chart.SKY_BLUE,
            Chart.PURPLE);

    private static final int HEIGHT = 220;

    /** Limits the table of traces, so that a browser can still open the page. */
    private static final int MAX_ROWS = 500;

    // The model of backtest.html.
    record OutcomeRow(Outcome outcome, String color, List<String> numbers) {}

    record ServicePlot(String service, String svg) {}

    record TraceRow(Service service, List<String> numbers) {}

    private BacktestPage() {}

    public static String html(BacktestReport report) {
        List<Service> services = report.services();
        Map<String, Object> page = Map.ofEntries(
                entry("serviceCount", services.size()),
                entry("startUpMinutes", report.startUpMinutes()),
                entry("maxLostPercent", plain(report.mostLostPercent())),
                entry("best", report.best().stream().map(BacktestPage::outcome).toList()),
                entry("frontier", frontier(report)),
                entry("plots", report.plots().stream().map(BacktestPage::plot).toList()),
                entry(
                        "traces",
                        services.stream()
                                .limit(MAX_ROWS)
                                .map(BacktestPage::trace)
                                .toList()),
                entry("omitted", services.size() > MAX_ROWS ? services.size() - MAX_ROWS : ""));
        return PageTemplate.load("backtest.html").render(page);
    }

    private static OutcomeRow outcome(Outcome outcome) {
        List<String> numbers = DoubleStream.of(
                        outcome.cost(),
                        outcome.lostPercent(),
                        outcome.shortPercent(),
                        outcome.changesPerDay(),
                        outcome.oscillationsPerDay(),
                        outcome.returnedAfterHours())
                .mapToObj(number -> format("%.3f", number))
                .toList();
        return new OutcomeRow(outcome, color(outcome.way()), numbers);
    }

    private static TraceRow trace(Service service) {
        return new TraceRow(
                service,
                List.of(
                        format("%.1f", service.days()),
                        format("%.1f", service.knownPercent()),
                        format("%.3g", service.step())));
    }

    /** Plots cost against lost load. Both axes are logarithmic, because the policies differ by large factors. */
    private static String frontier(BacktestReport report) {
        List<Outcome> shown = report.all().stream()
                .filter(outcome -> outcome.lostPercent() > 0 && outcome.cost() > 0)
                .toList();
        if (shown.isEmpty()) {
            return "";
        }
        var chart = new Chart(2 * HEIGHT, axis(shown, Outcome::lostPercent), axis(shown, Outcome::cost));
        for (double tick = 1e-6; tick <= 100; tick *= 10) {
            chart.xTick(tick, plain(tick) + "%");
        }
        DoubleStream.of(1, 1.5, 2, 3, 4, 6, 8, 12, 16, 24, 32, 64).forEach(tick -> chart.yTick(tick, plain(tick)));
        for (Outcome outcome : shown) {
            String tooltip = outcome.way() + ", " + outcome.setting() + ": cost " + format("%.2f", outcome.cost())
                    + ", " + format("%.4f", outcome.lostPercent()) + "% lost";
            chart.point(outcome.lostPercent(), outcome.cost(), color(outcome.way()), tooltip);
        }
        return Chart.svg(chart);
    }

    private static Axis axis(List<Outcome> outcomes, ToDoubleFunction<Outcome> value) {
        var range = outcomes.stream().mapToDouble(value).summaryStatistics();
        return new Axis(range.getMin() / 1.1, range.getMax() * 1.1, /* isLogarithmic= */ true);
    }

    private static ServicePlot plot(Plot plot) {
        // An unknown load is drawn as zero.
        List<Double> load =
                plot.load().stream().map(each -> each >= 0 ? each : 0).toList();
        double top =
                Math.ceil(Stream.concat(load.stream(), plot.lines().stream().flatMap(line -> line.sizes().stream()))
                        .mapToDouble(Number::doubleValue)
                        .reduce(1, Math::max));
        var chart = new Chart(HEIGHT, Axis.UNIT, Axis.upTo(top))
                .area(load)
                .yTick(top, plain(top))
                .xTick(1, Math.round(load.size() * plot.everyMinutes() / 1440.0) + " days");
        plot.lines().forEach(line -> chart.line(line.sizes(), color(line.way()), line.way()));
        return new ServicePlot(plot.service(), Chart.svg(chart));
    }

    private static String color(String way) {
        PolicyKind[] ways = PolicyKind.values();
        for (int i = 0; i < ways.length; i++) {
            if (ways[i].toString().equals(way)) {
                return COLORS.get(i);
            }
        }
        throw new IllegalArgumentException(way + " is not a known policy");
    }

    /** Formats a number without an exponent or trailing zeros. */
    private static String plain(double number) {
        return new BigDecimal(format("%.6f", number)).stripTrailingZeros().toPlainString();
    }

    private static String format(String pattern, double number) {
        return String.format(Locale.ROOT, pattern, number);
    }
}
