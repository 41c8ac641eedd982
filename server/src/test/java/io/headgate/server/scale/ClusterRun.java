package io.headgate.server.scale;

import io.headgate.server.drill.Findings;
import io.headgate.server.handover.BusyClients;
import io.headgate.server.testing.KubernetesServer;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Checks a node whose pool is a Deployment: it scales to zero, scales up for the first request, follows the load, and
 * does not interfere with another party's scaling decisions. Kubernetes' own controllers create the pods and publish
 * their addresses; only the kubelet is fake.
 */
final class ClusterRun {
    private static final String DEPLOYMENT = RealCluster.DEPLOYMENTS + "/api";

    /** Longer than the large window. */
    private static final Duration MINUTES = Duration.ofMinutes(4);

    private final RealCluster cluster;
    private final Findings findings;

    ClusterRun(RealCluster cluster, Findings findings) {
        this.cluster = cluster;
        this.findings = findings;
    }

    void look(Path programs, Path folder) throws Exception {
        KubernetesServer server = cluster.server();
        int port = FreePorts.next();
        server.make("/api/v1/namespaces/shop/services", """
                {"metadata": {"name": "api"},
                 "spec": {"clusterIP": "None", "selector": {"app": "api"}, "ports": [{"port": %d}]}}
                """.formatted(port));
        server.change(DEPLOYMENT, "{\"spec\":{\"replicas\":2}}");
        String actuator = "kubernetes: { deployment: api, service: api, kubeconfig: "
                + cluster.kubeconfig(cluster.translator().address()) + " }";
        try (var _ = server.controllers(
                        programs.resolve("kube-controller-manager"), "deployment,replicaset,endpointslice");
                var _ = new FakeKubelet(server, port);
                var node = new ScaledNode(folder, scaling(4), actuator)) {
            node.process().await("ready:");
            sleepAndWake(node);
            follow(node);
        }
    }

    private static String scaling(int most) {
        return "min-replicas: 0\n    max-replicas: " + most + "\n    replica: { requests: 4 }\n"
                + "    sleep: { after: 10s }\n"
                + "    behavior: { small-window: 1m, large-window: 1m, evaluate: 2s, cool-down: 0s, drain: 1s }";
    }

    /** Waits until the Deployment has so many replicas, and the node as many endpoints. */
    private void await(ScaledNode node, int replicas) throws Exception {
        Await.until(
                MINUTES,
                () -> replicas + " replicas, not: " + figures(node),
                () -> wanted() == replicas && node.figure("serving").equals(String.valueOf(replicas)));
    }

    private static String figures(ScaledNode node) {
        try {
            return String.join(
                    "; ",
                    node.figure("state"),
                    node.figure("replicas") + " replicas",
                    node.figure("serving") + " serving",
                    node.figure("why"),
                    node.figure("problem"),
                    node.figure("notice"));
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    private int wanted() throws InterruptedException {
        return cluster.server()
                .ask("GET", DEPLOYMENT)
                .path("spec")
                .path("replicas")
                .asInt(-1);
    }

    private void sleepAndWake(ScaledNode node) throws Exception {
        await(node, 2);
        findings.say(true, "the pods of the Deployment are the pool's endpoints");
        await(node, 0);
        Await.until(
                () -> "a pool that sleeps, not: " + figures(node),
                () -> node.figure("state").equals("asleep"));
        findings.say(true, "without clients the pool sleeps");
        long askedNanos = System.nanoTime();
        HttpResponse<String> answer = node.ask().get();
        long millis = (System.nanoTime() - askedNanos) / 1_000_000;
        findings.say(
                answer.statusCode() == 200,
                "the first request wakes it, and " + answer.body() + " answers after " + millis + " ms");
    }

    private void follow(ScaledNode node) throws Exception {
        try (var clients = new BusyClients(node::ask)) {
            clients.become(12);
            await(node, 4);
            clients.become(1);
            await(node, 1);
            findings.say(
                    clients.failed().isEmpty(),
                    clients.answered() + " requests answered by 1, 4 and 1 pods; failed: " + clients.failed());
            cluster.server().change(DEPLOYMENT, "{\"spec\":{\"replicas\":3}}");
            awaitProblem(node, "Deployment shop/api was scaled externally to 3 replicas");
            node.configure(scaling(5));
            await(node, 1);
            findings.say(true, "with another configuration it decides again");
            cluster.server().make("/apis/autoscaling/v1/namespaces/shop/horizontalpodautoscalers", """
                    {"metadata": {"name": "late"},
                     "spec": {"maxReplicas": 9, "scaleTargetRef": {
                       "apiVersion": "apps/v1", "kind": "Deployment", "name": "api"}}}""");
            awaitProblem(node, "HorizontalPodAutoscaler late already manages Deployment shop/api");
            // At the end: the controllers of 1.20 may go on with slices as they were before, for minutes.
            cluster.server().stop();
            long before = clients.answered();
            Await.until("answers without an API server", () -> clients.answered() > before + 100);
            cluster.server().start();
            findings.say(
                    clients.failed().isEmpty(),
                    "clients are answered while the API server is away; failed: " + clients.failed());
        }
    }

    private void awaitProblem(ScaledNode node, String problem) throws Exception {
        Await.until(
                MINUTES,
                () -> problem + ", not " + figures(node),
                () -> figures(node).contains(problem));
        findings.say(node.figure("state").equals("stopped"), "it stops and says: " + node.figure("problem"));
    }
}
