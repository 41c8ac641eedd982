package io.headgate.probe;

import io.headgate.probe.CanaryLog.Audited;
import io.headgate.probe.FailoverMeasurement.Lost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Finds the acknowledged writes in a canary log that are missing after a failover. Stateless. */
final class LostWrites {
    private LostWrites() {}

    static Lost find(CanaryLog log, FailoverFacts move, List<ClientFailover> clients) {
        // What was looked for earlier may have been looked for at the old site.
        long movedMillis = clients.stream()
                .map(ClientFailover::steadyAtNew)
                .filter(Objects::nonNull)
                .mapToLong(ProbeResult::atMillis)
                .min()
                .orElse(move.from().isEmpty() ? Long.MIN_VALUE : Long.MAX_VALUE);
        Map<String, Boolean> isThere = new HashMap<>();
        for (Audited audited : log.audits()) {
            if (audited.atMillis() >= movedMillis) {
                isThere.put(audited.id(), audited.isThere());
            }
        }
        // The canary keeps writing after an audit. A write that the target accepts after the move is not at risk.
        Predicate<ProbeResult> isAfterwards = write -> !isThere.isEmpty()
                && !isThere.containsKey(write.id())
                && !move.from().isEmpty()
                && write.atMillis() >= movedMillis
                && move.to().equals(ClientFailover.siteOf(write, move));
        List<ProbeResult> acknowledged = log.probes().stream()
                .filter(probe -> probe.write().passed() && !isAfterwards.test(probe))
                .toList();
        acknowledged = withinAudit(acknowledged, isThere);
        List<String> gone = new ArrayList<>();
        int unknown = 0;
        long keptMillis = acknowledged.isEmpty() ? 0 : acknowledged.getFirst().atMillis();
        long lastMillis = keptMillis;
        for (ProbeResult write : acknowledged) {
            Boolean found = isThere.get(write.id());
            if (found == null) {
                unknown++;
            } else if (!found) {
                gone.add(write.id());
            }
            if (gone.isEmpty()) {
                keptMillis = write.atMillis();
            }
            if (move.from().equals(ClientFailover.siteOf(write, move))) {
                lastMillis = write.atMillis();
            }
        }
        var lost =
                new Lost(acknowledged.size(), gone, unknown, gone.isEmpty() ? 0 : Math.max(0, lastMillis - keptMillis));
        boolean coversSource = move.from().isEmpty()
                || acknowledged.stream()
                        .anyMatch(write -> isThere.containsKey(write.id())
                                && move.from().equals(ClientFailover.siteOf(write, move)));
        return coversSource ? lost : lost.inconclusive();
    }

    /**
     * Omits the writes from before a full audit, if its oldest write is present. A failover loses the end of the
     * history, and a canary that has run for hours must still be able to measure that.
     */
    private static List<ProbeResult> withinAudit(List<ProbeResult> writes, Map<String, Boolean> isThere) {
        List<ProbeResult> covered = writes.stream()
                .dropWhile(write -> !isThere.containsKey(write.id()))
                .toList();
        boolean isFull = isThere.size() >= Canary.MAX_KNOWN && !covered.isEmpty();
        return isFull && isThere.getOrDefault(covered.getFirst().id(), false) ? covered : writes;
    }
}
