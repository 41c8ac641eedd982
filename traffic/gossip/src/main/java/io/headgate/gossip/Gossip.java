package io.headgate.gossip;

import io.headgate.gossip.Message.Kind;
import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.News;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node's state machine for the gossip protocol, which detects failed nodes and spreads health observations.
 * Sans-I/O; confined to its owner's thread.
 *
 * <h2>Membership</h2>
 *
 * <p>The owner supplies the set of nodes, and the {@link PeerFailureDetector} decides which of them are present.
 *
 * <h2>Findings</h2>
 *
 * <p>Each node numbers its own findings and only it changes them, so they need no agreement and may arrive in any
 * order: see {@link NodeObservations}. A node pushes its changes directly to every present peer, in pings that it
 * repeats until they are acknowledged: see {@link PushSchedule}. Every node needs every finding, so forwarding them as
 * an epidemic would only add duplicates.
 *
 * <p>Periodic probes also compare the versions of a few random nodes' findings (anti-entropy). That carries findings
 * around a broken link, and from nodes of releases that do not push. Its delay grows linearly with the fleet.
 *
 * <p>A peer that becomes present may have restarted. Its findings count only after the response to a probe, direct or
 * relayed, has confirmed their generation.
 *
 * <h2>Replays</h2>
 *
 * <p>An attacker can record datagrams, and send them again after a node has exited or restarted. Each request therefore
 * has a random number. Only the addressee's response to an open request can make a node present, or supply its first
 * findings. Any other sign of life merely starts a probe.
 */
public final class Gossip {
    /** The interval at which the owner supplies {@link Input.Tick}. */
    public static final long TICK_NANOS = 100_000_000;

    /** The room in a probe or its response for other members' states, and for versions. Findings get the rest. */
    private static final int MEMBER_BYTES = 250;

    private static final int VERSION_BYTES = 400;

    /** At least as many nodes as fit into that room. */
    private static final int SAMPLE_SIZE = 21;

    /** The time after which a response is no longer accepted. */
    private static final long REQUEST_TICKS = PeerFailureDetector.SUSPICION_NANOS / TICK_NANOS;

    /** Bounds the memory that replayed relay requests can occupy. */
    private static final int MAX_REQUESTS_PER_PEER = 64;

    /** Low bits of an incarnation. The others hold the time in milliseconds, until the year 2248. */
    private static final int RANDOM_BITS = 20;

    private final String self;
    private final PeerFailureDetector detector;
    private final PushSchedule pushes = new PushSchedule();
    private final NodeObservations own = new NodeObservations();
    private final VoteTally tally = new VoteTally();

    /** By node, including this one. */
    private final Map<String, NodeObservations> observations = new HashMap<>();

    /** The subjects that remain in {@link #own} only until its next generation. */
    private final Set<String> withdrawn = new HashSet<>();

    /** The open requests by their numbers, oldest first. */
    private final SequencedMap<Long, Request> requests = new LinkedHashMap<>();

    /** The number of the latest tick, counted from 0. */
    private long tick = -1;

    private record Request(String to, long tick, Purpose purpose) {}

    private sealed interface Purpose {
        /**
         * A probe of the addressee, or of another peer through it.
         *
         * @param fetchesFindings whether it requests the addressee's own findings and no others
         */
        record Probe(String peer, boolean fetchesFindings) implements Purpose {}

        /** A probe on behalf of another node. */
        record Relay(String requester, long sequence) implements Purpose {}

        /** A push of this node's findings up to a version. */
        record Push(ObservationVersion upTo) implements Purpose {}
    }

    /** An event for the state machine. */
    public sealed interface Input {
        /** Another {@link #TICK_NANOS} have passed. */
        record Tick() implements Input {}

        /** A message has arrived. It is ignored unless its sender is one of the nodes. */
        record Received(Message message) implements Input {}

        /** The set of nodes from now on, with or without this one. */
        record Nodes(Set<String> names) implements Input {}

        /** This node has found a subject up or down. Ignored if the subject is too long for a datagram. */
        record Found(String subject, boolean isUp) implements Input {}

        /** This node withdraws its findings about some subjects, here and on all peers. */
        record Withdrawn(Set<String> subjects) implements Input {}
    }

    /** An action for the owner. */
    public sealed interface Effect {
        /** A message to send. It may be lost. */
        record Send(String to, Message message) implements Effect {}

        /** The {@link #opinion} of these subjects may have changed. */
        record Heard(Set<String> subjects) implements Effect {}
    }

    /**
     * Creates a node without peers.
     *
     * @param incarnation different at every start, see {@link #incarnation}; if an earlier start had a greater one,
     *     peers accept the node a little later
     */
    public Gossip(String self, long incarnation) {
        this.self = self;
        detector = new PeerFailureDetector(self, incarnation);
        own.renumber(incarnation, Set.of());
        observations.put(self, own);
    }

    /**
     * Generates the incarnation of a node that starts now. The wall clock alone is not enough: after it is set back,
     * two starts can read the same time, and peers would keep the findings of the first as those of the second.
     */
    public static long incarnation(long wallMillis, RandomGenerator random) {
        return (wallMillis << RANDOM_BITS) + random.nextInt(1 << RANDOM_BITS);
    }

    /** Processes one input, and returns its effects in order. */
    public List<Effect> step(Input input, long nowNanos, RandomGenerator random) {
        var step = new Step(random);
        switch (input) {
            case Input.Tick() -> step.tick(nowNanos);
            case Input.Received(var message) -> step.receive(message);
            case Input.Nodes(var names) -> {
                detector.setNodes(names, step, random);
                observations.keySet().removeIf(node -> !node.equals(self) && !names.contains(node));
            }
            case Input.Found(var subject, var isUp) -> {
                boolean wasWithdrawn = withdrawn.remove(subject);
                if ((wasWithdrawn || !Objects.equals(own.of(subject), isUp)) && GossipCodec.canCarry(subject)) {
                    own.add(subject, isUp);
                    step.effects.add(new Effect.Heard(Set.of(subject)));
                }
            }
            case Input.Withdrawn(var subjects) -> {
                subjects.stream().filter(subject -> own.of(subject) != null).forEach(withdrawn::add);
                publishWithdrawals();
            }
        }
        Set<String> changed = tally.takeChanged();
        if (!changed.isEmpty()) {
            step.effects.add(new Effect.Heard(changed));
        }
        return step.effects;
    }

    /** A new generation restarts all transfers. It waits for them, or the newest findings might never arrive. */
    private void publishWithdrawals() {
        if (!withdrawn.isEmpty() && pushes.isGenerationDelivered()) {
            own.renumber(own.seen().generation() + 1, withdrawn);
            withdrawn.clear();
            pushes.generationStarted(own.seen());
        }
    }

    /** Returns the present nodes' votes on a subject, in constant time. */
    public HealthVotes opinion(String subject) {
        return opinion(subject, found(self, subject));
    }

    /** Returns the present peers' votes, together with a result that this node may not have published. */
    HealthVotes opinion(String subject, @Nullable Boolean ownResult) {
        return tally.votes(subject, ownResult);
    }

    /** Returns how often a subject has lost the last vote of a peer. */
    long abandonedCount() {
        return tally.abandonedCount();
    }

    /** Returns an immutable set of the nodes that have responded and are not dead, including this one. */
    public SortedSet<String> present() {
        return detector.present();
    }

    /**
     * Returns the peers that have failed to respond. A peer that has not been probed yet is not among them. A peer that
     * is present again remains among them until its findings are confirmed.
     */
    public SortedSet<String> dead() {
        return detector.dead();
    }

    /** Returns the number of nodes in any state, including this one. */
    int nodeCount() {
        return detector.peerCount() + 1;
    }

    /** Returns an immutable map of one node's published and confirmed findings about the subjects with a prefix. */
    public SortedMap<String, Boolean> findings(String node, String prefix) {
        NodeObservations copy = observations.get(node);
        return copy == null || !(node.equals(self) || detector.isConfirmed(node))
                ? Collections.emptySortedMap()
                : copy.withPrefix(prefix);
    }

    /** Returns one node's known finding about a subject, or null. */
    @Nullable
    Boolean found(String node, String subject) {
        NodeObservations copy = observations.get(node);
        boolean isWithdrawn = node.equals(self) && withdrawn.contains(subject);
        return (copy == null || isWithdrawn) ? null : copy.of(subject);
    }

    private void merge(News news, ObservationVersion available, boolean isFresh) {
        String reporter = news.reporter();
        if (!detector.isPeer(reporter)) {
            return;
        }
        NodeObservations copy = observations.get(reporter);
        if (copy == null && isFresh) {
            copy = new NodeObservations();
            observations.put(reporter, copy);
        }
        if (copy != null) {
            copy.merge(news, available);
        }
    }

    /** Starts to count a probed peer's findings if the response shows that they are of its current generation. */
    private void confirm(Purpose.Probe probe, Message response) {
        NodeObservations copy = observations.get(probe.peer);
        if (copy == null) {
            return;
        }
        // Earlier releases may omit their version, but they do send the requested findings of a newer generation.
        ObservationVersion version = response.known().get(probe.peer);
        boolean isCurrent = version == null
                ? probe.fetchesFindings
                : version.generation() == copy.seen().generation();
        if (isCurrent && detector.confirm(probe.peer)) {
            copy.dropPrevious();
            copy.countIn(tally);
        }
    }

    /** Returns the versions of as many of the nodes' findings as fit into a message. */
    private Map<String, ObservationVersion> versions(List<String> nodes) {
        Map<String, ObservationVersion> versions = new HashMap<>();
        for (String node : GossipCodec.fitting(nodes, GossipCodec::bytesOfKnown, VERSION_BYTES)) {
            NodeObservations copy = observations.get(node);
            versions.put(node, copy == null ? ObservationVersion.NOTHING : copy.seen());
        }
        return versions;
    }

    /** Composes the messages of one step. */
    private final class Step implements PeerFailureDetector.Actions, PushSchedule.Actions {
        private final List<Effect> effects = new ArrayList<>();
        private final RandomGenerator random;

        Step(RandomGenerator random) {
            this.random = random;
        }

        void tick(long nowNanos) {
            tick++;
            while (!requests.isEmpty() && tick - requests.firstEntry().getValue().tick > REQUEST_TICKS) {
                requests.pollFirstEntry();
            }
            detector.tick(tick, nowNanos, this, random);
            publishWithdrawals();
            pushes.tick(tick, own.seen(), this);
        }

        void receive(Message message) {
            String from = message.from();
            if (!detector.isPeer(from)) {
                return;
            }
            Request request = message.kind() == Kind.ACK ? requests.get(message.sequence()) : null;
            boolean isFresh = request != null && request.to.equals(from);
            mergeContents(message, isFresh);
            switch (message.kind()) {
                case PING -> {
                    ObservationVersion version = message.known().get(self);
                    if (version != null) {
                        pushes.requested(from, version);
                    }
                    send(from, reply(Kind.ACK, message.sequence(), message));
                }
                case ACK -> {
                    if (request != null && isFresh) {
                        requests.remove(message.sequence());
                        complete(request, message);
                    }
                }
                case RELAY -> {
                    if (detector.isPeer(message.about())) {
                        request(
                                message.about(),
                                new Purpose.Relay(from, message.sequence()),
                                List.of(),
                                List.of(message.about()));
                    }
                }
                case NEWS -> {}
            }
        }

        private void mergeContents(Message message, boolean isFresh) {
            message.members().forEach(state -> detector.merge(state, isFresh, this));
            if (!isFresh && !detector.isPresent(message.from())) {
                detector.verify(message.from());
            }
            ObservationVersion held = message.known().get(self);
            if (held != null && own.seen().isBehind(held)) {
                // The peer holds the findings of an earlier start as newer than the current ones.
                own.renumber(held.generation() + 1, Set.of());
            }
            for (News news : message.news()) {
                merge(news, message.known().getOrDefault(news.reporter(), ObservationVersion.NOTHING), isFresh);
            }
        }

        private void complete(Request request, Message response) {
            detector.responded(request.to, request.tick);
            switch (request.purpose) {
                case Purpose.Probe probe -> {
                    detector.responded(probe.peer, request.tick);
                    confirm(probe, response);
                    Message missing = reply(Kind.NEWS, 0, response);
                    if (!missing.news().isEmpty()) {
                        send(request.to, missing);
                    }
                }
                case Purpose.Relay(var requester, var sequence) ->
                    send(
                            requester,
                            message(Kind.ACK, sequence, requester, detector.stateOf(request.to), List.of(request.to)));
                // Earlier releases respond with the versions of random nodes. Anti-entropy repairs a wrong guess.
                case Purpose.Push(var upTo) ->
                    pushes.acknowledged(request.to, response.known().getOrDefault(self, upTo), tick, own.seen(), this);
            }
        }

        /** Returns this node's side of the comparison in a message, with the findings that its sender lacks. */
        private Message reply(Kind kind, long sequence, Message received) {
            // Sorted first, because a simulation must not depend on the iteration order of the map.
            List<String> nodes = new ArrayList<>(received.known().keySet());
            Collections.sort(nodes);
            Collections.shuffle(nodes, random);
            List<MemberState> states =
                    GossipCodec.fitting(detector.corrections(received.members()), GossipCodec::bytes, MEMBER_BYTES);
            Message reply = message(kind, sequence, received.from(), states, nodes);
            for (String node : nodes) {
                NodeObservations copy = observations.get(node);
                ObservationVersion known = received.known().get(node);
                // The receiver would take part of a generation for all of it, and discard the remaining votes.
                if (copy != null && !copy.isBetweenGenerations() && known != null && known.isBehind(copy.seen())) {
                    for (News news : copy.after(node, known, GossipCodec.room(reply), /* maxParts= */ 1)) {
                        reply = reply.with(news);
                    }
                }
            }
            return reply;
        }

        @Override
        public void pingAndCompare(String peer) {
            List<MemberState> sample = detector.sample(SAMPLE_SIZE, random);
            List<String> nodes = new ArrayList<>(List.of(self));
            sample.forEach(state -> nodes.add(state.name()));
            request(
                    peer,
                    new Purpose.Probe(peer, /* fetchesFindings= */ false),
                    GossipCodec.fitting(sample, GossipCodec::bytes, MEMBER_BYTES),
                    nodes);
        }

        @Override
        public void ping(String peer) {
            boolean fetchesFindings = !detector.isConfirmed(peer);
            request(
                    peer,
                    new Purpose.Probe(peer, fetchesFindings),
                    List.of(),
                    fetchesFindings ? List.of(peer) : List.of());
        }

        @Override
        public void pingThrough(String relay, String peer) {
            long sequence = open(relay, new Purpose.Probe(peer, /* fetchesFindings= */ false));
            // Even an uncorroborated death is included: behind a broken link, the peer could not refute it otherwise.
            List<MemberState> states = detector.statesFor(peer).stream()
                    .filter(state -> state.status() != Message.Status.SUSPECT)
                    .toList();
            send(relay, new Message(Kind.RELAY, self, sequence, peer, states, Map.of(), List.of()));
        }

        @Override
        public void announce(String to, List<MemberState> states) {
            send(to, message(Kind.NEWS, 0, to, states, List.of()));
        }

        @Override
        public void presenceChanged(String peer, boolean isPresent) {
            if (isPresent) {
                pushes.add(peer, random);
            } else {
                pushes.remove(peer);
                NodeObservations copy = observations.get(peer);
                if (copy != null) {
                    copy.countIn(null);
                }
            }
        }

        @Override
        public void exchangeVersions(String peer, ObservationVersion assumed) {
            request(peer, new Purpose.Push(assumed), List.of(), List.of(self, peer));
        }

        @Override
        public void push(String peer, ObservationVersion after, int window) {
            Message empty = message(Kind.NEWS, 0, peer, List.of(), List.of(self));
            Iterator<News> parts =
                    own.after(self, after, GossipCodec.room(empty), window).iterator();
            while (parts.hasNext()) {
                News part = parts.next();
                Message message = empty.with(part);
                send(peer, parts.hasNext() ? message : message.asPing(open(peer, new Purpose.Push(part.upTo()))));
            }
        }

        @Override
        public void stalled(String peer) {
            detector.verify(peer);
        }

        private void request(String to, Purpose purpose, List<MemberState> states, List<String> compared) {
            send(to, message(Kind.PING, open(to, purpose), to, states, compared));
        }

        /** Registers a request, and returns its number. */
        private long open(String to, Purpose purpose) {
            if (requests.size() >= MAX_REQUESTS_PER_PEER * nodeCount()) {
                requests.pollFirstEntry();
            }
            long sequence = random.nextLong(1, Long.MAX_VALUE);
            requests.put(sequence, new Request(to, tick, purpose));
            return sequence;
        }

        private Message message(Kind kind, long sequence, String to, List<MemberState> states, List<String> compared) {
            List<MemberState> members = new ArrayList<>(detector.statesFor(to));
            members.addAll(states);
            members.removeIf(state -> !detector.maySend(state, to));
            return new Message(kind, self, sequence, "", members, versions(compared), List.of());
        }

        private void send(String to, Message message) {
            effects.add(new Effect.Send(to, message));
        }
    }
}
