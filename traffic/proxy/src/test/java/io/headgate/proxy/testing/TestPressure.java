package io.headgate.proxy.testing;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.MemoryReading.Ceiling;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;

/** Holds the account of a node with 256 MiB at a level that nothing in a test can reserve or release its way out of. */
public final class TestPressure {
    private static final long LIMIT_BYTES = 256 << 20;
    private static final long CAPACITY_BYTES = 1L << 40;

    /** Above the floors of all levels. */
    private static final long BALLAST_BYTES = 64 << 20;

    private TestPressure() {}

    /** Sets the level, and returns {@code memory}. Any but NONE keeps a reservation of {@link MemoryUse#BODIES}. */
    public static NodeMemory set(NodeMemory memory, MemoryPressure level) {
        boolean hasBallast = memory.reservedBytes(MemoryUse.BODIES) >= BALLAST_BYTES;
        memory.add(
                MemoryUse.BODIES,
                (level == MemoryPressure.NONE ? 0 : BALLAST_BYTES) - (hasBallast ? BALLAST_BYTES : 0));
        var unused = new Ceiling(0, CAPACITY_BYTES);
        var process = new Ceiling(CAPACITY_BYTES / 100 * (level.percent() + 2), CAPACITY_BYTES);
        // The first forgets an earlier excess.
        memory.update(
                new MemoryReading(LIMIT_BYTES, /* freeBytes= */ LIMIT_BYTES, unused, unused, unused),
                System.nanoTime());
        memory.update(
                new MemoryReading(LIMIT_BYTES, /* freeBytes= */ LIMIT_BYTES, process, unused, unused),
                System.nanoTime());
        return memory;
    }
}
