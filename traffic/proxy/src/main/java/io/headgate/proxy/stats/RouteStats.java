package io.headgate.proxy.stats;

import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.filter.RouteCounters;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One worker's request counters and latencies for one route. Confined to that worker's event loop, where totals are
 * also summed.
 */
public final class RouteStats implements RouteCounters {
    /** Upper bounds of the latency buckets, in nanoseconds; a last bucket without bound follows. */
    private static final long[] BOUNDS_NANOS = {
        500_000L,
        1_000_000L,
        2_500_000L,
        5_000_000L,
        10_000_000L,
        25_000_000L,
        50_000_000L,
        100_000_000L,
        250_000_000L,
        500_000_000L,
        1_000_000_000L,
        2_500_000_000L,
        5_000_000_000L,
        10_000_000_000L
    };

    static final int BUCKETS = BOUNDS_NANOS.length + 1;

    private static final long HANGING_NANOS = 5_000_000_000L;

    private final long[] byClass = new long[6];
    private final long[] buckets = new long[BUCKETS];
    /** The requests in flight by their age; null unless any were counted. */
    private long @Nullable [] openBuckets;

    private long latencySumNanos;
    private long earlierErrors;
    private long throttled;
    private long rejected;
    private long notFound;
    private long notModified;
    private long retries;
    private long cancelled;
    private long hanging;
    private long readTimeouts;

    /** The part of the responses that a cache has served without a successful fetch; null until there is one. */
    private @Nullable RouteStats stored;

    /** The failed fetches that stale responses have hidden, as responses with 502; null until there is one. */
    private @Nullable RouteStats hiddenFailures;
    /** The counters of the route's filters, each in an array of one element. */
    private final Map<Enum<?>, long[]> filterCounters = new HashMap<>();

    /** Upper bounds of the latency buckets, in seconds, ascending. */
    public static double[] bucketBoundsSeconds() {
        double[] seconds = new double[BOUNDS_NANOS.length];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = BOUNDS_NANOS[i] / 1e9;
        }
        return seconds;
    }

    public void finished(int status, long latencyNanos) {
        byClass[status >= 100 && status < 600 ? status / 100 : 0]++;
        if (status == 404) {
            notFound++;
        } else if (status == 304) {
            notModified++;
        }
        latencySumNanos += latencyNanos;
        buckets[bucket(latencyNanos)]++;
    }

    static int bucket(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        return bucket;
    }

    /** Adds requests that have been in flight for this long, or subtracts them if {@code count} is negative. */
    public void addOpen(long ageNanos, int count) {
        ownOpenBuckets()[bucket(ageNanos)] += count;
    }

    /** Counts a request in flight that has no response head yet. */
    public void addUnanswered(long ageNanos) {
        hanging += ageNanos > HANGING_NANOS ? 1 : 0;
    }

    /** Returns the {@linkplain #addUnanswered added} requests that have waited for longer than most clients do. */
    public long hanging() {
        return hanging;
    }

    private long[] ownOpenBuckets() {
        if (openBuckets == null) {
            openBuckets = new long[buckets.length];
        }
        return openBuckets;
    }

    /** Notes that a {@link #finished} request with a 5xx status began before the last swap of the configuration. */
    public void failedEarlier() {
        earlierErrors++;
    }

    /**
     * Notes the part that a cache has had in a {@link #finished} request.
     *
     * @param isEarlier whether the request began before the last swap of the configuration
     */
    public void passedCache(CacheOutcome outcome, int status, long latencyNanos, boolean isEarlier) {
        if (outcome != CacheOutcome.HIT && outcome != CacheOutcome.UPDATING && outcome != CacheOutcome.STALE) {
            return;
        }
        stored = stored == null ? new RouteStats() : stored;
        stored.finished(status, latencyNanos);
        stored.earlierErrors += isEarlier && status / 100 == 5 ? 1 : 0;
        if (outcome == CacheOutcome.STALE) {
            hiddenFailures = hiddenFailures == null ? new RouteStats() : hiddenFailures;
            hiddenFailures.finished(502, latencyNanos);
            hiddenFailures.earlierErrors += isEarlier ? 1 : 0;
        }
    }

    /**
     * Returns the responses as the endpoints have given them, for the analysis of a change. Cache hits are left out, a
     * stale response that replaces an error counts as an error, and background fetches count as responses.
     */
    public RouteStats behindCache() {
        if (stored == null && count(CacheCounter.BACKGROUND_FETCHES) == 0) {
            return this;
        }
        var view = new RouteStats();
        addTo(view);
        view.addResponses(stored, -1);
        view.addResponses(hiddenFailures, 1);
        view.byClass[2] += count(CacheCounter.BACKGROUND_FETCHES) - count(CacheCounter.BACKGROUND_FAILURES);
        view.byClass[5] += count(CacheCounter.BACKGROUND_FAILURES);
        return view;
    }

    private void addResponses(@Nullable RouteStats others, int sign) {
        if (others == null) {
            return;
        }
        for (int i = 0; i < byClass.length; i++) {
            byClass[i] += sign * others.byClass[i];
        }
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] += sign * others.buckets[i];
        }
        latencySumNanos += sign * others.latencySumNanos;
        earlierErrors += sign * others.earlierErrors;
        notFound += sign * others.notFound;
        notModified += sign * others.notModified;
    }

    /** Notes that the proxy itself has given a {@link #finished} request this 4xx status. */
    public void rejectedWith(int status) {
        // A missing file is no decision about the client.
        if (status != 404) {
            rejected++;
        }
    }

    /** Notes that the proxy itself has given a {@link #finished} request the status 429. */
    public void throttledOne() {
        throttled++;
    }

    public void retried() {
        retries++;
    }

    public void cancelled() {
        cancelled++;
    }

    public void readTimedOut() {
        readTimeouts++;
    }

    @Override
    public void add(Enum<?> filterCounter, long amount) {
        cell(filterCounter)[0] += amount;
    }

    private long[] cell(Enum<?> filterCounter) {
        return filterCounters.computeIfAbsent(filterCounter, _ -> new long[1]);
    }

    public void addTo(RouteStats total) {
        total.addResponses(this, 1);
        if (stored != null) {
            total.stored = total.stored == null ? new RouteStats() : total.stored;
            stored.addTo(total.stored);
        }
        if (hiddenFailures != null) {
            total.hiddenFailures = total.hiddenFailures == null ? new RouteStats() : total.hiddenFailures;
            hiddenFailures.addTo(total.hiddenFailures);
        }
        if (openBuckets != null) {
            long[] sums = total.ownOpenBuckets();
            for (int i = 0; i < sums.length; i++) {
                sums[i] += openBuckets[i];
            }
        }
        total.throttled += throttled;
        total.rejected += rejected;
        total.retries += retries;
        total.cancelled += cancelled;
        total.hanging += hanging;
        total.readTimeouts += readTimeouts;
        filterCounters.forEach((counter, value) -> total.cell(counter)[0] += value[0]);
    }

    /** Returns the value of a counter that one of the route's filters increments. */
    public long count(Enum<?> filterCounter) {
        long[] value = filterCounters.get(filterCounter);
        return value == null ? 0 : value[0];
    }

    /** Returns the number of requests that have reached the route's cache with one of some outcomes. */
    public long cached(Predicate<CacheOutcome> outcomes) {
        long sum = 0;
        for (var counter : filterCounters.entrySet()) {
            if (counter.getKey() instanceof CacheOutcome outcome && outcomes.test(outcome)) {
                sum += counter.getValue()[0];
            }
        }
        return sum;
    }

    /** Responses whose status is in {@code hundreds * 100 ..}; {@code hundreds} is 1..5. */
    public long responses(int hundreds) {
        return byClass[hundreds];
    }

    /** Responses with the status 404. */
    public long notFound() {
        return notFound;
    }

    /** Responses with a 3xx status other than 304. */
    public long redirects() {
        return byClass[3] - notModified;
    }

    /** All responses. */
    public long responses() {
        long sum = 0;
        for (long count : byClass) {
            sum += count;
        }
        return sum;
    }

    /** Responses in each latency bucket, not cumulative; one more than {@link #bucketBoundsSeconds}. */
    public long[] buckets() {
        return buckets.clone();
    }

    /** Requests in flight by their age, in the same buckets; zeros unless they were {@linkplain #addOpen added}. */
    public long[] openBuckets() {
        return openBuckets == null ? new long[buckets.length] : openBuckets.clone();
    }

    /** Responses with a 5xx status to requests that an earlier configuration had routed. */
    public long earlierErrors() {
        return earlierErrors;
    }

    /** Requests that the proxy itself has rejected with 429. */
    public long throttled() {
        return throttled;
    }

    /** Responses with a 4xx status other than 404 that neither an endpoint nor a {@code respond} action has given. */
    public long rejected() {
        return rejected;
    }

    public double latencySumSeconds() {
        return latencySumNanos / 1e9;
    }

    /** Attempts after the first. */
    public long retries() {
        return retries;
    }

    /** Responses that were aborted because the endpoint paused within the body for too long. */
    public long readTimeouts() {
        return readTimeouts;
    }

    /** Exchanges that the client aborted before the response was complete. */
    public long cancelledByClient() {
        return cancelled;
    }
}
