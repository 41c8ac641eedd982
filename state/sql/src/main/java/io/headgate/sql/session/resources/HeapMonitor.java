package io.headgate.sql.session.resources;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;

/**
 * Ends a long statement when the heap is nearly full, whatever has filled it. This is the backstop for memory that
 * {@link StatementMemory} does not count. Confined to the session's thread.
 */
final class HeapMonitor {
    /** The occupancy of a memory pool after a collection above which the heap counts as full. */
    private static final double FULL = 0.9;

    /**
     * The pools of long-lived objects. A survivor space is often full after a collection although the heap has room.
     * Like the rest of the young generation, it has no usage threshold.
     */
    private static final List<MemoryPoolMXBean> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
            .filter(MemoryPoolMXBean::isUsageThresholdSupported)
            .toList();

    /** The bytes in use after the last collection before the statement's first check; -1 before that check. */
    private long initialBytes = -1;

    void reset() {
        initialBytes = -1;
    }

    /** Considers only collections since the statement began, because earlier ones say nothing about it. */
    void check() {
        long usedBytes = 0;
        boolean isFull = false;
        for (MemoryPoolMXBean pool : POOLS) {
            MemoryUsage usage = pool.getCollectionUsage();
            if (usage != null) {
                usedBytes += usage.getUsed();
                isFull |= usage.getMax() > 0 && usage.getUsed() > FULL * usage.getMax();
            }
        }
        if (initialBytes < 0) {
            initialBytes = usedBytes;
        }
        if (isFull && usedBytes != initialBytes) {
            throw QueryMemoryPool.outOfMemory("The heap is full.");
        }
    }
}
