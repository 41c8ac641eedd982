package io.headgate.dns.server;

import io.headgate.dns.Outcome;

/** How many messages had which outcome. Confined to one thread; counting allocates nothing. */
@SuppressWarnings("EnumOrdinal") // an array and no map, because something is counted for each query
final class OutcomeCounts {
    private final long[] counts = new long[Outcome.values().length];

    void add(Outcome outcome) {
        counts[outcome.ordinal()]++;
    }

    void addTo(OutcomeCounts total) {
        for (int i = 0; i < counts.length; i++) {
            total.counts[i] += counts[i];
        }
    }

    long of(Outcome outcome) {
        return counts[outcome.ordinal()];
    }
}
