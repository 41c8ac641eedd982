package io.headgate.autoscale.actuator;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.actuator.WorkloadAdjuster.Observation;
import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.kubernetes.PodEndpoint;
import io.headgate.autoscale.kubernetes.PodUsageSource;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies scaling decisions to a Kubernetes workload, on its own thread. Thread-safe. */
public final class KubernetesActuator implements Actuator {
    /** The poll intervals: during a change, for a settled workload that has a problem, and otherwise. */
    private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration PROBLEM_INTERVAL = Duration.ofSeconds(5);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(30);

    /** The leader repeats its decision every few seconds. After this long without one, another node may lead. */
    private static final Duration DECISION_LIFETIME = Duration.ofSeconds(10);

    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(1);

    private final ScalingPlan plan;
    private final Kubernetes config;
    private final KubernetesClusters clusters;
    private final WorkloadAdjuster adjuster;
    private final Runnable changed;
    private final SupervisedTask task;

    /** Written by the control loop; null before the first one. */
    private volatile @Nullable ScalingDecision decision;

    /** When {@link #decision} was last repeated. */
    private volatile long decidedAtNanos;

    /** The number of the Service's ready endpoints at the last call of {@link #follow}. */
    private volatile long readyEndpoints;

    /** Written by the thread. */
    private volatile Poll last = new Poll(-1, /* wasChanging= */ false, Observation.NONE);

    /** The last failure that was logged before the first decision. Confined to the thread. */
    private String logged = "";

    /**
     * @param number the number of the decision that was applied; -1 for none
     * @param wasChanging whether that decision was in a stage that changes the workload
     */
    private record Poll(long number, boolean wasChanging, Observation observation) {
        /** A decision keeps its number when draining ends, but the result of that stage says nothing about the next. */
        boolean isOf(ScalingDecision decision) {
            return number == decision.number() && (wasChanging || !decision.isUnderWay());
        }
    }

    /**
     * Starts to poll the workload.
     *
     * @param changed called when the result of a poll differs from the previous one; must not block
     */
    public KubernetesActuator(
            ScalingPlan plan,
            Kubernetes config,
            KubernetesClusters clusters,
            WorkloadAdjuster adjuster,
            Runnable changed) {
        this.plan = plan;
        this.config = config;
        this.clusters = clusters;
        this.adjuster = adjuster;
        this.changed = changed;
        task = clusters.tasks().task("scaling-kubernetes", new PollStep());
        task.wake();
    }

    @Override
    public boolean become(ScalingPlan next) {
        return next.config().actuator().equals(config)
                && next.config().sizes().equals(plan.config().sizes())
                && next.config().replica().equals(plan.config().replica());
    }

    @Override
    public @Nullable Integer found() {
        return last.observation().size();
    }

    @Override
    public @Nullable String problem() {
        return last.observation().status() instanceof ActuationStatus.Working(var obstacle, var _)
                        && !obstacle.isEmpty()
                ? obstacle
                : null;
    }

    @Override
    public ActuationStatus follow(ScalingDecision next) {
        decidedAtNanos = System.nanoTime();
        ScalingDecision previous = decision;
        if (previous == null || next.number() >= previous.number()) {
            decision = next;
            if (previous == null || next.number() != previous.number() || next.stage() != previous.stage()) {
                task.wake();
            }
        }
        long ready = clusters.endpoints(config).stream()
                .filter(endpoint -> endpoint.state() == PodEndpoint.State.READY)
                .count();
        long before = readyEndpoints;
        readyEndpoints = ready;
        // Another party may have scaled the workload to zero, or the missing pods have arrived.
        if (ready != before && (ready == 0 || (before < next.size() && ready >= next.size()))) {
            task.wake();
        }
        Poll poll = last;
        return withServiceProblem(poll.isOf(next) ? poll.observation().status() : ActuationStatus.WORKING);
    }

    /** A Service that cannot have endpoints explains missing replicas better than their pods do. */
    private ActuationStatus withServiceProblem(ActuationStatus status) {
        String problem = clusters.serviceProblem(config);
        if (problem.isEmpty()) {
            return status;
        }
        if (status instanceof ActuationStatus.Working(var obstacle, var ready)
                && (ready != null || obstacle.isEmpty())) {
            return new ActuationStatus.Working(problem, ready);
        }
        return status instanceof ActuationStatus.Done ? new ActuationStatus.Done(problem) : status;
    }

    private final class PollStep implements SupervisedTask.Step {
        @Override
        public Duration run() throws InterruptedException {
            ScalingDecision current = decision;
            if (current == null || System.nanoTime() - decidedAtNanos < DECISION_LIFETIME.toNanos()) {
                // Not even a new decision shortens the delay that the server has asked for.
                Thread.sleep(poll(current));
            } else {
                clusters.drain(config, Set.of());
            }
            return interval(current);
        }

        @Override
        public void stop() {
            clusters.drain(config, Set.of());
        }
    }

    private Duration interval(@Nullable ScalingDecision current) {
        if (current == null || current.isUnderWay() || current.stage() == ScalingDecision.Stage.DRAINING) {
            return CHANGE_INTERVAL;
        }
        ActuationStatus status = last.observation().status();
        boolean isIdle = status.equals(ActuationStatus.DONE) || status instanceof ActuationStatus.Contested;
        return isIdle ? IDLE_INTERVAL : PROBLEM_INTERVAL;
    }

    /** Returns the delay that a failure's {@code Retry-After} asks for, or zero. */
    private Duration poll(@Nullable ScalingDecision current) throws InterruptedException {
        Observation observation;
        Duration retryAfter = Duration.ZERO;
        try {
            observation = current == null ? adjuster.observe() : adjuster.apply(current);
        } catch (RemoteApiException e) {
            observation = failed(current, clusters.describe(config, e));
            retryAfter = Collections.min(List.of(e.retryAfter(), MAX_RETRY_AFTER));
        } catch (IOException | IllegalArgumentException e) {
            observation = failed(current, ErrorText.of(e));
        }
        var poll =
                new Poll(current == null ? -1 : current.number(), current != null && current.isUnderWay(), observation);
        if (!poll.equals(last)) {
            last = poll;
            changed.run();
        }
        return retryAfter;
    }

    /** A failed request does not fail the decision, because the API may recover before the decision times out. */
    private Observation failed(@Nullable ScalingDecision current, String reason) {
        if (current == null && !reason.equals(logged)) {
            logged = reason;
            clusters.log("scaling " + plan.name() + ": " + reason);
        }
        Observation previous = last.observation();
        return new Observation(previous.size(), new ActuationStatus.Working(reason), previous.selector());
    }

    @Override
    public @Nullable UsageSource usage() {
        String selector = last.observation().selector();
        try {
            return selector.isBlank()
                    ? null
                    : new PodUsageSource(
                            clusters.client(config),
                            clusters.namespace(config),
                            selector,
                            config.container(),
                            InstantSource.system());
        } catch (IOException _) {
            return null; // the next poll reports the same failure
        }
    }

    /** Leaves the workload at its current size. */
    @Override
    public void close() {
        task.close(Duration.ZERO);
    }
}
