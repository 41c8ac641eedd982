package io.headgate.bench.sizes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.headgate.bench.sizes.SizeMetric.Work;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

final class SizeSeriesTest {
    private static final List<Integer> SIZES = List.of(1, 1_000, 10_000, 100_000);

    @Test
    void theExponentIsThatOfTheCostAboveWhatEverybodyPays() {
        for (double exponent : new double[] {0.5, 1, 1.5, 2}) {
            var series = series(Work.LINEAR, size -> 1.3 + 1e-2 * Math.pow(size, exponent), _ -> 130);
            assertThat(series.exponents().getFirst()).isCloseTo(exponent, within(0.01));
            assertThat(series.verdict()).isEqualTo(exponent > 1 ? "GROWS" : "linear");
        }
    }

    @Test
    void whatAQuadraticPartAddsIsSeenOnceItIsMostOfTheCost() {
        var series = series(Work.LINEAR, size -> 1.3 + 1e-5 * size + 1e-9 * size * size, _ -> 130);
        assertThat(series.growsFaster()).isTrue();
    }

    @Test
    void aBusyMachineAndALazyCollectorDoNotMakeAVerdict() {
        var series = series(
                Work.LINEAR,
                size -> size == 100_000 ? 1.7 * 8.5 : 1.3 + 7.2e-5 * size,
                size -> size == 100_000 ? 180 : 130 + size / 1_000.0);
        assertThat(series.verdict()).isEqualTo("linear");
        assertThat(series(Work.CONSTANT, _ -> 1.3, size -> size == 100_000 ? 180 : 150)
                        .verdict())
                .isEqualTo("constant");
    }

    @Test
    void whatHasNoMoreWorkMayNotCostMore() {
        assertThat(series(Work.CONSTANT, size -> 0.01 * size, _ -> 130).verdict())
                .isEqualTo("GROWS");
    }

    @Test
    void eachOtherFigureIsJudgedToo() {
        var row = SizeScenario.of(
                "reloads", "changes", Work.LINEAR, Work.CONSTANT, new SizeMetric("descriptors", 5, Work.CONSTANT));
        var costs = SIZES.stream()
                .map(size -> new SizeCost(size / 1e3, 150, List.of(100.0 + size)))
                .toList();
        var series = new SizeSeries(row, SIZES, costs);
        assertThat(series.verdict()).isEqualTo("GROWS");
        assertThat(series.cells())
                .containsExactly(
                        "reloads",
                        "1 / 1,000 / 10,000 / 100,000",
                        "0.001 / 1.0 / 10 / 100",
                        "150 / 150 / 150 / 150",
                        "101 / 1,100 / 10,100 / 100,100 descriptors",
                        "1.0 / 0.0 / 1.0",
                        "GROWS");
    }

    @Test
    void ofTwoRunsTheSmallerFiguresCount() {
        var slow = series(Work.LINEAR, size -> size == 100_000 ? 900 : size / 1e3, _ -> 130);
        var again = series(Work.LINEAR, size -> size / 1e3, size -> size == 1 ? 90 : 140);
        assertThat(slow.growsFaster()).isTrue();
        var least = slow.least(again);
        assertThat(least.growsFaster()).isFalse();
        assertThat(least.costs()).first().isEqualTo(SizeCost.of(0.001, 90));
        assertThat(least.costs()).last().isEqualTo(SizeCost.of(100, 130));
    }

    private static SizeSeries series(Work work, IntToDoubleFunction cpu, IntToDoubleFunction resident) {
        return new SizeSeries(
                SizeScenario.of("row", "things", work, work),
                SIZES,
                SIZES.stream()
                        .map(size -> SizeCost.of(cpu.applyAsDouble(size), resident.applyAsDouble(size)))
                        .toList());
    }
}
