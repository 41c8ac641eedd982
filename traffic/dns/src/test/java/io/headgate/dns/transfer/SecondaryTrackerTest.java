package io.headgate.dns.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.transfer.SecondaryTracker.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SecondaryTrackerTest {
    private final SecondaryTracker tracker = new SecondaryTracker(10, 0);
    private long nowNanos;

    /** Runs rounds against a secondary, and returns the milliseconds at which it was notified. */
    private List<Long> run(int rounds, boolean acknowledges, @Nullable Long serial) {
        List<Long> notified = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            nowNanos += tracker.nanosUntilDue(nowNanos);
            boolean notifies = tracker.needsNotify();
            if (notifies) {
                notified.add(nowNanos / 1_000_000);
            }
            tracker.completed(new SecondaryTracker.Round(notifies && acknowledges, serial, false), nowNanos);
        }
        return notified;
    }

    @Test
    void anUnacknowledgedNotifyIsRepeatedWithBackoff() {
        assertThat(run(11, false, null))
                .containsExactly(0L, 250L, 750L, 1_750L, 3_750L, 7_750L, 15_750L, 31_750L, 63_750L, 123_750L, 183_750L);
        assertThat(tracker.state()).isEqualTo(State.UNKNOWN);
        assertThat(tracker.lag(nowNanos)).isEqualTo(Duration.ofMillis(183_750));
    }

    @Test
    void anAddressThatAnswersNoQueryIsNotifiedOnce() {
        assertThat(run(20, true, null)).containsExactly(0L);
        assertThat(tracker.state()).isEqualTo(State.NOTIFIED);
        assertThat(tracker.lag(nowNanos)).isZero();
    }

    @Test
    void aSecondaryThatStaysBehindIsNotifiedAgainAndLagsAcrossChanges() {
        assertThat(run(6, true, 9L)).containsExactly(0L, 3_750L, 7_750L);
        tracker.want(11, nowNanos);
        assertThat(tracker.nanosUntilDue(nowNanos)).isZero();
        assertThat(tracker.lag(nowNanos)).isEqualTo(Duration.ofMillis(7_750));
        assertThat(run(5, true, 11L)).hasSize(1);
        assertThat(tracker.state()).isEqualTo(State.CURRENT);
    }

    @Test
    void aCurrentSecondaryThatFallsSilentOrGetsAheadLags() {
        run(2, true, 10L);
        assertThat(run(3, false, null)).hasSize(2);
        assertThat(tracker.lag(nowNanos)).isEqualTo(Duration.ofMillis(750));
        run(1, true, 12L);
        assertThat(tracker.state()).isEqualTo(State.AHEAD);
    }
}
