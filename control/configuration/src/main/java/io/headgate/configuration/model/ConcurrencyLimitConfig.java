package io.headgate.configuration.model;

import io.headgate.configuration.model.RateLimitConfig.Feedback;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a concurrency limit, which bounds the number of requests in flight.
 *
 * @param min the limit's lower bound, {@code 1..max}; the limit is fixed if this equals {@code max}
 * @param max the limit's upper bound, {@code 1..1000000}
 * @param retryAfter the upstream statuses whose {@code Retry-After} is honoured: 429, 503 or both
 * @param isShadow whether requests are only counted and never rejected
 * @param maxWait how long a request may be queued instead of being rejected; zero disables queueing
 * @param maxWaiting the maximum number of queued requests, {@code 1..100000}
 * @param perKey null if all requests count together
 */
public record ConcurrencyLimitConfig(
        SourcePosition source,
        String name,
        int min,
        int max,
        int minSharePercent,
        Set<Integer> retryAfter,
        boolean isShadow,
        Duration maxWait,
        int maxWaiting,
        @Nullable PerKey perKey)
        implements NamedLimit {
    public static final IntRange RANGE = new IntRange(1, 1_000_000);
    public static final int DEFAULT_MIN = 1;
    public static final int DEFAULT_MAX = 1_000;

    public ConcurrencyLimitConfig {
        RANGE.check("min", min);
        RANGE.check("max", max);
        if (min > max) {
            throw new IllegalArgumentException(
                    name + ".concurrency: min " + min + " (expected: at most max, " + max + ")");
        }
        retryAfter = Set.copyOf(retryAfter);
    }

    /** The settings of a limit that applies to each key separately, which is fixed and has no queue. */
    public record PerKey(List<KeyPart> key, Missing missing, List<CidrBlock> exempt, Feedback feedback) {
        public PerKey {
            key = List.copyOf(key);
            exempt = List.copyOf(exempt);
        }
    }

    @Override
    public List<KeyPart> keyParts() {
        return perKey == null ? List.of() : perKey.key();
    }

    /** Whether the limit follows the latency of the endpoints. */
    public boolean isAdaptive() {
        return min < max;
    }
}
