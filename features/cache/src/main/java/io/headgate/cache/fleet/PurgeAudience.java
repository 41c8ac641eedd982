package io.headgate.cache.fleet;

import io.headgate.cache.purge.PurgePosition;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nodes that a purge waits for. Sans-I/O; immutable.
 *
 * <p>A node that serves a configuration reports whether it has a cache. One that is starting, lost or stopped reports
 * nothing, and counts if it has ever stored an acknowledgement.
 *
 * @param caching the nodes that report a cache
 * @param states of those nodes, and of the ones that report nothing
 */
record PurgeAudience(List<String> caching, Map<String, String> states) {
    static PurgeAudience of(List<NodeReport> reports, List<NodeRegistry.Entry> absent) {
        List<String> caching = new ArrayList<>();
        Map<String, String> states = new HashMap<>();
        absent.forEach(entry -> states.put(entry.node(), entry.words()));
        for (NodeReport report : reports) {
            if (Boolean.TRUE.equals(report.hasCache())) {
                caching.add(report.node());
                states.put(report.node(), "running");
            } else if (report.revision() == 0) {
                states.put(report.node(), "starting");
            }
        }
        return new PurgeAudience(caching, states);
    }

    /** Returns the nodes whose acknowledgement is left over, because they were removed or have no cache. */
    List<String> gone(SortedMap<String, Optional<PurgePosition>> acknowledged) {
        return acknowledged.keySet().stream()
                .filter(node -> !states.containsKey(node))
                .toList();
    }

    /** Returns the progress of a purge that the store has, without warnings. */
    PurgeResult progress(PurgePosition purge, SortedMap<String, Optional<PurgePosition>> acknowledged) {
        SortedSet<String> nodes = new TreeSet<>(acknowledged.keySet());
        nodes.addAll(caching);
        List<String> purged = new ArrayList<>();
        List<PurgeResult.Pending> pending = new ArrayList<>();
        for (String node : nodes) {
            boolean hasApplied = acknowledged
                    .getOrDefault(node, Optional.empty())
                    .filter(applied -> applied.list().equals(purge.list()) && applied.number() >= purge.number())
                    .isPresent();
            String state = states.get(node);
            if (hasApplied) {
                purged.add(node);
            } else if (state != null) {
                pending.add(new PurgeResult.Pending(node, state));
            }
        }
        return new PurgeResult(purge.text(), purged, pending, List.of());
    }
}
