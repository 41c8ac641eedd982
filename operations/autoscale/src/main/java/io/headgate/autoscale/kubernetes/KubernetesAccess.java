package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.metrics.ApiCredentials;
import io.headgate.autoscale.metrics.RemoteApiTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The address, credentials, TLS settings and default namespace of a Kubernetes API server.
 *
 * @param address such as {@code https://10.0.0.1:6443}
 * @param namespace that is meant where none is named
 */
public record KubernetesAccess(String address, ApiCredentials login, RemoteApiTls tls, String namespace) {
    /** Where Kubernetes puts what a pod may show. */
    private static final Path OF_POD = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /**
     * That of the pod that this program runs in. Its token is read again for each request, since it is renewed every
     * hour.
     *
     * @throws IOException saying what is not there, if this is no pod
     */
    public static KubernetesAccess ofPod() throws IOException {
        return ofPod(System.getenv(), OF_POD);
    }

    static KubernetesAccess ofPod(Map<String, String> environment, Path folder) throws IOException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        Path token = folder.resolve("token");
        if (host == null || !Files.exists(token)) {
            throw new IOException((host == null ? "KUBERNETES_SERVICE_HOST is not set" : token + " does not exist")
                    + ". Run in a pod with a service account, or configure a kubeconfig.");
        }
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        Path namespace = folder.resolve("namespace");
        return new KubernetesAccess(
                "https://" + (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port,
                new ApiCredentials.TokenFile(token),
                RemoteApiTls.ofFiles(folder.resolve("ca.crt"), /* certificate= */ null, /* key= */ null),
                Files.exists(namespace)
                        ? Files.readString(namespace, StandardCharsets.UTF_8).strip()
                        : "default");
    }
}
