package io.headgate.member.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks when a backup is due, and which files it replaces. */
class BackupPolicyTest {
    private static final Instant NOON = Instant.parse("2030-01-02T12:00:00Z");
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void aBackupIsDueAtOnceAndThenOneIntervalAfterTheLast() {
        assertThat(BackupSchedule.NEW.untilDue(NOON, HOUR)).isZero();
        assertThat(BackupSchedule.verified(NOON).untilDue(NOON.plusSeconds(600), HOUR))
                .hasMinutes(50);
        assertThat(BackupSchedule.verified(NOON).untilDue(NOON.plus(Duration.ofDays(9)), HOUR))
                .isZero();
    }

    @Test
    void attemptsThatNeverEndBackOffUpToALimit() {
        BackupSchedule schedule = BackupSchedule.NEW.begun(NOON);
        assertThat(schedule.untilDue(NOON, HOUR)).hasSeconds(5);
        assertThat(schedule.begun(NOON).untilDue(NOON, HOUR)).hasSeconds(10);
        for (int i = 0; i < 100; i++) {
            schedule = schedule.begun(NOON);
        }
        assertThat(schedule.untilDue(NOON, HOUR)).hasMinutes(15);
        assertThat(schedule.untilDue(NOON, Duration.ofMinutes(1))).hasMinutes(1);
    }

    @Test
    void aTimeInTheFutureNeitherDelaysABackupNorLooksFresh() {
        Instant later = NOON.plus(Duration.ofDays(365));
        BackupSchedule schedule =
                BackupSchedule.verified(later).failed(later, "error").at(NOON);
        assertThat(schedule.lastVerified()).isNull();
        assertThat(schedule.untilDue(NOON, HOUR)).isZero();
    }

    @Test
    void retentionOrdersByRevisionAndSparesLaterOnes() {
        var newest = new BackupName("a", 1, NOON, 10);
        String fromWrongClock = new BackupName("a", 1, NOON.plus(Duration.ofDays(365)), 8).fileName();
        String previous = new BackupName("a", 1, NOON.minus(HOUR), 9).fileName();
        String beforeDataLoss = new BackupName("a", 1, NOON.minus(Duration.ofDays(1)), 500).fileName();
        List<String> files = List.of(beforeDataLoss, fromWrongClock, newest.fileName(), previous);

        assertThat(newest.expired(files, 3)).isEmpty();
        assertThat(newest.expired(files, 2)).containsExactly(fromWrongClock);
        assertThat(newest.expired(files, 1)).containsExactly(previous, fromWrongClock);
    }
}
