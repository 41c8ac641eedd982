package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.PluginPolicy;
import java.nio.file.Path;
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
        try (var api = new FakeWorkloadApi();
                var clusters = new KubernetesClusters(directory, new PluginPolicy.Unrestricted(), () -> {}, _ -> {})) {
            String kubeconfig = "kubeconfig: " + api.kubeconfig(directory);
            assertThat(clusters.namespace(actuator(kubeconfig))).isEqualTo("shop");
            assertThat(clusters.namespace(actuator(kubeconfig + ", context: staging")))
                    .isEqualTo("staging");
        }
    }
}
