package io.headgate.rollout.split;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.CusumScore;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.analysis.SignalModel;
import io.headgate.rollout.analysis.SlowResponses;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Compares a canary with the old pool on one route. Sans-I/O; confined to one thread.
 *
 * <p>One interval of the old pool is too small a sample to show that 2% of errors are unusual. The reference is
 * therefore its last intervals, without the bursts among them. While the old pool has a burst itself, as in an outage
 * of a database that both use, the canary has to be worse than that interval too.
 */
final class RouteComparison {
    private static final int WINDOW_INTERVALS = 30;

    /** A failure rate that is a burst even in an interval of few requests. */
    private static final double OUTAGE_RATE = 0.1;

    private static final List<RolloutSignal> SIGNALS = CanaryConfig.SIGNALS.stream()
            .filter(signal -> signal != RolloutSignal.HEALTH)
            .toList();

    /** The last intervals in which the old pool had requests, and their sum. */
    private final ArrayDeque<PoolCounts> window = new ArrayDeque<>();

    private PoolCounts usual = PoolCounts.ZERO;
    private final Map<RolloutSignal, CusumScore> scores = new EnumMap<>(RolloutSignal.class);
    private final Map<RolloutSignal, FailureTally> references = new EnumMap<>(RolloutSignal.class);

    RouteComparison() {
        for (RolloutSignal signal : SIGNALS) {
            var score = new CusumScore();
            score.arm();
            scores.put(signal, score);
        }
    }

    /** Returns whether the old pool has had enough requests to compare with. */
    boolean hasReference() {
        return usual.responses() >= SlowResponses.MIN_TIMED_RESPONSES;
    }

    /** Adds an interval in which the canary had this share of the clients, {@code 1..99}. */
    void add(SplitCounts interval, int percent, double seconds, double threshold) {
        if (interval.oldPool().responses() + interval.oldPool().cancelled() > 0) {
            window.add(interval.oldPool());
            usual = usual.plus(interval.oldPool());
            usual = window.size() > WINDOW_INTERVALS ? usual.minus(window.removeFirst()) : usual;
        }
        int slowBucket = hasReference() ? usual.slowBucket() : PoolCounts.BUCKETS;
        scores.forEach((signal, score) -> {
            FailureTally canary = interval.canary().tally(signal, slowBucket);
            if (canary.total() > 0) {
                double ratio = ratio(signal, canary, interval.oldPool().tally(signal, slowBucket), slowBucket, percent);
                var _ = score.add(canary, ratio, seconds, threshold);
            }
        });
    }

    private double ratio(RolloutSignal signal, FailureTally canary, FailureTally old, int slowBucket, int percent) {
        SignalModel model = SignalModel.of(signal);
        double successes = (double) canary.successes();
        double failures = canary.failed();
        if (model.cause() == SignalModel.Cause.CLIENT) {
            // A scanner sticks to one pool. Its errors come on top of that pool's share of the successes.
            failures = Math.clamp((double) old.successes() * percent / (100 - percent) - successes, 0, failures);
        }
        FailureTally reference = reference(signal, slowBucket);
        double recentRate = Objects.requireNonNull(scores.get(signal)).recent().rate();
        double ratio = model.logLikelihoodRatio(reference, recentRate, successes, failures);
        references.put(signal, reference);
        return old.rate() >= OUTAGE_RATE || old.exceeds(reference.rate())
                ? Math.min(ratio, model.logLikelihoodRatio(old, successes, failures))
                : ratio;
    }

    private FailureTally reference(RolloutSignal signal, int slowBucket) {
        FailureTally all = usual.tally(signal, slowBucket);
        if (all.failed() == 0) {
            return all;
        }
        List<FailureTally> intervals = window.stream()
                .map(counts -> counts.tally(signal, slowBucket))
                .sorted(Comparator.comparingDouble(FailureTally::rate))
                .toList();
        double median = intervals.get(intervals.size() / 2).rate();
        return intervals.stream().filter(each -> !each.exceeds(median)).reduce(FailureTally.ZERO, FailureTally::plus);
    }

    /** Returns the signals whose evidence has at least this strength. */
    Stream<CanaryEvidence> evidence(String route, SignalAnomaly.Level least, double threshold) {
        return scores.entrySet().stream()
                .filter(entry -> reaches(entry.getValue(), least, threshold))
                .map(entry -> new CanaryEvidence(
                        "route " + route,
                        entry.getKey(),
                        entry.getValue().recent(),
                        references.getOrDefault(entry.getKey(), FailureTally.ZERO)));
    }

    static boolean reaches(CusumScore score, SignalAnomaly.Level least, double threshold) {
        SignalAnomaly.Level level = score.level(threshold);
        return level != null && level.compareTo(least) >= 0;
    }
}
