package io.headgate.autoscale.kubernetes;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.metrics.OomKillSource;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.autoscale.recommend.RecommenderInput.Kill;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.kubernetes.client.KubernetesClient;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads the resource usage of a workload's pods from the Kubernetes metrics API. That API has only the latest values,
 * so it must be polled once a minute. Confined to one thread.
 *
 * <p>Pods are measured at different moments. All samples of a reading get one time, so that load which they share is
 * added up whole.
 */
public final class PodUsageSource implements UsageSource, OomKillSource {
    /** Usually they are 15 to 60 seconds old. */
    private static final Duration OLDEST = Duration.ofMinutes(2);

    private static final int MOST_NAMES = 5;

    private final KubernetesClient cluster;
    private final String namespace;
    private final String selector;
    private final InstantSource clock;

    /** Ends of containers that were killed, as far as the cluster remembers them; null before the first reading. */
    private @Nullable Set<String> known;

    private final List<Kill> kills = new ArrayList<>();

    /** @param selector of the pods' labels, as {@link WorkloadScale} has it */
    public PodUsageSource(KubernetesClient cluster, String namespace, String selector, InstantSource clock) {
        Workload.checkName("namespace", namespace);
        if (selector.isBlank()) {
            throw new IllegalArgumentException("selector is empty (expected: labels, such as app=api)");
        }
        this.cluster = cluster;
        this.namespace = namespace;
        this.selector = selector;
        this.clock = clock;
    }

    @Override
    public UsageReading read(Instant since, Instant until) throws InterruptedException {
        List<Usage> samples = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        try {
            List<JsonNode> pods = cluster.list("/api/v1/namespaces/" + namespace + "/pods", selector);
            findKills(pods);
            Instant now = clock.instant();
            Instant at = now.isBefore(until) ? now : until.minusMillis(1);
            if (!at.isBefore(since) && !at.isBefore(now.minus(OLDEST))) {
                addUsage(pods, now, at.toEpochMilli(), samples, problems);
            }
        } catch (RemoteApiException e) {
            // Every cluster has pods, not every one measures them.
            problems.add(e.getMessage()
                    + (e.status() == 404 ? ". Install metrics-server or another provider of metrics.k8s.io." : ""));
        }
        return new UsageReading(samples, problems);
    }

    private void addUsage(List<JsonNode> pods, Instant now, long atMillis, List<Usage> samples, List<String> problems)
            throws InterruptedException {
        Map<String, JsonNode> measured = measured(now);
        List<String> missing = new ArrayList<>();
        for (JsonNode pod : pods) {
            String name = pod.path("metadata").path("name").asString("");
            if (!pod.path("status").path("phase").asString("").equals("Running")) {
                continue;
            }
            JsonNode its = measured.get(name);
            if (its == null) {
                missing.add(name);
                continue;
            }
            try {
                samples.add(new Usage(name, ScalingResource.CPU, sum(its, "cpu"), atMillis));
                samples.add(new Usage(name, ScalingResource.MEMORY, sum(its, "memory"), atMillis));
            } catch (IllegalArgumentException e) {
                problems.add(name + ": " + e.getMessage());
            }
        }
        if (!missing.isEmpty()) {
            int more = missing.size() - MOST_NAMES;
            problems.add("no recent metrics for running pods: "
                    + String.join(", ", missing.subList(0, Math.min(missing.size(), MOST_NAMES)))
                    + (more > 0 ? " and " + more + " more" : ""));
        }
    }

    /** What is new enough, by pod. */
    private Map<String, JsonNode> measured(Instant now) throws InterruptedException {
        Map<String, JsonNode> measured = new TreeMap<>();
        for (JsonNode each : cluster.list("/apis/metrics.k8s.io/v1beta1/namespaces/" + namespace + "/pods", selector)) {
            try {
                if (Instant.parse(each.path("timestamp").asString("")).isAfter(now.minus(OLDEST))) {
                    measured.put(each.path("metadata").path("name").asString(""), each);
                }
            } catch (DateTimeParseException _) {
                // Figures without a time may be of any.
            }
        }
        return measured;
    }

    private static double sum(JsonNode pod, String resource) {
        BigDecimal sum = BigDecimal.ZERO;
        for (JsonNode container : pod.path("containers")) {
            sum = sum.add(KubernetesQuantity.parse(
                    container.path("usage").path(resource).asString("")));
        }
        return sum.doubleValue();
    }

    private void findKills(List<JsonNode> pods) {
        Set<String> ends = new HashSet<>();
        for (JsonNode pod : pods) {
            String name = pod.path("metadata").path("name").asString("");
            boolean isNew = false;
            for (JsonNode container : pod.path("status").path("containerStatuses")) {
                for (String state : List.of("state", "lastState")) {
                    JsonNode end = container.path(state).path("terminated");
                    if (end.path("reason").asString("").equals("OOMKilled")) {
                        // The same end is the state first, and the last one once the container runs again.
                        String id = name + "/" + container.path("name").asString("") + "/"
                                + end.path("finishedAt").asString("");
                        ends.add(id);
                        isNew |= known != null && !known.contains(id);
                    }
                }
            }
            if (isNew) {
                kills.add(new Kill(name));
            }
        }
        known = ends;
    }

    /** Those that readings have seen. */
    @Override
    public List<Kill> kills() {
        List<Kill> news = List.copyOf(kills);
        kills.clear();
        return news;
    }
}
