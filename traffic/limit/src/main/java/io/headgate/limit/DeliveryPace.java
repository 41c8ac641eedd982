package io.headgate.limit;

import java.time.Duration;

/**
 * An adaptive rate for delivering messages to a service that may be unhealthy. Depending on the responses, it rises by
 * a fifth of the gap to its maximum, falls by a fifth, or drops to one message a minute when most deliveries fail.
 * Immutable; {@link #after} returns the rate for the next {@link #PERIOD}.
 *
 * <p>For deliveries that are tried again until they succeed, and for nothing else: a single bad period takes a service
 * down to a request a minute, which nobody who waits for an answer could bear.
 *
 * <p>After "Distributed rate limiting of delivery attempts" (Hermes). Worked number: from one a minute to 95% of the
 * maximum takes 14 periods, seven minutes.
 *
 * @param perSecond deliveries, above 0; one a minute, {@link #LEAST}, unless the mode is {@link Mode#NORMAL}
 */
public record DeliveryPace(Mode mode, double perSecond) {
    /** What a service is taken for. */
    public enum Mode {
        /** It answers. */
        NORMAL,
        /** Most deliveries have failed in the last period: one a minute, until all succeed. */
        SLOW,
        /** Most of those have failed, too: one a minute, to see whether it is back. */
        HEARTBEAT
    }

    /** How long the answers are counted that decide on the next pace. */
    public static final Duration PERIOD = Duration.ofSeconds(30);

    /** One a minute. */
    public static final double LEAST = 1.0 / 60;

    private static final double STEP = 0.2;
    /** Up to this part of failures the pace grows. */
    private static final double GROWS = 0.01;
    /** Above this one it shrinks. */
    private static final double SHRINKS = 0.05;

    public DeliveryPace {
        if (!(perSecond > 0) || perSecond == Double.POSITIVE_INFINITY) {
            throw new IllegalArgumentException("perSecond: " + perSecond + " (expected: above 0, and finite)");
        }
    }

    /** Where deliveries to a service begin that nothing is known of. */
    public static DeliveryPace first() {
        return new DeliveryPace(Mode.NORMAL, LEAST);
    }

    /**
     * The pace of the next period.
     *
     * @param successes deliveries that the service has taken in this one, {@code 0..}
     * @param failures those that it has not, {@code 0..}
     * @param most deliveries a second that the service may get, above 0
     */
    public DeliveryPace after(long successes, long failures, double most) {
        if (successes < 0 || failures < 0) {
            throw new IllegalArgumentException(
                    "successes: " + successes + ", failures: " + failures + " (expected: 0 or more)");
        }
        DeliveryPace next = switch (mode) {
            case NORMAL -> normal(successes, failures, most);
            case SLOW ->
                failures > successes
                        ? new DeliveryPace(Mode.HEARTBEAT, LEAST)
                        : onlySuccesses(successes, failures) ? new DeliveryPace(Mode.NORMAL, perSecond) : this;
            case HEARTBEAT -> onlySuccesses(successes, failures) ? new DeliveryPace(Mode.SLOW, LEAST) : this;
        };
        return next.perSecond <= most ? next : new DeliveryPace(next.mode, most);
    }

    private DeliveryPace normal(long successes, long failures, double most) {
        double failed = failures == 0 ? 0 : (double) failures / (successes + failures);
        if (failed <= GROWS && perSecond < most) {
            return new DeliveryPace(mode, perSecond + (most - perSecond) * STEP);
        }
        if (failures > successes) {
            return new DeliveryPace(Mode.SLOW, LEAST);
        }
        return failed > SHRINKS ? new DeliveryPace(mode, Math.max(LEAST, perSecond * (1 - STEP))) : this;
    }

    private static boolean onlySuccesses(long successes, long failures) {
        return successes > 0 && failures == 0;
    }
}
