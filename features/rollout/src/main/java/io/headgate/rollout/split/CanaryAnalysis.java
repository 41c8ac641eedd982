package io.headgate.rollout.split;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.CusumScore;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalAnomaly;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Accumulates the evidence against one run of a canary, from all its routes. Sans-I/O; confined to one thread. */
final class CanaryAnalysis {
    /** Bounds the size of a record, and of its log lines. */
    private static final int MAX_EVIDENCE = 5;

    private final SortedMap<String, RouteComparison> routes = new TreeMap<>();
    private final CusumScore health = new CusumScore();

    private double threshold() {
        return CusumScore.threshold(Math.max(1, routes.size()) * CanaryConfig.SIGNALS.size());
    }

    /** Adds an interval's counts by route, and the health at its end. */
    void add(Map<String, SplitCounts> interval, CanaryHealth state, int percent, double seconds) {
        interval.forEach((route, counts) ->
                routes.computeIfAbsent(route, _ -> new RouteComparison()).add(counts, percent, seconds, threshold()));
        // The clients of a dead canary go to the old pool, so no request shows it.
        boolean isDown = state == CanaryHealth.DOWN;
        if (isDown && health.recent().failed() == 0) {
            health.arm();
        }
        var _ = health.add(new FailureTally(1, isDown ? 1 : 0), isDown ? seconds : -seconds, seconds, threshold());
    }

    /** Returns whether the old pool has had enough requests on this route to compare with. */
    boolean hasReference(String route) {
        RouteComparison comparison = routes.get(route);
        return comparison != null && comparison.hasReference();
    }

    /** Returns some of the evidence that has at least this strength, except that of ignored signals. */
    List<CanaryEvidence> evidence(CanaryConfig config, SignalAnomaly.Level least) {
        Stream<CanaryEvidence> ofHealth = RouteComparison.reaches(health, least, threshold())
                ? Stream.of(new CanaryEvidence(
                        "pool " + config.pool(), RolloutSignal.HEALTH, health.recent(), FailureTally.ZERO))
                : Stream.empty();
        Stream<CanaryEvidence> ofRoutes = routes.entrySet().stream()
                .flatMap(route -> route.getValue().evidence(route.getKey(), least, threshold()));
        return Stream.concat(ofHealth, ofRoutes)
                .filter(evidence -> !config.ignored().contains(evidence.signal()))
                .limit(MAX_EVIDENCE)
                .toList();
    }
}
