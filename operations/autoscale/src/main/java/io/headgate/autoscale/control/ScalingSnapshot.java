package io.headgate.autoscale.control;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of the scaling state in the store: the active decisions, the manual overrides and the running replicas.
 * Immutable.
 *
 * @param orders in force, by target
 * @param wishes of people, by target; some may be over
 * @param replicas that bring their own endpoints, by target and node
 */
public record ScalingSnapshot(
        Map<String, ScalingDecision> orders,
        Map<String, ManualOverride> wishes,
        Map<String, Map<String, List<ReplicaEndpoint>>> replicas) {
    public static final ScalingSnapshot UNKNOWN = new ScalingSnapshot(Map.of(), Map.of(), Map.of());

    public ScalingSnapshot {
        orders = new TreeMap<>(orders);
        wishes = new TreeMap<>(wishes);
        replicas = new TreeMap<>(replicas);
    }

    /** Null before anything was decided. */
    public @Nullable ScalingDecision order(String target) {
        return orders.get(target);
    }

    /** Null if the load decides. */
    @Nullable
    ManualOverride wish(String target) {
        return wishes.get(target);
    }

    /** The same after another decision. */
    ScalingSnapshot with(String target, ScalingDecision order) {
        Map<String, ScalingDecision> all = new TreeMap<>(orders);
        all.put(target, order);
        return new ScalingSnapshot(all, wishes, replicas);
    }

    public Map<String, List<ReplicaEndpoint>> replicas(String target) {
        return Objects.requireNonNullElse(replicas.get(target), Map.of());
    }
}
