package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.Order;
import io.headgate.autoscale.control.Standing;
import io.headgate.autoscale.kubernetes.Scale;
import io.headgate.autoscale.kubernetes.Steerer;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.Workloads;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * How many pods a workload has. The number is changed only from one that an order has left there: whoever put another
 * one there decides from then on.
 */
public final class ReplicaCount implements ClusterWork {
    private final Kubernetes config;
    private final Clusters clusters;
    private final IntPredicate isReady;

    /** @param isReady whether so many pods take clients, as far as anybody can tell */
    public ReplicaCount(Kubernetes config, Clusters clusters, IntPredicate isReady) {
        this.config = config;
        this.clusters = clusters;
        this.isReady = isReady;
    }

    @Override
    public Found look() throws InterruptedException, IOException {
        Scale scale = new Workloads(clusters.of(config)).scale(clusters.workload(config));
        return new Found(scale.wanted(), Standing.WORKING, scale.selector());
    }

    @Override
    public Found carryOut(Order now) throws InterruptedException, IOException {
        var workloads = new Workloads(clusters.of(config));
        Workload workload = clusters.workload(config);
        List<Steerer> steerers = workloads.steerers(workload);
        if (!steerers.isEmpty()) {
            Scale scale = workloads.scale(workload);
            return contested(steerers.getFirst() + " scales " + workload, scale);
        }
        int kept = now.inUse();
        Scale.Outcome outcome = now.isUnderWay()
                ? workloads.scale(workload, now.possible(), now.size())
                : kept(workloads.scale(workload), kept);
        return switch (outcome) {
            case Scale.Outcome.Changed(var scale) ->
                contested(
                        "somebody has set " + workload + " to " + scale.wanted() + " replicas (expected: "
                                + (now.isUnderWay() ? now.before() + " or " + now.size() : kept) + ")",
                        scale);
            case Scale.Outcome.Ordered(var scale) -> {
                boolean isDone = scale.present() == scale.wanted() && isReady.test(now.inUse());
                yield new Found(scale.wanted(), isDone ? Standing.DONE : Standing.WORKING, scale.selector());
            }
        };
    }

    private static Found contested(String by, Scale scale) {
        return new Found(scale.wanted(), new Standing.Contested(by, scale.wanted()), scale.selector());
    }

    private static Scale.Outcome kept(Scale scale, int size) {
        return scale.wanted() == size ? new Scale.Outcome.Ordered(scale) : new Scale.Outcome.Changed(scale);
    }
}
