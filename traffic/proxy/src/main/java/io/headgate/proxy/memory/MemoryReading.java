package io.headgate.proxy.memory;

/**
 * One measurement of a node's memory. Each of the three ceilings can run out alone.
 *
 * @param limitBytes the lowest of the cgroup's limit, the machine's memory and {@code -XX:MaxRAM}
 * @param freeBytes what is left before a limit is reached, without any margin
 * @param process all that the kernel cannot reclaim from this process
 * @param direct the JVM's direct buffers
 * @param heap the live objects
 */
public record MemoryReading(long limitBytes, long freeBytes, Ceiling process, Ceiling direct, Ceiling heap) {
    /** Returns whether a ceiling has reached {@code level}, whatever the reservations. */
    public boolean isAtLeast(MemoryPressure level) {
        return process.roomBefore(level) < 0 || direct.roomBefore(level) < 0 || heap.roomBefore(level) < 0;
    }

    /** The use of one kind of memory, and the most that may be used after margins and what other processes take. */
    public record Ceiling(long usedBytes, long capacityBytes) {
        /** Returns what may be added before {@code level} begins; negative beyond it. */
        long roomBefore(MemoryPressure level) {
            return capacityBytes / 100 * level.percent() - usedBytes;
        }
    }
}
