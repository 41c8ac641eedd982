package io.headgate.probe;

import java.util.Map;
import java.util.TreeMap;

/**
 * The time during which canary clients saw errors, slow responses or read-only service. Time is counted in probe
 * intervals, and each interval is classified by the worst result of any client.
 */
record DegradedSeconds(double failed, double slow, double readOnly) {
    private enum Service {
        WELL,
        SLOW,
        READ_ONLY,
        FAILED
    }

    static DegradedSeconds of(CanaryLog log, FailoverFacts move) {
        Map<Long, Service> intervals = new TreeMap<>();
        for (ProbeResult probe : log.probes()) {
            intervals.merge(
                    probe.atMillis() / log.intervalMillis(),
                    service(probe, move),
                    (one, other) -> one.compareTo(other) > 0 ? one : other);
        }
        double seconds = log.intervalMillis() / 1e3;
        long failed = count(intervals, Service.FAILED);
        long readOnly = count(intervals, Service.READ_ONLY);
        return new DegradedSeconds(
                (failed + readOnly) * seconds, count(intervals, Service.SLOW) * seconds, readOnly * seconds);
    }

    private static long count(Map<Long, Service> intervals, Service service) {
        return intervals.values().stream().filter(service::equals).count();
    }

    private static Service service(ProbeResult probe, FailoverFacts move) {
        if (!probe.passed()) {
            return probe.read().passed() ? Service.READ_ONLY : Service.FAILED;
        }
        long slowest = Math.max(probe.write().tookMillis(), probe.read().tookMillis());
        return slowest > move.slow().toMillis() ? Service.SLOW : Service.WELL;
    }
}
