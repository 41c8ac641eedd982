package io.headgate.autoscale.actuator;

import io.headgate.apiclient.RemoteApiException;
import io.headgate.autoscale.actuator.WorkloadAdjuster.Found;
import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.kubernetes.PodUsageSource;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Applies scaling decisions to a Kubernetes workload, on its own thread. Thread-safe. */
public final class KubernetesActuator implements Actuator {
    /** How soon a change is seen to be carried out, and how often a size that stays is compared. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private static final Duration LATER = Duration.ofSeconds(30);

    /** Whoever has the turn repeats an order every few seconds; without that it may be another node's by now. */
    private static final Duration TURN = Duration.ofSeconds(10);

    private final ScalingPlan plan;
    private final Kubernetes config;
    private final KubernetesClusters clusters;
    private final WorkloadAdjuster work;
    private final Runnable changed;
    private final Semaphore orders = new Semaphore(0);
    private final Thread thread;

    /** Written by who has the turn; null before there is one. */
    private volatile @Nullable ScalingDecision order;

    /** When {@link #order} was heard last; without a meaning before there is one. */
    private volatile long heardNanos;

    /** What the thread has found last. */
    private volatile Seen seen = new Seen(-1, Found.NOTHING);

    /** Why there is no size yet, as people know it. Confined to the thread. */
    private String told = "";

    /** @param number of the order that was carried out then; -1 for none */
    private record Seen(long number, Found found) {}

    /**
     * Begins to look.
     *
     * @param changed told of news; must not wait
     */
    public KubernetesActuator(
            ScalingPlan plan, Kubernetes config, KubernetesClusters clusters, WorkloadAdjuster work, Runnable changed) {
        this.plan = plan;
        this.config = config;
        this.clusters = clusters;
        this.work = work;
        this.changed = changed;
        thread = Thread.ofVirtual().name("headgate-kubernetes-" + plan.name()).start(this::run);
    }

    @Override
    public boolean become(ScalingPlan next) {
        return next.config().actuator().equals(config)
                && next.config().sizes().equals(plan.config().sizes())
                && next.config().replica().equals(plan.config().replica());
    }

    @Override
    public @Nullable Integer found() {
        return seen.found().size();
    }

    @Override
    public ActuationStatus follow(ScalingDecision next) {
        heardNanos = System.nanoTime();
        ScalingDecision last = order;
        if (last == null || next.number() > last.number() || next.stage() != last.stage()) {
            order = next;
            orders.release();
        }
        Seen now = seen;
        return now.number() == next.number() ? now.found().standing() : ActuationStatus.WORKING;
    }

    private void run() {
        try {
            while (true) {
                ScalingDecision now = order;
                boolean isUnderWay = now == null || now.isUnderWay();
                if (now == null || System.nanoTime() - heardNanos < TURN.toNanos()) {
                    look(now);
                }
                if (orders.tryAcquire((isUnderWay ? SOON : LATER).toNanos(), TimeUnit.NANOSECONDS)) {
                    orders.drainPermits();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(@Nullable ScalingDecision now) throws InterruptedException {
        Found before = seen.found();
        Found next;
        try {
            next = now == null ? work.look() : work.carryOut(now);
        } catch (RemoteApiException | IOException | IllegalArgumentException e) {
            // The cluster's API being away changes no size: it may be back before the order is late.
            String why = String.valueOf(e.getMessage());
            next = new Found(before.size(), new ActuationStatus.Working(why), before.selector());
            if (now == null && !why.equals(told)) {
                told = why;
                clusters.tell("scaling " + plan.name() + ": " + why);
            }
        }
        var news = new Seen(now == null ? -1 : now.number(), next);
        boolean isNews = !news.equals(seen);
        seen = news;
        if (isNews) {
            changed.run();
        }
    }

    @Override
    public @Nullable UsageSource usage() {
        String selector = seen.found().selector();
        try {
            return selector.isBlank()
                    ? null
                    : new PodUsageSource(
                            clusters.of(config), clusters.namespace(config), selector, InstantSource.system());
        } catch (IOException _) {
            return null; // as soon as there is something to scale it is said why
        }
    }

    /** The workload stays as large as it is. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
