package io.headgate.rollout.control;

import io.headgate.fleet.CandidateSlot;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.rollout.analysis.NodeSample;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutResult;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in rollouts: it follows the latest one, has the node serve the candidate while it is selected, and
 * publishes its analysis. {@link #sync} is confined to the thread that follows the store; the rest is thread-safe.
 */
public final class RolloutParticipant {
    /** A node reverts by itself when it has not read the rollout for as long as its lease lasts. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String node;
    private final @Nullable String site;
    private final String process;
    private final CandidateSlot slot;
    private final Consumer<Rollout> listener;

    // Confined to the thread of sync.
    private long seenNotices = -1;
    private boolean isPublished;
    private CandidateSlot.@Nullable Offer fetched;

    // Guarded by this.
    private @Nullable Rollout latest;
    private @Nullable NodeAnalyser analyser;
    private boolean isOffered;
    private long confirmedNanos;

    /**
     * @param process must differ for each start of the node
     * @param listener receives each new state of a rollout that this node has seen running; must not block
     */
    public RolloutParticipant(
            String node, @Nullable String site, String process, CandidateSlot slot, Consumer<Rollout> listener) {
        this.node = node;
        this.site = site;
        this.process = process;
        this.slot = slot;
        this.listener = listener;
    }

    /** Exchanges state with the store, and returns whether a rollout is running. Sends no request between rollouts. */
    boolean sync(ControllerContext context) {
        long notices = slot.notices();
        Rollout before = latest();
        if (notices == seenNotices && !isPublished && (before == null || !before.running())) {
            return false;
        }
        var repository = new RolloutRepository(context.store());
        Rollout rollout = repository.latest().orElse(null);
        seenNotices = notices;
        follow(rollout, offer(rollout, repository, context.newest().revision().number()), context.nowNanos());
        if (rollout != null && !rollout.equals(before) && (rollout.running() || (before != null && before.running()))) {
            listener.accept(rollout);
        }
        boolean isRunning = rollout != null && rollout.running();
        // After the end, the report shows whether the node still serves the candidate.
        NodeAnalysis analysis = isRunning || slot.active() != null ? analysis() : null;
        if (analysis != null) {
            isPublished = true;
            repository.publish(analysis, context.lease());
        } else if (isPublished) {
            repository.withdraw(node);
            isPublished = false;
        }
        return isRunning;
    }

    private CandidateSlot.@Nullable Offer offer(@Nullable Rollout rollout, RolloutRepository repository, long stable) {
        if (rollout == null || (fetched != null && !fetched.id().equals(rollout.id()))) {
            fetched = null;
        }
        if (rollout == null) {
            return null;
        }
        RolloutResult result = rollout.result();
        if (result != null
                && result.revision() > stable
                && process.equals(rollout.progress().selected().get(node))) {
            return fetched; // Promoted to a revision that this node has yet to read.
        }
        if (!rollout.selects(node, process)) {
            fetched = null;
        } else if (fetched == null) {
            fetched = repository
                    .candidate(rollout)
                    .map(candidate -> new CandidateSlot.Offer(rollout.id(), candidate))
                    .orElse(null);
        }
        return fetched;
    }

    private synchronized void follow(@Nullable Rollout rollout, CandidateSlot.@Nullable Offer offer, long nowNanos) {
        var _ = expire(nowNanos); // A process that was stalled may get here first.
        if (rollout == null || (!rollout.running() && slot.active() == null)) {
            analyser = null;
        } else if (analyser == null || latest == null || !latest.id().equals(rollout.id())) {
            analyser = new NodeAnalyser(rollout.id(), node, site, process);
        }
        if (analyser != null && rollout != null) {
            analyser.follow(rollout.progress().step());
        }
        latest = rollout;
        confirmedNanos = nowNanos;
        // The candidate may be what stalled the node or cut it off, so it gets no second chance.
        boolean hasReverted = rollout != null && rollout.running() && analyser != null && analyser.hasReverted();
        isOffered = offer != null && !hasReverted;
        slot.offer(isOffered ? offer : null);
    }

    /** Withdraws the candidate if the store has not confirmed it in time, and returns whether it did so. */
    public synchronized boolean expire(long nowNanos) {
        boolean isExpired = isOffered && nowNanos - confirmedNanos >= EXPIRY_NANOS;
        if (isExpired) {
            isOffered = false;
            slot.offer(null);
            if (analyser != null) {
                analyser.revert();
            }
        }
        return isExpired;
    }

    /** Returns the running or last rollout as this node has last read it, or null. */
    public synchronized @Nullable Rollout latest() {
        return latest;
    }

    /** Notes that the node has loaded a configuration, with the candidate of this rollout or with none. */
    public synchronized void serve(@Nullable String rolloutId) {
        if (analyser != null && latest != null) {
            analyser.serve(latest.id().equals(rolloutId));
        }
    }

    /** Takes the sample of an interval, unless another rollout has begun. */
    public synchronized void add(String rolloutId, NodeSample sample, double seconds) {
        if (analyser != null && latest != null && latest.id().equals(rolloutId)) {
            analyser.add(sample, seconds);
        }
    }

    /** Returns this node's current report; null between rollouts. */
    public synchronized @Nullable NodeAnalysis analysis() {
        return analyser == null || latest == null ? null : analyser.report(slot.problems(latest.id()));
    }
}
