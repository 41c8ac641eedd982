package io.headgate.probe;

import io.headgate.probe.FailoverMeasurement.Outage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the periods in a canary log during which all probes of a client failed. Stateless. */
final class Outages {
    private Outages() {}

    /** In the order in which they began. */
    static List<Outage> find(CanaryLog log) {
        Map<String, Outage> open = new LinkedHashMap<>();
        List<Outage> found = new ArrayList<>();
        for (ProbeResult probe : log.probes()) {
            Instant at = log.at(probe.atMillis());
            Outage outage = open.get(probe.client());
            if (!probe.passed()) {
                String problem = probe.write().passed()
                        ? probe.read().problem()
                        : probe.write().problem();
                open.put(
                        probe.client(),
                        outage == null
                                ? new Outage(probe.client(), at, null, 1, problem)
                                : with(outage, null, outage.probes() + 1));
            } else if (outage != null) {
                found.add(with(outage, at, outage.probes()));
                open.remove(probe.client());
            }
        }
        found.addAll(open.values());
        found.sort(Comparator.comparing(Outage::begin));
        return found;
    }

    private static Outage with(Outage outage, @Nullable Instant end, int probes) {
        return new Outage(outage.client(), outage.begin(), end, probes, outage.problem());
    }
}
