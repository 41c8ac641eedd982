package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.RequiredSize;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.autoscale.control.ScalingStateMachine;
import io.headgate.autoscale.kubernetes.PodResizeStatus;
import io.headgate.autoscale.kubernetes.PodResizeStatus.State;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.testing.FakeApiServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodSizeAdjusterTest {
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final String INFEASIBLE = """
            {"type": "PodResizePending", "status": "True", "reason": "Infeasible", "message": "too large"}""";

    @AutoClose
    private final FakeApiServer cluster = new FakeApiServer("shop");

    @AutoClose
    private final KubernetesClusters clusters;

    private final ScalingPlan plan;
    private final PodSizeAdjuster sizes;

    PodSizeAdjusterTest(@TempDir Path folder) throws IOException {
        cluster.put("/apis/apps/v1/namespaces/shop/deployments/api", "{\"spec\": {\"replicas\": 2}}");
        plan = ScalingPlans.of("sizes: [1, 2, 4], replica: { cpu: 500m }, actuator: { kubernetes: { deployment: api, "
                + "container: app, kubeconfig: " + cluster.kubeconfig(folder) + " } }");
        clusters = new KubernetesClusters(
                folder,
                new KubeconfigPolicy.Unrestricted(),
                new TaskSupervisor(),
                OutboundProxySource.NONE,
                () -> {},
                _ -> {});
        sizes = new PodSizeAdjuster(plan, (Kubernetes) plan.config().actuator(), clusters);
    }

    private void pod(String name, String cpu) {
        pod(name, cpu, cpu, /* condition= */ "");
    }

    private void pod(String name, String requestedCpu, String actualCpu, String condition) {
        cluster.put(PODS + "/" + name, """
                {"metadata": {"labels": {"app": "api"}},
                 "spec": {"containers": [{"name": "app", "resources": {"requests": {"cpu": "%s"}, "limits": {}}}]},
                 "status": {"containerStatuses": [{"name": "app", "resources": {"requests": {"cpu": "%s"}}}],
                            "phase": "Running", "conditions": [%s]}}
                """.formatted(requestedCpu, actualCpu, condition));
    }

    private List<String> cpuRequests() {
        return cluster.list(PODS).stream()
                .map(pod -> pod.at("/spec/containers/0/resources/requests/cpu").asString())
                .toList();
    }

    @Test
    void podsGetTheirSizeAndThoseThatComeLaterTheSame() throws Exception {
        pod("api-1", "700m");
        pod("api-2", "100m");
        assertThat(sizes.observe().size()).isEqualTo(2);
        ScalingDecision order =
                ScalingDecision.first(2, plan, 0).next(4, Stage.GROWING, new RequiredSize(4, "load"), 0);
        assertThat(sizes.apply(order).status()).isEqualTo(ActuationStatus.WORKING);
        assertThat(cpuRequests()).containsExactly("2000m", "2000m");
        pod("api-1", "2000m");
        pod("api-2", "2000m");
        assertThat(sizes.apply(order).status()).isEqualTo(ActuationStatus.DONE);

        pod("api-3", "100m");
        assertThat(sizes.apply(order.at(Stage.SETTLED, 0)).status()).isEqualTo(ActuationStatus.WORKING);
        assertThat(cpuRequests()).containsExactly("2000m", "2000m", "2000m");
        pod("api-3", "2000m");
        assertThat(sizes.apply(order.at(Stage.SETTLED, 0)).status()).isEqualTo(ActuationStatus.DONE);
    }

    @Test
    void aStuckResizeIsExplained() {
        assertThat(PodSizeAdjuster.status(List.of(
                        new PodResizeStatus("a", State.IN_PROGRESS, ""),
                        new PodResizeStatus("b", State.IN_PROGRESS, "usage exceeds the limit"),
                        new PodResizeStatus("c", State.IN_PROGRESS, ""))))
                .isEqualTo(new ActuationStatus.Working("b is still being resized: usage exceeds the limit"));
    }

    @Test
    void whatNoNodeHasIsTakenBack() throws Exception {
        pod("api-1", "1000m", "1000m", INFEASIBLE);
        ScalingDecision order =
                ScalingDecision.first(2, plan, 0).next(4, Stage.GROWING, new RequiredSize(4, "load"), 0);
        ActuationStatus status = sizes.apply(order).status();
        assertThat(status)
                .isEqualTo(new ActuationStatus.Failed("api-1 does not fit on its node at the new size: too large"));
        ScalingDecision undone = ScalingStateMachine.next(order, new RequiredSize(4, "load"), status, plan, "n1", 0);
        assertThat(cpuRequests()).containsExactly("2000m");
        pod("api-1", "2000m", "1000m", /* condition= */ "");
        assertThat(sizes.apply(undone).status()).isEqualTo(ActuationStatus.DONE);
        assertThat(cpuRequests()).containsExactly("1000m");
    }
}
