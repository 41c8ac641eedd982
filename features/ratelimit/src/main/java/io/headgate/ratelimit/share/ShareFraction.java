package io.headgate.ratelimit.share;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A fraction of a rate limit's rate and of its burst, in billionths.
 *
 * <p>Nodes agree on fractions rather than on requests per second, so that the shares still add up to at most the whole
 * after the configured limit changes.
 *
 * @param rate {@code 0..WHOLE}
 * @param burst {@code 0..WHOLE}
 */
public record ShareFraction(long rate, long burst) {
    /** The whole limit. */
    public static final long WHOLE = 1_000_000_000;

    static final ShareFraction NONE = new ShareFraction(0, 0);

    public ShareFraction {
        if (rate < 0 || rate > WHOLE) {
            throw new IllegalArgumentException("rate: " + rate + " (expected: 0.." + WHOLE + ")");
        }
        if (burst < 0 || burst > WHOLE) {
            throw new IllegalArgumentException("burst: " + burst + " (expected: 0.." + WHOLE + ")");
        }
    }

    /** Returns the greater rate and the greater burst, which bound a node that may be using either fraction. */
    ShareFraction most(ShareFraction other) {
        return new ShareFraction(Math.max(rate, other.rate), Math.max(burst, other.burst));
    }

    ShareFraction atMost(ShareFraction other) {
        return new ShareFraction(Math.min(rate, other.rate), Math.min(burst, other.burst));
    }

    boolean covers(ShareFraction other) {
        return rate >= other.rate && burst >= other.burst;
    }

    /** Adds parts, up to the whole. */
    static ShareFraction sum(List<ShareFraction> parts) {
        long rate = 0;
        long burst = 0;
        for (ShareFraction part : parts) {
            rate += part.rate;
            burst += part.burst;
        }
        return new ShareFraction(Math.min(WHOLE, rate), Math.min(WHOLE, burst));
    }

    static List<ShareFraction> zip(long[] rates, long[] bursts) {
        return IntStream.range(0, rates.length)
                .mapToObj(i -> new ShareFraction(rates[i], bursts[i]))
                .toList();
    }

    ShareFraction times(long factor) {
        return new ShareFraction(rate * factor, burst * factor);
    }

    ShareFraction dividedBy(long divisor) {
        return new ShareFraction(rate / divisor, burst / divisor);
    }

    /** Subtracts, down to 0. */
    ShareFraction minus(ShareFraction other) {
        return new ShareFraction(Math.max(0, rate - other.rate), Math.max(0, burst - other.burst));
    }

    ShareFraction plus(ShareFraction other) {
        return new ShareFraction(rate + other.rate, burst + other.burst);
    }
}
