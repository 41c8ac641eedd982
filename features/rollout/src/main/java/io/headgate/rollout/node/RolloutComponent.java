package io.headgate.rollout.node;

import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.rollout.analysis.NodeCounters;
import io.headgate.rollout.analysis.NodeSampler;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.control.RolloutController;
import io.headgate.rollout.control.RolloutParticipant;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's part in the staged rollouts of its fleet. It reads counters only while a rollout runs. */
public final class RolloutComponent implements NodeComponent {
    /** Maintenance runs about twice per second, so this yields intervals of a second. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private final SharedConfigSource shared;
    private final Proxy proxy;
    private final EventLog events;
    private final Supplier<NodeCounters> counters;
    private final RolloutParticipant participant;

    private @Nullable Configuration active;

    /** The id of the rollout whose candidate is in {@link #active}; null for none. */
    private @Nullable String activeCandidate;

    /** The pools whose health checks are not shared, because the candidate changes them. */
    private Set<String> unshared = Set.of();

    /** Null while no rollout runs. */
    private @Nullable NodeSampler sampler;

    private String sampledRollout = "";
    private long sampledNanos;

    /** Written by {@link #maintain}, and read by status requests. */
    private volatile @Nullable StageStart stageStart;

    /** The time at which this node first saw a stage of a running rollout. */
    private record StageStart(String rollout, int stage, long nanos) {
        boolean isOf(Rollout other) {
            return other.running()
                    && other.id().equals(rollout)
                    && other.progress().stage() == stage;
        }
    }

    /** @param counters reads the node's current counters */
    public RolloutComponent(NodeContext context, SharedConfigSource shared, Supplier<NodeCounters> counters) {
        this.shared = shared;
        this.counters = counters;
        proxy = context.proxy();
        events = context.events();
        participant = new RolloutParticipant(
                context.name(),
                Objects.requireNonNull(context.node()).site(),
                Long.toHexString(ThreadLocalRandom.current().nextLong()),
                shared.candidates(),
                this::log);
    }

    private void log(Rollout rollout) {
        events.publish(
                NodeEvent.Kind.ROLLOUT,
                rollout.words(),
                EventLog.fields(Map.entry("rollout", rollout.number()), Map.entry("state", rollout.state())));
        RolloutResult result = rollout.result();
        if (result != null) {
            result.evidence().forEach(evidence -> events.publish(NodeEvent.Kind.ROLLOUT, evidence.words()));
        }
    }

    @Override
    public List<SingletonController<?>> controllers() {
        return List.of(new RolloutController(participant));
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        CandidateSlot.Offer offer = shared.candidates().loading();
        // A shared check would either let a wrong one vote on all nodes, or leave it to the nodes that do not have it.
        Set<String> pools = offer == null ? Set.of() : offer.candidate().names("pools");
        return new Change() {
            @Override
            public void beforeSwap() {
                proxy.unshareHealth(pools);
            }

            @Override
            public void commit() {
                unshared = pools;
                activate(next, offer == null ? null : offer.id());
            }

            @Override
            public void abort() {
                proxy.unshareHealth(unshared);
            }
        };
    }

    @Override
    public Change prepareOverlay(Configuration next, ProxySnapshot snapshot) {
        return () -> activate(next, activeCandidate);
    }

    private void activate(Configuration next, @Nullable String candidate) {
        boolean hasSwitched = !Objects.equals(candidate, activeCandidate);
        active = next;
        activeCandidate = candidate;
        if (sampler != null) {
            sampler.serve(next, candidate != null);
            if (hasSwitched) {
                sampler.restart(counters.get());
                sampledNanos = System.nanoTime();
            }
        }
        if (hasSwitched) {
            participant.serve(candidate);
            events.publish(
                    NodeEvent.Kind.ROLLOUT,
                    candidate == null ? "this node serves the stable revision" : "this node serves the candidate");
            shared.pollNow();
        }
    }

    @Override
    public void maintain() {
        long nowNanos = System.nanoTime();
        if (participant.expire(nowNanos)) {
            events.publish(
                    NodeEvent.Kind.ROLLOUT, "reverting to the stable revision, because the store is unavailable");
        }
        Rollout rollout = participant.latest();
        StageStart start = stageStart;
        if (rollout != null && rollout.running() && (start == null || !start.isOf(rollout))) {
            stageStart = new StageStart(rollout.id(), rollout.progress().stage(), nowNanos);
        }
        if (rollout == null || !rollout.running() || active == null) {
            sampler = null;
        } else if (sampler == null || !sampledRollout.equals(rollout.id())) {
            // The baseline must not include the candidate of the previous rollout.
            sampler =
                    activeCandidate == null ? new NodeSampler(rollout.request().scope(), active, counters.get()) : null;
            sampledRollout = rollout.id();
            sampledNanos = nowNanos;
        } else if (nowNanos - sampledNanos >= MIN_INTERVAL_NANOS) {
            participant.add(rollout.id(), sampler.next(counters.get()), (nowNanos - sampledNanos) / 1e9);
            sampledNanos = nowNanos;
            NodeAnalysis analysis = participant.analysis();
            if (analysis != null
                    && !analysis.anomalies(SignalAnomaly.Level.SUSPECT).isEmpty()) {
                shared.pollNow();
            }
        }
    }

    @Override
    public void report(StatusRows status) {
        Rollout rollout = participant.latest();
        if (rollout != null) {
            StageStart start = stageStart;
            long stageNanos = start != null && start.isOf(rollout) ? System.nanoTime() - start.nanos : 0;
            status.put(
                    RolloutRow.RELATION,
                    new RolloutRow(
                            rollout, shared.candidates().active() != null, TimeUnit.NANOSECONDS.toSeconds(stageNanos)));
        }
    }
}
