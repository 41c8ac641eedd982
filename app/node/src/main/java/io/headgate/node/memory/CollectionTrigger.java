package io.headgate.node.memory;

import io.headgate.process.MemorySample;
import io.headgate.proxy.memory.MemoryPressure;

/**
 * Decides when a node that is short of memory collects its old generation. The JVM does that only when the heap is
 * full, so the objects of closed connections would count against the node until then. Sans-I/O; confined to one thread.
 */
final class CollectionTrigger {
    /** With the serial collector, each collection pauses the node. */
    private static final long MIN_INTERVAL_NANOS = 5_000_000_000L;

    /** A collection is worth its pause if this fraction of the heap has been promoted, or released by traffic. */
    private static final int GAIN_DIVISOR = 16;

    private boolean hasCollected;
    private long collectedNanos;

    /** The lowest size of the old generation, and the highest reservations, since the last collection. */
    private long lowestOldBytes = Long.MAX_VALUE;

    private long highestReservedBytes;

    /** Returns whether to collect now. */
    boolean isDue(MemorySample sample, long reservedBytes, long nowNanos) {
        lowestOldBytes = Math.min(lowestOldBytes, sample.oldBytes());
        highestReservedBytes = Math.max(highestReservedBytes, reservedBytes);
        long gainBytes = sample.reading().heap().capacityBytes() / GAIN_DIVISOR;
        boolean hasGarbage = sample.oldBytes() - lowestOldBytes >= gainBytes
                || highestReservedBytes - reservedBytes >= Math.max(gainBytes, reservedBytes);
        if (!hasGarbage
                || !sample.reading().isAtLeast(MemoryPressure.SHRINK)
                || (hasCollected && nowNanos - collectedNanos < MIN_INTERVAL_NANOS)) {
            return false;
        }
        hasCollected = true;
        collectedNanos = nowNanos;
        lowestOldBytes = Long.MAX_VALUE;
        highestReservedBytes = reservedBytes;
        return true;
    }
}
