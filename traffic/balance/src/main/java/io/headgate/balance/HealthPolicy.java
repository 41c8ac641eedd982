package io.headgate.balance;

import java.time.Duration;

/**
 * The settings of an active health check: interval, timeout, and the number of results that change the health status.
 *
 * @param interval from one probe to the next, {@code 100 ms..1 h}
 * @param timeout how long a probe may take, {@code 1 ms..10 min}; may be longer than the interval, since there is never
 *     more than one probe on its way
 * @param healthy passes in a row that make an unhealthy endpoint healthy, {@code 1..100}; usually 2
 * @param unhealthy failures in a row that make an endpoint unhealthy, {@code 1..100}; usually 3
 * @param jitterPercent how far an interval may be off, either way, {@code 0..50}; usually 20, so that many balancers do
 *     not ask in step
 */
public record HealthPolicy(Duration interval, Duration timeout, int healthy, int unhealthy, int jitterPercent) {
    private static final ValidDurations INTERVALS = new ValidDurations(Duration.ofMillis(100), Duration.ofHours(1));
    private static final ValidDurations TIMEOUTS = new ValidDurations(Duration.ofMillis(1), Duration.ofMinutes(10));
    private static final ValidRange RUNS = new ValidRange(1, 100);
    private static final ValidRange JITTER_PERCENT = new ValidRange(0, 50);

    public HealthPolicy {
        INTERVALS.check("interval", interval);
        TIMEOUTS.check("timeout", timeout);
        RUNS.check("healthy", healthy);
        RUNS.check("unhealthy", unhealthy);
        JITTER_PERCENT.check("jitterPercent", jitterPercent);
    }
}
