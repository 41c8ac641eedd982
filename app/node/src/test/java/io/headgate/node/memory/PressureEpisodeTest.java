package io.headgate.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.process.MemorySample;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.MemoryReading.Ceiling;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PressureEpisodeTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000L;

    private static MemorySample sample(long usedMib, long oldMib) {
        var heap = new Ceiling(0, 160 * MIB);
        var reading = new MemoryReading(
                256 * MIB, /* freeBytes= */ 256 * MIB, new Ceiling(usedMib * MIB, 200 * MIB), heap, heap);
        return new MemorySample(reading, usedMib * MIB, 0, oldMib * MIB, 0, 0);
    }

    @Test
    void anEpisodeLogsEachNewLevelOnceAndItsEnd() {
        try (var events = new EventLog(InstantSource.system())) {
            var log = new PressureLog(events);
            long second = 0;
            for (String level : "NONE SHRINK REJECT NONE NONE REJECT SLOW NONE NONE NONE NONE NONE".split(" ", -1)) {
                var row = new MemoryRow(
                        256 * MIB,
                        "process",
                        new Ceiling(180 * MIB, 200 * MIB),
                        MemoryPressure.valueOf(level),
                        Map.of());
                log.step(row, (second += 3) * SECOND);
            }
            assertThat(events.since(0))
                    .extracting(NodeEvent::message)
                    .containsExactly(
                            "memory is short: 180 of 200 MiB of process memory are in use, so caches and idle encoders shrink",
                            "memory is short: 180 of 200 MiB of process memory are in use, so large transfers are rejected with 503",
                            "memory pressure has ended");
        }
    }

    @Test
    void onlyANodeThatIsShortAndHasGarbageCollects() {
        var trigger = new CollectionTrigger();
        assertThat(trigger.isDue(sample(100, 20), 0, 0)).isFalse();
        assertThat(trigger.isDue(sample(100, 60), 0, SECOND)).as("with room").isFalse();
        assertThat(trigger.isDue(sample(190, 60), 50 * MIB, 2 * SECOND)).isTrue();
        assertThat(trigger.isDue(sample(190, 30), 50 * MIB, 3 * SECOND)).isFalse();
        assertThat(trigger.isDue(sample(190, 50), 50 * MIB, 4 * SECOND))
                .as("right after one")
                .isFalse();
        assertThat(trigger.isDue(sample(190, 31), 50 * MIB, 60 * SECOND))
                .as("without garbage")
                .isFalse();
        assertThat(trigger.isDue(sample(190, 31), 0, 61 * SECOND))
                .as("after the load")
                .isTrue();
    }
}
