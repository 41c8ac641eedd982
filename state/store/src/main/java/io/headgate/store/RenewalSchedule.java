package io.headgate.store;

import java.util.concurrent.TimeUnit;

/** Decides when a {@link RenewedLease} sends its renewal attempts. Sans-I/O. */
record RenewalSchedule(long ttlNanos) {
    private static final int RENEWALS = 3;

    /** The time between two attempts is this fraction of the TTL, which allows eight before the lease expires. */
    private static final int ATTEMPTS_PER_TTL = 12;

    private static final long MAX_ATTEMPT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    enum Action {
        WAIT,
        SEND,
        /** The lease has expired, and no response can revive it. */
        END
    }

    /** An action, and the time until the next decision. */
    record Step(Action action, long pauseNanos) {}

    /**
     * Returns the next step.
     *
     * @param ageNanos the time since the latest successful attempt was sent
     * @param isUnanswered whether an attempt was in flight before {@code ageNanos} was read
     */
    Step next(long ageNanos, boolean isUnanswered) {
        long untilDueNanos = ttlNanos / RENEWALS - ageNanos;
        if (untilDueNanos > 0) {
            return new Step(Action.WAIT, untilDueNanos);
        }
        long intervalNanos = Math.min(ttlNanos / ATTEMPTS_PER_TTL, MAX_ATTEMPT_INTERVAL_NANOS);
        if (ageNanos < ttlNanos) {
            return new Step(Action.SEND, intervalNanos);
        }
        return new Step(isUnanswered ? Action.WAIT : Action.END, intervalNanos);
    }
}
