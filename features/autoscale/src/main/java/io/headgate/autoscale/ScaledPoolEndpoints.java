package io.headgate.autoscale;

import io.headgate.autoscale.actuator.KubernetesClusters;
import io.headgate.autoscale.actuator.LocalActuators;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.ScalingSnapshot;
import io.headgate.autoscale.handover.PoolOffer;
import io.headgate.configuration.DynamicEndpoints;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.NamedObjects;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator.Advise;
import io.headgate.configuration.model.ScalingConfig.Actuator.Exec;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Computes the current endpoints of scaled pools from their known replicas. */
@SuppressWarnings("ReferenceEquality") // a configuration that was read again is another one
final class ScaledPoolEndpoints implements DynamicEndpoints {
    private final @Nullable String node;
    private final KubernetesClusters clusters;
    private final LocalActuators local;
    private final Consumer<List<ScalingPlan>> discover;

    /** Those that were asked for last, and the objects that they are made of: they may come into force, or not. */
    private volatile Candidate candidate = new Candidate(null, List.of());

    /** Written by the loop's thread. */
    private volatile ScalingSnapshot sizes = ScalingSnapshot.UNKNOWN;

    /** The successor's endpoints by pool, which replace this process's own. Guarded by this. */
    private final Map<String, List<PoolOffer.Endpoint>> offered = new HashMap<>();

    /** Those of them that {@link #of} has last returned. Guarded by this. */
    private final Map<String, List<EndpointConfig>> supplied = new HashMap<>();

    private record Candidate(@Nullable NamedObjects objects, List<ScalingPlan> plans) {}

    /**
     * @param node the node's name; null if it has no shared configuration
     * @param discover called with the plans of a new configuration before its endpoints are computed; may block
     */
    ScaledPoolEndpoints(
            @Nullable String node,
            KubernetesClusters clusters,
            LocalActuators local,
            Consumer<List<ScalingPlan>> discover) {
        this.node = node;
        this.clusters = clusters;
        this.local = local;
        this.discover = discover;
    }

    /** Whether that is news. */
    boolean hear(ScalingSnapshot next) {
        boolean isNews = !next.equals(sizes);
        sizes = next;
        return isNews;
    }

    ScalingSnapshot snapshot() {
        return sizes;
    }

    /** Gives these pools the endpoints of the process that has replaced this one. */
    synchronized void follow(Map<String, List<PoolOffer.Endpoint>> pools) {
        offered.putAll(pools);
    }

    /** Returns the identifiers of the offered endpoints that are served, or are being compiled. */
    synchronized List<String> suppliedFromOffers() {
        return supplied.values().stream()
                .flatMap(List::stream)
                .map(EndpointConfig::id)
                .toList();
    }

    private synchronized @Nullable List<EndpointConfig> fromOffer(PoolConfig pool) {
        List<PoolOffer.Endpoint> offer = offered.get(pool.name());
        if (offer == null) {
            return null;
        }
        List<EndpointConfig> endpoints =
                offer.stream().map(endpoint -> endpoint.in(pool)).toList();
        supplied.put(pool.name(), endpoints);
        return endpoints;
    }

    /** What a configuration scales, which was compiled last or is another one. */
    List<ScalingPlan> plans(Configuration now) {
        Candidate last = candidate;
        // A configuration without pools never becomes the candidate, because of() is not called for it.
        return now.objects() == last.objects() ? last.plans() : ScalingPlan.of(now);
    }

    @Override
    public List<EndpointConfig> of(Configuration written, PoolConfig pool) {
        Candidate its = candidate;
        if (its.objects() != written.objects()) {
            its = new Candidate(written.objects(), ScalingPlan.of(written));
            candidate = its;
            discover.accept(its.plans());
        }
        List<ScalingPlan> scaling = its.plans().stream()
                .filter(plan -> plan.config().pool().equals(pool.name()))
                .toList();
        if (scaling.isEmpty()) {
            return pool.endpoints();
        }
        List<EndpointConfig> ofSuccessor = fromOffer(pool);
        if (ofSuccessor != null) {
            return ofSuccessor;
        }
        SequencedMap<EndpointAddress, EndpointConfig> all = new LinkedHashMap<>();
        pool.endpoints().forEach(endpoint -> all.put(endpoint.address(), endpoint));
        for (ScalingPlan plan : scaling) {
            ScalingDecision order = sizes.order(plan.name());
            if (plan.listsReplicas() && order != null) {
                leaveOut(all, plan, order);
            }
            for (ReplicaEndpoint replica : replicas(plan)) {
                var address = new EndpointAddress(replica.host(), replica.port());
                all.putIfAbsent(
                        address,
                        new EndpointConfig(
                                pool.source(), address, plan.config().site(), /* weight= */ 1, replica.isLeaving()));
            }
        }
        return List.copyOf(all.values());
    }

    /**
     * Removes the listed endpoints of replicas that do not exist, and marks those being drained as leaving. With a
     * health check, new replicas join the pool at once and receive traffic when they pass it. Without one, they join
     * when the actuator reports that they have started.
     */
    private static void leaveOut(
            SequencedMap<EndpointAddress, EndpointConfig> all, ScalingPlan plan, ScalingDecision order) {
        int inUse = plan.pool().health() == null ? order.present() : order.inUse();
        int index = 0;
        for (EndpointConfig endpoint : List.copyOf(all.values())) {
            if (endpoint.isBackup()
                    || !Objects.equals(endpoint.site(), plan.config().site())) {
                continue;
            }
            if (index >= inUse) {
                all.remove(endpoint.address());
            } else if (index >= order.size()) {
                all.put(endpoint.address(), endpoint.leaving());
            }
            index++;
        }
    }

    private List<ReplicaEndpoint> replicas(ScalingPlan plan) {
        return switch (plan.config().actuator()) {
            case Kubernetes cluster ->
                clusters.replicas(
                        cluster,
                        sizes.order(plan.name()),
                        sizes.replicas(plan.name()).values());
            case Local _ -> {
                List<ReplicaEndpoint> found = new ArrayList<>(local.replicas(plan.name()));
                sizes.replicas(plan.name()).forEach((other, its) -> {
                    if (!other.equals(node)) {
                        its.stream().filter(each -> !isLoopback(each)).forEach(found::add);
                    }
                });
                yield found;
            }
            case Advise _, Exec _ -> List.of();
        };
    }

    /** Returns why this node cannot use the local replicas that another node runs; null if it can, or none does. */
    @Nullable
    String unreachable(ScalingPlan plan) {
        if (node == null || !plan.isLocal()) {
            return null;
        }
        return sizes.replicas(plan.name()).entrySet().stream()
                .filter(host -> !host.getKey().equals(node))
                .filter(host -> host.getValue().stream().anyMatch(ScaledPoolEndpoints::isLoopback))
                .map(host -> "the replicas on " + host.getKey() + " listen on loopback and serve only that node; set"
                        + " its node.gossip to an address that other nodes can reach")
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the address is loopback, and so reachable only from the node that reported it. */
    private static boolean isLoopback(ReplicaEndpoint replica) {
        return replica.host().startsWith("127.") || replica.host().equals("0:0:0:0:0:0:0:1");
    }
}
