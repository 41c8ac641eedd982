package io.headgate.autoscale.actuator;

import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.AddressText;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import io.headgate.subprocess.ProcessFamily;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;

/**
 * Holds the {@link LocalActuator} of each target whose replicas this node runs, including targets that are being
 * removed. Thread-safe.
 */
public final class LocalActuators {
    private final LocalReplicaHost host;
    private final Duration grace;
    private final BiPredicate<String, String> isUsed;
    private final Runnable changed;
    private final Map<String, LocalActuator> actuators = new ConcurrentHashMap<>();

    /** The replicas of an earlier process that are being stopped, because no actuator adopts them. */
    private final List<ReplicaProcess> unwanted = new CopyOnWriteArrayList<>();

    /** False until {@link #endLeft}: before a handover is complete, the replicas belong to the old process. */
    private volatile boolean ownsRegistry;

    private volatile boolean isHandedOver;

    /**
     * Starts nothing.
     *
     * @param grace how long other nodes may send clients to a replica that has left the pool
     * @param isUsed whether an endpoint of a pool is served, or has requests in flight
     * @param changed called when replicas come or go; must not block
     */
    public LocalActuators(LocalReplicaHost host, Duration grace, BiPredicate<String, String> isUsed, Runnable changed) {
        this.host = host;
        this.grace = grace;
        this.isUsed = isUsed;
        this.changed = changed;
    }

    /** The owner of a replica that only has to stop. Its pool is unknown, but a replaced process may still use it. */
    private final class NoTarget implements ReplicaProcess.Owner {
        @Override
        public boolean answers(InetSocketAddress address) {
            return false;
        }

        @Override
        public boolean isUsed(InetSocketAddress address) {
            var endpoint = new EndpointAddress(AddressText.expanded(address.getAddress()), address.getPort());
            return isUsed.test("", EndpointConfig.id(endpoint, /* site= */ null));
        }

        @Override
        public void changed() {}

        @Override
        public Duration grace() {
            return Duration.ZERO;
        }

        @Override
        public Duration stopTimeout() {
            return Local.DEFAULT_STOP_TIMEOUT;
        }
    }

    /** Returns a target's actuator: the previous one if it still has replicas. */
    public Actuator of(ScalingPlan plan, Local processes) {
        actuators.values().removeIf(LocalActuator::isOver);
        LocalActuator before = actuators.get(plan.name());
        if (before != null) {
            before.resume(plan, processes);
            return before;
        }
        var next = new LocalActuator(plan, processes, host, grace, isUsed, changed);
        actuators.put(plan.name(), next);
        return next;
    }

    /**
     * Returns the replicas to which clients may be sent, including those of an earlier process that already listen. Not
     * for an event loop.
     */
    public List<ReplicaEndpoint> replicas(String target) {
        LocalActuator actuator = actuators.get(target);
        return actuator != null
                ? actuator.replicas()
                : host.unclaimed(target).stream()
                        .filter(ReplicaRun::mayServe)
                        .filter(run -> !ReplicaReadinessProbe.refuses(new InetSocketAddress(
                                host.address(), run.entry().port())))
                        .map(run -> new ReplicaEndpoint(
                                AddressText.expanded(host.address()),
                                run.entry().port(),
                                /* isLeaving= */ false))
                        .toList();
    }

    /** As {@link #replicas}, but only those that this process supervises. */
    public List<ReplicaEndpoint> own(String target) {
        LocalActuator actuator = actuators.get(target);
        return actuator == null ? List.of() : actuator.replicas();
    }

    /** Begins to stop the replicas that an earlier process of the node has left for other targets than these. */
    public void endLeft(List<ScalingPlan> plans) {
        ownsRegistry = true;
        List<String> wanted = plans.stream()
                .filter(ScalingPlan::isLocal)
                .map(ScalingPlan::name)
                .toList();
        for (ReplicaRun run : host.claim(target -> !wanted.contains(target))) {
            unwanted.add(ReplicaProcess.adopt(new NoTarget(), host, run, Goal.END));
        }
    }

    /** Takes over the replicas that the old process of a handover has left. */
    public void takeOver() {
        host.readRegistry();
    }

    /** Leaves all replicas to the next process of the node. */
    public void letGo() {
        isHandedOver = true;
        actuators.values().forEach(LocalActuator::letGo);
        unwanted.forEach(ReplicaProcess::letGo);
        host.close();
    }

    /** Kills all replicas of this process, including one that is being started. Does not wait for their exit. */
    public void kill() {
        if (ownsRegistry && !isHandedOver) {
            actuators.values().forEach(LocalActuator::close);
            ProcessFamily.killAll(host.close().stream().map(ReplicaRun::family).toList());
        }
    }

    /** Stops all replicas concurrently, and waits for them. */
    public void end() {
        if (ownsRegistry) {
            endLeft(List.of());
        }
        actuators.values().forEach(LocalActuator::close);
        actuators.values().forEach(LocalActuator::end);
        unwanted.forEach(replica -> replica.awaitEnd(Local.DEFAULT_STOP_TIMEOUT));
    }
}
