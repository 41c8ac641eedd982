package io.headgate.ratelimit.usage;

import java.util.Map;

/** An entry of a period's log. */
sealed interface UsageEntry {
    /**
     * The units that one ledger has counted since its previous batch.
     *
     * @param counts empty if the batch only shows that the period is in use
     */
    record Batch(long writer, Map<UsageKey, Long> counts) implements UsageEntry {}

    /**
     * The sum of batches from the inbox. It is stored as a batch with a suffix, so a release without an inbox reads it
     * as a batch.
     *
     * @param recentWriters the number of writers that the aggregator has seen recently; 0 in a claim
     */
    record Sum(long aggregator, Map<UsageKey, Long> counts, int recentWriters) implements UsageEntry {
        /** Returns an entry that only announces a new aggregator. */
        static Sum claim(long aggregator) {
            return new Sum(aggregator, Map.of(), /* recentWriters= */ 0);
        }

        boolean isClaim() {
            return recentWriters == 0;
        }
    }

    /** Sets the usage of a key to 0. */
    record Reset(UsageKey key) implements UsageEntry {}
}
