package io.headgate.bench.cold;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LoadCurvesTest {
    @Test
    void eachSliceIsComparedWithThePeersSliceOfTheSameSecond() {
        var curves = new LoadCurves();
        for (int second = 0; second < 18; second += LoadCurves.SLICE_SECONDS) {
            double slowdown = 1 + second;
            double p99Millis = second < 8 ? 9 : 3;
            curves.add(new LoadCurves.Slice("wrk", "headgate", 1, second, 18 * slowdown, p99Millis * slowdown));
            curves.add(new LoadCurves.Slice("wrk", "nginx", 1, second, 20 * slowdown, 2 * slowdown));
        }

        assertThat(curves.table("nginx").rows().stream().map(line -> String.join(" ", line)))
                .containsExactly(
                        "wrk headgate 0 to 2 18.0 0.90 [0.90..0.90] 9.0 4.50 [4.50..4.50]",
                        "wrk headgate 2 to 8 90.0 0.90 [0.90..0.90] 45.0 4.50 [4.50..4.50]",
                        "wrk headgate 8 to 18 234.0 0.90 [0.90..0.90] 39.0 1.50 [1.50..1.50]");
    }
}
