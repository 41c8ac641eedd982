package io.headgate.rollout.impact;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One node's response to a {@link SurveyRequest}. Stored as JSON.
 *
 * @param probes by address; those for which there was no time are missing
 * @param seconds the length of the window that {@code traffic} covers
 * @param traffic as {@link Removal.Measure} describes it, for the requested keys that had any
 */
record NodeFindings(
        String node, @Nullable String site, Map<String, Reachability> probes, long seconds, Map<String, Long> traffic) {
    NodeFindings {
        Objects.requireNonNull(node);
        probes = Map.copyOf(probes);
        traffic = Map.copyOf(traffic);
    }
}
