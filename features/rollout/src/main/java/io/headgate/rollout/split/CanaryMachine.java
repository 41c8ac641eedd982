package io.headgate.rollout.split;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.split.CanaryReport.Observation;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one run of a canary advances, holds or fails, from the reports of all nodes. Sans-I/O; confined to
 * one thread.
 *
 * <p>A step passes when the canary has been watched for the bake time, has had enough successful responses, and is not
 * suspect. Without such evidence it holds for as long as that takes. Only an alarm fails it, also while it is paused.
 */
final class CanaryMachine {
    /** The successful responses that a canary needs in each step. */
    static final int MIN_SUCCESSES = 20;

    /** The reason for which a canary holds while it cannot serve. */
    static final String UNAVAILABLE = "its pool has no available endpoint on some or all nodes";

    /** The rise in 5xx responses over a whole run from which a step holds. */
    private static final double TOLERATED_ERRORS = 0.01;

    /** Nodes sample once per second, so a shorter interval would often be empty. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /** After a longer gap another node may have been the leader, and the counts are of no single interval. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The 5xx responses from which most of an interval's failing is an outage of the old pool. */
    private static final int MIN_OUTAGE_ERRORS = 5;

    private final CanaryAnalysis analysis = new CanaryAnalysis();

    /** The reports at the end of the last interval, by node; null before the first call. */
    private @Nullable SortedMap<String, Observation> previous;

    private long previousNanos;

    // The 5xx responses of the whole run. With light traffic, they show harm before the sequential test does.
    private FailureTally canaryErrors = FailureTally.ZERO;
    private FailureTally oldErrors = FailureTally.ZERO;

    // The current step. Times are counted only while the canary can be compared.
    private int percent;
    private long watchedNanos;
    private long successes;
    private long comparedSuccesses;

    /**
     * Returns the next state of an active canary, which is usually the same.
     *
     * @param reports the nodes' latest observations of this run, by node
     */
    BackendCanary step(
            BackendCanary canary, CanaryConfig config, SortedMap<String, Observation> reports, long nowNanos) {
        for (var report : reports.entrySet()) {
            if (!report.getValue().failure().isEmpty()) {
                return canary.failed(
                        " on " + report.getKey() + ", which could not reach the store",
                        report.getValue().failure());
            }
        }
        SortedMap<String, Observation> before = previous;
        long elapsedNanos = nowNanos - previousNanos;
        if (before != null && elapsedNanos < MIN_INTERVAL_NANOS) {
            return canary;
        }
        previous = reports;
        previousNanos = nowNanos;
        if (before == null || elapsedNanos > MAX_INTERVAL_NANOS || reports.isEmpty()) {
            return canary;
        }
        if (percent != canary.percent()) {
            percent = canary.percent();
            watchedNanos = 0;
            successes = 0;
            comparedSuccesses = 0;
        }
        CanaryHealth health = CanaryHealth.ofNodes(
                reports.values().stream().map(Observation::health).toList());
        return judge(canary, config, interval(before, reports), health, elapsedNanos);
    }

    private static SortedMap<String, SplitCounts> interval(
            Map<String, Observation> before, SortedMap<String, Observation> after) {
        SortedMap<String, SplitCounts> interval = new TreeMap<>();
        after.forEach((node, end) -> {
            Observation start = before.get(node);
            if (start != null && start.counter().equals(end.counter())) {
                end.routes()
                        .forEach((route, total) -> interval.merge(
                                route,
                                total.minus(start.routes().getOrDefault(route, SplitCounts.ZERO)),
                                SplitCounts::plus));
            }
        });
        return interval;
    }

    private BackendCanary judge(
            BackendCanary canary,
            CanaryConfig config,
            SortedMap<String, SplitCounts> interval,
            CanaryHealth health,
            long elapsedNanos) {
        analysis.add(interval, health, percent, elapsedNanos / 1e9);
        List<CanaryEvidence> alarms = analysis.evidence(config, SignalAnomaly.Level.ALARM);
        if (!alarms.isEmpty()) {
            return canary.failed("", alarms);
        }
        String reason = obstacle(config, interval, health);
        if (reason.isEmpty()) {
            watchedNanos += elapsedNanos;
            interval.forEach((route, counts) -> {
                long added = counts.canary().successes(config.ignored());
                successes += added;
                countErrors(counts);
                comparedSuccesses += analysis.hasReference(route) ? added : 0;
            });
            if (watchedNanos >= config.bake().toNanos()) {
                reason = doubt(config);
                if (reason.isEmpty() && canary.state() == BackendCanary.State.RUNNING) {
                    return canary.advanced();
                }
            }
        }
        return canary.with(canary.state(), percent, reason);
    }

    private void countErrors(SplitCounts counts) {
        long responses = counts.canary().responses();
        // The limit keeps one burst from holding the canary for many minutes.
        long failed = Math.min(counts.canary().serverErrors(), 2 + responses / 10);
        canaryErrors = canaryErrors.plus(new FailureTally(responses, failed));
        oldErrors = oldErrors.plus(
                new FailureTally(counts.oldPool().responses(), counts.oldPool().serverErrors()));
    }

    /** Returns why an interval shows nothing about the canary, or the empty string. */
    private static String obstacle(CanaryConfig config, Map<String, SplitCounts> interval, CanaryHealth health) {
        if (health != CanaryHealth.AVAILABLE) {
            return UNAVAILABLE;
        }
        PoolCounts old = interval.values().stream().map(SplitCounts::oldPool).reduce(PoolCounts.ZERO, PoolCounts::plus);
        boolean isOutage = old.serverErrors() >= MIN_OUTAGE_ERRORS && 2 * old.serverErrors() > old.responses();
        return isOutage && !config.ignored().contains(RolloutSignal.SERVER_ERRORS)
                ? "most requests to " + config.oldPool() + " fail, so there is nothing to compare with"
                : "";
    }

    /** Returns why a step that has had its time does not pass, or the empty string. It has no changing figures. */
    private String doubt(CanaryConfig config) {
        List<CanaryEvidence> suspect = analysis.evidence(config, SignalAnomaly.Level.SUSPECT);
        if (!suspect.isEmpty()) {
            return suspect.getFirst().subject() + ": " + suspect.getFirst().signal() + " may be worse than on "
                    + config.oldPool();
        }
        if (canaryErrors.exceeds(oldErrors.rate() + TOLERATED_ERRORS)
                && !config.ignored().contains(RolloutSignal.SERVER_ERRORS)) {
            return "it has had more 5xx responses than " + config.oldPool();
        }
        String advice = ". Send more clients, or run headgate rollout promote " + config.pool() + ".";
        if (successes < MIN_SUCCESSES) {
            return "it has had fewer than " + MIN_SUCCESSES + " successful responses in this step" + advice;
        }
        return comparedSuccesses < MIN_SUCCESSES
                ? config.oldPool() + " has had too few requests to compare with" + advice
                : "";
    }
}
