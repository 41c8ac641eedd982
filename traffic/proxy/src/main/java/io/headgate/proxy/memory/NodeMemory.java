package io.headgate.proxy.memory;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The reservations of all of a node's workers, and the pressure that follows from them. Thread-safe and lock-free,
 * except that one thread at a time may call {@link #update}. Until the first update, nothing is shed.
 */
@SuppressWarnings("EnumOrdinal") // indexes of arrays in memory
public final class NodeMemory {
    /** Full-sized queues may take this fraction of the node's memory, so that later transfers still find room. */
    private static final int QUEUE_DIVISOR = 32;

    private final AtomicLong total = new AtomicLong();
    private final AtomicLongArray byUse = new AtomicLongArray(MemoryUse.values().length);
    private final AtomicLongArray shed = new AtomicLongArray(ShedAction.values().length);
    private final MemoryPolicy policy = new MemoryPolicy();

    /** Written by {@link #update}. */
    private volatile MemoryPolicy.Limits limits;

    /** Written only when it changes, so that requests read it from their own cache. Each update corrects a race. */
    private volatile MemoryPressure pressure = MemoryPressure.NONE;

    /** Whether {@link MemoryUse#QUEUES} exceeds its fraction. Written like {@link #pressure}. */
    private volatile boolean hasLongQueues;

    /** @param heapBytes the maximum heap, from which the node's size is estimated until it has been measured */
    public NodeMemory(long heapBytes) {
        long[] unlimited = new long[MemoryPressure.values().length];
        Arrays.fill(unlimited, Long.MAX_VALUE);
        limits = new MemoryPolicy.Limits(
                unlimited, MemoryPolicy.WHOLE_SHARE, Math.clamp(heapBytes, 0, 1L << 50) * MemoryPolicy.JVM_DIVISOR);
    }

    /** Applies a measurement, and returns whether it has made the caches smaller. */
    public boolean update(MemoryReading reading, long nowNanos) {
        int shareBefore = limits.cacheShare();
        limits = policy.step(reading, total.get(), unmeasuredBytes(), nowNanos);
        updatePressure(total.get());
        return limits.cacheShare() < shareBefore;
    }

    private void updatePressure(long totalBytes) {
        MemoryPressure now = limits.pressureAt(totalBytes);
        if (now != pressure) {
            pressure = now;
        }
        boolean areLong = reservedBytes(MemoryUse.QUEUES) > limits.sizeBytes() / QUEUE_DIVISOR;
        if (areLong != hasLongQueues) {
            hasLongQueues = areLong;
        }
    }

    /** Returns whether reads, queues and windows should be small. */
    public boolean isNarrow() {
        return hasLongQueues || isAtLeast(MemoryPressure.NARROW);
    }

    public MemoryPressure pressure() {
        return pressure;
    }

    public boolean isAtLeast(MemoryPressure level) {
        return pressure.isAtLeast(level);
    }

    /** Returns whether {@code bytes} more would keep the pressure below {@code level}. */
    public boolean hasRoom(long bytes, MemoryPressure level) {
        return total.get() + bytes < limits.of(level);
    }

    /** Reserves memory whatever the pressure. A negative number releases it. */
    public void add(MemoryUse use, long bytes) {
        if (bytes != 0) {
            byUse.addAndGet(use.ordinal(), bytes);
            updatePressure(total.addAndGet(bytes));
        }
    }

    public long reservedBytes() {
        return total.get();
    }

    public long reservedBytes(MemoryUse use) {
        return byUse.get(use.ordinal());
    }

    /** Returns the reservations that no measurement shows, because they have not been allocated. */
    public long unmeasuredBytes() {
        return reservedBytes(MemoryUse.QUIC_WINDOWS);
    }

    /** Returns the memory of the node, or less if the JVM's limits are set as for a smaller machine. */
    public long sizeBytes() {
        return limits.sizeBytes();
    }

    /** Returns the part of a cache's budget that it may use now. */
    public long cacheBytes(long budgetBytes) {
        int share = limits.cacheShare();
        return share == MemoryPolicy.WHOLE_SHARE ? budgetBytes : budgetBytes / MemoryPolicy.WHOLE_SHARE * share;
    }

    public void count(ShedAction action) {
        shed.incrementAndGet(action.ordinal());
    }

    public long counted(ShedAction action) {
        return shed.get(action.ordinal());
    }
}
