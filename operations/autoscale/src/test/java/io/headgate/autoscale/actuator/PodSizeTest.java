package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.Need;
import io.headgate.autoscale.control.Order;
import io.headgate.autoscale.control.Order.Stage;
import io.headgate.autoscale.control.Plan;
import io.headgate.autoscale.control.Plans;
import io.headgate.autoscale.control.Standing;
import io.headgate.autoscale.control.Steering;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PodSizeTest {
    @AutoClose
    private final FakeCluster cluster = new FakeCluster();

    @AutoClose
    private final Clusters clusters;

    private final Plan plan;
    private final PodSize sizes;

    PodSizeTest(@TempDir Path folder) throws IOException {
        plan = Plans.of("sizes: [1, 2, 4], replica: { cpu: 500m }, actuator: { kubernetes: { deployment: api, "
                + "container: app, kubeconfig: " + cluster.kubeconfig(folder) + " } }");
        clusters = new Clusters(folder, () -> {}, _ -> {});
        sizes = new PodSize(plan, (Kubernetes) plan.config().actuator(), clusters);
    }

    @Test
    void podsGetTheirSizeAndThoseThatComeLaterTheSame() throws Exception {
        cluster.pods.put("api-1", 700);
        cluster.pods.put("api-2", 100);
        assertThat(sizes.look().size()).isEqualTo(2);
        Order order = Order.first(2, plan, 0).next(4, Stage.GROWING, new Need(4, "load"), 0);
        assertThat(sizes.carryOut(order).standing()).isEqualTo(Standing.DONE);
        assertThat(cluster.pods.values()).containsExactly(2_000, 2_000);
        cluster.pods.put("api-3", 100);
        assertThat(sizes.carryOut(order.at(Stage.SETTLED, 0)).standing()).isEqualTo(Standing.DONE);
        assertThat(cluster.pods).containsEntry("api-3", 2_000);
    }

    @Test
    void whatNoNodeHasIsTakenBack() throws Exception {
        cluster.pods.put("api-1", 1_000);
        cluster.tooLarge = "api-1";
        Order order = Order.first(2, plan, 0).next(4, Stage.GROWING, new Need(4, "load"), 0);
        Standing standing = sizes.carryOut(order).standing();
        assertThat(standing).isEqualTo(new Standing.Failed("api-1 cannot have that much on its node: too large"));
        Order undone = Steering.next(order, new Need(4, "load"), standing, plan, "n1", 0);
        cluster.tooLarge = "";
        assertThat(sizes.carryOut(undone).standing()).isEqualTo(Standing.DONE);
        assertThat(cluster.pods).containsEntry("api-1", 1_000);
    }
}
