package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.kubernetes.testing.FakeApiServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KubernetesClustersTest {
    private static Kubernetes actuator(String keys) throws Exception {
        String scaling = "max-replicas: 9, replica: { requests: 5 }," + " actuator: { kubernetes: { deployment: api, "
                + keys + " } }";
        return (Kubernetes) ScalingPlans.of(scaling).config().actuator();
    }

    @Test
    void twoTargetsUseDifferentContextsOfOneKubeconfig(@TempDir Path directory) throws Exception {
        try (var api = new FakeApiServer("shop");
                var clusters = new KubernetesClusters(
                        directory,
                        new KubeconfigPolicy.Unrestricted(),
                        new TaskSupervisor(),
                        OutboundProxySource.NONE,
                        () -> {},
                        _ -> {})) {
            Path file = api.kubeconfig(directory);
            String staging = "{ name: staging, context: { cluster: test, namespace: staging } }, ";
            Files.writeString(file, Files.readString(file).replace("contexts: [", "contexts: [" + staging));
            String kubeconfig = "kubeconfig: " + file;
            assertThat(clusters.namespace(actuator(kubeconfig))).isEqualTo("shop");
            assertThat(clusters.namespace(actuator(kubeconfig + ", context: staging")))
                    .isEqualTo("staging");
        }
    }

    @Test
    void closingWithoutAClusterDoesNotLoadTheClient(@TempDir Path directory) throws Exception {
        var loader = new RecordingLoader();
        Runnable changed = () -> {};
        Consumer<String> problems = _ -> {};
        var clusters = (AutoCloseable) loader.define(KubernetesClusters.class)
                .getConstructor(
                        Path.class,
                        KubeconfigPolicy.class,
                        TaskSupervisor.class,
                        OutboundProxySource.class,
                        Runnable.class,
                        Consumer.class)
                .newInstance(
                        directory,
                        new KubeconfigPolicy.Unrestricted(),
                        new TaskSupervisor(),
                        OutboundProxySource.NONE,
                        changed,
                        problems);

        clusters.close();

        assertThat(loader.requested).isNotEmpty().doesNotContain(KubernetesClient.class.getName());
    }

    /** Defines a copy of a class, and records the classes that the copy needs. */
    private static final class RecordingLoader extends ClassLoader {
        private final Set<String> requested = new HashSet<>();

        RecordingLoader() {
            super(KubernetesClusters.class.getClassLoader());
        }

        Class<?> define(Class<?> original) throws IOException {
            try (InputStream file = original.getResourceAsStream(original.getSimpleName() + ".class")) {
                byte[] bytes = Objects.requireNonNull(file).readAllBytes();
                return defineClass(original.getName(), bytes, 0, bytes.length);
            }
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            requested.add(name);
            return super.loadClass(name, resolve);
        }
    }
}
