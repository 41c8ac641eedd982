package io.headgate.replica;

/**
 * Decides whether this member's store may grow, given its quota and the heap that it shares with the rest of the
 * process.
 *
 * <h2>How full the heap is</h2>
 *
 * What the heap uses says nothing before a collection, and a collection may come late. What keys and versions take is
 * known at any time ({@link io.headgate.store.Keyspace#storeBytes}), and in most members little else grows. So the heap
 * is taken to hold what a collection has left, and what the store has grown by since; and never less than the store and
 * {@link #OTHER_BYTES}.
 *
 * <p>Some collectors leave garbage at first and take it later. So the lowest counts of all that they have left within
 * {@link #WINDOW_NANOS} and within the window before.
 *
 * <h2>What stays free</h2>
 *
 * The reserve is for requests under way, for the entries of the log that no checkpoint has yet, and for the collector,
 * which works the more the less is free. With it a member that is full answers reads, deletes, compacts, and starts
 * again.
 *
 * <p>Sans-I/O; confined to the replica's thread.
 */
final class StoreCapacity {
    /** What a member has in its heap beside the store: some 15 MB after a start. */
    static final long OTHER_BYTES = 16 << 20;

    /** One part in so many of the heap is reserved. */
    private static final int RESERVED_PART = 10;

    /**
     * A dozen large requests, each of which is there several times while it is read, written and applied; and the holes
     * between large values, into which no other one fits.
     */
    private static final long LEAST_RESERVED_BYTES = 48 << 20;

    /**
     * One part in so many of the heap is for entries of the log in any case: a checkpoint costs as much as the store is
     * large.
     */
    private static final int LOG_PART = 32;

    private static final long LEAST_LOG_BYTES = 4 << 20;

    /** The leader takes no more writes while one part in so many of the heap is entries of the log. */
    private static final int MOST_LOG_PART = 8;

    /** One part in so many of the limit has to be free before a full store counts as having room again. */
    private static final int MARGIN_PART = 32;

    static final long WINDOW_NANOS = 30_000_000_000L;

    /** What a member makes durable in about a second: more than that under way only makes clients wait. */
    private static final long MOST_REQUEST_BYTES = 64 << 20;

    /** Clients may ask for this much at once of any member: 16 of the largest requests. */
    private static final long LEAST_REQUEST_BYTES = 32 << 20;

    private static final int REQUEST_PART = 8;

    private static final long LEAST_BROUGHT_BYTES = 3 << 20;
    private static final int BROUGHT_PART = 32;

    private static final long NONE = Long.MIN_VALUE;

    /** As asked for, and as the whole heap has room for. */
    private final long quotaBytes;

    private HeapUsage heap;

    /**
     * What the store may take by the best measurement of this window and of the one before; {@link #NONE} without one.
     */
    private long measuredBytes = NONE;

    private long measuredBeforeBytes = NONE;
    private long windowBeganNanos;

    /** @param quotaBytes what the store may take at most; 0 for what the heap has room for */
    StoreCapacity(long quotaBytes, HeapUsage heap, long nowNanos) {
        this.quotaBytes = quotaBytes(quotaBytes, heap.mostBytes());
        this.heap = heap;
        this.windowBeganNanos = nowNanos;
    }

    /** What a store may take with such a quota, or 0 for none, in such a heap. */
    static long quotaBytes(long quotaBytes, long heapBytes) {
        // The smallest heap that the JVM takes has no room at all by this reckoning; a store that takes nothing would
        // be of no use.
        long room = Math.max(1 << 20, heapBytes - reserveBytes(heapBytes) - OTHER_BYTES);
        return quotaBytes == 0 ? room : Math.min(quotaBytes, room);
    }

    /** A heap that has room for such a store, and a twentieth more to grow. */
    static long heapBytes(long storeBytes) {
        long needed = storeBytes + storeBytes / 20 + OTHER_BYTES;
        return Math.max(needed + LEAST_RESERVED_BYTES, needed * RESERVED_PART / (RESERVED_PART - 1)) + (1 << 20);
    }

    private static long reserveBytes(long heapBytes) {
        return Math.max(LEAST_RESERVED_BYTES, heapBytes / RESERVED_PART);
    }

    /**
     * Bytes of entries that the log may have at all: a start reads them into memory. Whoever writes faster than
     * checkpoints are made waits for them.
     */
    static long mostLogBytes(long heapBytes) {
        return Math.max(2 * LEAST_LOG_BYTES, heapBytes / MOST_LOG_PART);
    }

    /**
     * How much of the heap a member gives to its clients' requests before any of them is applied. It refuses more.
     */
    static long mostRequestBytes(long heapBytes) {
        return Math.clamp(heapBytes / REQUEST_PART, LEAST_REQUEST_BYTES, MOST_REQUEST_BYTES);
    }

    /**
     * How much of them may be on its way through the log at once. Each is there several times then: encoded, in the
     * log, in messages to others. The rest waits, each there once.
     */
    static long mostBroughtBytes(long heapBytes) {
        return Math.clamp(heapBytes / BROUGHT_PART, LEAST_BROUGHT_BYTES, MOST_REQUEST_BYTES);
    }

    /** Takes note of the heap as it is, with a store of this size. To be called about every second. */
    void measure(HeapUsage now, long storeBytes, long nowNanos) {
        if (now.equals(heap)) {
            return; // no collection since
        }
        heap = now;
        long bytes = storeBytes + now.mostBytes() - reserveBytes(now.mostBytes()) - now.liveBytes();
        if (nowNanos - windowBeganNanos > WINDOW_NANOS) {
            windowBeganNanos = nowNanos;
            measuredBeforeBytes = measuredBytes;
            measuredBytes = bytes;
        } else {
            measuredBytes = Math.max(measuredBytes, bytes);
        }
    }

    /** What the store may take now. */
    long limitBytes() {
        long measured = Math.max(measuredBytes, measuredBeforeBytes);
        return measured == NONE ? quotaBytes : Math.min(quotaBytes, measured);
    }

    boolean isFull(long storeBytes) {
        return storeBytes > limitBytes();
    }

    /** Whether a store that was full may be written to again. */
    boolean hasRoomAgain(long storeBytes) {
        return storeBytes <= limitBytes() - limitBytes() / MARGIN_PART;
    }

    /**
     * Bytes of entries that the log may have before there is a checkpoint: less, the less the store leaves.
     */
    long logBytes(long storeBytes) {
        long least = Math.max(LEAST_LOG_BYTES, heap.mostBytes() / LOG_PART);
        return Math.max(least, (quotaBytes(0, heap.mostBytes()) - storeBytes) / 2);
    }
}
