package io.headgate.member.backup;

import io.headgate.base.Backoff;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state from which the time of a member's next backup follows. Sans-I/O and immutable.
 *
 * <p>The result of {@link #begun} is saved before an attempt, and counts it as failed. A node that crashes in every
 * backup therefore backs off like one whose backups fail.
 *
 * @param lastVerified when the state in the last verified backup was read
 * @param lastFailure the time of the last failed attempt since then
 * @param failedAttempts the number of those attempts
 */
record BackupSchedule(
        @Nullable Instant lastVerified,
        @Nullable Instant lastFailure,
        int failedAttempts,
        @Nullable String lastError) {
    static final BackupSchedule NEW = new BackupSchedule(null, null, 0, null);
    static final String INTERRUPTED = "the member stopped during the backup";

    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(15));

    /** A clock may be corrected by this much without making a backup due. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    /** Returns this without the times that are in the future, as they are after the clock was set back. */
    BackupSchedule at(Instant now) {
        Instant latest = now.plus(CLOCK_TOLERANCE);
        return new BackupSchedule(upTo(latest, lastVerified), upTo(latest, lastFailure), failedAttempts, lastError);
    }

    private static @Nullable Instant upTo(Instant latest, @Nullable Instant time) {
        return time == null || time.isAfter(latest) ? null : time;
    }

    /** Returns the time until the next attempt; zero if it is due. Missed intervals cause only one backup. */
    Duration untilDue(Instant now, Duration interval) {
        Instant due = now;
        if (lastFailure != null) {
            Duration delay = RETRIES.delay(failedAttempts);
            due = lastFailure.plus(delay.compareTo(interval) < 0 ? delay : interval);
        } else if (lastVerified != null) {
            due = lastVerified.plus(interval);
        }
        return due.isAfter(now) ? Duration.between(now, due) : Duration.ZERO;
    }

    BackupSchedule begun(Instant now) {
        return failed(now, INTERRUPTED);
    }

    BackupSchedule failed(Instant now, String error) {
        return new BackupSchedule(lastVerified, now, failedAttempts + 1, error);
    }

    static BackupSchedule verified(Instant readAt) {
        return new BackupSchedule(readAt, null, 0, null);
    }

    /** Returns this with an error that does not move the next attempt. */
    BackupSchedule withError(String error) {
        return new BackupSchedule(lastVerified, lastFailure, failedAttempts, error);
    }
}
