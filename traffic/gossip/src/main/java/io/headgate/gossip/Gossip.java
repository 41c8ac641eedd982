package io.headgate.gossip;

import io.headgate.gossip.Message.Kind;
import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.News;
import io.headgate.gossip.Message.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node's state machine for the gossip protocol, which detects failed nodes (SWIM) and spreads health observations.
 * Sans-I/O; confined to its owner's thread.
 *
 * <h2>Who is there</h2>
 *
 * <p>As in Das, Gupta, Motivala, "SWIM" (2002): in every period a node asks one other whether it is there, and if that
 * does not answer, some others to ask it. Who does not answer any of them is suspected, and may object before it counts
 * as dead. So the load of a node does not grow with their number. Who the nodes are is not found out here, the owner
 * says it. Unlike there, dead nodes are asked too, now and then: after a partition nobody else would tell that they are
 * back.
 *
 * <h2>What they have found</h2>
 *
 * <p>Each node numbers its own findings and only it changes them, so that nothing has to be agreed on and the order in
 * which news arrive is of no matter: {@link NodeObservations}. Every question and answer says how much is known, and
 * brings some of what the other lacks.
 *
 * <h2>What is played again</h2>
 *
 * <p>Somebody may record what nodes send, and send it again when they have ended or started anew. So a question has a
 * random number, and only an answer to one that is still open, from whom it was put to, says that a node is there which
 * was not, and what it has found. What else is heard of such a node is a reason to ask it.
 */
public final class Gossip {
    /** How often the owner gives a {@link Input.Tick}. */
    public static final long TICK_NANOS = 100_000_000;

    /** Ticks in which one node is asked, first by itself, then by others. */
    static final int PERIOD_TICKS = 5;

    private static final int DIRECT_TICKS = 2;

    /** Others that are asked to reach a node that does not answer. */
    private static final int RELAYS = 3;

    /** How long a suspected node may object. */
    static final long SUSPICION_NANOS = 6 * PERIOD_TICKS * TICK_NANOS;

    /** One of so many periods is for a node that counts as dead. */
    private static final int DEAD_SHARE = 4;

    /** What a message may hold of each kind, so that it fits into 1,400 bytes. */
    private static final int MEMBER_BYTES = 300;

    private static final int KNOWN_BYTES = 400;
    private static final int NEWS_BYTES = 500;

    /** A question that is not answered in so many ticks never will be: as long as a suspected node may object. */
    private static final int OPEN_TICKS = (int) (SUSPICION_NANOS / TICK_NANOS);

    /**
     * Questions that are open at one time. A node puts two a second by itself, others come from those who want
     * something passed on.
     */
    private static final int MOST_OPEN = 256;

    /** Low bits of an incarnation. The others hold the time in milliseconds, until the year 2248. */
    private static final int RANDOM_BITS = 20;

    private final String self;
    private long incarnation;

    /** By name, without this node. */
    private final TreeMap<String, Peer> peers = new TreeMap<>();

    /** Of all nodes that are known, this one included. */
    private final TreeMap<String, NodeObservations> findings = new TreeMap<>();

    /** Who is asked next: everybody once, in an order that is drawn anew. */
    private final List<String> round = new ArrayList<>();

    private int ticks;
    private int periods;

    /** Whom this period is about; null for nobody, or if it has answered. */
    private @Nullable String asked;

    /** The tick in which that began. */
    private int askedTick;

    /** By their numbers, the oldest first. */
    private final LinkedHashMap<Long, Question> open = new LinkedHashMap<>();

    private SortedSet<String> present;

    /**
     * A question of this node.
     *
     * @param to whom it was put to
     * @param about who is there if it is answered
     * @param passedOn the question of another node that this is for; null: it is this node's own
     */
    private record Question(
            String to, String about, int tick, @Nullable PassedOn passedOn) {
        /** Whether a node has just been asked whether it is there. */
        boolean hasJustAsked(String node, int now) {
            return to.equals(node) && about.equals(node) && now - tick < PERIOD_TICKS;
        }
    }

    private record PassedOn(String asker, long sequence) {}

    private static final class Peer {
        private MemberState state;
        private long sinceNanos;

        Peer(MemberState state, long sinceNanos) {
            this.state = state;
            this.sinceNanos = sinceNanos;
        }
    }

    /** What the node is told. */
    public sealed interface Input {
        /** Another {@link #TICK_NANOS} have passed. */
        record Tick() implements Input {}

        /** A message has arrived. From somebody who is not among the nodes it has no effect. */
        record Received(Message message) implements Input {}

        /** Who the nodes are, from now on; this one may be among them. */
        record Nodes(Set<String> names) implements Input {}

        /** This node has found a subject up or down. */
        record Found(String subject, boolean isUp) implements Input {}

        /** Only these subjects matter any more: what was found of others is forgotten, here and by all. */
        record Subjects(Set<String> names) implements Input {}
    }

    /** What the node wants done. */
    public sealed interface Effect {
        /** It may be lost. */
        record Send(String to, Message message) implements Effect {}

        /** There may be another {@link #opinion} of these. */
        record Heard(Set<String> subjects) implements Effect {}

        /** Others are there than before; this node always is. */
        record Present(SortedSet<String> nodes) implements Effect {}
    }

    /**
     * A node that knows nobody yet.
     *
     * @param incarnation different at every start, see {@link #incarnation}; if an earlier start had a greater one, the
     *     node is heard a little later
     */
    public Gossip(String self, long incarnation) {
        this.self = self;
        this.incarnation = incarnation;
        NodeObservations own = new NodeObservations();
        own.restart(incarnation);
        findings.put(self, own);
        present = alone();
    }

    /**
     * Generates the incarnation of a node that starts now. The wall clock alone is not enough: after it is set back,
     * two starts can read the same time, and peers would keep the findings of the first as those of the second.
     */
    public static long incarnation(long wallMillis, RandomGenerator random) {
        return (wallMillis << RANDOM_BITS) + random.nextInt(1 << RANDOM_BITS);
    }

    private SortedSet<String> alone() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(Set.of(self)));
    }

    /** Takes one input and says what to do, in order. */
    public List<Effect> step(Input input, long nowNanos, RandomGenerator random) {
        List<Effect> effects = new ArrayList<>();
        Set<String> heard = new TreeSet<>();
        switch (input) {
            case Input.Tick() -> tick(effects, nowNanos, random);
            case Input.Received(var message) -> received(message, effects, heard, nowNanos, random);
            case Input.Nodes(var names) -> nodes(names, heard, nowNanos);
            case Input.Found(var subject, var isUp) -> {
                Boolean before = own().of(subject);
                if (before == null || before != isUp) {
                    own().add(subject, isUp);
                    heard.add(subject);
                }
            }
            case Input.Subjects(var names) -> keepOnly(names);
        }
        tellPresent(effects, heard);
        if (!heard.isEmpty()) {
            effects.add(new Effect.Heard(heard));
        }
        return effects;
    }

    /** What those who are there have found of a subject. */
    public HealthVotes opinion(String subject) {
        int up = 0;
        int down = 0;
        for (String node : present) {
            NodeObservations its = node.equals(self) ? null : findings.get(node);
            Boolean found = its == null ? null : its.of(subject);
            if (found != null) {
                up += found ? 1 : 0;
                down += found ? 0 : 1;
            }
        }
        return new HealthVotes(own().of(subject), up, down);
    }

    /** Those who are there, this node included: neither dead nor unknown. */
    public SortedSet<String> present() {
        return present;
    }

    /** Returns the peers that have failed to respond. A peer that has not been probed yet is not among them. */
    public SortedSet<String> dead() {
        SortedSet<String> dead = new TreeSet<>();
        peers.forEach((name, peer) -> {
            if (peer.state.status() == Status.DEAD) {
                dead.add(name);
            }
        });
        return dead;
    }

    /** Returns the known findings of one node about the subjects with a prefix. Linear in all of its findings. */
    public SortedMap<String, Boolean> findings(String node, String prefix) {
        SortedMap<String, Boolean> found = new TreeMap<>();
        NodeObservations its = findings.get(node);
        if (its != null) {
            for (String subject : its.subjects()) {
                if (subject.startsWith(prefix)) {
                    found.put(subject, Boolean.TRUE.equals(its.of(subject)));
                }
            }
        }
        return found;
    }

    /** What a node has found of a subject, as far as is known here; null for nothing. For tests. */
    @Nullable
    Boolean found(String node, String subject) {
        NodeObservations its = findings.get(node);
        return its == null ? null : its.of(subject);
    }

    private NodeObservations own() {
        return findings.computeIfAbsent(self, _ -> new NodeObservations());
    }

    private void keepOnly(Set<String> subjects) {
        Map<String, Boolean> kept = new TreeMap<>();
        boolean forgets = false;
        for (String subject : own().subjects()) {
            if (subjects.contains(subject)) {
                kept.put(subject, Boolean.TRUE.equals(own().of(subject)));
            } else {
                forgets = true;
            }
        }
        if (forgets) {
            renumber(own().seen().generation() + 1, kept);
        }
    }

    private void renumber(long generation, Map<String, Boolean> kept) {
        own().restart(generation);
        kept.forEach(own()::add);
    }

    /** Moves past findings of an earlier start that a peer holds as newer than this node's own. */
    private void overtake(ObservationVersion known) {
        if (own().seen().isBehind(known)) {
            Map<String, Boolean> all = new TreeMap<>();
            own().subjects().forEach(subject -> all.put(subject, Boolean.TRUE.equals(own().of(subject))));
            renumber(known.generation() + 1, all);
        }
    }

    private void nodes(Set<String> names, Set<String> heard, long nowNanos) {
        for (String name : names) {
            if (!name.equals(self)) {
                peers.computeIfAbsent(name, _ -> new Peer(new MemberState(name, 0, Status.ALIVE), nowNanos));
            }
        }
        for (String gone : List.copyOf(peers.keySet())) {
            if (!names.contains(gone)) {
                peers.remove(gone);
                NodeObservations its = findings.remove(gone);
                if (its != null) {
                    its.subjects().forEach(heard::add);
                }
            }
        }
    }

    /** What somebody has found counts while it is there. */
    private void tellPresent(List<Effect> effects, Set<String> heard) {
        SortedSet<String> now = new TreeSet<>(alone());
        peers.forEach((name, peer) -> {
            if (peer.state.isPresent()) {
                now.add(name);
            }
        });
        if (!now.equals(present)) {
            Set<String> changed = new TreeSet<>(now);
            changed.addAll(present);
            changed.removeIf(name -> now.contains(name) && present.contains(name));
            for (String name : changed) {
                NodeObservations its = findings.get(name);
                if (its != null) {
                    its.subjects().forEach(heard::add);
                }
            }
            present = Collections.unmodifiableSortedSet(now);
            effects.add(new Effect.Present(present));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Who is there.

    private void tick(List<Effect> effects, long nowNanos, RandomGenerator random) {
        int tick = ticks++ % PERIOD_TICKS;
        String silent = asked;
        if (tick == 0) {
            Peer mute = silent == null ? null : peers.get(silent);
            if (mute != null && mute.state.status() == Status.ALIVE) {
                change(mute, mute.state.as(Status.SUSPECT), nowNanos);
            }
            for (Peer peer : peers.values()) {
                if (peer.state.status() == Status.SUSPECT && nowNanos - peer.sinceNanos >= SUSPICION_NANOS) {
                    change(peer, peer.state.as(Status.DEAD), nowNanos);
                }
            }
            ask(effects, random);
        } else if (tick == DIRECT_TICKS && silent != null) {
            List<String> others = new ArrayList<>(present);
            others.remove(self);
            others.remove(silent);
            Collections.shuffle(others, random);
            for (String other : others.subList(0, Math.min(RELAYS, others.size()))) {
                put(Kind.RELAY, new Question(other, silent, ticks, null), effects, random);
            }
        }
    }

    private static void change(Peer peer, MemberState state, long nowNanos) {
        peer.state = state;
        peer.sinceNanos = nowNanos;
    }

    private void ask(List<Effect> effects, RandomGenerator random) {
        open.values().removeIf(question -> ticks - question.tick > OPEN_TICKS);
        asked = next(/* dead= */ periods++ % DEAD_SHARE == DEAD_SHARE - 1, random);
        askedTick = ticks;
        if (asked != null) {
            ask(asked, effects, random);
        }
    }

    private void ask(String node, List<Effect> effects, RandomGenerator random) {
        put(Kind.PING, new Question(node, node, ticks, null), effects, random);
    }

    private void put(Kind kind, Question question, List<Effect> effects, RandomGenerator random) {
        if (open.size() == MOST_OPEN) {
            open.pollFirstEntry();
        }
        long sequence = random.nextLong(1, Long.MAX_VALUE);
        open.put(sequence, question);
        String about = kind == Kind.RELAY ? question.about : "";
        effects.add(new Effect.Send(question.to, message(kind, question.to, sequence, about, Map.of(), random)));
    }

    private @Nullable String next(boolean dead, RandomGenerator random) {
        if (dead) {
            List<String> all = peers.values().stream()
                    .filter(peer -> peer.state.status() == Status.DEAD)
                    .map(peer -> peer.state.name())
                    .toList();
            if (!all.isEmpty()) {
                return all.get(random.nextInt(all.size()));
            }
        }
        for (int turn = 0; turn < 2; turn++) {
            while (!round.isEmpty()) {
                String candidate = round.removeLast();
                Peer peer = peers.get(candidate);
                if (peer != null && peer.state.status() != Status.DEAD) {
                    return candidate;
                }
            }
            round.addAll(peers.keySet());
            Collections.shuffle(round, random);
        }
        return null;
    }

    private void received(
            Message message, List<Effect> effects, Set<String> heard, long nowNanos, RandomGenerator random) {
        String from = message.from();
        if (!peers.containsKey(from)) {
            return;
        }
        Question question = message.kind() == Kind.ACK ? open.get(message.sequence()) : null;
        boolean isAnswer = question != null && question.to.equals(from);
        for (MemberState state : message.members()) {
            hear(state, isAnswer, effects, nowNanos, random);
        }
        overtake(message.known().getOrDefault(self, ObservationVersion.NOTHING));
        for (News news : message.news()) {
            // The first that is heard of a node's findings is said now, so that they are not those of another life.
            boolean isTimely = isAnswer || findings.containsKey(news.reporter());
            if (isTimely && !news.reporter().equals(self) && peers.containsKey(news.reporter())) {
                heard.addAll(findings.computeIfAbsent(news.reporter(), _ -> new NodeObservations())
                        .take(news));
            }
        }
        switch (message.kind()) {
            case PING ->
                effects.add(new Effect.Send(
                        from, message(Kind.ACK, from, message.sequence(), "", message.known(), random)));
            case ACK -> {
                if (question != null && isAnswer) {
                    open.remove(message.sequence());
                    answered(question, message, effects, random);
                }
            }
            case RELAY -> {
                String about = message.about();
                if (peers.containsKey(about)) {
                    var passedOn = new PassedOn(from, message.sequence());
                    put(Kind.PING, new Question(about, about, ticks, passedOn), effects, random);
                }
            }
            case NEWS -> {}
        }
    }

    private void answered(Question question, Message message, List<Effect> effects, RandomGenerator random) {
        // An answer that took longer than its period says nothing of this one.
        if (question.about.equals(asked) && question.tick - askedTick >= 0) {
            asked = null;
        }
        PassedOn passedOn = question.passedOn;
        if (passedOn != null) {
            effects.add(new Effect.Send(
                    passedOn.asker, message(Kind.ACK, passedOn.asker, passedOn.sequence, "", Map.of(), random)));
        }
        if (!news(message.known(), random).isEmpty()) {
            effects.add(new Effect.Send(
                    message.from(), message(Kind.NEWS, message.from(), 0, "", message.known(), random)));
        }
    }

    /** @param isAnswer whether it is known to be said now */
    private void hear(
            MemberState state, boolean isAnswer, List<Effect> effects, long nowNanos, RandomGenerator random) {
        if (state.name().equals(self)) {
            if (state.status() != Status.ALIVE && state.incarnation() >= incarnation) {
                incarnation = state.incarnation() + 1;
            }
            return;
        }
        Peer peer = peers.get(state.name());
        if (peer == null || !state.overrules(peer.state)) {
            return;
        }
        if (isAnswer || peer.state.isPresent() || !state.isPresent()) {
            change(peer, state, nowNanos);
        } else if (open.values().stream().noneMatch(question -> question.hasJustAsked(state.name(), ticks))) {
            ask(state.name(), effects, random);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What a message holds.

    private Message message(
            Kind kind,
            String to,
            long sequence,
            String about,
            Map<String, ObservationVersion> theirs,
            RandomGenerator random) {
        return new Message(kind, self, sequence, about, members(to, random), known(random), news(theirs, random));
    }

    /** This node itself, the receiver, who may want to object, and then what is newest. */
    private List<MemberState> members(String to, RandomGenerator random) {
        List<MemberState> members = new ArrayList<>();
        members.add(new MemberState(self, incarnation, Status.ALIVE));
        Peer receiver = peers.get(to);
        if (receiver != null && receiver.state.status() != Status.ALIVE) {
            members.add(receiver.state);
        }
        int left = MEMBER_BYTES - members.stream().mapToInt(GossipCodec::bytes).sum();
        List<Peer> others = new ArrayList<>(peers.values());
        Collections.shuffle(others, random);
        long newest = others.stream().mapToLong(peer -> peer.sinceNanos).reduce(0, (a, b) -> a - b > 0 ? a : b);
        others.sort(Comparator.comparingLong(peer -> newest - peer.sinceNanos));
        // Half of the room for others whose turn comes at random, so that in the end everybody hears everything.
        boolean isNewest = true;
        while (!others.isEmpty()) {
            Peer peer = isNewest ? others.removeFirst() : others.remove(random.nextInt(others.size()));
            isNewest = !isNewest;
            if (peer.state.name().equals(to)) {
                continue;
            }
            left -= GossipCodec.bytes(peer.state);
            if (left < 0) {
                break;
            }
            members.add(peer.state);
        }
        return members;
    }

    private Map<String, ObservationVersion> known(RandomGenerator random) {
        List<String> names = new ArrayList<>(peers.keySet());
        names.add(self);
        Collections.shuffle(names, random);
        Map<String, ObservationVersion> known = new HashMap<>();
        int left = KNOWN_BYTES;
        for (String name : names) {
            left -= GossipCodec.bytesOfKnown(name);
            if (left < 0) {
                break;
            }
            NodeObservations its = findings.get(name);
            known.put(name, its == null ? ObservationVersion.NOTHING : its.seen());
        }
        return known;
    }

    /** What somebody lacks who knows so much. */
    private List<News> news(Map<String, ObservationVersion> theirs, RandomGenerator random) {
        List<String> names = new ArrayList<>(new TreeSet<>(theirs.keySet()));
        Collections.shuffle(names, random);
        List<News> news = new ArrayList<>();
        int left = NEWS_BYTES;
        for (String name : names) {
            NodeObservations its = findings.get(name);
            News missing =
                    its == null ? null : its.after(name, theirs.getOrDefault(name, ObservationVersion.NOTHING), left);
            if (missing != null) {
                news.add(missing);
                left -= GossipCodec.bytes(missing);
            }
        }
        return news;
    }
}
