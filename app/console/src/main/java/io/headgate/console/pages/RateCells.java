package io.headgate.console.pages;

import static io.headgate.systables.TrafficCount.CLIENT_ERRORS;
import static io.headgate.systables.TrafficCount.DELAYED;
import static io.headgate.systables.TrafficCount.REDIRECTS;
import static io.headgate.systables.TrafficCount.REJECTED;
import static io.headgate.systables.TrafficCount.SERVER_ERRORS;
import static io.headgate.systables.TrafficCount.SUCCESSES;
import static io.headgate.systables.TrafficCount.UNANSWERED;

import io.headgate.console.data.StatusLevel;
import io.headgate.console.data.TrafficRates;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.systables.TrafficCount;
import java.util.function.Function;

/** The columns and cards that show current rates. A share that is alarming is a badge. Stateless. */
final class RateCells {
    /** The subtitle of a page with these cells. */
    static final String WINDOW = "Rates, shares and latencies are those of the last 10 to 20 seconds.";

    private RateCells() {}

    /** Adds the columns of hosts and routes. */
    static <T> DataTable<T> responses(DataTable<T> table, Function<T, TrafficRates> rates) {
        statusClasses(table, "Requests", rates)
                .number("Rejected", row -> share(rates.apply(row), REJECTED))
                .number("5xx", row -> share(rates.apply(row), SERVER_ERRORS));
        return latencies(table, rates);
    }

    /** Adds the columns of pools and endpoints. */
    static <T> DataTable<T> attempts(DataTable<T> table, Function<T, TrafficRates> rates) {
        statusClasses(table, "Attempts", rates)
                .number("5xx", row -> share(rates.apply(row), SERVER_ERRORS))
                .number("No response", row -> share(rates.apply(row), UNANSWERED));
        return latencies(table, rates);
    }

    /** Adds the columns of limits. */
    static <T> DataTable<T> decisions(DataTable<T> table, Function<T, TrafficRates> rates) {
        return table.number("Admitted", row -> rate(rates.apply(row).admittedRate()))
                .number("Delayed", row -> rate(rates.apply(row).rate(DELAYED)))
                .number("Rejected", row -> rejections(rates.apply(row)));
    }

    private static <T> DataTable<T> statusClasses(DataTable<T> table, String heading, Function<T, TrafficRates> rates) {
        return table.number(heading, row -> rate(rates.apply(row).rate()))
                .number("2xx", row -> share(rates.apply(row), SUCCESSES))
                .number("3xx", row -> share(rates.apply(row), REDIRECTS))
                .number("4xx", row -> share(rates.apply(row), CLIENT_ERRORS));
    }

    private static <T> DataTable<T> latencies(DataTable<T> table, Function<T, TrafficRates> rates) {
        return table.number("p50", row -> latency(rates.apply(row).p50Millis()))
                .number("p99", row -> latency(rates.apply(row).p99Millis()));
    }

    /** Returns the key figures of a host or a route. */
    static Cards responseCards(TrafficRates rates) {
        return statusCards("Requests", rates)
                .add("Rejected", figure(rates, REJECTED, "by Headgate"))
                .add("5xx", figure(rates, SERVER_ERRORS, "server errors"))
                .add("Latency, p99", latencyFigure(rates));
    }

    /** Returns the key figures of a pool or an endpoint. */
    static Cards attemptCards(TrafficRates rates) {
        return statusCards("Attempts", rates)
                .add("5xx", figure(rates, SERVER_ERRORS, "server errors"))
                .add("No response", figure(rates, UNANSWERED, "failures and timeouts"))
                .add("First byte, p99", latencyFigure(rates));
    }

    /** Returns the key figures of the cache, for a route or for all of them. */
    static Cards cacheCards(TrafficRates rates) {
        double stale = rates.rate(TrafficCount.CACHE_STALE);
        return Cards.figures()
                .add("Cache lookups", Cell.of(perSecond(rates.rate(TrafficCount.CACHE_LOOKUPS))))
                .add("Hit ratio", hitRatio(rates).withNote("of the lookups"))
                .add(
                        "Served stale",
                        toned(perSecond(stale), rates.level(TrafficCount.CACHE_STALE))
                                .withNote("because endpoints failed"));
    }

    static Cell hitRatio(TrafficRates rates) {
        return Cell.of(percent(rates.hitPercent()));
    }

    /** Returns the key figures of a limit. */
    static Cards decisionCards(TrafficRates rates) {
        return Cards.figures()
                .add("Admitted", Cell.of(perSecond(rates.admittedRate())))
                .add("Delayed", Cell.of(perSecond(rates.rate(DELAYED))).withNote("waited in the queue"))
                .add("Rejected", rejections(rates));
    }

    private static Cards statusCards(String label, TrafficRates rates) {
        return Cards.figures()
                .add(label, Cell.of(perSecond(rates.rate())))
                .add("2xx", figure(rates, SUCCESSES, "3xx " + percent(rates.percent(REDIRECTS))))
                .add("4xx", figure(rates, CLIENT_ERRORS, "client errors"));
    }

    private static Cell figure(TrafficRates rates, TrafficCount count, String note) {
        return toned(percent(rates.percent(count)), rates.level(count)).withNote(note);
    }

    private static Cell latencyFigure(TrafficRates rates) {
        return Cell.of(Formats.roughMillis(rates.p99Millis()))
                .withNote("p50 " + Formats.roughMillis(rates.p50Millis()));
    }

    private static Cell rejections(TrafficRates rates) {
        return rates.rate(REJECTED) > 0
                ? toned(perSecond(rates.rate(REJECTED)), rates.level(REJECTED))
                        .withNote(percent(rates.rejectedPercent()))
                : rate(0);
    }

    private static Cell rate(double perSecond) {
        return perSecond > 0 ? Cell.of(perSecond(perSecond)) : Cell.muted("0/s");
    }

    private static String perSecond(double rate) {
        return Formats.withUnit(rate, "/s");
    }

    private static Cell share(TrafficRates rates, TrafficCount count) {
        double percent = rates.percent(count);
        return percent > 0 ? toned(percent(percent), rates.level(count)) : Cell.muted(percent(percent));
    }

    private static String percent(double percent) {
        if (percent > 0 && percent < 0.1) {
            return "<0.1%";
        }
        return Formats.withUnit(Double.isNaN(percent) ? percent : Math.rint(10 * percent) / 10, "%");
    }

    private static Cell toned(String text, StatusLevel level) {
        return level == StatusLevel.GOOD ? Cell.of(text) : Cell.badge(level, text);
    }

    private static Cell latency(double millis) {
        return millis > 0 ? Cell.of(Formats.roughMillis(millis)) : Cell.UNKNOWN;
    }
}
