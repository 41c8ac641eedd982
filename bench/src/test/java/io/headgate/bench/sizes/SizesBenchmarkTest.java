package io.headgate.bench.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class SizesBenchmarkTest {
    @Test
    void everyRowHasATitleOfItsOwnAndSizesThatTellAGrowth() {
        var titles = SizesBenchmark.trials().stream()
                .flatMap(trial -> trial.rows().stream())
                .map(SizeScenario::title)
                .toList();
        assertThat(titles).doesNotHaveDuplicates();
        assertThat(SizesBenchmark.help()).contains(titles);
        assertThat(SizesBenchmark.trials()).extracting(SizeTrial::sizes).allSatisfy(sizes -> {
            assertThat(sizes).hasSize(4).isSorted();
            assertThat(neighbours(sizes)).allMatch(ratio -> ratio >= 3);
        });
    }

    private static List<Integer> neighbours(List<Integer> sizes) {
        return List.of(sizes.get(1) / sizes.get(0), sizes.get(2) / sizes.get(1), sizes.get(3) / sizes.get(2));
    }
}
