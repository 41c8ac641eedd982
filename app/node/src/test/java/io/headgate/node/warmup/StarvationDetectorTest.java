package io.headgate.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StarvationDetectorTest {
    /** The start of the process is no part of the warm-up. */
    private Duration cpu = Duration.ofSeconds(30);

    private final StarvationDetector detector = new StarvationDetector(StarvationDetector.WINDOW, () -> cpu);

    @Test
    void aThirdOfACoreIsStarvationAfterOneWindow() {
        assertThat(starvedSeconds(8, 330)).containsExactly(8);
    }

    @Test
    void mostOfACoreIsNot() {
        assertThat(starvedSeconds(60, 700)).isEmpty();
    }

    @Test
    void aGoodStartDoesNotHideLoadThatArrivesLater() {
        assertThat(starvedSeconds(16, 2_000)).isEmpty();
        assertThat(starvedSeconds(8, 330)).containsExactly(8);
    }

    /** Works for some seconds, and returns those after which the detector reported starvation. */
    private List<Integer> starvedSeconds(int seconds, int cpuMillisPerSecond) {
        List<Integer> starved = new ArrayList<>();
        for (int second = 1; second <= seconds; second++) {
            cpu = cpu.plusMillis(cpuMillisPerSecond);
            if (detector.step(Duration.ofSeconds(1))) {
                starved.add(second);
            }
        }
        return starved;
    }
}
