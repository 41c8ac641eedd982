package io.headgate.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StealTimeTest {
    @Test
    void guestsAreNotCountedTwiceAndSingleProcessorsNotAtAll() {
        var before = StealTime.of("cpu  100 0 50 800 0 0 10 40 7 0\ncpu0 1 2 3 4 5 6 7 8 9 10\n");
        var after = StealTime.of("cpu  200 0 80 820 0 0 20 80 99 0\ncpu0 1 2 3 4 5 6 7 8 9 10\n");

        assertThat(after.percentSince(before)).isEqualTo(20);
    }

    @Test
    void whereTheSystemSaysNothingNothingIsStolen() {
        assertThat(StealTime.of("").percentSince(StealTime.of(""))).isZero();
    }
}
