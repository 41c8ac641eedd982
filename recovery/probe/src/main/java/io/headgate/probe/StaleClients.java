package io.headgate.probe;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds canary clients that still use an address more than one TTL after DNS stopped returning it. The client that
 * resolves the name for every probe shows when that happened. Stateless.
 */
final class StaleClients {
    private StaleClients() {}

    /** Of the probes of those who keep addresses; null if DNS has not moved, or nobody was left to look at. */
    static @Nullable Double percent(CanaryLog log) {
        List<ProbeResult> asking = log.probes().stream()
                .filter(probe ->
                        probe.client().equals("asking") && !probe.address().isEmpty())
                .toList();
        int moved = 1;
        while (moved < asking.size()
                && asking.get(moved).address().equals(asking.get(moved - 1).address())) {
            moved++;
        }
        if (moved >= asking.size()) {
            return null;
        }
        ProbeResult before = asking.get(moved - 1);
        long sinceMillis = asking.get(moved).atMillis() + before.ttlMillis();
        long untilMillis = asking.subList(moved, asking.size()).stream()
                .filter(probe -> probe.address().equals(before.address()))
                .mapToLong(ProbeResult::atMillis)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        List<ProbeResult> late = log.probes().stream()
                .filter(probe -> !probe.client().equals("asking")
                        && probe.atMillis() >= sinceMillis
                        && probe.atMillis() < untilMillis)
                .toList();
        long stale = late.stream()
                .filter(probe -> probe.address().equals(before.address()))
                .count();
        return late.isEmpty() ? null : 100.0 * stale / late.size();
    }
}
