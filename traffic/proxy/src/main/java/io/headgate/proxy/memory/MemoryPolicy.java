package io.headgate.proxy.memory;

/**
 * Derives from each measurement the total of reservations at which each {@link MemoryPressure} begins, and the size of
 * caches. Sans-I/O; confined to one thread.
 *
 * <p>A level's limit is the present total plus the room before that level in the tightest ceiling, with two exceptions.
 *
 * <ul>
 *   <li>Traffic keeps a small floor. If a store or another program takes the memory, rejecting every download would
 *       not bring it back. The floor also ends the pressure with the load, however slowly allocators return memory.
 *       It shrinks with the last free memory, because each burst that it admits may leave the process larger.
 *   <li>Beyond {@link MemoryPressure#CLOSE}, the limits fall only by further growth. Closing connections does not lower
 *       the next measurement, so the same excess would be charged again until no connection is left.
 * </ul>
 */
@SuppressWarnings("EnumOrdinal") // the levels are numbered in their order
final class MemoryPolicy {
    /** The {@link Limits#cacheShare} without pressure. */
    static final int WHOLE_SHARE = 16;

    private static final int MIN_SHARE = 2;
    private static final long SHARE_INTERVAL_NANOS = 1_000_000_000L;

    /** The floor as a fraction of the node's size. Transfers that it admits may take several times their estimates. */
    private static final int FLOOR_DIVISOR = 64;

    /** The floor of FULL as a multiple of that fraction. It is high, so that closing keeps up with new connections. */
    private static final int FULL_FLOORS = 6;

    /** The fraction of the floor that is left when no memory is free. */
    private static final int LAST_FLOOR_DIVISOR = 8;

    /** About this fraction of a reservation is in the heap. */
    private static final int HEAP_DIVISOR = 8;

    /** The JVM's default limits of heap and direct memory are this fraction of the machine. */
    static final int JVM_DIVISOR = 4;

    private static final MemoryPressure[] LEVELS = MemoryPressure.values();

    /**
     * @param byLevel the total of reservations at which each level begins, by ordinal; never modified
     * @param cacheShare the part of their budgets that caches may use, in sixteenths
     * @param sizeBytes the memory for which windows and socket buffers are sized
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Limits(long[] byLevel, int cacheShare, long sizeBytes) {
        long of(MemoryPressure level) {
            return byLevel[level.ordinal()];
        }

        MemoryPressure pressureAt(long reservedBytes) {
            int level = 0;
            while (level + 1 < LEVELS.length && reservedBytes >= byLevel[level + 1]) {
                level++;
            }
            return LEVELS[level];
        }
    }

    private int cacheShare = WHOLE_SHARE;
    private long shareChangedNanos;

    /** The lowest room before CLOSE since that room became negative; 0 while it is not. */
    private long worstRoom;

    /** The limit of CLOSE without the floor. */
    private long closeLimit;

    /**
     * @param reservedBytes the total of all reservations
     * @param unmeasuredBytes the part of it that has not been allocated
     */
    Limits step(MemoryReading reading, long reservedBytes, long unmeasuredBytes, long nowNanos) {
        long sizeBytes =
                Math.min(reading.limitBytes(), JVM_DIVISOR * reading.direct().capacityBytes());
        long closeRoom = room(reading, unmeasuredBytes, MemoryPressure.CLOSE);
        if (closeRoom >= 0 || worstRoom == 0) {
            closeLimit = reservedBytes + closeRoom;
            worstRoom = Math.min(0, closeRoom);
        } else if (closeRoom < worstRoom) {
            closeLimit -= worstRoom - closeRoom;
            worstRoom = closeRoom;
        }
        long[] limits = new long[LEVELS.length];
        for (int i = 1; i < LEVELS.length; i++) {
            long room = room(reading, unmeasuredBytes, LEVELS[i]);
            long limit =
                    LEVELS[i].isAtLeast(MemoryPressure.CLOSE) ? closeLimit + room - closeRoom : reservedBytes + room;
            limits[i] = Math.max(limit, floorBytes(LEVELS[i], sizeBytes, reading.freeBytes()));
        }
        for (int i = LEVELS.length - 2; i > 0; i--) {
            limits[i] = Math.min(limits[i], limits[i + 1]);
        }
        adjustCacheShare(room(reading, unmeasuredBytes, MemoryPressure.SHRINK) < 0, nowNanos);
        return new Limits(limits, cacheShare, sizeBytes);
    }

    private static long floorBytes(MemoryPressure level, long sizeBytes, long freeBytes) {
        long wholeBytes = sizeBytes / FLOOR_DIVISOR;
        long unitBytes = Math.clamp(freeBytes / FULL_FLOORS, wholeBytes / LAST_FLOOR_DIVISOR, wholeBytes);
        return level == MemoryPressure.FULL ? unitBytes * FULL_FLOORS : unitBytes * (level.ordinal() + 1) / 2;
    }

    private static long room(MemoryReading reading, long unmeasuredBytes, MemoryPressure level) {
        long outsideHeap = Math.min(
                reading.process().roomBefore(level) - unmeasuredBytes,
                reading.direct().roomBefore(level));
        return Math.min(outsideHeap, HEAP_DIVISOR * reading.heap().roomBefore(level));
    }

    /** Caches halve quickly and recover gradually. They have no floor of traffic, because they fill memory alone. */
    private void adjustCacheShare(boolean isShort, long nowNanos) {
        int next = isShort ? Math.max(MIN_SHARE, cacheShare / 2) : Math.min(WHOLE_SHARE, cacheShare + 1);
        if (next != cacheShare && (cacheShare == WHOLE_SHARE || nowNanos - shareChangedNanos >= SHARE_INTERVAL_NANOS)) {
            cacheShare = next;
            shareChangedNanos = nowNanos;
        }
    }
}
