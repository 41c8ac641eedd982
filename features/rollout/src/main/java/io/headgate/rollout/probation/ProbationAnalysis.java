package io.headgate.rollout.probation;

import io.headgate.configuration.model.Configuration;
import io.headgate.rollout.analysis.AnalysisScope;
import io.headgate.rollout.analysis.AnomalyDetector;
import io.headgate.rollout.analysis.NodeCounters;
import io.headgate.rollout.analysis.NodeSampler;
import io.headgate.rollout.control.NodeAnalyser;
import io.headgate.rollout.control.RolloutMachine;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.Rollout;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Learns a standalone node's usual traffic, and judges a candidate by it. Sans-I/O; confined to one thread.
 *
 * <p>During a probation, a second baseline learns the candidate's traffic. It replaces the first if the candidate is
 * accepted, so the next change need not wait, and the series of removed routes do not accumulate.
 */
final class ProbationAnalysis {
    /** Maintenance runs about twice per second, so this yields intervals of a second. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Between probations, intervals grow with the routes, so that the cost per second stays the same. */
    private static final long INTERVAL_NANOS_PER_ROUTE = TimeUnit.MILLISECONDS.toNanos(2);

    /** The past of one configuration. */
    private static final class Baseline {
        final NodeSampler sampler;
        final NodeAnalyser analyser =
                new NodeAnalyser(/* rollout= */ "", ProbationMachine.NODE, /* site= */ null, ProbationMachine.NODE);
        final AnalysisScope scope = AnalysisScope.general(List.of(), List.of());
        final long idleIntervalNanos;
        double learntSeconds;

        Baseline(Configuration configuration, NodeCounters counters) {
            sampler = new NodeSampler(scope, configuration, counters);
            long routes = configuration.hosts().stream()
                    .mapToLong(host -> host.routes().size())
                    .sum();
            idleIntervalNanos = Math.clamp(routes * INTERVAL_NANOS_PER_ROUTE, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
        }

        void add(NodeCounters counters, double seconds) {
            analyser.add(sampler.next(counters), seconds);
            learntSeconds += seconds;
        }
    }

    private final RolloutMachine machine = new RolloutMachine();
    private Baseline accepted;

    /** Null unless a candidate is served. */
    private @Nullable Baseline candidate;

    private long sampledNanos;

    /** Starts to learn the traffic of a configuration. */
    ProbationAnalysis(Configuration configuration, NodeCounters counters, long nowNanos) {
        accepted = new Baseline(configuration, counters);
        sampledNanos = nowNanos;
    }

    /** Returns whether it knows enough of the past to judge a candidate. */
    boolean isReady() {
        return accepted.learntSeconds >= AnomalyDetector.LEARNING_SECONDS;
    }

    /** Returns whether the current interval is over. */
    boolean isDue(long nowNanos) {
        return nowNanos - sampledNanos
                >= (candidate == null && isReady() ? accepted.idleIntervalNanos : MIN_INTERVAL_NANOS);
    }

    /** Ends the current interval, unless it has only just begun. */
    void sample(NodeCounters counters, long nowNanos) {
        if (nowNanos - sampledNanos >= MIN_INTERVAL_NANOS) {
            double seconds = (nowNanos - sampledNanos) / 1e9;
            accepted.add(counters, seconds);
            if (candidate != null) {
                candidate.add(counters, seconds);
            }
            sampledNanos = nowNanos;
        }
    }

    /** Notes that the node has begun to serve the file of a rollout, in place of the accepted one or of a candidate. */
    void serveCandidate(Configuration next, Rollout rollout, NodeCounters counters, long nowNanos) {
        accepted.sampler.rescope(rollout.request().scope());
        accepted.sampler.serve(next, /* hasCandidate= */ true);
        accepted.sampler.restart(counters);
        accepted.analyser.follow(rollout.progress().step());
        if (candidate == null) {
            accepted.analyser.serve(/* candidate= */ true);
        } else {
            accepted.analyser.replaceCandidate();
        }
        candidate = new Baseline(next, counters);
        sampledNanos = nowNanos;
    }

    /** Notes that the node serves the same candidate with other referenced files. */
    void refreshCandidate(Configuration next) {
        accepted.sampler.serve(next, /* hasCandidate= */ true);
        Objects.requireNonNull(candidate).sampler.serve(next, /* hasCandidate= */ false);
    }

    /** Notes that the node serves the accepted configuration, or one whose traffic is the same. */
    void serveAccepted(Configuration next, NodeCounters counters, long nowNanos) {
        accepted.sampler.rescope(accepted.scope);
        accepted.sampler.serve(next, /* hasCandidate= */ false);
        if (candidate != null) {
            accepted.sampler.restart(counters);
            accepted.analyser.serve(/* candidate= */ false);
            candidate = null;
            sampledNanos = nowNanos;
        }
    }

    /** Makes the candidate's traffic the past. */
    void acceptCandidate() {
        accepted = Objects.requireNonNull(candidate);
        candidate = null;
    }

    NodeAnalysis report() {
        return accepted.analyser.report(List.of());
    }

    /** Decides on the rollout whose candidate is served. */
    RolloutMachine.Decision step(Rollout rollout, long nowNanos) {
        return machine.step(rollout, List.of(report()), Set.of(ProbationMachine.NODE), nowNanos);
    }
}
