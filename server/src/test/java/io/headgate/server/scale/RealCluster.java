package io.headgate.server.scale;

import io.headgate.autoscale.kubernetes.Workload;
import io.headgate.kubernetes.client.Kubeconfig;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.pki.CertifiedKey;
import io.headgate.process.TemporaryDirectory;
import io.headgate.server.drill.Findings;
import io.headgate.server.testing.KubernetesServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Runs Headgate's Kubernetes requests against a real cluster: {@code RealCluster PROGRAMS}, where the argument is the
 * directory of kube-apiserver and kube-controller-manager. {@code operations/autoscale/real-kubernetes} builds them and
 * runs this.
 *
 * <p>Kubernetes 1.20 cannot resize pods, and metrics come from another program: of these only refusals are looked at.
 */
final class RealCluster implements AutoCloseable {
    /** What most of it is about: a Deployment with two replicas. */
    static final Workload API = Workload.deployment("shop", "api");

    static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/shop/deployments";
    static final String SLICES = "/apis/discovery.k8s.io/v1beta1/namespaces/shop/endpointslices";

    private final Path folder;
    private final KubernetesServer server;
    private final SliceTranslator translator;

    private RealCluster(Path programs, Path folder) throws Exception {
        this.folder = folder;
        server = new KubernetesServer(programs.resolve("kube-apiserver"), folder);
        translator = new SliceTranslator(server);
        server.make("/api/v1/namespaces", "{\"metadata\":{\"name\":\"shop\"}}");
        server.make("/api/v1/namespaces/shop/serviceaccounts", "{\"metadata\":{\"name\":\"headgate\"}}");
        server.make(DEPLOYMENTS, """
                {"metadata": {"name": "api"},
                 "spec": {
                   "replicas": 2,
                   "selector": {"matchLabels": {"app": "api"}},
                   "template": {
                     "metadata": {"labels": {"app": "api"}},
                     "spec": {"terminationGracePeriodSeconds": 5, "containers": [{"name": "app", "image": "api"}]}}}}
                """);
    }

    public static void main(String[] arguments) throws Exception {
        var findings = new Findings();
        try (var scratch = TemporaryDirectory.create("headgate-kubernetes-");
                var cluster = new RealCluster(Path.of(arguments[0]), scratch.path())) {
            findings.of(() -> new ClusterRights(cluster, findings).look());
            var sizes = new ClusterSizes(cluster, findings);
            findings.of(sizes::look);
            findings.of(() -> new ClusterWatches(cluster, findings).look());
            findings.of(() -> new ClusterRun(cluster, findings).look(Path.of(arguments[0]), scratch.path()));
            findings.of(sizes::lookAtExtensions);
        }
        System.exit(findings.areWell() ? 0 : 1);
    }

    KubernetesServer server() {
        return server;
    }

    SliceTranslator translator() {
        return translator;
    }

    /**
     * A kubeconfig as people have it, with the contexts {@code certificate}, {@code token} and {@code stranger}.
     *
     * @param address of the cluster
     */
    Path kubeconfig(String address) throws IOException, InterruptedException, GeneralSecurityException {
        CertifiedKey key = server.certified("headgate");
        String token = server.make("/api/v1/namespaces/shop/serviceaccounts/headgate/token", "{}")
                .path("status")
                .path("token")
                .asString("");
        return Files.writeString(Files.createTempFile(folder, "kubeconfig", ".yaml"), """
                apiVersion: v1
                kind: Config
                current-context: token
                contexts:
                - { name: certificate, context: { cluster: real, user: certificate, namespace: shop } }
                - { name: token, context: { cluster: real, user: token, namespace: shop } }
                - { name: stranger, context: { cluster: real, user: stranger, namespace: shop } }
                clusters:
                - { name: real, cluster: { server: "%s", certificate-authority: "%s" } }
                users:
                - { name: certificate, user: { client-certificate-data: %s, client-key-data: %s } }
                - { name: token, user: { token: %s } }
                - { name: stranger, user: { token: whatever } }
                """.formatted(
                        address, server.authorityFile(), base64(key.certificatesPem()), base64(key.keyPem()), token));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Reaches it as somebody does whom {@link #kubeconfig} knows. */
    KubernetesClient client(String address, @Nullable String context) throws Exception {
        return KubernetesClient.of(Kubeconfig.read(kubeconfig(address), context, new KubeconfigPolicy.Unrestricted()));
    }

    @Override
    public void close() {
        translator.close();
        server.close();
    }
}
