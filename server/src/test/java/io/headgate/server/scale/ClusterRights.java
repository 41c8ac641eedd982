package io.headgate.server.scale;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.kubernetes.PodResizer;
import io.headgate.autoscale.kubernetes.PodUsageSource;
import io.headgate.autoscale.kubernetes.WorkloadScale;
import io.headgate.autoscale.kubernetes.WorkloadScaler;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.server.drill.Findings;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Checks Kubernetes authentication and RBAC authorization. The Role is the one in
 * docs/guides/autoscaling-sources.md: with it no request is denied, and without any one of its rules the denied request
 * is reported to the operator.
 */
final class ClusterRights {
    private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/";
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final Pattern ROLE = Pattern.compile("```yaml\n(apiVersion: rbac[^`]+)```");

    private final RealCluster cluster;
    private final Findings findings;

    ClusterRights(RealCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    void look() throws Exception {
        for (String context : List.of("stranger", "token", "certificate")) {
            try (KubernetesClient client = cluster.client(cluster.server().address(), context)) {
                String said = String.join("", refused(() -> new WorkloadScaler(client).scale(RealCluster.API)));
                findings.say(
                        said.contains(context.equals("stranger") ? "401: Unauthorized" : "403: deployments.apps"),
                        context + " without rights: " + said);
            }
        }
        grant();
        for (String context : List.of("token", "certificate")) {
            try (KubernetesClient client = cluster.client(cluster.server().address(), context)) {
                Await.until(
                        "rights of " + context,
                        () -> refused(() -> new WorkloadScaler(client).scale(RealCluster.API))
                                .isEmpty());
                findings.say(true, context + " with rights is answered");
            }
        }
        cluster.server().make(PODS, """
                {"metadata": {"name": "lone", "labels": {"app": "lone"}},
                 "spec": {"containers": [{"name": "app", "image": "api"}]}}""");
        cluster.server().change(PODS + "/lone/status", "{\"status\":{\"phase\":\"Running\"}}");
        try (KubernetesClient client = cluster.client(cluster.translator().address(), "token")) {
            leaveOutEach(client);
        }
        cluster.server().ask("DELETE", PODS + "/lone?gracePeriodSeconds=0");
    }

    /** Gives the documented rights to both. */
    private void grant() throws Exception {
        cluster.server().make(RBAC + "roles", documented().toString());
        cluster.server().make(RBAC + "rolebindings", """
                {"metadata": {"name": "headgate-scaling"},
                 "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": "headgate-scaling"},
                 "subjects": [
                   {"kind": "ServiceAccount", "name": "headgate", "namespace": "shop"},
                   {"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "headgate"}]}""");
    }

    private static ObjectNode documented() throws IOException {
        Path page = Path.of(System.getProperty("headgate.launcher", "headgate"))
                .resolveSibling("docs/guides/autoscaling-sources.md");
        Matcher shown = ROLE.matcher(Files.readString(page));
        if (!shown.find()) {
            throw new IOException(page + " (expected: a Role in YAML)");
        }
        return (ObjectNode) new YAMLMapper().readTree(shown.group(1));
    }

    private void leaveOutEach(KubernetesClient client) throws Exception {
        ObjectNode role = documented();
        String path = RBAC + "roles/headgate-scaling";
        var rules = (ArrayNode) role.path("rules");
        Await.until("that nothing is refused", () -> refusals(client).isEmpty());
        findings.say(true, "the documented Role allows all that is asked for");
        for (int i = 0; i < rules.size(); i++) {
            ArrayNode others = rules.deepCopy();
            String missing = others.remove(i).path("resources").path(0).asString("");
            cluster.server().change(path, "{\"rules\":" + others + "}");
            List<String> said = new ArrayList<>();
            Await.until(() -> "a refusal of " + missing + ", not " + said, () -> {
                said.clear();
                said.addAll(refusals(client));
                return said.size() == 1 && said.getFirst().contains("resource \"" + missing + "\"");
            });
            findings.say(true, "without " + missing + ": " + said.getFirst());
        }
        cluster.server().change(path, "{\"rules\":" + rules + "}");
        Await.until("that nothing is refused again", () -> refusals(client).isEmpty());
    }

    /** What people read of all that Headgate asks for and this one must not. */
    private static List<String> refusals(KubernetesClient client) throws Exception {
        var workloads = new WorkloadScaler(client);
        var sizes = new PodResizer(client);
        List<String> refusals = new ArrayList<>();
        refusals.addAll(refused(() -> {
            WorkloadScale now = workloads.scale(RealCluster.API);
            return workloads.scale(RealCluster.API, Set.of(now.wanted()), 5 - now.wanted());
        }));
        refusals.addAll(refused(() -> workloads.steerers(RealCluster.API)));
        refusals.addAll(refused(() -> endpoints(client)));
        refusals.addAll(refused(() -> new PodUsageSource(client, "shop", "app=lone", InstantSource.system())
                .read(Instant.EPOCH, Instant.MAX)
                .problems()));
        refusals.addAll(refused(() -> sizes.resize("shop", "app=lone", "app", Map.of(ScalingResource.CPU, 1.0))));
        return refusals.stream().distinct().toList();
    }

    /** Nothing, or why not. What a cluster does not have is no refusal. */
    private static List<String> refused(Callable<Object> asking) throws Exception {
        Object said;
        try {
            said = asking.call();
        } catch (RemoteApiException e) {
            said = String.valueOf(e.getMessage());
        }
        List<?> all = said instanceof List<?> several ? several : List.of(said);
        return all.stream()
                .map(Object::toString)
                .filter(each -> each.contains(" 403: ") || each.contains(" 401: "))
                .toList();
    }

    /** Why the endpoints of a service are not known, if they are not. */
    private static List<String> endpoints(KubernetesClient client) throws Exception {
        try (var service = new FollowedService(client, "api")) {
            Await.until(
                    "endpoints, or why there are none",
                    () -> service.count() >= 0 || !service.reasons().isEmpty());
            return service.reasons();
        }
    }
}
