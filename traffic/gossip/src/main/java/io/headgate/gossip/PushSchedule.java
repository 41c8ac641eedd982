package io.headgate.gossip;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Decides when a node pushes its own findings to each present peer. Sans-I/O; confined to the owner of the
 * {@link Gossip}.
 *
 * <p>Each tick visits the next {@link #VISITS_PER_TICK} peers of a random ring, and starts a transfer to those that are
 * behind. A round of 500 peers takes a second, which batches frequent changes and keeps the whole fleet from sending to
 * one node at the same moment. A transfer sends one window of datagrams per acknowledgement.
 */
final class PushSchedule {
    private static final int VISITS_PER_TICK = 50;
    private static final int RETRY_TICKS = 3;

    /** After this many attempts without progress, a peer is tried only every {@link #BACKOFF_TICKS}. */
    private static final int QUICK_ATTEMPTS = 5;

    private static final int BACKOFF_TICKS = 20;

    /** The datagrams in flight that the peers share. In a small fleet, each node has more findings to send. */
    private static final int SHARED_WINDOW = 128;

    private static final int MIN_WINDOW = 2;
    private static final int MAX_WINDOW = 64;

    /** The schedule's outputs. */
    interface Actions {
        /** Exchanges the versions of each other's findings with a peer. */
        void exchangeVersions(String peer, ObservationVersion assumed);

        /** Sends the findings after a version, in at most {@code window} datagrams. */
        void push(String peer, ObservationVersion after, int window);

        /** Reports that the quick attempts have failed. */
        void stalled(String peer);
    }

    private static final class Progress {
        final String peer;

        /** The version of the peer's copy. It falls when the peer restarts. */
        ObservationVersion acknowledged = ObservationVersion.NOTHING;

        /** The version that the peer needs before another generation may start. */
        ObservationVersion awaited = ObservationVersion.NOTHING;

        /** Whether the peer has responded since it became present or stalled. */
        boolean isConnected;

        /** The attempts since the last progress; 0 outside a transfer. */
        long attempts;

        long retryTick;

        Progress(String peer) {
            this.peer = peer;
        }

        boolean isStalled() {
            return attempts > QUICK_ATTEMPTS;
        }
    }

    private final Map<String, Progress> peers = new HashMap<>();
    private final List<Progress> ring = new ArrayList<>();
    private int cursor;
    private final Set<Progress> transfers = new LinkedHashSet<>();

    void add(String peer, RandomGenerator random) {
        var progress = new Progress(peer);
        peers.put(peer, progress);
        ring.add(random.nextInt(ring.size() + 1), progress);
    }

    void remove(String peer) {
        Progress progress = peers.remove(peer);
        ring.remove(progress);
        transfers.remove(progress);
    }

    /** Records the version at which a new generation is complete. */
    void generationStarted(ObservationVersion complete) {
        ring.forEach(progress -> progress.awaited = complete);
    }

    /** Returns whether the latest generation has reached the peers that were present at its start, unless stalled. */
    boolean isGenerationDelivered() {
        return ring.stream()
                .allMatch(progress -> progress.isStalled() || !progress.acknowledged.isBehind(progress.awaited));
    }

    void tick(long tick, ObservationVersion latest, Actions actions) {
        for (int i = Math.min(VISITS_PER_TICK, ring.size()); i > 0; i--) {
            cursor = (cursor + 1) % ring.size();
            Progress progress = ring.get(cursor);
            if (progress.acknowledged.isBehind(latest) && transfers.add(progress)) {
                progress.retryTick = tick;
            }
        }
        for (Progress progress : transfers) {
            if (tick >= progress.retryTick) {
                attempt(progress, tick, actions);
            }
        }
    }

    private void attempt(Progress progress, long tick, Actions actions) {
        if (progress.attempts++ == QUICK_ATTEMPTS) {
            actions.stalled(progress.peer);
        }
        if (progress.isConnected) {
            actions.push(
                    progress.peer,
                    progress.acknowledged,
                    Math.clamp(SHARED_WINDOW / ring.size(), MIN_WINDOW, MAX_WINDOW));
        } else {
            actions.exchangeVersions(progress.peer, progress.acknowledged);
        }
        progress.isConnected &= !progress.isStalled();
        progress.retryTick = tick + (progress.isStalled() ? BACKOFF_TICKS : RETRY_TICKS);
    }

    /** Records the version of a peer's copy from its response, and continues the transfer if it has advanced. */
    void acknowledged(String peer, ObservationVersion version, long tick, ObservationVersion latest, Actions actions) {
        Progress progress = peers.get(peer);
        if (progress == null) {
            return;
        }
        boolean hasAdvanced = progress.acknowledged.isBehind(version);
        progress.isConnected = true;
        progress.acknowledged = version;
        if (!version.isBehind(latest)) {
            progress.attempts = 0;
            transfers.remove(progress);
        } else if (hasAdvanced && transfers.contains(progress)) {
            progress.attempts = 0;
            attempt(progress, tick, actions);
        }
    }

    /** Records the version in a peer's request. That may be a replay, so it can only cause a push, not prevent one. */
    void requested(String peer, ObservationVersion version) {
        Progress progress = peers.get(peer);
        if (progress != null && version.isBehind(progress.acknowledged)) {
            progress.acknowledged = version;
        }
    }
}
