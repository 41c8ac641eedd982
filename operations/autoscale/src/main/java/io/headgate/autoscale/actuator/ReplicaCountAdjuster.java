package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.kubernetes.CompetingAutoscaler;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.WorkloadScale;
import io.headgate.autoscale.kubernetes.WorkloadScaler;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Applies scaling decisions to the replica count of a Kubernetes workload. It replaces only a count that an earlier
 * decision set; if another party has changed the count, that party controls it from then on.
 */
public final class ReplicaCountAdjuster implements WorkloadAdjuster {
    private final Kubernetes config;
    private final KubernetesClusters clusters;
    private final IntPredicate isReady;

    /** @param isReady whether so many pods take clients, as far as anybody can tell */
    public ReplicaCountAdjuster(Kubernetes config, KubernetesClusters clusters, IntPredicate isReady) {
        this.config = config;
        this.clusters = clusters;
        this.isReady = isReady;
    }

    @Override
    public Found look() throws InterruptedException, IOException {
        WorkloadScale scale = new WorkloadScaler(clusters.of(config)).scale(clusters.workload(config));
        return new Found(scale.wanted(), ActuationStatus.WORKING, scale.selector());
    }

    @Override
    public Found carryOut(ScalingDecision now) throws InterruptedException, IOException {
        var workloads = new WorkloadScaler(clusters.of(config));
        Workload workload = clusters.workload(config);
        List<CompetingAutoscaler> steerers = workloads.steerers(workload);
        if (!steerers.isEmpty()) {
            WorkloadScale scale = workloads.scale(workload);
            return contested(steerers.getFirst() + " already manages " + workload, scale);
        }
        int kept = now.inUse();
        WorkloadScale.Outcome outcome = now.isUnderWay()
                ? workloads.scale(workload, now.possible(), now.size())
                : kept(workloads.scale(workload), kept);
        return switch (outcome) {
            case WorkloadScale.Outcome.Changed(var scale) ->
                contested(
                        workload + " was scaled externally to " + scale.wanted() + " replicas (expected: "
                                + (now.isUnderWay() ? now.before() + " or " + now.size() : kept) + ")",
                        scale);
            case WorkloadScale.Outcome.Ordered(var scale) -> {
                boolean isDone = scale.present() == scale.wanted() && isReady.test(now.inUse());
                yield new Found(
                        scale.wanted(), isDone ? ActuationStatus.DONE : ActuationStatus.WORKING, scale.selector());
            }
        };
    }

    private static Found contested(String by, WorkloadScale scale) {
        return new Found(scale.wanted(), new ActuationStatus.Contested(by, scale.wanted()), scale.selector());
    }

    private static WorkloadScale.Outcome kept(WorkloadScale scale, int size) {
        return scale.wanted() == size
                ? new WorkloadScale.Outcome.Ordered(scale)
                : new WorkloadScale.Outcome.Changed(scale);
    }
}
