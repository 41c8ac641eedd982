package io.headgate.autoscale.kubernetes;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.kubernetes.CompetingAutoscaler.What;
import io.headgate.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and sets the replica counts of Kubernetes workloads through their {@code scale} subresource, and finds
 * competing autoscalers. Thread-safe.
 */
public final class WorkloadScaler {
    /** The status of a workload changes with each of its pods, and every change is a new version. */
    private static final int MOST_TRIES = 10;

    private final KubernetesClient cluster;

    public WorkloadScaler(KubernetesClient cluster) {
        this.cluster = cluster;
    }

    /** What it has. */
    public WorkloadScale scale(Workload workload) throws InterruptedException {
        return scale(cluster.get(workload.scalePath()));
    }

    private static WorkloadScale scale(JsonNode scale) {
        // A workload that was scaled to nothing has no such field.
        return new WorkloadScale(
                scale.path("spec").path("replicas").asInt(0),
                scale.path("status").path("replicas").asInt(0),
                scale.path("status").path("selector").asString(""));
    }

    /**
     * Orders another number, unless somebody else wants a third one. To order it twice does no harm.
     *
     * @param from what the caller may have left there: of orders without an answer nobody knows whether they came
     *     through
     * @throws RemoteApiException saying whether it may have been ordered
     */
    public WorkloadScale.Outcome scale(Workload workload, Set<Integer> from, int to) throws InterruptedException {
        if (to < 0) {
            throw new IllegalArgumentException("replicas: " + to + " (expected: 0 or more)");
        }
        for (int tries = 1; ; tries++) {
            JsonNode found = cluster.get(workload.scalePath());
            WorkloadScale scale = scale(found);
            if (scale.wanted() == to) {
                return new WorkloadScale.Outcome.Ordered(scale);
            }
            if (!from.contains(scale.wanted())) {
                return new WorkloadScale.Outcome.Changed(scale);
            }
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.putObject("metadata")
                    .put(
                            "resourceVersion",
                            found.path("metadata").path("resourceVersion").asString(""));
            patch.putObject("spec").put("replicas", to);
            try {
                return new WorkloadScale.Outcome.Ordered(
                        scale(cluster.patch(workload.scalePath(), "application/merge-patch+json", patch)));
            } catch (RemoteApiException e) {
                if (e.status() != 409 || tries == MOST_TRIES) {
                    throw e;
                }
            }
        }
    }

    /** Who else changes its size; empty if nobody does. */
    public List<CompetingAutoscaler> steerers(Workload workload) throws InterruptedException {
        List<CompetingAutoscaler> steerers = new ArrayList<>();
        String inNamespace = "/namespaces/" + workload.namespace() + "/";
        // Version 1 is there in every cluster, and names the target as the newer ones do.
        for (JsonNode each : cluster.listIfKnown("/apis/autoscaling/v1" + inNamespace + "horizontalpodautoscalers")) {
            if (isFor(workload, each.path("spec").path("scaleTargetRef"))) {
                steerers.add(new CompetingAutoscaler("HorizontalPodAutoscaler", name(each), What.REPLICAS));
            }
        }
        for (JsonNode each : cluster.listIfKnown("/apis/keda.sh/v1alpha1" + inNamespace + "scaledobjects")) {
            if (isFor(workload, each.path("spec").path("scaleTargetRef"))) {
                steerers.add(new CompetingAutoscaler("ScaledObject", name(each), What.REPLICAS));
            }
        }
        for (JsonNode each :
                cluster.listIfKnown("/apis/autoscaling.k8s.io/v1" + inNamespace + "verticalpodautoscalers")) {
            String mode =
                    each.path("spec").path("updatePolicy").path("updateMode").asString("Auto");
            if (isFor(workload, each.path("spec").path("targetRef")) && !mode.equals("Off")) {
                steerers.add(new CompetingAutoscaler("VerticalPodAutoscaler", name(each), What.POD_SIZE));
            }
        }
        return steerers;
    }

    /** KEDA means a Deployment where no kind is named. Versions of one group are the same object. */
    private static boolean isFor(Workload workload, JsonNode reference) {
        String api = reference.path("apiVersion").asString(workload.api());
        return reference.path("name").asString("").equals(workload.name())
                && reference.path("kind").asString("Deployment").equalsIgnoreCase(workload.kind())
                && api.replaceFirst("/.*", "").equals(workload.api().replaceFirst("/.*", ""));
    }

    private static String name(JsonNode object) {
        return object.path("metadata").path("name").asString("");
    }
}
