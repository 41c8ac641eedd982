package io.headgate.proxy.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.memory.MemoryReading.Ceiling;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The process has a capacity of 1,000 units of a million bytes, so the levels begin at 750, 800 and so on. */
final class NodeMemoryTest {
    private static final long UNIT = 1_000_000;
    private static final long SECOND = 1_000_000_000L;
    private static final Ceiling UNUSED = new Ceiling(0, 1000 * UNIT);

    private final NodeMemory memory = new NodeMemory(256 << 20);
    private long nowNanos;

    private static Ceiling using(long units) {
        return new Ceiling(units * UNIT, 1000 * UNIT);
    }

    private boolean measure(long units) {
        nowNanos += SECOND / 10;
        return memory.update(
                new MemoryReading(1000 * UNIT, /* freeBytes= */ 1000 * UNIT, using(units), UNUSED, UNUSED), nowNanos);
    }

    private void reserve(long units) {
        memory.add(MemoryUse.QUEUES, units * UNIT);
    }

    @Test
    void nothingIsShedBeforeTheFirstMeasurement() {
        reserve(5000);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.NONE);
    }

    @Test
    void aBurstPassesTheLevelsInOrderWithoutAnotherMeasurementAndReturns() {
        measure(100);
        List<String> changes = new ArrayList<>();
        for (int used = 101; used <= 1000; used++) {
            MemoryPressure before = memory.pressure();
            reserve(1);
            if (memory.pressure() != before) {
                changes.add(memory.pressure() + " " + used);
            }
        }
        assertThat(changes)
                .containsExactly("SHRINK 750", "NARROW 800", "SLOW 850", "REJECT 900", "CLOSE 950", "FULL 1000");
        reserve(-900);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.NONE);
    }

    @ParameterizedTest
    @CsvSource({"910, 0, 0, REJECT", "0, 860, 0, SLOW", "0, 0, 810, NARROW", "740, 740, 740, NONE"})
    void theScarcestMemoryDecides(long process, long direct, long heap, MemoryPressure expected) {
        reserve(100);
        memory.update(
                new MemoryReading(
                        1000 * UNIT, /* freeBytes= */ 1000 * UNIT, using(process), using(direct), using(heap)),
                0);
        assertThat(memory.pressure()).isEqualTo(expected);
    }

    @Test
    void aMeasurementReplacesTheEstimatesExceptWindowsThatMayStillFill() {
        reserve(2000);
        measure(500);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.NONE);
        memory.add(MemoryUse.QUIC_WINDOWS, 360 * UNIT);
        measure(500);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.SLOW);
        assertThat(memory.hasRoom(39 * UNIT, MemoryPressure.REJECT)).isTrue();
        assertThat(memory.hasRoom(41 * UNIT, MemoryPressure.REJECT)).isFalse();
    }

    @Test
    void thePressureEndsWithTheLoadAlthoughTheMemoryIsNotReturned() {
        reserve(300);
        measure(1100);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.FULL);
        reserve(-290);
        measure(1100);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.NONE);
    }

    @ParameterizedTest
    @CsvSource({"100, NONE", "36, NARROW", "18, CLOSE", "0, FULL"})
    void theFloorShrinksWithTheLastFreeMemory(long freeUnits, MemoryPressure expected) {
        memory.update(new MemoryReading(1000 * UNIT, freeUnits * UNIT, using(1100), UNUSED, UNUSED), 0);
        reserve(1);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.NONE);
        memory.add(MemoryUse.QUEUES, 10_900_000);
        assertThat(memory.pressure()).isEqualTo(expected);
    }

    @Test
    void anExcessIsChargedOnceAndThenOnlyItsGrowth() {
        reserve(300);
        measure(960);
        reserve(-11);
        for (int i = 0; i < 100; i++) {
            measure(960);
            assertThat(memory.pressure()).isEqualTo(MemoryPressure.REJECT);
        }
        measure(965);
        reserve(-3);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.CLOSE);
        reserve(-2);
        assertThat(memory.pressure()).isEqualTo(MemoryPressure.REJECT);
    }

    @Test
    void cachesShrinkWithoutTrafficAndRecover() {
        assertThat(measure(760)).isTrue();
        assertThat(memory.cacheBytes(1600)).isEqualTo(800);
        assertThat(measure(760)).as("before the last step has had an effect").isFalse();
        for (int i = 0; i < 100; i++) {
            measure(760);
        }
        assertThat(memory.cacheBytes(1600)).isEqualTo(200);
        for (int i = 0; i < 150; i++) {
            assertThat(measure(700)).isFalse();
        }
        assertThat(memory.cacheBytes(1600)).isEqualTo(1600);
    }
}
