package io.headgate.rollout.control;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.analysis.SignalModel;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutResult.Evidence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lets an alarm last for a while before it counts. Every further node and minute is another chance for a burst of
 * errors to look like harm, so only the alarm that follows the first node's activation counts quickly. Sans-I/O;
 * confined to one thread.
 */
final class AlarmConfirmation {
    /** An alarm this soon after a node's activation began with it. */
    private static final int FRESH_SECONDS = 15;

    /** For such an alarm, unless most requests fail. */
    private static final long FRESH_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** For an alarm that the other nodes with the candidate do not have. */
    private static final long ISOLATED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(16);

    private record Key(String node, String series, RolloutSignal signal) {}

    /** When each unexplained alarm was raised. It lasts while its anomaly is at least suspect. */
    private Map<Key, Long> raisedNanos = new HashMap<>();

    /** Returns the alarms that nodes on the stable revision do not explain, and that have lasted long enough. */
    List<Evidence> confirmed(RolloutProgress progress, PeerComparison comparison, long nowNanos) {
        Map<Key, Long> next = new HashMap<>();
        List<Evidence> confirmed = new ArrayList<>();
        for (Evidence evidence : comparison.unexplained(SignalAnomaly.Level.SUSPECT)) {
            var key = new Key(
                    evidence.node(),
                    evidence.anomaly().series(),
                    evidence.anomaly().signal());
            boolean isAlarm = evidence.anomaly().level() == SignalAnomaly.Level.ALARM;
            if (isAlarm || raisedNanos.containsKey(key)) {
                long sinceNanos = raisedNanos.getOrDefault(key, nowNanos);
                next.put(key, sinceNanos);
                if (isAlarm && nowNanos - sinceNanos >= delayNanos(progress, comparison, evidence)) {
                    confirmed.add(evidence);
                }
            }
        }
        raisedNanos = next;
        return confirmed;
    }

    private static long delayNanos(RolloutProgress progress, PeerComparison comparison, Evidence evidence) {
        boolean isCheck = SignalModel.of(evidence.anomaly().signal()).cause() == SignalModel.Cause.CHECK;
        if (progress.stage() == 0 && (isCheck || comparison.source(evidence).candidateSeconds() < FRESH_SECONDS)) {
            return evidence.anomaly().decisive() ? 0 : FRESH_DELAY_NANOS;
        }
        return comparison.isIsolated(evidence) ? ISOLATED_DELAY_NANOS : DELAY_NANOS;
    }

    void clear() {
        raisedNanos = new HashMap<>();
    }
}
