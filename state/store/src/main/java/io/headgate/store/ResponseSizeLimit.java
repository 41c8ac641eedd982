package io.headgate.store;

/**
 * Limits the keys and values that one request collects in memory, because a range may be far larger than the heap.
 * Confined to the request's thread.
 */
final class ResponseSizeLimit {
    /** The limit for a command in the log. It is a constant, because all members must reject the same commands. */
    private static final long MAX_COMMAND_BYTES = 128L << 20;

    /** The limit for a read. Its response is copied once more for the network, and other reads run beside it. */
    private static final long MAX_READ_BYTES =
            Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 8);

    /** Reads up to this size run concurrently. A larger one would also occupy an event loop for too long. */
    private static final long MAX_SMALL_READ_BYTES = Math.min(8 << 20, MAX_READ_BYTES / 16);

    private static final int OVERHEAD_BYTES = 64;

    /** Signals that a {@linkplain #forSmallRead small read} has to be repeated as a large one. */
    static final class LargeRead extends RuntimeException {
        private static final long serialVersionUID = 1;

        LargeRead() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    private final long maxBytes;
    private final long maxSmallBytes;
    private long bytes;

    private ResponseSizeLimit(long maxBytes, long maxSmallBytes) {
        this.maxBytes = maxBytes;
        this.maxSmallBytes = maxSmallBytes;
    }

    static ResponseSizeLimit forRead() {
        return new ResponseSizeLimit(MAX_READ_BYTES, /* maxSmallBytes= */ Long.MAX_VALUE);
    }

    /** Returns a limit that throws {@link LargeRead} when it is exceeded. */
    static ResponseSizeLimit forSmallRead() {
        return new ResponseSizeLimit(MAX_READ_BYTES, MAX_SMALL_READ_BYTES);
    }

    /** Older formats have no limit: their releases would apply the command, and their data fits in the heap. */
    static ResponseSizeLimit forCommand(int format) {
        return new ResponseSizeLimit(
                format < StoreSummary.PAGED_FORMAT ? Long.MAX_VALUE : MAX_COMMAND_BYTES,
                /* maxSmallBytes= */ Long.MAX_VALUE);
    }

    /**
     * Counts a key that is kept for the response, and returns it.
     *
     * @throws RefusedException if that exceeds the limit
     */
    KeyValue add(KeyValue kept) {
        bytes += size(kept);
        if (bytes > maxSmallBytes) {
            throw new LargeRead();
        }
        if (bytes > maxBytes) {
            throw new RefusedException(new Refusal.TooLarge(Limits.RESPONSE_BYTES, bytes, maxBytes));
        }
        return kept;
    }

    void remove(KeyValue dropped) {
        bytes -= size(dropped);
    }

    private static long size(KeyValue kv) {
        return (long) OVERHEAD_BYTES + kv.key().size() + kv.value().size();
    }
}
