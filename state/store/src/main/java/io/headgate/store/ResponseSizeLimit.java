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

    private static final int OVERHEAD_BYTES = 64;

    private final long maxBytes;
    private long bytes;

    private ResponseSizeLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    static ResponseSizeLimit forRead() {
        return new ResponseSizeLimit(MAX_READ_BYTES);
    }

    /** Older formats have no limit: their releases would apply the command, and their data fits in the heap. */
    static ResponseSizeLimit forCommand(int format) {
        return new ResponseSizeLimit(format < StoreSummary.PAGED_FORMAT ? Long.MAX_VALUE : MAX_COMMAND_BYTES);
    }

    /**
     * Counts a key that is kept for the response, and returns it.
     *
     * @throws RefusedException if that exceeds the limit
     */
    KeyValue add(KeyValue kept) {
        bytes += size(kept);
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
