package io.headgate.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapTrimmerTest {
    private final List<Long> cyclesAtMib = new ArrayList<>();
    private long heapMib = 64;
    private long neededMib = 64;
    private HeapTrimmer trimmer = new HeapTrimmer(() -> heapMib << 20, this::cycle);

    @Test
    void growthWithoutMoreLiveDataIsUndoneEachTime() {
        resize(80, 95, 96, 80, 100);
        assertThat(cyclesAtMib).containsExactly(96L, 100L);
    }

    @Test
    void aHeapThatHasToBeLargeIsNotCollectedRepeatedly() {
        neededMib = 800;
        resize(800, 800, 899);
        assertThat(cyclesAtMib).containsExactly(800L);
        resize(100, 132);
        assertThat(cyclesAtMib).containsExactly(800L, 132L);
    }

    @Test
    void aNodeKeepsAShareOfHeapForEachProcessor() {
        trimmer = HeapTrimmer.forNode(/* processors= */ 2, () -> heapMib << 20, this::cycle);
        resize(200, 320, 359, 360, 320);
        assertThat(cyclesAtMib).containsExactly(360L);
    }

    private void cycle() {
        cyclesAtMib.add(heapMib);
        heapMib = neededMib;
    }

    private void resize(long... sizesMib) {
        for (long size : sizesMib) {
            heapMib = size;
            trimmer.check();
        }
    }
}
