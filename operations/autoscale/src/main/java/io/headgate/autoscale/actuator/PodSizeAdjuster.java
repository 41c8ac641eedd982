package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.kubernetes.CompetingAutoscaler;
import io.headgate.autoscale.kubernetes.PodResizeStatus;
import io.headgate.autoscale.kubernetes.PodResizer;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.WorkloadScale;
import io.headgate.autoscale.kubernetes.WorkloadScaler;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Applies scaling decisions to the size of a workload's running pods. Pods created later start with the size in the
 * workload's template, and are resized as soon as they are seen.
 */
public final class PodSizeAdjuster implements WorkloadAdjuster {
    private final ScalingPlan plan;
    private final Kubernetes config;
    private final KubernetesClusters clusters;
    private final String container;

    public PodSizeAdjuster(ScalingPlan plan, Kubernetes config, KubernetesClusters clusters) {
        this.plan = plan;
        this.config = config;
        this.clusters = clusters;
        container = Objects.requireNonNull(config.container());
    }

    /** The smallest size that is no less than what the largest pod has. */
    @Override
    public Found look() throws InterruptedException, IOException {
        WorkloadScale scale = new WorkloadScaler(clusters.of(config)).scale(clusters.workload(config));
        Map<ScalingResource, Double> greatest =
                sizes().greatest(clusters.namespace(config), selector(scale), container);
        Map<ScalingResource, Double> units = ScalingPlan.units(plan.config().replica());
        double most = 0;
        for (Map.Entry<ScalingResource, Double> unit : units.entrySet()) {
            most = Math.max(most, greatest.getOrDefault(unit.getKey(), 0.0) / unit.getValue());
        }
        int size = (int) plan.target().sizes().atLeast(most);
        return new Found(size, ActuationStatus.WORKING, scale.selector());
    }

    private PodResizer sizes() throws IOException {
        return new PodResizer(clusters.of(config));
    }

    /** Without one it would be all pods there. */
    private static String selector(WorkloadScale scale) throws IOException {
        if (scale.selector().isBlank()) {
            throw new IOException("the workload has no pod selector");
        }
        return scale.selector();
    }

    @Override
    public Found carryOut(ScalingDecision order) throws InterruptedException, IOException {
        var workloads = new WorkloadScaler(clusters.of(config));
        Workload workload = clusters.workload(config);
        WorkloadScale scale = workloads.scale(workload);
        List<CompetingAutoscaler> steerers = workloads.steerers(workload);
        if (!steerers.isEmpty()) {
            String by = steerers.getFirst() + " already manages " + workload;
            return new Found(order.size(), new ActuationStatus.Contested(by, order.size()), scale.selector());
        }
        if (order.stage() == ScalingDecision.Stage.STOPPED) {
            return new Found(order.size(), ActuationStatus.DONE, scale.selector());
        }
        Map<ScalingResource, Double> size =
                new EnumMap<>(ScalingPlan.units(plan.config().replica()));
        size.replaceAll((_, unit) -> unit * order.size());
        List<PodResizeStatus> pods = sizes().resize(clusters.namespace(config), selector(scale), container, size);
        return new Found(order.size(), standing(pods), scale.selector());
    }

    /** The worst of them decides. */
    static ActuationStatus standing(List<PodResizeStatus> pods) {
        PodResizeStatus worst = pods.stream()
                .max((one, other) -> one.state().compareTo(other.state()))
                .orElse(null);
        if (worst == null) {
            return new ActuationStatus.Working("there is no running pod to resize");
        }
        String why = worst.why().isEmpty() ? "" : ": " + worst.why();
        return switch (worst.state()) {
            case DONE -> ActuationStatus.DONE;
            case IN_PROGRESS -> ActuationStatus.WORKING;
            case DEFERRED ->
                new ActuationStatus.Working(worst.pod() + " is waiting for free resources on its node" + why);
            case INFEASIBLE ->
                new ActuationStatus.Failed(worst.pod() + " does not fit on its node at the new size" + why);
            case REFUSED -> new ActuationStatus.Failed(worst.pod() + " was not resized" + why);
        };
    }
}
