package io.headgate.rollout.control;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.analysis.SignalModel;
import io.headgate.rollout.analysis.SignalReading;
import io.headgate.rollout.state.NodeAnalysis;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts one node's failed requests in a stage, however few they are. They decide a stage that has too little traffic
 * for the sequential test. Sans-I/O; confined to one thread.
 */
final class StageFailures {
    /** Bounds the size of a report. */
    private static final int MAX_SUBJECTS = 3;

    /** The share of failures on the stable revision from which they are a subject's usual responses. */
    private static final double USUAL_RATE = 0.5;

    /** The requests that are remembered of the stable revision, beside those of its last interval. */
    private static final int PAST_REQUESTS = 50;

    private record Key(String series, RolloutSignal signal) {}

    private final Map<Key, FailureTally> stable = new HashMap<>();
    private final Map<Key, SignalReading> candidate = new LinkedHashMap<>();

    /** Adds the readings of the requests that the change concerns. */
    void add(List<SignalReading> outcomes, boolean isCandidate) {
        for (SignalReading reading : outcomes) {
            var key = new Key(reading.series(), reading.signal());
            if (isCandidate) {
                candidate.merge(key, reading, StageFailures::sum);
            } else {
                stable.merge(
                        key, reading.counts(), (past, next) -> shortened(past).plus(next));
            }
        }
    }

    private static FailureTally shortened(FailureTally past) {
        return past.total() <= PAST_REQUESTS
                ? past
                : new FailureTally(PAST_REQUESTS, Math.round(past.rate() * PAST_REQUESTS));
    }

    private static SignalReading sum(SignalReading earlier, SignalReading later) {
        return new SignalReading(
                later.series(),
                later.parent(),
                later.subject(),
                later.signal(),
                earlier.counts().plus(later.counts()));
    }

    /** Forgets the candidate's requests. */
    void restart() {
        candidate.clear();
    }

    /** Returns the subjects with the most failures that count against the change. */
    List<SignalAnomaly> worst(boolean hasSuccesses) {
        return candidate.values().stream()
                .filter(reading -> reading.counts().failed() > 0)
                .map(reading -> new SignalAnomaly(
                        reading.series(),
                        reading.parent(),
                        reading.subject(),
                        reading.signal(),
                        SignalAnomaly.Level.SLIGHT,
                        reading.counts(),
                        stable.getOrDefault(new Key(reading.series(), reading.signal()), FailureTally.ZERO)))
                .filter(failure -> counts(failure, hasSuccesses))
                .sorted(Comparator.comparingLong(failure -> -failure.recent().failed()))
                .limit(MAX_SUBJECTS)
                .toList();
    }

    private static boolean counts(SignalAnomaly failure, boolean hasSuccesses) {
        boolean isUsual = failure.past().rate() >= USUAL_RATE;
        if (SignalModel.of(failure.signal()).cause() == SignalModel.Cause.CLIENT
                || failure.signal() == RolloutSignal.LATENCY) {
            // Clients can cause 4xx responses, and slow or abandoned requests, at will.
            return !hasSuccesses && !isUsual;
        }
        // A busy subject whose outage precedes the change is left to the sequential test.
        return !isUsual || failure.recent().total() < NodeAnalysis.MIN_SUCCESSES;
    }
}
