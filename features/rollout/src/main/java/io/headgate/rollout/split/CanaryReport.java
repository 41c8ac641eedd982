package io.headgate.rollout.split;

import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One node's observations of the active canaries. Stored as JSON.
 *
 * @param canaries by name
 */
record CanaryReport(String node, SortedMap<String, Observation> canaries) {
    CanaryReport {
        Objects.requireNonNull(node);
        canaries = new TreeMap<>(canaries);
    }

    /**
     * The observations of one run of a canary.
     *
     * @param started as in {@link BackendCanary}
     * @param counter changes whenever the counts begin again at zero
     * @param routes the totals by route
     * @param failure the alarms for which the node has failed the canary while it could not read the store
     */
    record Observation(
            String started,
            String counter,
            CanaryHealth health,
            SortedMap<String, SplitCounts> routes,
            List<CanaryEvidence> failure) {
        Observation {
            Stream.of(started, counter, health).forEach(Objects::requireNonNull);
            routes = new TreeMap<>(routes);
            failure = List.copyOf(failure);
        }
    }
}
