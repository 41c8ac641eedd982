package io.headgate.systables;

import io.headgate.proxy.stats.RouteStats;
import io.headgate.sql.spi.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * The counts that are kept of an object's traffic. An array of {@link #WIDTH} has them in this order, followed by the
 * latency buckets.
 */
public enum TrafficCount {
    REQUESTS("Responses of a host or route, attempts at a pool or endpoint (connections at layer 4), or requests that"
            + " a limit has checked."),
    SUCCESSES("Those with a 1xx or 2xx status."),
    REDIRECTS("Those with a 3xx status."),
    CLIENT_ERRORS("Those with a 4xx status, except for the rejected ones."),
    SERVER_ERRORS("Those with a 5xx status."),
    REJECTED("Those that Headgate itself has rejected with a 4xx status other than 404, or that the limit has"
            + " rejected."),
    UNANSWERED("Attempts that failed before a response: failed connections, resets and timeouts."),
    DELAYED("Requests that had to wait in the limit's queue."),
    CACHE_LOOKUPS("Requests that were looked up in the response cache, which excludes those that bypassed it."),
    CACHE_HITS("Lookups that were served with a stored body."),
    CACHE_STALE("Hits that were served stale because the endpoints had failed.");

    /** The index of the first latency bucket. */
    public static final int FIRST_BUCKET = values().length;

    public static final int WIDTH = FIRST_BUCKET + RouteStats.bucketBoundsSeconds().length + 1;

    private final String help;

    TrafficCount(String help) {
        this.help = help;
    }

    /** Returns the position in an array of counts. */
    @SuppressWarnings("EnumOrdinal") // the arrays are never stored or sent
    public int index() {
        return ordinal();
    }

    /** Returns a column for each element of an array of counts. */
    public static List<SystemColumn> columns() {
        return Stream.concat(
                        Stream.of(values())
                                .map(count -> new SystemColumn(
                                        count.name().toLowerCase(Locale.ROOT), SqlType.BIGINT, count.help)),
                        bucketColumns().stream())
                .toList();
    }

    static List<SystemColumn> bucketColumns() {
        return Stream.concat(
                        DoubleStream.of(RouteStats.bucketBoundsSeconds()).mapToObj(bound -> "up_to_" + shown(bound)),
                        Stream.of("slower"))
                .map(name ->
                        new SystemColumn(name, SqlType.BIGINT, "Responses in this latency bucket; not cumulative."))
                .toList();
    }

    private static String shown(double seconds) {
        long micros = Math.round(seconds * 1e6);
        return micros % 1_000 == 0 ? micros / 1_000 + "ms" : micros + "us";
    }
}
