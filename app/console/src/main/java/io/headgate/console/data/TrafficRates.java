package io.headgate.console.data;

import static io.headgate.systables.TrafficCount.CLIENT_ERRORS;
import static io.headgate.systables.TrafficCount.REJECTED;
import static io.headgate.systables.TrafficCount.REQUESTS;
import static io.headgate.systables.TrafficCount.SERVER_ERRORS;
import static io.headgate.systables.TrafficCount.UNANSWERED;

import io.headgate.proxy.stats.RouteStats;
import io.headgate.systables.SystemColumn;
import io.headgate.systables.TrafficCount;
import io.headgate.telemetry.Histogram;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/**
 * The traffic of one object during some time, as counts per second, which can be added across nodes and objects.
 * Percentiles come from the sum of the latency buckets. An unknown value is NaN. Immutable.
 */
public final class TrafficRates {
    /** The rates of an object without traffic. */
    public static final TrafficRates IDLE = new TrafficRates(new double[TrafficCount.WIDTH], 0);

    /** The rates of a time that no node has a sample of. */
    public static final TrafficRates UNKNOWN = new TrafficRates(
            DoubleStream.generate(() -> Double.NaN).limit(TrafficCount.WIDTH).toArray(), 0);

    /** Fewer failed or rejected requests are no problem, whatever their share. */
    private static final int MIN_AFFECTED = 3;

    private static final List<String> COLUMNS =
            TrafficCount.columns().stream().map(SystemColumn::name).toList();
    private static final double[] BOUNDS_SECONDS = RouteStats.bucketBoundsSeconds();

    /** Rates are scaled to whole numbers for {@link Histogram}. */
    private static final double BUCKET_SCALE = 1e6;

    private final double[] perSecond;
    private final double requests;

    private TrafficRates(double[] perSecond, double requests) {
        this.perSecond = perSecond;
        this.requests = requests;
    }

    /** Returns the rates of a row of {@code current_traffic} or {@code traffic_series}. */
    static TrafficRates of(DataRow row) {
        double seconds = row.decimal("seconds");
        double[] perSecond = new double[TrafficCount.WIDTH];
        Arrays.setAll(perSecond, i -> seconds > 0 ? row.count(COLUMNS.get(i)) / seconds : 0);
        return new TrafficRates(perSecond, row.decimal("requests"));
    }

    public TrafficRates plus(TrafficRates other) {
        return this == IDLE ? other : plus(other, 1);
    }

    /** Adds a multiple of other rates, which may be negative. */
    TrafficRates plus(TrafficRates other, double factor) {
        if (other == IDLE) {
            return this;
        }
        double[] sums = new double[perSecond.length];
        Arrays.setAll(sums, i -> Math.max(0, perSecond[i] + factor * other.perSecond[i]));
        return new TrafficRates(sums, requests + factor * other.requests);
    }

    /** Returns the number of requests or attempts that the rates are based on. */
    public long requests() {
        return Math.round(requests);
    }

    /** Returns the requests or attempts per second. */
    public double rate() {
        return rate(REQUESTS);
    }

    public double rate(TrafficCount count) {
        return perSecond[count.index()];
    }

    /** Returns the requests per second that a limit has admitted, at once or after a delay. */
    public double admittedRate() {
        return Math.max(0, rate() - rate(REJECTED));
    }

    /** Returns a count's share of the requests; NaN if there were none. */
    public double percent(TrafficCount count) {
        return 100 * rate(count) / rate();
    }

    /** Returns the share of 5xx responses and of attempts without a response. */
    public double errorPercent() {
        return percent(SERVER_ERRORS) + percent(UNANSWERED);
    }

    /** Returns the share that Headgate itself, or the limit, has rejected. */
    public double rejectedPercent() {
        return percent(REJECTED);
    }

    /** Returns the share of the cache's lookups that were hits; NaN if there were none. */
    public double hitPercent() {
        return 100 * rate(TrafficCount.CACHE_HITS) / rate(TrafficCount.CACHE_LOOKUPS);
    }

    public double p50Millis() {
        return latencyMillis(0.5);
    }

    public double p99Millis() {
        return latencyMillis(0.99);
    }

    private double latencyMillis(double quantile) {
        // The buckets also count the time until an attempt has failed.
        if (!(rate() > rate(UNANSWERED))) {
            return Double.NaN;
        }
        long[] buckets = new long[BOUNDS_SECONDS.length + 1];
        Arrays.setAll(buckets, i -> Math.round(BUCKET_SCALE * perSecond[TrafficCount.FIRST_BUCKET + i]));
        var latency = new Histogram(BOUNDS_SECONDS, buckets, /* sum= */ 0);
        return latency.count() == 0 ? Double.NaN : 1e3 * latency.quantile(quantile);
    }

    /**
     * Returns how alarming a count's share is. Failures are a warning from 5% and bad from 50%. Rejections are a
     * warning from 25% and other 4xx responses from 50%, because some are usual.
     */
    public StatusLevel level(TrafficCount count) {
        double percent = percent(count);
        if (!(requests * percent / 100 > MIN_AFFECTED - 0.5)) {
            return StatusLevel.GOOD;
        }
        return switch (count) {
            case SERVER_ERRORS, UNANSWERED ->
                percent >= 50 ? StatusLevel.BAD : percent >= 5 ? StatusLevel.WARNING : StatusLevel.GOOD;
            case CACHE_STALE -> StatusLevel.WARNING;
            case REJECTED -> percent >= 25 ? StatusLevel.WARNING : StatusLevel.GOOD;
            case CLIENT_ERRORS -> percent >= 50 ? StatusLevel.WARNING : StatusLevel.GOOD;
            case REQUESTS, SUCCESSES, REDIRECTS, DELAYED, CACHE_LOOKUPS, CACHE_HITS -> StatusLevel.GOOD;
        };
    }

    /** Returns the worst level of any count. */
    public StatusLevel level() {
        return requests < MIN_AFFECTED
                ? StatusLevel.GOOD
                : level(SERVER_ERRORS)
                        .or(level(UNANSWERED))
                        .or(level(REJECTED))
                        .or(level(CLIENT_ERRORS))
                        .or(level(TrafficCount.CACHE_STALE));
    }
}
