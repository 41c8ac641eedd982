package io.headgate.autoscale.kubernetes;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.apiclient.RemoteApiException.Outcome;
import io.headgate.autoscale.kubernetes.PodResizeStatus.State;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.kubernetes.client.KubernetesClient;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Resizes the running pods of a workload in place, through their {@code resize} subresource. Pods created later have
 * the size in the workload's template. Thread-safe.
 */
public final class PodResizer {
    private final KubernetesClient cluster;

    public PodResizer(KubernetesClient cluster) {
        this.cluster = cluster;
    }

    /**
     * Orders a size for each pod that does not have it, and says where each stands. To be called again until all are
     * done, or nobody will be.
     *
     * @param selector of the pods' labels
     * @param container whose size it is
     * @param size cores and bytes; a resource that is not there stays as it is
     * @throws RemoteApiException if the pods are not known
     */
    public List<PodResizeStatus> resize(
            String namespace, String selector, String container, Map<ScalingResource, Double> size)
            throws InterruptedException {
        Workload.checkName("namespace", namespace);
        Map<ScalingResource, String> wanted = wanted(size);
        String pods = pods(namespace);
        List<PodResizeStatus> all = new ArrayList<>();
        for (JsonNode pod : running(pods, selector)) {
            all.add(resize(pods, pod, container, wanted));
        }
        return all;
    }

    /** The most that a running pod asks for, of each resource; nothing if none runs or asks. */
    public Map<ScalingResource, Double> greatest(String namespace, String selector, String container)
            throws InterruptedException {
        Workload.checkName("namespace", namespace);
        Map<ScalingResource, Double> greatest = new EnumMap<>(ScalingResource.class);
        for (JsonNode pod : running(pods(namespace), selector)) {
            JsonNode requests = named(pod.path("spec").path("containers"), container)
                    .path("resources")
                    .path("requests");
            for (ScalingResource resource : List.of(ScalingResource.CPU, ScalingResource.MEMORY)) {
                double its = amount(requests, resource).doubleValue();
                if (its > 0) {
                    greatest.merge(resource, its, Math::max);
                }
            }
        }
        return greatest;
    }

    private static String pods(String namespace) {
        return "/api/v1/namespaces/" + namespace + "/pods";
    }

    private List<JsonNode> running(String pods, String selector) throws InterruptedException {
        return cluster.list(pods, selector).stream()
                .filter(pod -> pod.path("status").path("phase").asString("").equals("Running"))
                .toList();
    }

    private static Map<ScalingResource, String> wanted(Map<ScalingResource, Double> size) {
        Map<ScalingResource, String> wanted = new EnumMap<>(ScalingResource.class);
        size.forEach((resource, amount) -> {
            switch (resource) {
                case CPU -> wanted.put(resource, KubernetesQuantity.ofCores(amount));
                case MEMORY -> wanted.put(resource, KubernetesQuantity.ofBytes(amount));
                case REQUESTS -> throw new IllegalArgumentException(resource + " (expected: CPU or MEMORY)");
            }
        });
        return wanted;
    }

    private PodResizeStatus resize(String pods, JsonNode pod, String container, Map<ScalingResource, String> wanted)
            throws InterruptedException {
        String name = pod.path("metadata").path("name").asString("");
        JsonNode resources =
                named(pod.path("spec").path("containers"), container).path("resources");
        if (has(resources, wanted)) {
            return standing(name, pod, container, wanted);
        }
        try {
            return standing(
                    name,
                    cluster.patch(
                            pods + "/" + name + "/resize",
                            "application/strategic-merge-patch+json",
                            patch(container, resources, wanted)),
                    container,
                    wanted);
        } catch (RemoteApiException e) {
            if (e.outcome() != Outcome.REFUSED) {
                throw e;
            }
            return new PodResizeStatus(name, State.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private static JsonNode named(JsonNode containers, String name) {
        for (JsonNode each : containers) {
            if (each.path("name").asString("").equals(name)) {
                return each;
            }
        }
        return JsonNodeFactory.instance.missingNode();
    }

    private static boolean has(JsonNode resources, Map<ScalingResource, String> wanted) {
        return wanted.entrySet().stream().allMatch(each -> {
            BigDecimal its = amount(resources.path("requests"), each.getKey());
            return its.compareTo(KubernetesQuantity.parse(each.getValue())) == 0;
        });
    }

    /** 0 for none. */
    private static BigDecimal amount(JsonNode amounts, ScalingResource resource) {
        String text = amounts.path(key(resource)).asString("");
        return text.isEmpty() ? BigDecimal.ZERO : KubernetesQuantity.parse(text);
    }

    private static String key(ScalingResource resource) {
        return resource == ScalingResource.CPU ? "cpu" : "memory";
    }

    /** A limit keeps its distance: the cluster refuses what would make a pod of another class. */
    private static ObjectNode patch(String container, JsonNode resources, Map<ScalingResource, String> wanted) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode its = patch.putObject("spec").putArray("containers").addObject();
        ObjectNode changed = its.put("name", container).putObject("resources");
        ObjectNode requests = changed.putObject("requests");
        ObjectNode limits = JsonNodeFactory.instance.objectNode();
        wanted.forEach((resource, amount) -> {
            requests.put(key(resource), amount);
            BigDecimal limit = amount(resources.path("limits"), resource);
            BigDecimal request = amount(resources.path("requests"), resource);
            if (limit.signum() > 0) {
                BigDecimal ratio = request.signum() > 0 ? limit.divide(request, MathContext.DECIMAL64) : BigDecimal.ONE;
                double next = KubernetesQuantity.parse(amount).multiply(ratio).doubleValue();
                limits.put(
                        key(resource),
                        resource == ScalingResource.CPU
                                ? KubernetesQuantity.ofCores(next)
                                : KubernetesQuantity.ofBytes(next));
            }
        });
        if (!limits.isEmpty()) {
            changed.set("limits", limits);
        }
        return patch;
    }

    private static PodResizeStatus standing(
            String name, JsonNode pod, String container, Map<ScalingResource, String> wanted) {
        for (JsonNode condition : pod.path("status").path("conditions")) {
            if (!condition.path("status").asString("").equals("True")) {
                continue;
            }
            String why = condition.path("message").asString("");
            switch (condition.path("type").asString("")) {
                case "PodResizePending" -> {
                    boolean isNever = condition.path("reason").asString("").equals("Infeasible");
                    return new PodResizeStatus(name, isNever ? State.INFEASIBLE : State.DEFERRED, why);
                }
                case "PodResizeInProgress" -> {
                    return new PodResizeStatus(name, State.IN_PROGRESS, why);
                }
                default -> {}
            }
        }
        JsonNode real =
                named(pod.path("status").path("containerStatuses"), container).path("resources");
        return new PodResizeStatus(name, has(real, wanted) ? State.DONE : State.IN_PROGRESS, "");
    }
}
