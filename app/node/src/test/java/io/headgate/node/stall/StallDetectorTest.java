package io.headgate.node.stall;

import static io.headgate.node.stall.StallDetector.STALL_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.node.stall.StallDetector.Effect;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {
    private final StallDetector detector = new StallDetector();

    private void missTicksQuietly(int ticks) {
        for (int i = 0; i < ticks; i++) {
            assertThat(detector.tick(/* isProbePending= */ true)).isEqualTo(Effect.WAIT);
        }
    }

    @Test
    void aSlowLoopThatRunsItsProbesIsNeverStalled() {
        for (int i = 0; i < 3; i++) {
            missTicksQuietly(STALL_TICKS - 1);
            assertThat(detector.isStalled()).isFalse();
            assertThat(detector.tick(/* isProbePending= */ false)).isEqualTo(Effect.PROBE);
        }
    }

    @Test
    void eachStallAndEachRecoveryIsReportedOnce() {
        for (int i = 0; i < 2; i++) {
            missTicksQuietly(STALL_TICKS - 1);
            assertThat(detector.tick(/* isProbePending= */ true)).isEqualTo(Effect.STALLED);
            missTicksQuietly(3 * STALL_TICKS);
            assertThat(detector.isStalled()).isTrue();

            assertThat(detector.tick(/* isProbePending= */ false)).isEqualTo(Effect.RECOVERED);
            assertThat(detector.isStalled()).isFalse();
            assertThat(detector.tick(/* isProbePending= */ false)).isEqualTo(Effect.PROBE);
        }
    }
}
