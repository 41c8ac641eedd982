package io.headgate.bench.overload;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The outcomes of the crowd's requests so far. Immutable.
 *
 * @param pacePercent below 100 if the crowd lacked CPU, and its clients were slower than planned
 */
record CrowdTally(int openClients, int pacePercent, Map<Key, Long> counts) {
    record Key(ClientProtocol protocol, ClientKind kind, TransferOutcome outcome, String cause) {}

    CrowdTally {
        counts = Map.copyOf(counts);
    }

    long count(TransferOutcome outcome) {
        return countsBy(outcome, _ -> "").getOrDefault("", 0L);
    }

    SortedMap<String, Long> countsBy(TransferOutcome outcome, Function<Key, String> group) {
        var groups = new TreeMap<String, Long>();
        counts.forEach((key, count) -> {
            if (key.outcome() == outcome) {
                groups.merge(group.apply(key), count, Long::sum);
            }
        });
        return groups;
    }
}
