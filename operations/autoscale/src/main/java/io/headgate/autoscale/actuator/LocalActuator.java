package io.headgate.autoscale.actuator;

import io.headgate.autoscale.actuator.LocalReplicaHost.Running;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ReplicaEndpoint;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.metrics.LocalReplica;
import io.headgate.autoscale.metrics.LocalUsageSource;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.ScalingConfig.Actuator.Local;
import io.headgate.pki.AddressText;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Applies scaling decisions by starting and stopping replica processes on the node's own machine. Guarded by this
 * object's lock, which is never held while waiting.
 *
 * <p>Processes whose command is no longer the configured one go on until as many new ones serve.
 */
final class LocalActuator implements Actuator {
    private final LocalReplicaHost place;
    private final Duration grace;
    private final BiPredicate<String, String> isUsed;
    private final Runnable changed;
    private final List<ReplicaProcess> processes = new ArrayList<>();
    private ScalingPlan plan;
    private Local config;
    /** The newest that it was told; -1 before the first. */
    private long newest = -1;

    private boolean isClosed;

    /**
     * Goes on with what an earlier process of the node has left.
     *
     * @param grace how long other nodes may send clients to a replica that has left
     * @param isUsed whether an endpoint of a pool is served, or has requests in progress
     * @param changed told when replicas come or go; must not wait
     */
    LocalActuator(
            ScalingPlan plan,
            Local config,
            LocalReplicaHost place,
            Duration grace,
            BiPredicate<String, String> isUsed,
            Runnable changed) {
        this.plan = plan;
        this.config = config;
        this.place = place;
        this.grace = grace;
        this.isUsed = isUsed;
        this.changed = changed;
        for (Running left : place.of(plan.name())) {
            processes.add(new ReplicaProcess(new Owner(), place, plan.name(), left.slot(), left.command(), left));
        }
    }

    /** What a process asks. */
    private final class Owner implements ReplicaProcess.Owner {
        @Override
        public boolean answers(InetSocketAddress address) {
            return ReplicaReadinessProbe.answers(pool(), address);
        }

        @Override
        public boolean isUsed(InetSocketAddress address) {
            String at = EndpointConfig.id(
                    new EndpointAddress(AddressText.expanded(address.getAddress()), address.getPort()),
                    plan().config().site());
            return isUsed.test(pool().name(), at);
        }

        @Override
        public void changed() {
            changed.run();
        }

        @Override
        public Duration grace() {
            return grace;
        }

        @Override
        public Duration stopTimeout() {
            return config.stopTimeout();
        }
    }

    private synchronized ScalingPlan plan() {
        return plan;
    }

    private PoolConfig pool() {
        return plan().pool();
    }

    @Override
    public synchronized boolean become(ScalingPlan next) {
        if (next.config().actuator() instanceof Local its) {
            plan = next;
            config = its;
            return true;
        }
        return false;
    }

    /** The target was no longer scaled in this way, and is again: what has not ended yet may go on. */
    synchronized void resume(ScalingPlan next, Local its) {
        plan = next;
        config = its;
        newest = -1;
        isClosed = false;
    }

    /** Whether nobody wants it any more, and nothing is left of it. */
    synchronized boolean isOver() {
        return isClosed && processes.stream().allMatch(ReplicaProcess::isGone);
    }

    /** What an earlier process of the node has left. */
    @Override
    public synchronized Integer found() {
        return processes.size();
    }

    @Override
    public synchronized ActuationStatus follow(ScalingDecision order) {
        if (isClosed || order.number() < newest) {
            return ActuationStatus.WORKING;
        }
        newest = order.number();
        processes.removeIf(ReplicaProcess::isGone);
        List<ReplicaProcess> current = current();
        while (current.size() < order.inUse()) {
            current.add(start());
        }
        int serving = 0;
        for (int i = 0; i < current.size(); i++) {
            boolean stays = i < order.size();
            current.get(i).want(stays ? Goal.SERVE : order.stage() == Stage.DRAINING ? Goal.DRAIN : Goal.END);
            serving += stays && current.get(i).isServing() ? 1 : 0;
        }
        boolean isReady = serving == order.size();
        if (isReady) {
            processes.stream().filter(each -> !isCurrent(each)).forEach(each -> each.want(Goal.END));
        }
        boolean isStopping = order.stage() == Stage.SHRINKING || order.stage() == Stage.UNDOING;
        boolean isDone = isStopping ? processes.size() == order.size() : isReady;
        return isDone ? ActuationStatus.DONE : new ActuationStatus.Working(obstacle());
    }

    private String obstacle() {
        for (ReplicaProcess each : processes) {
            String its = each.problem();
            if (its != null) {
                return its;
            }
        }
        return "";
    }

    /** Those that serve first, so that others leave before them. */
    private List<ReplicaProcess> current() {
        List<ReplicaProcess> current =
                new ArrayList<>(processes.stream().filter(this::isCurrent).toList());
        current.sort(Comparator.comparing(ReplicaProcess::isServing).reversed().thenComparingInt(ReplicaProcess::slot));
        return current;
    }

    private boolean isCurrent(ReplicaProcess process) {
        return process.command().equals(config.command());
    }

    private ReplicaProcess start() {
        int slot = 1;
        while (isTaken(slot)) {
            slot++;
        }
        var next = new ReplicaProcess(new Owner(), place, plan.name(), slot, config.command(), /* left= */ null);
        processes.add(next);
        return next;
    }

    private boolean isTaken(int slot) {
        return processes.stream().anyMatch(each -> each.slot() == slot);
    }

    /** Where clients may be sent. */
    synchronized List<ReplicaEndpoint> replicas() {
        List<ReplicaEndpoint> replicas = new ArrayList<>();
        for (ReplicaProcess each : processes) {
            ReplicaEndpoint its = each.replica();
            if (its != null) {
                replicas.add(its);
            }
        }
        return List.copyOf(replicas);
    }

    @Override
    public UsageSource usage() {
        return new LocalUsageSource(this::measured, InstantSource.system());
    }

    private synchronized Map<String, LocalReplica> measured() {
        Map<String, LocalReplica> measured = new TreeMap<>();
        for (ReplicaProcess each : processes) {
            Long process = each.process();
            if (process != null && each.isServing()) {
                measured.put(plan.name() + "-" + each.slot(), new LocalReplica.Processes(process));
            }
        }
        return measured;
    }

    @Override
    public synchronized void rest() {
        processes.removeIf(ReplicaProcess::isGone);
        processes.forEach(each -> each.want(Goal.END));
    }

    /** Leaves all processes to the next process of the node. */
    void letGo() {
        ended().forEach(ReplicaProcess::letGo);
    }

    /** Ends all processes, and waits for that. */
    void end() {
        List<ReplicaProcess> all = ended();
        all.forEach(each -> each.want(Goal.END));
        Duration patience = grace.plus(config.stopTimeout()).plus(Duration.ofSeconds(2));
        all.forEach(each -> each.join(patience));
    }

    private synchronized List<ReplicaProcess> ended() {
        isClosed = true;
        return List.copyOf(processes);
    }

    /** They end by themselves, when their clients have left. */
    @Override
    public void close() {
        ended().forEach(each -> each.want(Goal.END));
    }
}
