package io.headgate.rollout.analysis;

import io.headgate.configuration.rollout.RolloutSignal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the signals of one node that have become worse than its own past. It learns that past in its first seconds,
 * and keeps learning while the node serves the stable revision. Sans-I/O; confined to one thread.
 */
public final class AnomalyDetector {
    /** The time in which it only learns. */
    public static final int LEARNING_SECONDS = 10;

    /** Bounds the size of a node's report. */
    public static final int MAX_ANOMALIES = 32;

    /** Strong evidence first, and a route before its host. */
    private static final Comparator<SignalAnomaly> IMPORTANCE = Comparator.comparing(SignalAnomaly::level)
            .thenComparing(anomaly -> anomaly.parent() != null)
            .thenComparingLong(anomaly -> anomaly.recent().failed())
            .reversed();

    private final Map<Key, SeriesHistory> histories = new LinkedHashMap<>();
    private double stableSeconds;
    private boolean isCandidate;

    private record Key(String series, RolloutSignal signal) {}

    /** Returns whether it knows enough of the past to judge a candidate. */
    public boolean isReady() {
        return stableSeconds >= LEARNING_SECONDS;
    }

    /** Notes whether the following intervals are the candidate's. */
    public void serve(boolean candidate) {
        if (candidate != isCandidate) {
            isCandidate = candidate;
            histories.values().forEach(history -> history.serve(candidate));
        }
    }

    /** Notes that another candidate has replaced the current one. It is compared with the same past. */
    public void replaceCandidate() {
        histories.values().forEach(SeriesHistory::rearm);
    }

    /** Takes the readings of one interval, which should last about a second. */
    public void step(List<SignalReading> readings, double seconds) {
        Map<Key, SignalReading> byKey = new HashMap<>();
        for (SignalReading reading : readings) {
            var key = new Key(reading.series(), reading.signal());
            byKey.put(key, reading);
            histories.computeIfAbsent(key, _ -> new SeriesHistory(reading, stableSeconds, isCandidate));
        }
        boolean isLearning = !isReady() && !isCandidate;
        stableSeconds += isCandidate ? 0 : seconds;
        if (isLearning) {
            histories.forEach((key, history) -> history.learn(byKey.get(key), seconds));
            if (isReady()) {
                histories.values().forEach(SeriesHistory::endLearning);
            }
            return;
        }
        double threshold = CusumScore.threshold(histories.size());
        histories.forEach((key, history) -> {
            String parent = history.parent();
            SeriesHistory whole = parent == null ? null : histories.get(new Key(parent, key.signal));
            history.step(byKey.get(key), whole, seconds, isCandidate, threshold);
        });
    }

    /** Returns the most important current anomalies. */
    public List<SignalAnomaly> anomalies() {
        double threshold = CusumScore.threshold(histories.size());
        return histories.values().stream()
                .flatMap(history -> Stream.ofNullable(history.anomaly(threshold)))
                .sorted(IMPORTANCE)
                .limit(MAX_ANOMALIES)
                .toList();
    }
}
