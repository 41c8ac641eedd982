package io.headgate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DefaultWorkersTest {
    @Test
    void everyProcessorGetsAWorkerIfTheyFit() {
        var defaults = new DefaultWorkers(32, 512 << 20);
        assertThat(defaults.count()).isEqualTo(32);
        assertThat(defaults.reduction()).isEmpty();
        assertThat(new DefaultWorkers(2_000, Long.MAX_VALUE).count()).isEqualTo(DefaultWorkers.MAX);
    }

    @Test
    void littleMemoryReducesTheWorkersToAtLeastOne() {
        var defaults = new DefaultWorkers(128, 128 << 20);
        assertThat(defaults.count()).isEqualTo(10);
        assertThat(defaults.reduction().orElseThrow()).contains("10 workers on 128 processors", "128 MiB");
        assertThat(new DefaultWorkers(128, 1 << 20).count()).isOne();
    }
}
