package io.headgate.rollout.split;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SlowResponses;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The results of one route's requests to one pool. Stored as JSON.
 *
 * @param clientErrors responses with a 4xx status other than 404
 * @param cancelled requests whose client left before the response
 * @param buckets all responses, by latency as in {@link RouteStats#buckets}
 * @param open the change in the requests in flight, by their age in the same buckets
 */
record PoolCounts(
        long serverErrors,
        long clientErrors,
        long notFound,
        long redirects,
        long retries,
        long cancelled,
        List<Long> buckets,
        List<Long> open) {
    static final int BUCKETS = RouteStats.bucketBoundsSeconds().length + 1;
    static final PoolCounts ZERO = of(new RouteStats());

    PoolCounts {
        buckets = List.copyOf(buckets);
        open = List.copyOf(open);
        if (buckets.size() != BUCKETS || open.size() != BUCKETS) {
            throw new IllegalArgumentException(
                    "buckets: " + buckets.size() + " and " + open.size() + " (expected: " + BUCKETS + ")");
        }
    }

    static PoolCounts of(RouteStats all) {
        RouteStats stats = all.behindCache();
        return new PoolCounts(
                stats.responses(5),
                stats.responses(4) - stats.notFound(),
                stats.notFound(),
                stats.redirects(),
                stats.retries(),
                stats.cancelledByClient(),
                Arrays.stream(stats.buckets()).boxed().toList(),
                Arrays.stream(stats.openBuckets()).boxed().toList());
    }

    PoolCounts plus(PoolCounts other) {
        return add(other, 1);
    }

    PoolCounts minus(PoolCounts other) {
        return add(other, -1);
    }

    private PoolCounts add(PoolCounts other, int sign) {
        return new PoolCounts(
                serverErrors + sign * other.serverErrors,
                clientErrors + sign * other.clientErrors,
                notFound + sign * other.notFound,
                redirects + sign * other.redirects,
                retries + sign * other.retries,
                cancelled + sign * other.cancelled,
                add(buckets, other.buckets, sign),
                add(open, other.open, sign));
    }

    private static List<Long> add(List<Long> first, List<Long> second, int sign) {
        return IntStream.range(0, BUCKETS)
                .mapToObj(i -> first.get(i) + sign * second.get(i))
                .toList();
    }

    long responses() {
        return sumFrom(0, buckets);
    }

    private static long sumFrom(int bucket, List<Long> counts) {
        long sum = 0;
        for (int i = bucket; i < BUCKETS; i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** Returns the responses without an error status, and those whose error is ignored. */
    long successes(List<RolloutSignal> ignored) {
        return responses()
                - (ignored.contains(RolloutSignal.SERVER_ERRORS) ? 0 : serverErrors)
                - (ignored.contains(RolloutSignal.CLIENT_ERRORS) ? 0 : clientErrors)
                - (ignored.contains(RolloutSignal.NOT_FOUND) ? 0 : notFound);
    }

    /** Returns the first latency bucket that is slow for a pool that usually has these counts. */
    int slowBucket() {
        return SlowResponses.firstBucket(
                buckets.stream().mapToLong(Long::longValue).toArray());
    }

    /** Returns the counts of a signal that is measured on requests. */
    FailureTally tally(RolloutSignal signal, int slowBucket) {
        return switch (signal) {
            case SERVER_ERRORS -> new FailureTally(responses(), serverErrors);
            case CLIENT_ERRORS -> new FailureTally(responses(), clientErrors);
            case NOT_FOUND -> new FailureTally(responses(), notFound);
            case REDIRECTS -> new FailureTally(responses(), redirects);
            case RETRIES -> new FailureTally(responses(), retries);
            case LATENCY -> {
                long unanswered = cancelled + sumFrom(slowBucket, open);
                yield new FailureTally(responses() + unanswered, sumFrom(slowBucket, buckets) + unanswered);
            }
            case CONNECTIONS, LAYER4, DNS, HEALTH, CERTIFICATE, LISTENER, READINESS ->
                throw new IllegalArgumentException("signal: " + signal + " (expected: one of requests)");
        };
    }
}
