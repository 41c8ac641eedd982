package io.headgate.rollout.analysis;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.rollout.RolloutPolicy;
import io.headgate.configuration.rollout.RolloutSignal;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The part of a node's traffic that a change concerns, and the effects that its author intends. Stored as JSON.
 *
 * @param isGeneral whether it may affect every host and pool, in which case the next two are empty
 * @param hosts the ids of the changed hosts. Their traffic verifies the change, but all hosts are watched for harm.
 * @param pools the changed pools. The traffic of their routes verifies the change too.
 * @param removals what may disappear although it has traffic: {@code HOST}, {@code HOST/ROUTE}, {@code listeners/NAME},
 *     {@code dns/NAME} or {@code dns}
 */
public record AnalysisScope(
        boolean isGeneral, List<String> hosts, List<String> pools, List<RolloutSignal> ignored, List<String> removals) {

    /** Every node reads these lists at each poll, so a change of more objects counts as general. */
    private static final int MAX_NAMES = 200;

    public AnalysisScope {
        hosts = List.copyOf(hosts);
        pools = List.copyOf(pools);
        ignored = ignored.stream().distinct().sorted().toList();
        removals = removals.stream().distinct().sorted().toList();
    }

    /** Returns the scope of a change that may affect everything. */
    public static AnalysisScope general(List<RolloutSignal> ignored, List<String> removals) {
        return new AnalysisScope(/* isGeneral= */ true, List.of(), List.of(), ignored, removals);
    }

    /** Returns the scope of a change of these objects, which results in {@code next}. */
    public static AnalysisScope of(
            Collection<ConfigObjectId> changed,
            Configuration next,
            List<RolloutSignal> ignored,
            List<String> removals) {
        SortedSet<String> hosts = new TreeSet<>();
        SortedSet<String> pools = new TreeSet<>();
        for (ConfigObjectId id : changed) {
            switch (id.kind()) {
                case "hosts" -> hosts.add(id.name().toLowerCase(Locale.ROOT));
                case "pools" -> pools.add(id.name());
                case RolloutPolicy.KEY -> {}
                default -> {
                    return general(ignored, removals);
                }
            }
        }
        boolean concernsAHost = next.hosts().stream()
                .anyMatch(host -> hosts.contains(host.id()) || !Collections.disjoint(pools, host.reachablePools()));
        return !concernsAHost || hosts.size() + pools.size() > MAX_NAMES
                ? general(ignored, removals)
                : new AnalysisScope(/* isGeneral= */ false, List.copyOf(hosts), List.copyOf(pools), ignored, removals);
    }

    /** Returns whether a route's requests verify the change. */
    boolean includes(HostConfig host, RouteConfig route) {
        return isGeneral
                || hosts.contains(host.id())
                || route.reachablePools().stream().anyMatch(pools::contains);
    }

    /** Returns a test for the pools whose health is watched: the changed ones, and those of the changed hosts. */
    Predicate<String> watchedPools(Configuration active) {
        if (isGeneral) {
            return _ -> true;
        }
        Set<String> watched = new HashSet<>(pools);
        active.hosts().stream()
                .filter(host -> hosts.contains(host.id()))
                .forEach(host -> watched.addAll(host.reachablePools()));
        return watched::contains;
    }

    /** Returns whether the object with this name, or a part of it, may be removed. */
    boolean removes(String name) {
        return removals.stream().anyMatch(removal -> removal.equals(name) || removal.startsWith(name + "/"));
    }

    /** Returns whether a host or a route may be removed. */
    boolean removesRoutes() {
        return removals.stream().anyMatch(removal -> !removal.matches("(listeners|dns)(/.*)?"));
    }
}
