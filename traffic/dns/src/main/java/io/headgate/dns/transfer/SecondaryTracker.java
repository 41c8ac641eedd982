package io.headgate.dns.transfer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the NOTIFY messages and SOA queries for one zone at one secondary. Sans-I/O; confined to one thread.
 *
 * <p>A round is a NOTIFY, if {@link #needsNotify}, and then an SOA query. Rounds repeat with backoff until the
 * secondary has the serial, and every minute after that. A NOTIFY is repeated until it is acknowledged, and also while
 * the secondary shows an older serial: its transfer may have failed, and it would otherwise wait for the SOA's retry.
 */
public final class SecondaryTracker {
    private static final long MIN_PAUSE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    /** The pause doubles with each round, and has reached its maximum by this one. */
    private static final int MAX_ROUNDS = 10;

    /** The rounds, about four seconds, that a secondary gets for its transfer before it is notified again. */
    private static final int PATIENT_ROUNDS = 4;

    /** The state of the secondary. */
    public enum State {
        /** It has the serial. */
        CURRENT,
        /** It has acknowledged the NOTIFY, but does not answer SOA queries. Many providers have such addresses. */
        NOTIFIED,
        /** It has an older serial, or has not loaded the zone. */
        BEHIND,
        /** It has a greater serial, and so ignores this node's. */
        AHEAD,
        /** It has neither acknowledged the NOTIFY nor shown a serial. */
        UNKNOWN
    }

    /**
     * The result of a round.
     *
     * @param serial from the SOA query; null without one
     * @param hasNoZone whether the SOA query got SERVFAIL, as from a secondary that has not loaded the zone
     */
    public record Round(boolean isAcknowledged, @Nullable Long serial, boolean hasNoZone) {}

    private long wanted;
    private boolean isAcknowledged;
    private Round last = new Round(/* isAcknowledged= */ false, /* serial= */ null, /* hasNoZone= */ false);
    private int rounds;
    private long dueNanos;

    /** The time at which the secondary was last known to be up to date. */
    private long upToDateNanos;

    public SecondaryTracker(long serial, long nowNanos) {
        wanted = serial;
        dueNanos = nowNanos;
        upToDateNanos = nowNanos;
    }

    /** Sets the serial that the secondary should have. A new one starts a round at once. */
    public void want(long serial, long nowNanos) {
        if (serial != wanted) {
            noteIfUpToDate(nowNanos);
            wanted = serial;
            isAcknowledged = false;
            rounds = 0;
            dueNanos = nowNanos;
        }
    }

    public long nanosUntilDue(long nowNanos) {
        return dueNanos - nowNanos;
    }

    public boolean needsNotify() {
        State state = state();
        return state != State.CURRENT && (!isAcknowledged || (state == State.BEHIND && rounds >= PATIENT_ROUNDS));
    }

    public void completed(Round round, long nowNanos) {
        noteIfUpToDate(nowNanos);
        boolean wasCurrent = state() == State.CURRENT;
        last = round;
        // A secondary that falls silent, or loses the zone, has to acknowledge again.
        isAcknowledged = round.isAcknowledged || (isAcknowledged && !wasCurrent);
        rounds = state() == State.CURRENT ? 0 : Math.min(rounds + 1, MAX_ROUNDS);
        dueNanos =
                nowNanos + (rounds == 0 ? MAX_PAUSE_NANOS : Math.min(MIN_PAUSE_NANOS << (rounds - 1), MAX_PAUSE_NANOS));
    }

    private void noteIfUpToDate(long nowNanos) {
        if (isUpToDate()) {
            upToDateNanos = nowNanos;
        }
    }

    private boolean isUpToDate() {
        return state() == State.CURRENT || state() == State.NOTIFIED;
    }

    public State state() {
        if (last.serial == null) {
            return last.hasNoZone ? State.BEHIND : isAcknowledged ? State.NOTIFIED : State.UNKNOWN;
        }
        return last.serial == wanted
                ? State.CURRENT
                : Serials.isAfter(last.serial, wanted) ? State.AHEAD : State.BEHIND;
    }

    /** Returns the serial that the secondary showed in the last round, or null. */
    public @Nullable Long serial() {
        return last.serial;
    }

    /** Returns for how long the secondary has been neither current nor notified. */
    public Duration lag(long nowNanos) {
        return isUpToDate() ? Duration.ZERO : Duration.ofNanos(nowNanos - upToDateNanos);
    }
}
