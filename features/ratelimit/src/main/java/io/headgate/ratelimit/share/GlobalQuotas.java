package io.headgate.ratelimit.share;

import io.headgate.limit.RateShare;
import io.headgate.limit.TokenAmounts;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.LongStream;

/**
 * The quotas of a global rate limit: what all nodes together admit for each key.
 *
 * @param whole the quota of every key without an override
 * @param overrides by the key's hash
 */
public record GlobalQuotas(RateShare whole, SortedMap<Long, RateShare> overrides) {
    RateShare of(long key) {
        return overrides.getOrDefault(key, whole);
    }

    double largestBurst() {
        return overrides.values().stream().mapToDouble(RateShare::burst).reduce(whole.burst(), Math::max);
    }

    LongStream overriddenKeys() {
        return overrides.keySet().stream().mapToLong(Long::longValue);
    }

    /**
     * Returns whether nodes have floors of a key. A floor is one request of the limit's own burst, and so less than a
     * request of a smaller burst.
     */
    boolean hasFloor(long key) {
        return of(key).burst() >= whole.burst();
    }

    /** Returns a node's part of a key, including its floor. */
    ShareFraction part(LimitShare share, long key) {
        return withFloor(share, key, share.leased(GlobalLimit.text(key)));
    }

    ShareFraction withFloor(LimitShare share, long key, ShareFraction leased) {
        return hasFloor(key) ? share.floor().plus(leased) : leased;
    }

    /** Returns the size of a node's buckets, as fractions of each key's burst. */
    TokenAmounts capacity(LimitShare share) {
        Map<Long, ShareFraction> parts = HashMap.newHashMap(share.keys().size());
        share.keys().forEach((key, part) -> parts.put(GlobalLimit.key(key), part));
        overriddenKeys().forEach(key -> parts.put(key, share.leased(GlobalLimit.text(key))));
        TokenAmounts listed = TokenAmounts.of(
                -1,
                parts.keySet().stream().mapToLong(Long::longValue),
                key -> burst(withFloor(share, key, parts.getOrDefault(key, share.rest()))));
        TokenAmounts unlisted = TokenAmounts.of(
                burst(share.floor().plus(share.rest())), share.yielded().keys(), _ -> burst(share.floor()));
        return listed.combine(unlisted, (own, usual) -> own < 0 ? usual : own);
    }

    private static double burst(ShareFraction part) {
        return (double) part.burst() / ShareFraction.WHOLE;
    }

    /** Returns the fraction of each key's burst that its whole rate refills in a time. */
    TokenAmounts refill(long nanos) {
        return TokenAmounts.of(refill(whole, nanos), overriddenKeys(), key -> refill(of(key), nanos));
    }

    private static double refill(RateShare quota, long nanos) {
        return quota.perSecond() * nanos / 1e9 / quota.burst();
    }
}
