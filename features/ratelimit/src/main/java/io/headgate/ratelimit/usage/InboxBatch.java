package io.headgate.ratelimit.usage;

import java.util.HexFormat;
import java.util.Map;

/** Counts of one ledger that wait in the {@link UsageInbox}. */
record InboxBatch(Id id, Map<UsageKey, Long> counts) {
    /** Keeps a batch below 25 KB, so that hundreds can be read in one request. */
    static final int MAX_KEYS = 1_000;

    /**
     * Identifies a batch. Never reused.
     *
     * @param position the last entry of the log that the writer had applied; later resets cancel the batch's counts
     * @param sequence numbers the writer's batches, from 1
     */
    record Id(long position, long writer, long sequence) {
        /** Returns a name that sorts older batches first. */
        String name() {
            HexFormat hex = HexFormat.of();
            return hex.toHexDigits(position, 10) + "/" + hex.toHexDigits(writer) + "/" + hex.toHexDigits(sequence, 10);
        }
    }
}
