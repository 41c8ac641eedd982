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
 * @param orders the active decisions, by target
 * @param wishes the manual overrides, by target; some may have expired
 * @param replicas the replicas that nodes run themselves, by target and node
 * @param resumes the requests to resume that the leader has not taken yet, by target
 * @param problems why the leader cannot read the size of a target that has no decision yet, by target
 * @param requests the drills' requests for capacity, by id; some may have expired
 */
public record ScalingSnapshot(
        Map<String, ScalingDecision> orders,
        Map<String, ManualOverride> wishes,
        Map<String, Map<String, List<ReplicaEndpoint>>> replicas,
        Map<String, ResumeRequest> resumes,
        Map<String, String> problems,
        Map<String, CapacityRequest> requests) {
    public static final ScalingSnapshot UNKNOWN = new ScalingSnapshot(Map.of(), Map.of());

    public ScalingSnapshot {
        orders = new TreeMap<>(orders);
        wishes = new TreeMap<>(wishes);
        replicas = new TreeMap<>(replicas);
        resumes = new TreeMap<>(resumes);
        problems = new TreeMap<>(problems);
        requests = new TreeMap<>(requests);
    }

    /** Creates the part of a snapshot that determines the endpoints of pools. */
    public ScalingSnapshot(
            Map<String, ScalingDecision> orders, Map<String, Map<String, List<ReplicaEndpoint>>> replicas) {
        this(orders, Map.of(), replicas, Map.of(), Map.of(), Map.of());
    }

    /** Returns null before the first decision. */
    public @Nullable ScalingDecision order(String target) {
        return orders.get(target);
    }

    /** Returns null if there is no manual override. */
    @Nullable
    ManualOverride wish(String target) {
        return wishes.get(target);
    }

    /** Returns a copy with another decision for a target. */
    ScalingSnapshot with(String target, ScalingDecision order) {
        Map<String, ScalingDecision> all = new TreeMap<>(orders);
        all.put(target, order);
        return new ScalingSnapshot(all, wishes, replicas, resumes, problems, requests);
    }

    public Map<String, List<ReplicaEndpoint>> replicas(String target) {
        return Objects.requireNonNullElse(replicas.get(target), Map.of());
    }
}
