package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.RequiredSize;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.autoscale.control.ScalingStateMachine;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodSizeAdjusterTest {
    @AutoClose
    private final FakeWorkloadApi cluster = new FakeWorkloadApi();

    @AutoClose
    private final KubernetesClusters clusters;

    private final ScalingPlan plan;
    private final PodSizeAdjuster sizes;

    PodSizeAdjusterTest(@TempDir Path folder) throws IOException {
        plan = ScalingPlans.of("sizes: [1, 2, 4], replica: { cpu: 500m }, actuator: { kubernetes: { deployment: api, "
                + "container: app, kubeconfig: " + cluster.kubeconfig(folder) + " } }");
        clusters = new KubernetesClusters(folder, new KubeconfigPolicy.Unrestricted(), () -> {}, _ -> {});
        sizes = new PodSizeAdjuster(plan, (Kubernetes) plan.config().actuator(), clusters);
    }

    @Test
    void podsGetTheirSizeAndThoseThatComeLaterTheSame() throws Exception {
        cluster.pods.put("api-1", 700);
        cluster.pods.put("api-2", 100);
        assertThat(sizes.look().size()).isEqualTo(2);
        ScalingDecision order =
                ScalingDecision.first(2, plan, 0).next(4, Stage.GROWING, new RequiredSize(4, "load"), 0);
        assertThat(sizes.carryOut(order).standing()).isEqualTo(ActuationStatus.DONE);
        assertThat(cluster.pods.values()).containsExactly(2_000, 2_000);
        cluster.pods.put("api-3", 100);
        assertThat(sizes.carryOut(order.at(Stage.SETTLED, 0)).standing()).isEqualTo(ActuationStatus.DONE);
        assertThat(cluster.pods).containsEntry("api-3", 2_000);
    }

    @Test
    void whatNoNodeHasIsTakenBack() throws Exception {
        cluster.pods.put("api-1", 1_000);
        cluster.tooLarge = "api-1";
        ScalingDecision order =
                ScalingDecision.first(2, plan, 0).next(4, Stage.GROWING, new RequiredSize(4, "load"), 0);
        ActuationStatus standing = sizes.carryOut(order).standing();
        assertThat(standing)
                .isEqualTo(new ActuationStatus.Failed("api-1 does not fit on its node at the new size: too large"));
        ScalingDecision undone = ScalingStateMachine.next(order, new RequiredSize(4, "load"), standing, plan, "n1", 0);
        cluster.tooLarge = "";
        assertThat(sizes.carryOut(undone).standing()).isEqualTo(ActuationStatus.DONE);
        assertThat(cluster.pods).containsEntry("api-1", 1_000);
    }
}
