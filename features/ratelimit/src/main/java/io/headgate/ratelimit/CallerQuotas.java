package io.headgate.ratelimit;

import io.headgate.limit.BucketAllowance;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenBuckets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Token buckets for quotas that a caller such as Envoy sends with each rate limit request, and that are not in the
 * configuration. Thread-safe.
 *
 * <p>Buckets have one rate for all of their keys, and here each key has its own. So a bucket holds a whole period, and
 * a hit takes the part of it that the quota says: of 100 a minute, a hundredth. There is one table for each period,
 * however many quotas there are; and a key whose quota changes keeps the part that it has used.
 *
 * <p>Worked number: a minute is 600 million tokens, which come back in 60 seconds. With 7 a minute a hit takes
 * 85,714,285 of them, so that the eighth is refused. Quotas of up to 100,000 a second are kept to a hundredth.
 */
final class CallerQuotas {
    /** Of each period; others share a bucket. */
    private static final int KEYS = 100_000;

    /** The token buckets of each period for which a caller has supplied a quota. */
    private final Map<ExternalLimitCheck.Period, TokenBuckets> tables = new ConcurrentHashMap<>();

    TokenBuckets buckets(ExternalLimitCheck.Period period, long nowNanos) {
        return tables.computeIfAbsent(period, its -> {
            double tokens = tokens(its);
            return new TokenBuckets(
                    BucketAllowance.full(new RateShare(tokens / its.seconds(), tokens), nowNanos), KEYS);
        });
    }

    /** What one hit takes of a bucket; at least 1. */
    static long price(long requests, ExternalLimitCheck.Period period) {
        return Math.max(1, (long) tokens(period) / requests);
    }

    private static double tokens(ExternalLimitCheck.Period period) {
        return Math.min(RateShare.MOST_BURST, RateShare.MOST_PER_SECOND * period.seconds());
    }
}
