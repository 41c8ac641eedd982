package io.headgate.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.bench.process.BenchFailure;
import org.junit.jupiter.api.Test;

final class ChartValuesTest {
    @Test
    void aSmallMemoryLimitSizesTheHeapAndSelectsTheCollector() {
        assertThat(ChartValues.javaOptions("""
                resources:
                  requests: {memory: 512Mi}
                  limits: {memory: 1Gi}
                javaOptions: "-Da=1 -Db=2"
                """))
                .containsExactly("-XX:MaxRAM=1024m", "-XX:+UseSerialGC", "-Da=1", "-Db=2");
    }

    @Test
    void aLargeMemoryLimitOnlySizesTheHeap() {
        assertThat(ChartValues.javaOptions("""
                resources:
                  limits: {memory: 2048Mi}
                javaOptions: ""
                """)).containsExactly("-XX:MaxRAM=2048m");
    }

    @Test
    void aLimitInAnotherNotationIsNotIgnored() {
        assertThatThrownBy(() -> ChartValues.javaOptions("""
                resources:
                  limits:
                    memory: 1Gi
                javaOptions: ""
                """))
                .isInstanceOf(BenchFailure.class)
                .hasMessageContaining("a memory limit in Mi or Gi");
    }
}
