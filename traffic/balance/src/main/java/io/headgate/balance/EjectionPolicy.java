package io.headgate.balance;

import java.time.Duration;

/**
 * The outlier detection settings: when to eject an endpoint whose requests fail although its health checks pass.
 *
 * <p>The n-th ejection in a row lasts {@code n * base}, at most {@value #MAX_MULTIPLE} times {@code base}. Every
 * {@code base} spent back in use takes one off the count again. The first in a row ends early when a check passes that
 * began later ({@link Balancer#checkPassed}).
 *
 * @param consecutiveFailures failures in a row that eject, {@code 1..1000}; usually 5
 * @param base length of the first ejection, {@code 1 ms..1 h}; usually 30 s
 * @param maxEjectedPercent most of the pool that may be ejected at a time, {@code 0..100}, rounded down to whole
 *     endpoints (half of a pool of one is none); usually 50. The share is of the known endpoints
 *     ({@link Balancer}).
 */
public record EjectionPolicy(int consecutiveFailures, Duration base, int maxEjectedPercent) {
    static final int MAX_MULTIPLE = 10;
    private static final ValidRange FAILURES = new ValidRange(1, 1000);
    private static final ValidDurations BASES = new ValidDurations(Duration.ofMillis(1), Duration.ofHours(1));
    private static final ValidRange PERCENT = new ValidRange(0, 100);

    public EjectionPolicy {
        FAILURES.check("consecutiveFailures", consecutiveFailures);
        BASES.check("base", base);
        PERCENT.check("maxEjectedPercent", maxEjectedPercent);
    }
}
