package io.headgate.autoscale.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.RequiredSize;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.autoscale.control.ScalingStateMachine;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.kubernetes.testing.FakeApiServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class KubernetesActuatorTest {
    private static final long PATIENCE_SECONDS = 30;
    private static final String DEPLOYMENT = "/apis/apps/v1/namespaces/shop/deployments/api";

    @AutoClose
    private final FakeApiServer cluster = new FakeApiServer("shop");

    @AutoClose
    private final KubernetesClusters clusters;

    @AutoClose
    private final KubernetesActuator actuator;

    private final ScalingPlan plan;

    /** Told of whatever the actuator finds. */
    private final Semaphore news = new Semaphore(0);

    private ScalingDecision order;

    private long nowMillis;

    KubernetesActuatorTest(@TempDir Path folder) throws Exception {
        deployment(2);
        plan = ScalingPlans.of(
                "max-replicas: 9, replica: { requests: 5 }, actuator: { kubernetes: { deployment: api, kubeconfig: "
                        + cluster.kubeconfig(folder) + " } }");
        order = ScalingDecision.first(2, plan, 0);
        clusters = new KubernetesClusters(
                folder,
                new KubeconfigPolicy.Unrestricted(),
                new TaskSupervisor(),
                OutboundProxySource.NONE,
                () -> {},
                problem -> {
                    throw new AssertionError(problem);
                });
        Kubernetes config = (Kubernetes) plan.config().actuator();
        actuator = new KubernetesActuator(
                plan, config, clusters, new ReplicaCountAdjuster(config, clusters), news::release);
    }

    private void deployment(int replicas) {
        cluster.put(DEPLOYMENT, """
                {"spec": {"replicas": %1$d}, "status": {"replicas": %1$d}}""".formatted(replicas));
    }

    private int replicas() {
        return cluster.object(DEPLOYMENT).at("/spec/replicas").asInt();
    }

    /** Makes the status follow the spec, as the Deployment controller does. */
    private void reconcile() {
        JsonNode current = cluster.object(DEPLOYMENT);
        int wanted = current.at("/spec/replicas").asInt();
        if (current.at("/status/replicas").asInt() != wanted) {
            deployment(wanted);
        }
    }

    private void await(BooleanSupplier isSo) throws InterruptedException {
        while (!isSo.getAsBoolean()) {
            assertThat(news.tryAcquire(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            reconcile();
        }
    }

    /** As the loop does, at each look. */
    private ActuationStatus follow(int needed) {
        order = ScalingStateMachine.next(
                order, new RequiredSize(needed, "load"), actuator.follow(order), plan, "n1", nowMillis);
        return actuator.follow(order);
    }

    @Test
    void aSizeIsFoundChangedOnceAndGivenUpWhenSomebodyPutsItsOwnBack() throws Exception {
        await(() -> Integer.valueOf(2).equals(actuator.found()));
        await(() -> follow(5).equals(ActuationStatus.DONE)
                && order.stage() == ScalingDecision.Stage.SETTLED
                && order.size() == 5);
        assertThat(replicas()).isEqualTo(5);
        assertThat(cluster.patches()).hasSize(1);

        deployment(3);
        ScalingDecision other = order.next(7, ScalingDecision.Stage.GROWING, new RequiredSize(7, "load"), 0);
        order = other;
        await(() -> actuator.follow(other) instanceof ActuationStatus.ScaledExternally);
        assertThat(actuator.follow(other).toString())
                .contains("Deployment shop/api was scaled externally to 3 replicas (expected: 5 or 7)");
        follow(7);
        assertThat(order.stage()).isEqualTo(ScalingDecision.Stage.STOPPED);
        assertThat(replicas()).isEqualTo(3);
    }

    @Test
    void whatAnAutoscalerSteersIsRefused() throws Exception {
        cluster.put("/apis/autoscaling/v1/namespaces/shop/horizontalpodautoscalers/old", """
                {"spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "api"}}}""");
        await(() -> follow(5) instanceof ActuationStatus.Contested || order.stage() == ScalingDecision.Stage.STOPPED);
        follow(5);
        assertThat(order.problem()).isEqualTo("HorizontalPodAutoscaler old already manages Deployment shop/api");
        assertThat(cluster.patches()).isEmpty();
    }

    @Test
    void aFinishedDrainDoesNotCountAsAFinishedShrink() throws Exception {
        ScalingDecision draining = order.next(1, ScalingDecision.Stage.DRAINING, new RequiredSize(1, "load"), 0);
        await(() -> actuator.follow(draining).equals(ActuationStatus.DONE));
        cluster.fail(".*", 503, "unavailable");
        assertThat(actuator.follow(draining.at(ScalingDecision.Stage.SHRINKING, 0)))
                .isInstanceOf(ActuationStatus.Working.class);
    }

    /** The order that has the pods stopped is late, and so are the next ones. */
    @Test
    void anApiThatIsAwayForLongIsWaitedFor() throws Exception {
        await(() -> follow(5).equals(ActuationStatus.DONE)
                && order.stage() == ScalingDecision.Stage.SETTLED
                && order.size() == 5);
        cluster.fail(".*", 503, "unavailable");
        await(() -> follow(3) instanceof ActuationStatus.Working(var why, var _) && why.contains("503"));
        for (int looks = 0; looks < 6; looks++) {
            nowMillis += Duration.ofMinutes(6).toMillis();
            follow(3);
        }
        assertThat(order.failures()).isGreaterThan(2);
        assertThat(order.words()).startsWith("PROBLEM: replicas did not stop within 5m");
        assertThat(replicas()).isEqualTo(5);
        cluster.recover();
        await(() -> follow(3).equals(ActuationStatus.DONE) && order.stage() == ScalingDecision.Stage.SETTLED);
        assertThat(order.words()).isEqualTo("load");
        assertThat(replicas()).isEqualTo(3);
    }
}
