package io.headgate.limit;

/**
 * An adaptive rate for delivering messages to a service that may be unhealthy. Depending on the responses of a period,
 * it rises by a part of the gap to its maximum, falls by a part of itself, or drops to a trickle when most deliveries
 * fail. Immutable; {@link #after} returns the rate for the next period.
 *
 * <p>It suits only deliveries that are retried until they succeed. A single bad period reduces the rate to a trickle,
 * which a client that waits for a response could not tolerate.
 *
 * <p>Source: "Distributed rate limiting of delivery attempts" (Hermes). Worked example: with a step of 0.2, the rate
 * needs 14 periods from the trickle to 95% of the maximum. That is seven minutes with Hermes' period of 30 s.
 *
 * @param perSecond deliveries, above 0; the least rate unless the mode is {@link Mode#NORMAL}
 */
public record DeliveryPace(Mode mode, double perSecond) {
    /** The assumed health of the service. */
    public enum Mode {
        NORMAL,
        /** Most deliveries of the last period have failed. The rate is the least, until all succeed. */
        SLOW,
        /** Most of those have failed too. Deliveries only probe whether the service is back. */
        HEARTBEAT
    }

    /**
     * The constants of the algorithm. Hermes has 0.2, 0.01, 0.05 and one a minute.
     *
     * @param step the part of the rate by which it falls, and of the gap to the maximum by which it rises
     * @param speedUpBelow the highest ratio of failures at which the rate rises
     * @param slowDownAbove the ratio of failures above which it falls
     * @param leastPerSecond the rate while most deliveries fail, above 0
     */
    public record Tuning(double step, double speedUpBelow, double slowDownAbove, double leastPerSecond) {}

    public DeliveryPace {
        if (!(perSecond > 0) || perSecond == Double.POSITIVE_INFINITY) {
            throw new IllegalArgumentException("perSecond: " + perSecond + " (expected: above 0, and finite)");
        }
    }

    /**
     * Returns the pace of the next period.
     *
     * @param successes deliveries that the service has accepted in this period, {@code 0..}
     * @param failures those that it has not, {@code 0..}
     * @param most the highest rate per second, above 0
     */
    public DeliveryPace after(long successes, long failures, double most, Tuning tuning) {
        if (successes < 0 || failures < 0) {
            throw new IllegalArgumentException(
                    "successes: " + successes + ", failures: " + failures + " (expected: 0 or more)");
        }
        boolean onlySuccesses = successes > 0 && failures == 0;
        DeliveryPace next = switch (mode) {
            case NORMAL -> normal(successes, failures, most, tuning);
            case SLOW ->
                failures > successes
                        ? new DeliveryPace(Mode.HEARTBEAT, tuning.leastPerSecond)
                        : onlySuccesses ? new DeliveryPace(Mode.NORMAL, perSecond) : this;
            case HEARTBEAT -> onlySuccesses ? new DeliveryPace(Mode.SLOW, tuning.leastPerSecond) : this;
        };
        return next.perSecond <= most ? next : new DeliveryPace(next.mode, most);
    }

    private DeliveryPace normal(long successes, long failures, double most, Tuning tuning) {
        double failed = failures == 0 ? 0 : (double) failures / (successes + failures);
        if (failed <= tuning.speedUpBelow && perSecond < most) {
            return new DeliveryPace(mode, perSecond + (most - perSecond) * tuning.step);
        }
        if (failures > successes) {
            return new DeliveryPace(Mode.SLOW, tuning.leastPerSecond);
        }
        return failed > tuning.slowDownAbove
                ? new DeliveryPace(mode, Math.max(tuning.leastPerSecond, perSecond * (1 - tuning.step)))
                : this;
    }
}
