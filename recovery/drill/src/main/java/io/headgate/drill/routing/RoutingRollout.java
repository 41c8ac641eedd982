package io.headgate.drill.routing;

import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.RolloutStatus;
import io.headgate.fleet.membership.ServingState;
import io.headgate.store.Store;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds, in the nodes' reports, missing drains, writer records and healthy endpoints. Thread-safe; blocks. */
public record RoutingRollout(Store store) {
    private static final Duration POLL = Duration.ofMillis(100);

    /** Returns, by node, why its name server does not apply a site's current drain. */
    public SortedMap<String, String> withoutDrain(String site) {
        ConfigRevision newest = new ConfigRepository(store).newest();
        var id = new ConfigObjectId("sites", site);
        SortedMap<String, String> behind = new TreeMap<>();
        if (!newest.ids().contains(id)) {
            return behind;
        }
        long revision = newest.kept(id).changed();
        for (RolloutStatus.NodeAnswer each : new RolloutStatus(store, revision).now()) {
            NodeReport node = each.node();
            NodeTraffic traffic = node.traffic();
            boolean isApplied = each.answer() == RolloutStatus.Answer.SERVES
                    || (each.answer() == RolloutStatus.Answer.REFUSES
                            && traffic != null
                            && traffic.drainRevision() >= revision);
            if (!isApplied && mayServeDns(node)) {
                behind.put(
                        node.node(),
                        "has not applied the drains of revision " + revision
                                + (node.refused() > 0 ? ", and rejected revision " + node.refused() : ""));
            }
        }
        return behind;
    }

    /** A node of release 0.3.0 does not report whether it has a name server. */
    static boolean mayServeDns(NodeReport node) {
        NodeTraffic traffic = node.traffic();
        return node.servingState() == ServingState.SERVING
                && (traffic == null || !traffic.nameServers().isEmpty());
    }

    /** Returns, by serving node, how its record of a data store differs; nothing unless that is configured. */
    public SortedMap<String, String> withoutWriter(String dataStore, Predicate<NodeReport> isIncluded) {
        SortedMap<String, String> behind = new TreeMap<>();
        WriterRecord stored = new WriterRepository(store).all().get(dataStore);
        if (stored == null
                || !new ConfigRepository(store).newest().ids().contains(new ConfigObjectId("data-stores", dataStore))) {
            return behind;
        }
        List<NodeReport> nodes = NodeReport.all(store).stream()
                .filter(node -> node.servingState() == ServingState.SERVING)
                .filter(isIncluded)
                .toList();
        WriterDifference.of(dataStore, stored, nodes)
                .forEach(difference -> behind.put(
                        difference.node(),
                        "has " + WriterDifference.describe(difference.record()) + " as the writer of " + dataStore
                                + " instead of " + stored.describe()));
        return behind;
    }

    /** Returns, by site or pool, why a site cannot serve: it lacks a node, or a needed pool's healthy endpoint. */
    public SortedMap<String, String> notServing(String site, Set<String> needed) {
        SortedMap<String, String> dead = new TreeMap<>();
        List<NodeReport> nodes = NodeReport.all(store);
        if (nodes.stream().noneMatch(node -> site.equals(node.site()) && node.servingState() == ServingState.SERVING)) {
            dead.put("site " + site, "has no serving node");
        }
        NodeTraffic.deadPools(site, nodes).stream()
                .filter(needed::contains)
                .forEach(pool -> dead.put("pool " + pool, "has no healthy endpoint at " + site));
        return dead;
    }

    /** Polls until one of these searches finds nothing. Returns a description of its result at the timeout, if any. */
    public static Optional<String> await(Duration timeout, Supplier<SortedMap<String, String>> behind)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        SortedMap<String, String> nodes = behind.get();
        while (!nodes.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(POLL);
            nodes = behind.get();
        }
        return nodes.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .reduce((one, other) -> one + "; " + other);
    }
}
