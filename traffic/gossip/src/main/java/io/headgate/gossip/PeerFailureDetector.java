package io.headgate.gossip;

import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peers are alive. Sans-I/O; confined to the owner of the {@link Gossip}.
 *
 * <p>Source: Das, Gupta, Motivala, "SWIM" (2002). In each period a node probes one peer, first directly and then
 * through others, so its idle load does not grow with the fleet. A peer that does not respond becomes a suspect, and is
 * dead unless it refutes that in time with a higher incarnation. This implementation differs in four ways:
 *
 * <ul>
 *   <li>Suspicions and recoveries are sent to random peers in every tick. Probes alone have too little room for the
 *       loss of a site.
 *   <li>A node suspects a present peer only after its own probe has failed; an accusation merely starts that probe.
 *       Otherwise, when a partition heals, each side would convince the other that its nodes are dead.
 *   <li>A failed periodic probe starts several more, because nodes often fail together. An isolated node thus probes
 *       all its peers in a logarithmic number of periods.
 *   <li>Dead peers are probed too, because nothing else would end a partition.
 * </ul>
 */
final class PeerFailureDetector {
    /** The interval between periodic probes, and the timeout of any probe. */
    static final int PERIOD_TICKS = 5;

    /** The time in which a suspect can refute the suspicion. */
    static final long SUSPICION_NANOS = 6 * PERIOD_TICKS * Gossip.TICK_NANOS;

    /** The age at which a probe is repeated, and also sent through {@link #RELAYS} other peers. */
    private static final int DIRECT_TICKS = 2;

    private static final int RELAYS = 3;

    /** One in this many periodic probes goes to a dead peer. */
    private static final int DEAD_SHARE = 4;

    private static final int PROBES_AFTER_FAILURE = 3;
    private static final int MAX_PROBES_PER_TICK = 50;

    /** The number of peers that receive each recent change in one tick. */
    private static final int FAN_OUT = 2;

    /** The room for changes in one message. The rest is for its header and the states of sender and receiver. */
    private static final int CHANGE_BYTES = GossipCodec.MAX_BYTES - 250;

    /** The detector's outputs. */
    interface Actions {
        /** Sends a ping that also compares a sample of the two nodes' state. */
        void pingAndCompare(String peer);

        void ping(String peer);

        void pingThrough(String relay, String peer);

        void announce(String to, List<MemberState> states);

        void presenceChanged(String peer, boolean isPresent);
    }

    private static final class Peer {
        final String name;
        MemberState state;

        /** Another node's unverified claim that this peer is suspect or dead. */
        @Nullable
        MemberState accusation;

        /** The start of the suspicion. Meaningful only for a suspect. */
        long suspectedNanos;

        /** Whether the peer has been declared dead, and not been confirmed since. */
        boolean hasFailed;

        /** Whether another node has reported the peer as suspect or dead since it was last known to be alive. */
        boolean isFailureCorroborated;

        Peer(String name) {
            this.name = name;
            state = new MemberState(name, 0, Status.ALIVE);
        }

        boolean isResponsive() {
            return state.isPresent() && state.status() == Status.ALIVE;
        }
    }

    /** @param isSearch whether the peer was simply next in turn, so that a failure is a discovery */
    private record Probe(long startTick, boolean isSearch) {}

    private final String self;
    private long incarnation;
    private final Map<String, Peer> peers = new HashMap<>();

    /** The peers in random order, in which {@link #cursor} selects them for periodic probes. */
    private final List<Peer> ring = new ArrayList<>();

    private int cursor;

    /** The peers to probe as soon as the rate allows, unless their state changes first. */
    private final SequencedSet<Peer> doubtful = new LinkedHashSet<>();

    /** The number of additional probes that failures have called for. */
    private int searchesDue;

    private final Map<Peer, Probe> probes = new LinkedHashMap<>();
    private final Set<Peer> suspects = new LinkedHashSet<>();

    /** The peers that have become present, and are probed until the owner calls {@link #confirm}. */
    private final Set<Peer> unconfirmed = new LinkedHashSet<>();

    /** The peers whose state is being announced, with the number of ticks left. */
    private final Map<Peer, Integer> announcements = new LinkedHashMap<>();

    /** This and {@link #dead} are computed on demand, and null after a change. */
    private @Nullable SortedSet<String> present;

    private @Nullable SortedSet<String> dead;

    PeerFailureDetector(String self, long incarnation) {
        this.self = self;
        this.incarnation = incarnation;
    }

    /** Replaces the set of nodes. A new peer is probed at once, and is not present until it has responded. */
    void setNodes(Set<String> names, Actions actions, RandomGenerator random) {
        for (Peer peer : List.copyOf(ring)) {
            if (!names.contains(peer.name)) {
                change(peer, peer.state.as(Status.DEAD), actions);
                peers.remove(peer.name);
                ring.remove(peer);
                probes.remove(peer);
            }
        }
        List<Peer> added = names.stream()
                .filter(name -> !name.equals(self) && !peers.containsKey(name))
                .sorted()
                .map(Peer::new)
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(added, random);
        for (Peer peer : added) {
            peers.put(peer.name, peer);
            ring.add(random.nextInt(ring.size() + 1), peer);
            doubtful.add(peer);
        }
    }

    int peerCount() {
        return peers.size();
    }

    boolean isPeer(String name) {
        return peers.containsKey(name);
    }

    boolean isPresent(String name) {
        Peer peer = peers.get(name);
        return peer != null && peer.state.isPresent();
    }

    boolean isConfirmed(String name) {
        return isPresent(name) && !unconfirmed.contains(peers.get(name));
    }

    /** Completes the arrival of a present peer, and returns whether that was still outstanding. */
    boolean confirm(String name) {
        Peer peer = peers.get(name);
        if (peer == null || !unconfirmed.remove(peer)) {
            return false;
        }
        peer.hasFailed = false;
        dead = null;
        return true;
    }

    SortedSet<String> present() {
        if (present == null) {
            SortedSet<String> names = names(peer -> peer.state.isPresent());
            names.add(self);
            present = Collections.unmodifiableSortedSet(names);
        }
        return present;
    }

    SortedSet<String> dead() {
        if (dead == null) {
            dead = Collections.unmodifiableSortedSet(names(peer -> peer.hasFailed));
        }
        return dead;
    }

    private SortedSet<String> names(Predicate<Peer> condition) {
        return ring.stream().filter(condition).map(peer -> peer.name).collect(Collectors.toCollection(TreeSet::new));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Probes.

    void tick(long tick, long nowNanos, Actions actions, RandomGenerator random) {
        continueProbes(tick, nowNanos, actions, random);
        for (Peer suspect : List.copyOf(suspects)) {
            if (nowNanos - suspect.suspectedNanos >= SUSPICION_NANOS) {
                change(suspect, suspect.state.as(Status.DEAD), actions);
                if (suspect.isFailureCorroborated) {
                    // For earlier releases, which have skipped the accusation.
                    startAnnouncing(suspect);
                }
            } else if (tick % PERIOD_TICKS == 0) {
                actions.ping(suspect.name);
            }
        }
        if (tick % PERIOD_TICKS == 0) {
            startPeriodicProbe(tick, actions, random);
        }
        unconfirmed.forEach(peer -> verify(peer.name));
        startAdditionalProbes(tick, actions);
        announce(actions, random);
    }

    private void continueProbes(long tick, long nowNanos, Actions actions, RandomGenerator random) {
        probes.forEach((peer, probe) -> {
            long age = tick - probe.startTick;
            if (age >= PERIOD_TICKS) {
                failed(peer, probe, nowNanos, actions);
            } else if (age == DIRECT_TICKS) {
                actions.ping(peer.name);
                pick(RELAYS, other -> other.isResponsive() && !other.equals(peer), random)
                        .forEach(relay -> actions.pingThrough(relay.name, peer.name));
            } else if (age == DIRECT_TICKS + 1) {
                // The relays may have failed together.
                actions.ping(peer.name);
            }
        });
        probes.values().removeIf(probe -> tick - probe.startTick >= PERIOD_TICKS);
    }

    private void failed(Peer peer, Probe probe, long nowNanos, Actions actions) {
        if (peer.state.status() != Status.ALIVE) {
            return;
        }
        if (probe.isSearch) {
            searchesDue += PROBES_AFTER_FAILURE;
        }
        // Verifying an accusation is part of the suspect's time, so all nodes declare it dead at about the same moment.
        boolean wasVerifying = !probe.isSearch && peer.accusation != null;
        peer.suspectedNanos = wasVerifying ? nowNanos - PERIOD_TICKS * Gossip.TICK_NANOS : nowNanos;
        change(peer, Objects.requireNonNullElse(peer.accusation, peer.state).as(Status.SUSPECT), actions);
    }

    private void startPeriodicProbe(long tick, Actions actions, RandomGenerator random) {
        List<Peer> lost = tick / PERIOD_TICKS % DEAD_SHARE == DEAD_SHARE - 1
                ? ring.stream()
                        .filter(peer -> peer.state.status() == Status.DEAD)
                        .toList()
                : List.of();
        Peer peer = lost.isEmpty() ? nextInTurn() : lost.get(random.nextInt(lost.size()));
        if (peer != null) {
            probes.put(peer, new Probe(tick, /* isSearch= */ true));
            actions.pingAndCompare(peer.name);
        }
    }

    private void startAdditionalProbes(long tick, Actions actions) {
        for (int i = 0; i < MAX_PROBES_PER_TICK && (searchesDue > 0 || !doubtful.isEmpty()); i++) {
            boolean isSearch = doubtful.isEmpty();
            Peer peer = isSearch ? nextInTurn() : doubtful.removeFirst();
            if (isSearch) {
                searchesDue = peer == null ? 0 : searchesDue - 1;
            }
            if (peer != null && probes.putIfAbsent(peer, new Probe(tick, isSearch)) == null) {
                actions.ping(peer.name);
            }
        }
    }

    private @Nullable Peer nextInTurn() {
        for (int i = 0; i < ring.size(); i++) {
            cursor = (cursor + 1) % ring.size();
            Peer peer = ring.get(cursor);
            if (peer.state.status() == Status.ALIVE && !probes.containsKey(peer)) {
                return peer;
            }
        }
        return null;
    }

    /** Schedules a probe of a peer whose recorded state may be wrong. */
    void verify(String name) {
        Peer peer = peers.get(name);
        if (peer != null && !probes.containsKey(peer)) {
            doubtful.add(peer);
        }
    }

    /** Records a peer's response to a request. It completes a probe only if the request is not older. */
    void responded(String name, long requestTick) {
        Peer peer = peers.get(name);
        Probe probe = probes.get(peer);
        if (peer != null && probe != null && requestTick >= probe.startTick) {
            probes.remove(peer);
            peer.accusation = null;
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Exchange of states.

    /**
     * Processes another node's view of a member.
     *
     * @param isFresh whether the message is known not to be a replay
     */
    void merge(MemberState state, boolean isFresh, Actions actions) {
        boolean isAlive = state.status() == Status.ALIVE;
        if (!isAlive && state.name().equals(self) && state.incarnation() >= incarnation) {
            incarnation = state.incarnation() + 1;
        }
        Peer peer = peers.get(state.name());
        if (peer != null && !isAlive && state.incarnation() >= peer.state.incarnation()) {
            peer.isFailureCorroborated = true;
        }
        if (peer == null || !state.overrules(peer.state)) {
            return;
        }
        if (!peer.state.isPresent()) {
            if (state.status() == Status.DEAD || (isAlive && isFresh)) {
                change(peer, state, actions);
            } else {
                verify(peer.name);
            }
        } else if (isAlive) {
            change(peer, state, actions);
        } else if (peer.isResponsive()) {
            peer.accusation = state.as(Status.SUSPECT);
            verify(peer.name);
        } else {
            peer.state = state.as(Status.SUSPECT);
        }
    }

    private void change(Peer peer, MemberState next, Actions actions) {
        MemberState before = peer.state;
        peer.state = next;
        peer.accusation = null;
        peer.isFailureCorroborated &= next.status() != Status.ALIVE;
        doubtful.remove(peer);
        if (next.status() == Status.SUSPECT) {
            suspects.add(peer);
        } else {
            suspects.remove(peer);
        }
        if (!next.isPresent()) {
            announcements.remove(peer);
        } else if (before.incarnation() > 0) {
            startAnnouncing(peer);
        }
        if (next.status() == Status.DEAD) {
            peer.hasFailed = true;
            dead = null;
        }
        if (before.isPresent() != next.isPresent()) {
            if (next.isPresent()) {
                // A probe from before the peer's return must not make it a suspect.
                probes.remove(peer);
                unconfirmed.add(peer);
            } else {
                unconfirmed.remove(peer);
            }
            present = null;
            actions.presenceChanged(peer.name, next.isPresent());
        }
    }

    private void startAnnouncing(Peer peer) {
        // An epidemic takes a logarithmic number of rounds.
        announcements.put(peer, Integer.SIZE - Integer.numberOfLeadingZeros(peers.size()));
    }

    private void announce(Actions actions, RandomGenerator random) {
        List<MemberState> left = announcements.keySet().stream()
                .map(peer -> suspects.contains(peer) ? peer.state.as(Status.ACCUSED) : peer.state)
                .toList();
        while (!left.isEmpty()) {
            List<MemberState> part = GossipCodec.fitting(left, GossipCodec::bytes, CHANGE_BYTES);
            pick(FAN_OUT, Peer::isResponsive, random).forEach(peer -> actions.announce(peer.name, part));
            left = left.subList(Math.max(1, part.size()), left.size());
        }
        announcements.replaceAll((_, ticks) -> ticks - 1);
        announcements.values().removeIf(ticks -> ticks == 0);
    }

    /** Returns the states that every message carries: this node's, and any that the receiver has to refute. */
    List<MemberState> statesFor(String receiver) {
        var own = new MemberState(self, incarnation, Status.ALIVE);
        Peer peer = peers.get(receiver);
        MemberState other = peer == null ? null : Objects.requireNonNullElse(peer.accusation, peer.state);
        return other == null || other.status() == Status.ALIVE ? List.of(own) : List.of(own, other);
    }

    /**
     * Returns whether a state may be sent to a node. Earlier releases adopt it without verifying it, and a node that
     * receives nothing soon suspects all its peers.
     */
    boolean maySend(MemberState state, String receiver) {
        return switch (state.status()) {
            case ALIVE, ACCUSED -> true;
            case SUSPECT -> state.name().equals(receiver);
            case DEAD ->
                state.name().equals(receiver) || Objects.requireNonNull(peers.get(state.name())).isFailureCorroborated;
        };
    }

    /** Returns the state of a peer, or nothing if it has been removed. */
    List<MemberState> stateOf(String name) {
        Peer peer = peers.get(name);
        return peer != null ? List.of(peer.state) : List.of();
    }

    /** Returns the states that overrule some of the given ones. */
    List<MemberState> corrections(List<MemberState> states) {
        List<MemberState> newer = new ArrayList<>();
        for (MemberState state : states) {
            Peer peer = peers.get(state.name());
            if (peer != null && peer.state.overrules(state)) {
                newer.add(peer.state);
            }
        }
        return newer;
    }

    /** Returns the states of up to {@code count} random peers. */
    List<MemberState> sample(int count, RandomGenerator random) {
        return pick(count, _ -> true, random).stream().map(peer -> peer.state).toList();
    }

    private List<Peer> pick(int count, Predicate<Peer> condition, RandomGenerator random) {
        List<Peer> picked = new ArrayList<>();
        int start = ring.isEmpty() ? 0 : random.nextInt(ring.size());
        for (int i = 0; i < ring.size() && picked.size() < count; i++) {
            Peer peer = ring.get((start + i) % ring.size());
            if (condition.test(peer)) {
                picked.add(peer);
            }
        }
        return picked;
    }
}
