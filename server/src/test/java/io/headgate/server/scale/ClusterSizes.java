package io.headgate.server.scale;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.kubernetes.CompetingAutoscaler;
import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.autoscale.kubernetes.WorkloadScale;
import io.headgate.autoscale.kubernetes.WorkloadScaler;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.server.drill.Findings;
import io.headgate.testkit.Await;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Checks the replica count while other clients write to the same object or also scale it. */
final class ClusterSizes {
    private static final String PATH = RealCluster.DEPLOYMENTS + "/api";
    private static final String TARGET = "{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"name\":\"api\"}";

    private final RealCluster cluster;
    private final Findings findings;

    ClusterSizes(RealCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    void look() throws Exception {
        cluster.server().change(PATH, "{\"spec\":{\"replicas\":2}}");
        try (KubernetesClient client = cluster.client(cluster.translator().address(), "token")) {
            var workloads = new WorkloadScaler(client);
            WorkloadScale.Outcome ordered = workloads.scale(RealCluster.API, Set.of(2), 3);
            findings.say(
                    ordered.equals(new WorkloadScale.Outcome.Ordered(new WorkloadScale(3, 0, "app=api")))
                            && ordered.equals(workloads.scale(RealCluster.API, Set.of(2), 3)),
                    "an order that is given twice: " + ordered);
            conflicts(workloads);
            steerers(workloads);
        }
        Workload gone = Workload.statefulSet("shop", "api");
        try (KubernetesClient client = cluster.client(cluster.server().address(), "token")) {
            new WorkloadScaler(client).scale(gone);
            findings.say(false, gone + " is not there");
        } catch (RemoteApiException e) {
            findings.say(e.status() == 404, "what is not there: " + e.getMessage());
        }
    }

    /** Every change of a status is a new version, and some come in between. */
    private void conflicts(WorkloadScaler workloads) throws InterruptedException {
        var changes = new AtomicInteger();
        cluster.translator().first(asked -> {
            if (asked.startsWith("PATCH") && changes.get() < 3) {
                change("{\"metadata\":{\"annotations\":{\"change\":\"" + changes.incrementAndGet() + "\"}}}");
            }
        });
        WorkloadScale.Outcome ordered = workloads.scale(RealCluster.API, Set.of(3), 4);
        int conflicts = cluster.translator().heard("\"code\":409").size();
        findings.say(
                conflicts == 3 && ordered instanceof WorkloadScale.Outcome.Ordered(var scale) && scale.wanted() == 4,
                "after " + conflicts + " conflicts: " + ordered);
        changes.set(0);
        cluster.translator().first(asked -> {
            if (asked.startsWith("PATCH") && changes.getAndIncrement() == 0) {
                change("{\"spec\":{\"replicas\":2}}");
            }
        });
        WorkloadScale.Outcome changed = workloads.scale(RealCluster.API, Set.of(4), 5);
        findings.say(
                changed instanceof WorkloadScale.Outcome.Changed(var scale) && scale.wanted() == 2,
                "somebody puts another number back in between: " + changed);
        cluster.translator().first(_ -> {});
    }

    private void change(String json) {
        try {
            cluster.server().change(PATH, json);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void steerers(WorkloadScaler workloads) throws InterruptedException {
        findings.say(workloads.steerers(RealCluster.API).isEmpty(), "nobody else steers it");
        String hpas = "/apis/autoscaling/v1/namespaces/shop/horizontalpodautoscalers";
        cluster.server().make(hpas, """
                {"metadata": {"name": "real"}, "spec": {"maxReplicas": 9, "scaleTargetRef": %s}}""".formatted(TARGET));
        String names = names(workloads);
        findings.say(names.equals("HorizontalPodAutoscaler real"), "who else steers it: " + names);
        cluster.server().ask("DELETE", hpas + "/real");
    }

    private static String names(WorkloadScaler workloads) throws InterruptedException {
        return workloads.steerers(RealCluster.API).stream()
                .map(CompetingAutoscaler::toString)
                .collect(Collectors.joining(", "));
    }

    /** Those that a cluster does not have by itself. */
    void lookAtExtensions() throws Exception {
        make("keda.sh", "v1alpha1", "ScaledObject", "{\"scaleTargetRef\":{\"name\":\"api\"}}");
        make("autoscaling.k8s.io", "v1", "VerticalPodAutoscaler", "{\"targetRef\":" + TARGET + "}");
        try (KubernetesClient client = cluster.client(cluster.server().address(), "token")) {
            String names = names(new WorkloadScaler(client));
            findings.say(
                    names.endsWith("ScaledObject real, VerticalPodAutoscaler real"), "and with extensions: " + names);
        }
    }

    /** Adds a kind to the cluster, as those who bring it do, and one object of it. */
    private void make(String group, String version, String kind, String spec) throws Exception {
        String plural = kind.toLowerCase(Locale.ROOT) + "s";
        cluster.server().make("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
                {"metadata": {
                   "name": "%2$s.%1$s",
                   "annotations": {"api-approved.kubernetes.io": "unapproved, for a test"}},
                 "spec": {
                   "group": "%1$s",
                   "scope": "Namespaced",
                   "names": {"plural": "%2$s", "kind": "%3$s"},
                   "versions": [{
                     "name": "%4$s", "served": true, "storage": true,
                     "schema": {"openAPIV3Schema": {
                       "type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}""".formatted(
                        group, plural, kind, version));
        String path = "/apis/" + group + "/" + version + "/namespaces/shop/" + plural;
        String object = """
                {"apiVersion": "%s/%s", "kind": "%s", "metadata": {"name": "real"}, "spec": %s}
                """.formatted(group, version, kind, spec);
        Await.until("a cluster that knows " + kind, () -> {
            try {
                return cluster.server().make(path, object).has("spec");
            } catch (RemoteApiException e) {
                if (e.status() != 404) {
                    throw e;
                }
                return false;
            }
        });
    }
}
