package io.headgate.delivery.policy;

import io.headgate.configuration.delivery.PaceConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.SubscriberReport;
import io.headgate.limit.DeliveryPace;
import java.time.Duration;

/**
 * One sender's estimate of the rate that a subscriber can take. It feeds {@link DeliveryPace} with the results that
 * say something about the subscriber, as opposed to one event. Confined to its owner's thread; times are not negative.
 *
 * <ul>
 *   <li>A first attempt that fails counts against the subscriber, unless the status is a 4xx that rejects the event.
 *   <li>A retry that fails counts only if the subscriber was unavailable, and only if several do or nothing has
 *       succeeded yet. Otherwise a few poison events would keep a healthy subscriber down.
 *   <li>Rejections slow a subscriber only if it accepts nothing, and never to a trickle: a long run of bad events must
 *       not hold up the good ones behind it.
 * </ul>
 *
 * <p>While the subscriber is down, each probe is a period of its own. After the first that succeeds, the next follows
 * sooner than the probe interval, and its success ends the outage.
 */
public final class SubscriberPace {
    /** A subscriber, or a proxy before it, must not stop its deliveries for days with one header. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);

    /** The failed retries, or rejections, in one period that are more than a poison event. */
    private static final int SEVERAL = 3;

    /** The part of the rate that is left to a subscriber that rejects everything. */
    private static final double REJECTING_FLOOR = 0.1;

    /** The pace only approaches the rate, and counts as full from this part on. */
    private static final double NEARLY_FULL = 0.99;

    private static final long NEVER = Long.MAX_VALUE;

    /** The role of an attempt. */
    public enum AttemptKind {
        FIRST,
        RETRY,
        /** Started while the subscriber was down. */
        PROBE
    }

    private PaceConfig config;
    private double ratePerSecond;
    private DeliveryPace pace;

    /** {@link #NEVER} while the subscriber is down, or has its full rate and nothing is counted. */
    private long periodEndNanos = NEVER;

    private boolean hasSucceeded;
    private int successes;
    private int failures;
    private int failedRetries;
    private int rejections;
    private long probedNanos;
    private long heldUntilNanos;

    public SubscriberPace(PaceConfig config, double ratePerSecond, long nowNanos) {
        this.config = config;
        this.ratePerSecond = ratePerSecond;
        double first = config.startsSlowly() ? tuning().leastPerSecond() : ratePerSecond;
        adopt(new DeliveryPace(DeliveryPace.Mode.NORMAL, first), nowNanos);
    }

    /** Returns a response's {@code Retry-After}, bounded; 0 for none. */
    public static long retryAfterMillis(AttemptResult result) {
        return result.isSuccess() ? 0 : Math.clamp(result.retryAfterMillis(), 0, MAX_RETRY_AFTER.toMillis());
    }

    /** Changes the settings. The subscriber keeps its part of the rate. */
    public void reconfigure(PaceConfig config, double ratePerSecond) {
        pace = new DeliveryPace(pace.mode(), part() * ratePerSecond);
        this.config = config;
        this.ratePerSecond = ratePerSecond;
    }

    /** Returns the part of the subscription's rate that the subscriber gets, above 0 and at most 1. */
    public double part() {
        return pace.perSecond() / ratePerSecond;
    }

    public boolean isDown() {
        return pace.mode() != DeliveryPace.Mode.NORMAL;
    }

    /** Returns whether any attempt of this sender has succeeded. */
    public boolean hasSucceeded() {
        return hasSucceeded;
    }

    /** Returns whether a probe has confirmed the outage. On a quiet subscription, one failure is a bad period. */
    public boolean hasFailedProbe() {
        return pace.mode() == DeliveryPace.Mode.HEARTBEAT;
    }

    public SubscriberReport.Mode mode(long nowNanos) {
        if (hasFailedProbe()) {
            return SubscriberReport.Mode.DOWN;
        }
        if (nowNanos < heldUntilNanos) {
            return SubscriberReport.Mode.RETRY_AFTER;
        }
        return isDown() || part() < 1 ? SubscriberReport.Mode.SLOWED : SubscriberReport.Mode.NORMAL;
    }

    /** Returns the earliest time of the next attempt, as far as {@code Retry-After} and probing are concerned. */
    public long notBeforeNanos() {
        long interval = config.probeInterval().toNanos();
        return switch (pace.mode()) {
            case NORMAL -> heldUntilNanos;
            case SLOW ->
                Math.max(
                        heldUntilNanos,
                        probedNanos + Math.min(interval, config.period().toNanos()));
            case HEARTBEAT -> Math.max(heldUntilNanos, probedNanos + interval);
        };
    }

    /** Returns when {@link #advance} has work; {@link Long#MAX_VALUE} for never. */
    public long periodEndNanos() {
        return periodEndNanos;
    }

    /** Allows no attempt before a time. */
    public void holdUntil(long untilNanos) {
        heldUntilNanos = Math.max(heldUntilNanos, untilNanos);
    }

    /** Notes the start of an attempt, and returns its kind for {@link #record}. */
    public AttemptKind start(boolean isRetry, long nowNanos) {
        if (isDown()) {
            probedNanos = nowNanos;
            return AttemptKind.PROBE;
        }
        return isRetry ? AttemptKind.RETRY : AttemptKind.FIRST;
    }

    /** Counts the result of an attempt. */
    public void record(AttemptKind kind, AttemptResult result, long nowNanos) {
        holdUntil(nowNanos + retryAfterMillis(result) * 1_000_000);
        hasSucceeded |= result.isSuccess();
        if (isDown()) {
            if (kind == AttemptKind.PROBE) {
                judgeProbe(result.isSuccess() || isRejection(result.status()), nowNanos);
            }
            return;
        }
        if (result.isSuccess()) {
            successes++;
        } else if (isRejection(result.status())) {
            rejections++;
        } else if (kind == AttemptKind.FIRST) {
            failures++;
        } else if (kind == AttemptKind.RETRY && isUnavailable(result.status())) {
            failedRetries++;
        }
        if (periodEndNanos == NEVER) {
            periodEndNanos = nowNanos + config.period().toNanos();
        }
    }

    /** Ends the period if it is over. */
    public void advance(long nowNanos) {
        if (nowNanos < periodEndNanos) {
            return;
        }
        int failed = failures + (failedRetries >= SEVERAL || !hasSucceeded ? failedRetries : 0);
        if (successes == 0 && failed == 0 && rejections >= SEVERAL) {
            double floor = Math.min(pace.perSecond(), REJECTING_FLOOR * ratePerSecond);
            adopt(new DeliveryPace(pace.mode(), Math.max(floor, pace.perSecond() * (1 - config.step()))), nowNanos);
        } else {
            adopt(pace.after(successes, failed, ratePerSecond, tuning()), nowNanos);
        }
        probedNanos = nowNanos;
    }

    private void judgeProbe(boolean isAlive, long nowNanos) {
        DeliveryPace next = pace.after(isAlive ? 1 : 0, isAlive ? 0 : 1, ratePerSecond, tuning());
        // The first period after an outage would pass without an attempt at the least rate, so it is skipped.
        adopt(next.mode() == DeliveryPace.Mode.NORMAL ? next.after(1, 0, ratePerSecond, tuning()) : next, nowNanos);
    }

    private void adopt(DeliveryPace next, long nowNanos) {
        boolean isFull = next.perSecond() >= NEARLY_FULL * ratePerSecond;
        pace = isFull ? new DeliveryPace(next.mode(), ratePerSecond) : next;
        // The rate does not recover while Retry-After keeps the subscriber from being tested.
        periodEndNanos = isFull || isDown()
                ? NEVER
                : Math.max(nowNanos, heldUntilNanos) + config.period().toNanos();
        successes = 0;
        failures = 0;
        failedRetries = 0;
        rejections = 0;
    }

    private DeliveryPace.Tuning tuning() {
        double least = Math.min(ratePerSecond, 1e9 / config.probeInterval().toNanos());
        return new DeliveryPace.Tuning(config.step(), config.speedUpBelow(), config.slowDownAbove(), least);
    }

    private static boolean isRejection(int status) {
        return status >= 400 && status < 500 && !isUnavailable(status);
    }

    private static boolean isUnavailable(int status) {
        return status == 0 || status == 408 || status == 429 || (status >= 502 && status <= 504);
    }
}
