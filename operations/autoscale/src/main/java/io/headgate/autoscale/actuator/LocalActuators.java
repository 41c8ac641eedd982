package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import io.headgate.pki.AddressText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Holds the {@link LocalActuator} of each target whose replicas this node runs, including targets that are being
 * removed. Thread-safe.
 */
public final class LocalActuators {
    private final LocalReplicaHost place;
    private final Duration grace;
    private final BiPredicate<String, String> isUsed;
    private final Runnable changed;
    private final Map<String, LocalActuator> actuators = new ConcurrentHashMap<>();

    /**
     * Starts nothing.
     *
     * @param grace how long other nodes may send clients to a replica that has left
     * @param isUsed whether an endpoint of a pool is served, or has requests in progress
     * @param changed told when replicas come or go; must not wait
     */
    public LocalActuators(
            LocalReplicaHost place, Duration grace, BiPredicate<String, String> isUsed, Runnable changed) {
        this.place = place;
        this.grace = grace;
        this.isUsed = isUsed;
        this.changed = changed;
    }

    /** Who runs a target's replicas: the same as before if some of them are still there. */
    public Actuator of(ScalingPlan plan, Local processes) {
        forgetEnded();
        LocalActuator before = actuators.get(plan.name());
        if (before != null) {
            before.resume(plan, processes);
            return before;
        }
        var next = new LocalActuator(plan, processes, place, grace, isUsed, changed);
        actuators.put(plan.name(), next);
        return next;
    }

    private void forgetEnded() {
        actuators.values().removeIf(LocalActuator::isOver);
    }

    /** Where clients may be sent. */
    public List<ReplicaEndpoint> replicas(String target) {
        LocalActuator its = actuators.get(target);
        return its != null
                ? its.replicas()
                : place.of(target).stream()
                        .map(left -> new ReplicaEndpoint(
                                AddressText.expanded(place.host()), left.port(), /* isLeaving= */ false))
                        .toList();
    }

    /** Where they may be sent by this process's doing; nothing of what an earlier one has left. */
    public List<ReplicaEndpoint> own(String target) {
        LocalActuator its = actuators.get(target);
        return its == null ? List.of() : its.replicas();
    }

    /** Ends what an earlier process of the node has left of targets that are no more. */
    public void endLeft(List<ScalingPlan> plans) {
        for (LocalReplicaHost.Running left : place.all()) {
            boolean isKnown = actuators.containsKey(left.target())
                    || plans.stream()
                            .anyMatch(plan -> plan.isLocal() && plan.name().equals(left.target()));
            if (!isKnown) {
                place.end(left);
            }
        }
    }

    /** Another process of the node had them until now. */
    public void takeOver() {
        place.readAgain();
    }

    /** Leaves them to the next process of the node. */
    public void letGo() {
        actuators.values().forEach(LocalActuator::letGo);
    }

    /** Ends them all at once, and waits for that: each may take its time. */
    public void end() {
        actuators.values().forEach(LocalActuator::close);
        actuators.values().forEach(LocalActuator::end);
    }
}
