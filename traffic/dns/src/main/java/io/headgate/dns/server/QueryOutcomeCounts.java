package io.headgate.dns.server;

import io.headgate.dns.QueryOutcome;

/** Counts DNS messages by {@link QueryOutcome}. Confined to one thread; counting allocates nothing. */
@SuppressWarnings("EnumOrdinal") // an array and no map, because something is counted for each query
final class QueryOutcomeCounts {
    private final long[] counts = new long[QueryOutcome.values().length];

    void add(QueryOutcome outcome) {
        counts[outcome.ordinal()]++;
    }

    void addTo(QueryOutcomeCounts total) {
        for (int i = 0; i < counts.length; i++) {
            total.counts[i] += counts[i];
        }
    }

    long of(QueryOutcome outcome) {
        return counts[outcome.ordinal()];
    }
}
