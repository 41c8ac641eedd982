package io.headgate.proxy.resolve;

import io.headgate.dns.wire.ServiceQuery.ServiceRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The current targets of an SRV name, derived from all lookups so far, and the time of the next lookup. Immutable;
 * {@link #after} is the only state transition. It follows the rules and the schedule of {@link ResolvedAddresses}, but
 * a record with the target "." takes effect at once: the service is "decidedly not available" (RFC 2782).
 *
 * @param targets sorted, so that a server that shuffles its records changes nothing
 * @param problem the reason why targets are missing or may be stale; null on success
 * @param failures the number of consecutive lookups that found no record
 * @param isMissing whether a lookup has reported no record since the last one that found some
 * @param pause the delay until the next lookup
 */
record ServiceTargets(
        List<ServiceTarget> targets, @Nullable String problem, int failures, boolean isMissing, Duration pause) {
    /** The limit for one name. Each target has a resolver thread, health checks and metrics. */
    static final int MAX_TARGETS = 1_000;

    /** The state before the first lookup. */
    static final ServiceTargets UNKNOWN =
            new ServiceTargets(List.of(), "not resolved yet", 0, /* isMissing= */ true, Duration.ZERO);

    private static final Comparator<ServiceRecord> ORDER = Comparator.comparingInt(ServiceRecord::priority)
            .thenComparing(ServiceRecord::target)
            .thenComparingInt(ServiceRecord::port)
            .thenComparingInt(ServiceRecord::weight);

    ServiceTargets after(ServiceLookup.Result result) {
        int nextFailures = Math.min(failures + 1, Integer.SIZE);
        return switch (result) {
            case ServiceLookup.Result.Inconclusive(var reason) ->
                new ServiceTargets(targets, reason, nextFailures, isMissing, ResolvedAddresses.backOff(nextFailures));
            // A name server that is restarting may deny a name that exists, so a second lookup has to confirm it.
            case ServiceLookup.Result.Definite(var records, var _)
            when records.isEmpty() ->
                new ServiceTargets(
                        isMissing ? List.of() : targets,
                        "no SRV record found in DNS",
                        nextFailures,
                        /* isMissing= */ true,
                        ResolvedAddresses.backOff(isMissing ? nextFailures : 1));
            case ServiceLookup.Result.Definite(var records, var ttl) -> found(records, ttl);
        };
    }

    private static ServiceTargets found(List<ServiceRecord> records, Duration ttl) {
        Set<String> seen = new HashSet<>();
        List<ServiceRecord> usable = new ArrayList<>();
        for (ServiceRecord record : records.stream().sorted(ORDER).toList()) {
            if (!record.target().isEmpty() && record.port() > 0 && seen.add(record.target() + ":" + record.port())) {
                usable.add(record);
            }
        }
        String problem = null;
        if (usable.isEmpty()) {
            problem = "the service is not available: its SRV records have the target \".\" or the port 0";
        } else if (usable.size() > MAX_TARGETS) {
            problem = "only " + MAX_TARGETS + " of its " + usable.size() + " targets are used";
        }
        SortedMap<Integer, List<ServiceRecord>> byPriority = usable.stream()
                .limit(MAX_TARGETS)
                .collect(Collectors.groupingBy(ServiceRecord::priority, TreeMap::new, Collectors.toList()));
        List<ServiceTarget> targets = new ArrayList<>();
        int rank = 0;
        for (List<ServiceRecord> peers : byPriority.values()) {
            targets.addAll(weighted(peers, rank++));
        }
        return new ServiceTargets(
                List.copyOf(targets), problem, 0, /* isMissing= */ false, ResolvedAddresses.bounded(ttl));
    }

    /**
     * Keeps the weights if they fit, and otherwise scales the highest to the maximum. Weight 0 then becomes a very
     * small share beside other weights, and an equal one if all are 0, as RFC 2782 specifies.
     */
    private static List<ServiceTarget> weighted(List<ServiceRecord> peers, int rank) {
        var weights = peers.stream().mapToInt(ServiceRecord::weight).summaryStatistics();
        boolean fits = weights.getMax() == 0 || (weights.getMin() > 0 && weights.getMax() <= ServiceTarget.MAX_WEIGHT);
        double scale = fits ? 1 : (double) ServiceTarget.MAX_WEIGHT / weights.getMax();
        return peers.stream()
                .map(record -> new ServiceTarget(
                        record.target(), record.port(), (int) Math.max(1, Math.round(record.weight() * scale)), rank))
                .toList();
    }
}
