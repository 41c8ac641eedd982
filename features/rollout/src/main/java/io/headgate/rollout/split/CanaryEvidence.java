package io.headgate.rollout.split;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.FailureTally;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A signal by which a canary does worse than the old pool. Stored as JSON.
 *
 * @param subject the route, or the pool for its health
 * @param canary its counts in the last intervals
 * @param oldPool the counts that they were compared with
 */
public record CanaryEvidence(String subject, RolloutSignal signal, FailureTally canary, FailureTally oldPool) {
    public CanaryEvidence {
        Stream.of(subject, signal, canary, oldPool).forEach(Objects::requireNonNull);
    }

    /** Describes it with its figures. */
    public String words() {
        return subject + ": " + signal + ": "
                + (signal == RolloutSignal.HEALTH
                        ? "all endpoints are unhealthy or ejected"
                        : "canary " + canary.words() + ", old pool " + oldPool.words());
    }
}
