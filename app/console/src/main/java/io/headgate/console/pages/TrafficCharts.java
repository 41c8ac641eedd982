package io.headgate.console.pages;

import static io.headgate.systables.TrafficCount.CLIENT_ERRORS;
import static io.headgate.systables.TrafficCount.DELAYED;
import static io.headgate.systables.TrafficCount.REJECTED;
import static io.headgate.systables.TrafficCount.SERVER_ERRORS;
import static io.headgate.systables.TrafficCount.UNANSWERED;

import io.headgate.console.data.ChangeMark;
import io.headgate.console.data.ChangeScope;
import io.headgate.console.data.TimeRange;
import io.headgate.console.data.TrafficRates;
import io.headgate.console.data.TrafficSeries;
import io.headgate.console.data.TrafficSeries.Point;
import io.headgate.console.view.PageBlock;
import io.headgate.console.view.TimeCharts;
import io.headgate.console.view.TimeCharts.Line;
import io.headgate.report.Chart;
import io.headgate.systables.TrafficCount;
import io.headgate.systables.TrafficKey;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The charts of one object's traffic, with the changes of that time and the nodes that they lack. Stateless. */
final class TrafficCharts {
    /** The palette's purple is too close to the vermilion of 5xx responses. */
    private static final String VIOLET = "#8250f0";

    private TrafficCharts() {}

    /** Returns the charts of a host, a route, a pool, an endpoint, a limit or all routes; empty while they load. */
    static PageBlock of(PageRequest request, TrafficKey key) throws InterruptedException {
        return of(request, key, charts -> switch (key.kind()) {
            case "limit" -> ofLimit(charts);
            case "pool", "endpoint" -> ofAttempts(charts);
            default -> ofResponses(charts);
        });
    }

    /** Like {@link #of}, for a route with a cache. */
    static PageBlock ofCachedRoute(PageRequest request, TrafficKey key) throws InterruptedException {
        return of(request, key, charts -> addHitRatio(ofResponses(charts)));
    }

    /** Returns the charts of all routes' caches. */
    static PageBlock ofCache(PageRequest request) throws InterruptedException {
        return of(
                request,
                TrafficKey.TOTAL,
                charts -> addHitRatio(charts)
                        .add(
                                "Cache lookups",
                                "requests/s",
                                List.of(
                                        line(
                                                "Served stale",
                                                Chart.VERMILION,
                                                rates -> rates.rate(TrafficCount.CACHE_STALE)),
                                        line("Hits", Chart.GREEN, rates -> rates.rate(TrafficCount.CACHE_HITS)),
                                        line(
                                                "Lookups",
                                                Chart.SKY_BLUE,
                                                rates -> rates.rate(TrafficCount.CACHE_LOOKUPS)))));
    }

    private static TimeCharts<Point> addHitRatio(TimeCharts<Point> charts) {
        return charts.add("Hit ratio", "% of lookups", List.of(line("Hits", Chart.GREEN, TrafficRates::hitPercent)));
    }

    private static PageBlock of(PageRequest request, TrafficKey key, Function<TimeCharts<Point>, PageBlock> content)
            throws InterruptedException {
        TrafficSeries series = request.optional(request.data().traffic(key, TimeRange.of(request.parameter("range"))));
        if (series == null) {
            return () -> "";
        }
        var charts = new TimeCharts<>(request.self(), series.end(), series.points(), Point::millis)
                .marking(marks(request))
                .listing(ChangeScope.of(request.fleet(), key))
                .lacking(Point::missing);
        return content.apply(charts);
    }

    /** Returns the changes to mark. Their age is not that of the page, so the frame does not show it. */
    static List<ChangeMark> marks(PageRequest request) throws InterruptedException {
        return Objects.requireNonNullElse(request.data().marks().value(), List.of());
    }

    private static TimeCharts<Point> ofResponses(TimeCharts<Point> charts) {
        return charts.add("Request rate", "requests/s", List.of(line("Requests", Chart.SKY_BLUE, TrafficRates::rate)))
                .add("Errors", "% of responses", errors("Rejected", REJECTED))
                .addLatency("Latency", latency());
    }

    private static PageBlock ofAttempts(TimeCharts<Point> charts) {
        return charts.add("Attempt rate", "attempts/s", List.of(line("Attempts", Chart.SKY_BLUE, TrafficRates::rate)))
                .add("Errors", "% of attempts", errors("No response", UNANSWERED))
                .addLatency("Time to first byte", latency());
    }

    private static List<Line<Point>> errors(String label, TrafficCount own) {
        return List.of(
                line("4xx", Chart.SKY_BLUE, rates -> rates.percent(CLIENT_ERRORS)),
                line(label, VIOLET, rates -> rates.percent(own)),
                line("5xx", Chart.VERMILION, rates -> rates.percent(SERVER_ERRORS)));
    }

    private static PageBlock ofLimit(TimeCharts<Point> charts) {
        return charts.add(
                        "Request rate",
                        "requests/s",
                        List.of(
                                line("Delayed", Chart.ORANGE, rates -> rates.rate(DELAYED)),
                                line("Rejected", VIOLET, rates -> rates.rate(REJECTED)),
                                line("Admitted", Chart.SKY_BLUE, TrafficRates::admittedRate)))
                .add("Rejections", "% of requests", List.of(line("Rejected", VIOLET, TrafficRates::rejectedPercent)));
    }

    private static List<Line<Point>> latency() {
        return List.of(
                line("p50", Chart.GREEN, TrafficRates::p50Millis), line("p99", Chart.ORANGE, TrafficRates::p99Millis));
    }

    private static Line<Point> line(String name, String color, ToDoubleFunction<TrafficRates> value) {
        return new Line<>(name, color, point -> value.applyAsDouble(point.rates()));
    }
}
