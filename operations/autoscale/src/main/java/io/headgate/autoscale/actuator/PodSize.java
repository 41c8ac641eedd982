package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.Order;
import io.headgate.autoscale.control.Plan;
import io.headgate.autoscale.control.Standing;
import io.headgate.autoscale.kubernetes.PodResize;
import io.headgate.autoscale.kubernetes.PodSizes;
import io.headgate.autoscale.kubernetes.Scale;
import io.headgate.autoscale.kubernetes.Steerer;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.Workloads;
import io.headgate.autoscale.recommend.Resource;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * How large the pods of a workload are, while they run. Pods that come later have the size of the workload's template,
 * and get theirs as soon as they are seen.
 */
public final class PodSize implements ClusterWork {
    private final Plan plan;
    private final Kubernetes config;
    private final Clusters clusters;
    private final String container;

    public PodSize(Plan plan, Kubernetes config, Clusters clusters) {
        this.plan = plan;
        this.config = config;
        this.clusters = clusters;
        container = Objects.requireNonNull(config.container());
    }

    /** The smallest size that is no less than what the largest pod has. */
    @Override
    public Found look() throws InterruptedException, IOException {
        Scale scale = new Workloads(clusters.of(config)).scale(clusters.workload(config));
        Map<Resource, Double> greatest = sizes().greatest(clusters.namespace(config), selector(scale), container);
        Map<Resource, Double> units = Plan.units(plan.config().replica());
        double most = 0;
        for (Map.Entry<Resource, Double> unit : units.entrySet()) {
            most = Math.max(most, greatest.getOrDefault(unit.getKey(), 0.0) / unit.getValue());
        }
        int size = (int) plan.target().sizes().atLeast(most);
        return new Found(size, Standing.WORKING, scale.selector());
    }

    private PodSizes sizes() throws IOException {
        return new PodSizes(clusters.of(config));
    }

    /** Without one it would be all pods there. */
    private static String selector(Scale scale) throws IOException {
        if (scale.selector().isBlank()) {
            throw new IOException("the workload does not say which its pods are (expected: a selector)");
        }
        return scale.selector();
    }

    @Override
    public Found carryOut(Order order) throws InterruptedException, IOException {
        var workloads = new Workloads(clusters.of(config));
        Workload workload = clusters.workload(config);
        Scale scale = workloads.scale(workload);
        List<Steerer> steerers = workloads.steerers(workload);
        if (!steerers.isEmpty()) {
            String by = steerers.getFirst() + " scales " + workload;
            return new Found(order.size(), new Standing.Contested(by, order.size()), scale.selector());
        }
        if (order.stage() == Order.Stage.STOPPED) {
            return new Found(order.size(), Standing.DONE, scale.selector());
        }
        Map<Resource, Double> size = new EnumMap<>(Plan.units(plan.config().replica()));
        size.replaceAll((_, unit) -> unit * order.size());
        List<PodResize> pods = sizes().resize(clusters.namespace(config), selector(scale), container, size);
        return new Found(order.size(), standing(pods), scale.selector());
    }

    /** The worst of them decides. */
    static Standing standing(List<PodResize> pods) {
        PodResize worst = pods.stream()
                .max((one, other) -> one.state().compareTo(other.state()))
                .orElse(null);
        if (worst == null) {
            return new Standing.Working("no pod runs whose size could be changed");
        }
        String why = worst.why().isEmpty() ? "" : ": " + worst.why();
        return switch (worst.state()) {
            case DONE -> Standing.DONE;
            case IN_PROGRESS -> Standing.WORKING;
            case DEFERRED -> new Standing.Working(worst.pod() + " waits until its node has room" + why);
            case INFEASIBLE -> new Standing.Failed(worst.pod() + " cannot have that much on its node" + why);
            case REFUSED -> new Standing.Failed(worst.pod() + " was not resized" + why);
        };
    }
}
