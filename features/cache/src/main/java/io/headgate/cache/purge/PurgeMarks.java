package io.headgate.cache.purge;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A hash table from the hash of something purged to the sequence of its last purge, with open addressing. One thread at
 * a time writes; any thread reads without a lock. Two things with one hash are purged together, which is safe.
 */
final class PurgeMarks {
    /** One row of the table. The hash is never 0. */
    record Mark(long hash, long sequence) {}

    private static final int MIN_SLOTS = 16;

    /** Pairs of hash and sequence. At most half are in use, so that every search ends at an empty one. */
    private final AtomicLongArray slots;

    private final int mask;
    private int size;

    /** Creates a table with {@code marks} and room for at least one more. */
    PurgeMarks(List<Mark> marks) {
        int count = Math.max(MIN_SLOTS, 4 * Integer.highestOneBit(marks.size()));
        slots = new AtomicLongArray(2 * count);
        mask = count - 1;
        marks.forEach(this::put);
    }

    int size() {
        return size;
    }

    boolean isFull() {
        return 2 * size > mask;
    }

    /** Returns the sequence of the last purge of {@code hash}, or 0. */
    long sequence(long hash) {
        for (int slot = (int) hash & mask; ; slot = (slot + 1) & mask) {
            long found = slots.get(2 * slot);
            if (found == hash) {
                return slots.get(2 * slot + 1);
            }
            if (found == 0) {
                return 0;
            }
        }
    }

    /** Adds a mark to a table that is not full. */
    void put(Mark mark) {
        int slot = (int) mark.hash() & mask;
        while (slots.get(2 * slot) != 0 && slots.get(2 * slot) != mark.hash()) {
            slot = (slot + 1) & mask;
        }
        // The sequence first, so that a reader that finds the hash also finds it.
        slots.accumulateAndGet(2 * slot + 1, mark.sequence(), Math::max);
        if (slots.getAndSet(2 * slot, mark.hash()) == 0) {
            size++;
        }
    }

    /** Returns the marks whose sequence is greater than {@code floor}. */
    List<Mark> above(long floor) {
        List<Mark> marks = new ArrayList<>(size);
        for (int slot = 0; slot <= mask; slot++) {
            if (slots.get(2 * slot) != 0 && slots.get(2 * slot + 1) > floor) {
                marks.add(new Mark(slots.get(2 * slot), slots.get(2 * slot + 1)));
            }
        }
        return marks;
    }
}
