package io.headgate.autoscale.control;

import io.headgate.autoscale.control.CapacityRequest.Outcome;
import io.headgate.autoscale.control.TargetCapacity.State;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.ServingState;
import io.headgate.store.Store;
import io.headgate.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The drills' interface to autoscaling: stores a {@link CapacityRequest}, and reports whether its site has the
 * capacity. Thread-safe; blocks on the store.
 *
 * @param plans all targets of the shared configuration
 */
public record FailoverCapacity(Store store, List<ScalingPlan> plans) {
    /** The time for DNS caches to expire, and for the nodes to report whole minutes of the new load. */
    private static final Duration ARRIVAL = Duration.ofMinutes(5);

    /** The time for clients to leave a site again, after a rollback or a failback. */
    private static final Duration DEPARTURE = Duration.ofMinutes(2);

    /** The time for electing a leader, and for the nodes' health checks and reports. */
    private static final Duration PROPAGATION = Duration.ofMinutes(1);

    public FailoverCapacity {
        plans = List.copyOf(plans);
    }

    /** Returns whether any pool is scaled at a site. */
    public boolean scales(String site) {
        return at(site).findAny().isPresent();
    }

    private Stream<ScalingPlan> at(String site) {
        return plans.stream().filter(plan -> site.equals(plan.config().site()));
    }

    private Duration longest(Function<ScalingConfig.Behavior, Duration> setting, String site) {
        return at(site).map(plan -> setting.apply(plan.config().behavior()))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /** Returns how long a site may need to grow: an {@code exec} actuator finishes its current change first. */
    public Duration timeout(String site) {
        return longest(ScalingConfig.Behavior::ready, site).multipliedBy(2).plus(PROPAGATION);
    }

    /**
     * Stores or renews a request. It lasts until a load that moves at the given time has passed the moving median, so
     * that the windows know it. A renewal after the run's end has no effect.
     *
     * @param lease the owner's, which fences the write
     */
    public void request(LeaderLease lease, CapacityRequest request, Instant lastMove) {
        lease.write(transaction -> {
            CapacityRequest stored = stored(transaction, request.id());
            if (stored == null || stored.outcome() == null) {
                put(transaction, lastingAfter(lastMove, request));
            }
        });
    }

    private CapacityRequest lastingAfter(Instant lastMove, CapacityRequest request) {
        return request.until(lastMove.plus(ARRIVAL).plus(longest(ScalingConfig.Behavior::median, request.to())));
    }

    /**
     * Renews the request of a run that has succeeded for the last time, and ends those that the run has made obsolete.
     * They were kept until now, because a rollback would have needed them.
     *
     * @param hasLeft whether the clients that earlier runs moved to this one's source have left it
     */
    public void finish(LeaderLease lease, CapacityRequest request, boolean hasLeft) {
        if (plans.isEmpty()) {
            return;
        }
        Instant departed = lease.time().plus(DEPARTURE);
        List<CapacityRequest> others = ScalingController.read(store).requests().values().stream()
                .filter(other -> other.version() <= CapacityRequest.VERSION
                        && !other.id().equals(request.id()))
                .toList();
        lease.write(transaction -> {
            for (CapacityRequest other : others) {
                if (other.to().equals(request.to())) {
                    transaction.delete(ScalingKeys.request(other.id()));
                } else if (hasLeft && other.to().equals(request.from()) && !other.isOver(departed.toEpochMilli())) {
                    put(transaction, other.until(departed));
                }
            }
            if (scales(request.to())) {
                put(transaction, lastingAfter(lease.time(), request).ended(Outcome.DONE));
            }
        });
    }

    private static @Nullable CapacityRequest stored(Transaction transaction, String id) {
        return transaction
                .get(ScalingKeys.request(id))
                .flatMap(found -> ScalingKeys.read(found, CapacityRequest.class, _ -> {}))
                .orElse(null);
    }

    private static void put(Transaction transaction, CapacityRequest request) {
        transaction.put(ScalingKeys.request(request.id()), ScalingKeys.value(request));
    }

    /**
     * Ends a request, if it is stored.
     *
     * @param hasClients whether clients may have moved, which keep the capacity until they have left again
     */
    public static void release(LeaderLease lease, String id, boolean hasClients) {
        lease.write(transaction -> {
            CapacityRequest stored = stored(transaction, id);
            if (stored != null && hasClients) {
                put(transaction, stored.until(lease.time().plus(DEPARTURE)).ended(Outcome.ROLLED_BACK));
            } else {
                transaction.delete(ScalingKeys.request(id));
            }
        });
    }

    /** Returns the stored request with this id, which may have expired. */
    public static Optional<CapacityRequest> find(Store store, String id) {
        return store.get(ScalingKeys.request(id))
                .flatMap(found -> ScalingKeys.read(found, CapacityRequest.class, _ -> {}));
    }

    /** Returns the state of each target at the site of a stored request. */
    public List<TargetCapacity> progress(CapacityRequest request, List<NodeReport> nodes) {
        ScalingSnapshot stored = ScalingController.read(store);
        Map<String, NodeLoad> loads = ScalingKeys.loads(store);
        String oldLeader = oldLeader(loads);
        return at(request.to())
                .map(plan -> {
                    ScalingDecision decision = stored.order(plan.name());
                    CapacityFloor floor = decision == null ? null : decision.floor();
                    if (decision == null
                            || floor == null
                            || !floor.request().equals(request.id())
                            || isEnded(floor, stored)) {
                        return undecided(plan, stored, oldLeader, State.PENDING);
                    }
                    return assess(request, plan, decision, floor, stored).progress(readyByNode(plan, nodes, loads));
                })
                .toList();
    }

    /** Returns whether the leader has ended a floor, and has not yet seen that its request was made again. */
    private static boolean isEnded(CapacityFloor floor, ScalingSnapshot stored) {
        CapacityRequest current = stored.requests().get(floor.request());
        return current == null || (floor.size() == 0 && floor.untilMillis() < current.untilMillis());
    }

    /** Returns the states that a request would meet now, from the stored load history. Changes nothing. */
    public List<TargetCapacity> preview(CapacityRequest request, List<NodeReport> nodes) {
        ScalingSnapshot stored = ScalingController.read(store);
        Map<String, NodeLoad> loads = ScalingKeys.loads(store);
        String oldLeader = oldLeader(loads);
        long nowMillis = request.sinceMillis();
        Map<String, TargetSizer> sizers = new TreeMap<>();
        for (ScalingPlan plan : plans) {
            ScalingDecision decision = stored.order(plan.name());
            if (decision != null) {
                TargetSizer sizer = new RecommenderStore(_ -> {})
                        .restore(plan, /* previous= */ null, decision.size(), store, nowMillis);
                TargetLoad load = TargetLoad.of(plan, plans, loads, nodes);
                sizer.hear(decision, load.byNode(), load.nodes(), nowMillis);
                sizers.put(plan.name(), sizer);
            }
        }
        return at(request.to())
                .map(plan -> {
                    ScalingDecision decision = stored.order(plan.name());
                    TargetSizer sizer = sizers.get(plan.name());
                    if (decision == null || sizer == null || oldLeader != null) {
                        return undecided(plan, stored, oldLeader, State.LIMITED);
                    }
                    CapacityFloor floor = ArrivingLoad.floor(request, sizer, sizer.pool(sizers.values()), nowMillis);
                    return assess(request, plan, decision, floor, stored).expected();
                })
                .toList();
    }

    private CapacityAssessment assess(
            CapacityRequest request,
            ScalingPlan plan,
            ScalingDecision decision,
            CapacityFloor floor,
            ScalingSnapshot stored) {
        long sites = plans.stream()
                .filter(each -> each.config().pool().equals(plan.config().pool()))
                .count();
        boolean isWhole = !plan.follows().isEmpty() || (!request.isReturn() && sites <= 2);
        return new CapacityAssessment(plan, decision, floor, stored.wish(plan.name()), isWhole);
    }

    /** Returns the scaling leader if its release ignores requests; otherwise null. */
    private @Nullable String oldLeader(Map<String, NodeLoad> loads) {
        String leader = LeaderLease.holder(store, ScalingController.NAME);
        NodeLoad load = leader == null ? null : loads.get(leader);
        return load != null && load.ready() == null ? leader : null;
    }

    private static TargetCapacity undecided(
            ScalingPlan plan, ScalingSnapshot stored, @Nullable String oldLeader, State state) {
        String pool = plan.config().pool();
        if (oldLeader != null) {
            return new TargetCapacity(
                    plan.name(),
                    pool,
                    State.LIMITED,
                    "is not scaled beforehand, because the scaling leader " + oldLeader + " runs an earlier release",
                    "upgrade that node, or run headgate scale set " + plan.name() + " SIZE --for 1h");
        }
        String problem = stored.problems().get(plan.name());
        return new TargetCapacity(
                plan.name(),
                pool,
                state,
                "has not been sized by the scaling leader yet" + (problem == null ? "" : ": " + problem),
                "see headgate why scaling " + plan.name());
    }

    /** Leaves out the nodes of earlier releases, which do not count replicas. */
    private static Map<String, Integer> readyByNode(
            ScalingPlan plan, List<NodeReport> nodes, Map<String, NodeLoad> loads) {
        Map<String, Integer> byNode = new TreeMap<>();
        for (NodeReport node : nodes) {
            NodeLoad load = loads.get(node.node());
            Map<String, Integer> ready = load == null ? Map.of() : load.ready();
            if (ready != null
                    && plan.hasEndpointPerReplica()
                    && node.servingState() == ServingState.SERVING
                    && Objects.equals(node.site(), plan.config().site())) {
                byNode.put(node.node(), ready.getOrDefault(plan.name(), 0));
            }
        }
        return byNode;
    }
}
