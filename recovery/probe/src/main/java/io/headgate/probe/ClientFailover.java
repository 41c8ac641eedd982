package io.headgate.probe;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The transition of one canary client from the old site to the new one. A success is timed when the client receives the
 * response, so a request that the proxy held for ten seconds counts as ten seconds of waiting. Immutable.
 *
 * @param lastAtOld its last success at the old site; null if it had none
 * @param steadyAtNew the first of a row of successes at the new site behind that; null if there is none
 * @param firstFailure between the two; null if there is none
 * @param lastFailure as {@code firstFailure}
 */
record ClientFailover(
        String name,
        @Nullable ProbeResult lastAtOld,
        @Nullable ProbeResult steadyAtNew,
        @Nullable ProbeResult firstFailure,
        @Nullable ProbeResult lastFailure) {

    static List<ClientFailover> all(CanaryLog log, FailoverFacts move) {
        Map<String, List<ProbeResult>> byClient = log.probes().stream()
                .collect(Collectors.groupingBy(ProbeResult::client, TreeMap::new, Collectors.toList()));
        return byClient.entrySet().stream()
                .map(client -> of(client.getKey(), client.getValue(), move))
                .toList();
    }

    private static ClientFailover of(String name, List<ProbeResult> probes, FailoverFacts move) {
        int old = probes.size() - 1;
        while (old >= 0 && !isServedAt(move.from(), probes.get(old), move)) {
            old--;
        }
        int steady = old + 1;
        int row = 0;
        for (int i = old + 1; i < probes.size() && row < move.steadyProbes(); i++) {
            if (isServedAt(move.to(), probes.get(i), move)) {
                steady = row == 0 ? i : steady;
                row++;
            } else {
                row = 0;
            }
        }
        boolean isSteady = row == move.steadyProbes();
        List<ProbeResult> failures = probes.subList(old + 1, isSteady ? steady : probes.size()).stream()
                .filter(probe -> !probe.passed())
                .toList();
        return new ClientFailover(
                name,
                old < 0 ? null : probes.get(old),
                isSteady ? probes.get(steady) : null,
                failures.isEmpty() ? null : failures.getFirst(),
                failures.isEmpty() ? null : failures.getLast());
    }

    private static boolean isServedAt(String site, ProbeResult probe, FailoverFacts move) {
        return probe.passed() && !site.isEmpty() && site.equals(siteOf(probe, move));
    }

    /** Who served it, as the answer says, or else its address; empty if neither tells. */
    static String siteOf(ProbeResult probe, FailoverFacts move) {
        if (!probe.site().isEmpty()) {
            return probe.site();
        }
        String host = probe.address().replaceAll("^\\[|]?:[0-9]+$", "");
        return move.sites().getOrDefault(probe.address(), move.sites().getOrDefault(host, ""));
    }

    private static long doneMillis(ProbeResult probe) {
        return probe.atMillis() + probe.write().tookMillis();
    }

    @Nullable
    Long rtoMillis() {
        ProbeResult last = lastAtOld;
        ProbeResult first = steadyAtNew;
        return last == null || first == null ? null : Math.max(0, doneMillis(first) - doneMillis(last));
    }

    @Nullable
    Long rtoAtLeastMillis() {
        ProbeResult first = firstFailure;
        ProbeResult last = lastFailure;
        if (rtoMillis() == null) {
            return null;
        }
        return first == null || last == null ? 0L : Math.max(0, last.atMillis() - doneMillis(first));
    }

    /**
     * Cuts the time at the marks, in the order of the phases: what is between two marks belongs to the one that ends
     * there, and what is behind the last to the warming up.
     */
    SequencedMap<FailoverPhase, Long> phases(CanaryLog log, FailoverFacts move) {
        SequencedMap<FailoverPhase, Long> millis = new LinkedHashMap<>();
        ProbeResult last = lastAtOld;
        ProbeResult first = steadyAtNew;
        if (last == null || first == null) {
            return millis;
        }
        long reached = doneMillis(last);
        long end = Math.max(reached, doneMillis(first));
        for (Map.Entry<FailoverPhase, Instant> mark : move.ends().entrySet()) {
            if (mark.getKey() != FailoverPhase.WARM_UP) {
                long at = Math.clamp(
                        Duration.between(log.startedAt(), mark.getValue()).toMillis(), reached, end);
                millis.put(mark.getKey(), at - reached);
                reached = at;
            }
        }
        millis.put(FailoverPhase.WARM_UP, end - reached);
        return millis;
    }

    FailoverMeasurement.Client shown(CanaryLog log) {
        return new FailoverMeasurement.Client(
                name,
                lastAtOld == null ? null : log.at(doneMillis(lastAtOld)),
                steadyAtNew == null ? null : log.at(doneMillis(steadyAtNew)),
                rtoMillis(),
                rtoAtLeastMillis());
    }
}
