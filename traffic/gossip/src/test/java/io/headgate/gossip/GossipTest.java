package io.headgate.gossip;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.gossip.Gossip.Effect;
import io.headgate.gossip.Gossip.Input;
import io.headgate.gossip.Message.News;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GossipTest {
    private final Random random = new Random(1);

    /**
     * News come late, twice, in any order or never: what is known is what was so at some moment, and in the end what is
     * so now.
     */
    @HegelTest
    void theOrderOfNewsIsOfNoMatter(TestCase tc) {
        var source = new NodeObservations();
        source.restart(tc.draw(integers(1, 5)));
        var copy = new NodeObservations();
        List<News> underWay = new ArrayList<>();
        Map<String, Boolean> now = new HashMap<>();
        for (int i = tc.draw(integers(0, 150)); i > 0; i--) {
            switch (tc.draw(integers(0, 15))) {
                case 0 -> {
                    source.restart(source.seen().generation() + 1);
                    now.clear();
                }
                case 1, 2, 3, 4, 5 -> {
                    String subject = "s" + tc.draw(integers(0, 3));
                    boolean isUp = tc.draw(integers(0, 1)) == 1;
                    source.add(subject, isUp);
                    now.put(subject, isUp);
                }
                case 6, 7, 8, 9 -> {
                    News news = source.after("n", copy.seen(), tc.draw(integers(10, 40)));
                    if (news != null) {
                        underWay.add(news);
                    }
                }
                // Whoever hears them starts anew, while news are under way.
                case 10 -> copy = new NodeObservations();
                default -> {
                    if (!underWay.isEmpty()) {
                        copy.take(underWay.get(tc.draw(integers(0, underWay.size() - 1))));
                    }
                }
            }
        }
        for (News news = source.after("n", copy.seen(), 1_000);
                news != null;
                news = source.after("n", copy.seen(), 1_000)) {
            copy.take(news);
        }
        assertThat(copy.seen()).isEqualTo(source.seen());
        for (int subject = 0; subject < 4; subject++) {
            assertThat(copy.of("s" + subject)).isEqualTo(now.get("s" + subject));
        }
    }

    /** The receiver has started anew while they were under way. */
    @Test
    void newsThatAssumeMoreThanIsKnownAreLeftOut() {
        var source = new NodeObservations();
        source.restart(1);
        source.add("a", true);
        News first = Objects.requireNonNull(source.after("n", ObservationVersion.NOTHING, 100));
        source.add("b", true);
        source.add("c", true);
        News late = Objects.requireNonNull(source.after("n", new ObservationVersion(1, 2), 100));
        var copy = new NodeObservations();
        copy.take(first);
        assertThat(copy.take(late)).isEmpty();
        assertThat(copy.take(Objects.requireNonNull(source.after("n", copy.seen(), 100))))
                .containsExactly("b", "c");
    }

    @HegelTest
    void aFewLookAfterEachSubjectAndWhoGoesLeavesTheOthersAsTheyWere(TestCase tc) {
        int count = tc.draw(integers(1, 12));
        Set<String> nodes = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            nodes.add("edge-" + i);
        }
        String subject = "api/10.0.0." + tc.draw(integers(0, 255)) + ":80";
        Set<String> checkers = new TreeSet<>(nodes);
        checkers.removeIf(node -> !CheckerAssignment.include(node, subject, nodes));
        assertThat(checkers).hasSize(Math.min(count, CheckerAssignment.COUNT));
        String gone = "edge-" + tc.draw(integers(0, count - 1));
        Set<String> left = new TreeSet<>(nodes);
        left.remove(gone);
        for (String checker : checkers) {
            assertThat(checker.equals(gone) || CheckerAssignment.include(checker, subject, left))
                    .isTrue();
        }
    }

    @Test
    void subjectsAreSharedOutEvenly() {
        Set<String> nodes = new TreeSet<>();
        for (int i = 0; i < 10; i++) {
            nodes.add("edge-" + i);
        }
        for (String node : nodes) {
            long its = IntStream.range(0, 10_000)
                    .filter(i -> CheckerAssignment.include(node, "api/10.0." + i / 256 + "." + i % 256 + ":80", nodes))
                    .count();
            assertThat(its).isBetween(2_700L, 3_300L);
        }
    }

    @Test
    void whatANodeHasSeenItselfCountsTwice() {
        assertThat(new HealthVotes(null, 0, 0).isUp()).isNull();
        assertThat(new HealthVotes(false, 1, 0).isUp()).isFalse();
        assertThat(new HealthVotes(false, 2, 0).isUp()).isFalse();
        assertThat(new HealthVotes(false, 3, 0).isUp()).isTrue();
        assertThat(new HealthVotes(true, 0, 3).isUp()).isFalse();
        assertThat(new HealthVotes(null, 1, 1).isUp()).isTrue();
        assertThat(new HealthVotes(null, 0, 1).isUp()).isFalse();
    }

    /** Everything that may have its longest, in a cluster that is much larger than what fits. */
    @Test
    void aMessageIsNeverLongerThanADatagramThatIsNotSplit() throws IOException {
        var gossip = new Gossip("x".repeat(63), 1);
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < 200; i++) {
            names.add(i + "y".repeat(60));
        }
        gossip.step(new Input.Nodes(names), 0, random);
        for (int i = 0; i < 500; i++) {
            gossip.step(new Input.Found("pool/" + "z".repeat(80) + i, i % 2 == 0), 0, random);
        }
        String asker = names.iterator().next();
        var question = new Message(
                Message.Kind.PING,
                asker,
                7,
                "",
                List.of(),
                Map.of("x".repeat(63), ObservationVersion.NOTHING),
                List.of());
        for (int i = 0; i < 50; i++) {
            for (Effect effect : gossip.step(new Input.Received(question), i, random)) {
                if (effect instanceof Effect.Send(var to, var message)) {
                    byte[] bytes = GossipCodec.encode(message);
                    assertThat(bytes.length).isLessThan(1_400);
                    assertThat(GossipCodec.decode(bytes)).isEqualTo(message);
                    assertThat(message.news()).isNotEmpty();
                }
            }
        }
    }

    @HegelTest
    void whatIsNoMessageIsRefused(TestCase tc) {
        var gossip = new Gossip("a", 1);
        gossip.step(new Input.Nodes(Set.of("a", "b")), 0, random);
        gossip.step(new Input.Found("s", true), 0, random);
        byte[] bytes = new byte[0];
        for (Effect effect : gossip.step(new Input.Tick(), 0, random)) {
            if (effect instanceof Effect.Send(var to, var message)) {
                bytes = GossipCodec.encode(message);
            }
        }
        assertThat(bytes).isNotEmpty();
        for (int i = tc.draw(integers(1, 4)); i > 0; i--) {
            bytes[tc.draw(integers(0, bytes.length - 1))] =
                    tc.draw(integers(-128, 127)).byteValue();
        }
        try {
            GossipCodec.decode(bytes);
        } catch (IOException expected) {
            assertThat(expected).isNotNull();
        }
    }

    /** Strangers have no effect, and subjects that matter no more are forgotten by all. */
    @Test
    void onlyNodesAndSubjectsThatMatterAreKept() {
        var a = new Gossip("a", 10);
        var b = new Gossip("b", 20);
        for (Gossip each : List.of(a, b)) {
            each.step(new Input.Nodes(Set.of("a", "b")), 0, random);
        }
        a.step(new Input.Found("old", false), 0, random);
        a.step(new Input.Found("kept", false), 0, random);
        exchange(a, b);
        assertThat(b.opinion("old")).isEqualTo(new HealthVotes(null, 0, 1));
        a.step(new Input.Subjects(Set.of("kept")), 0, random);
        exchange(a, b);
        assertThat(b.opinion("old")).isEqualTo(new HealthVotes(null, 0, 0));
        assertThat(b.opinion("kept")).isEqualTo(new HealthVotes(null, 0, 1));
        var stranger = new Message(Message.Kind.PING, "c", 1, "", List.of(), Map.of(), List.of());
        assertThat(a.step(new Input.Received(stranger), 0, random)).isEmpty();
        b.step(new Input.Nodes(Set.of("b")), 0, random);
        assertThat(b.opinion("kept")).isEqualTo(new HealthVotes(null, 0, 0));
    }

    @Test
    void peersForgetTheFindingsOfAnEarlierStartWithTheSameIncarnation() {
        var peer = started("b", 20);
        var first = started("a", 10);
        first.step(new Input.Found("web", false), 0, random);
        exchange(first, peer);

        exchange(started("a", 10), peer);

        assertThat(peer.found("a", "web")).isNull();
    }

    @Test
    void peersAdoptTheFindingsOfARestartAtTheSameWallTime() {
        var peer = started("b", 20);
        for (boolean isUp : List.of(false, true)) {
            var node = started("a", Gossip.incarnation(1_800_000_000_000L, random));
            node.step(new Input.Found("web", isUp), 0, random);
            exchange(node, peer);
            assertThat(peer.found("a", "web")).isEqualTo(isUp);
        }
    }

    private Gossip started(String name, long incarnation) {
        var node = new Gossip(name, incarnation);
        node.step(new Input.Nodes(Set.of("a", "b")), 0, random);
        return node;
    }

    /**
     * Somebody has recorded all that three nodes have sent. One of them ends, one starts anew, and then the old
     * messages come again, in any order, among the new ones.
     */
    @HegelTest
    void whatIsPlayedAgainBringsNobodyBack(TestCase tc) {
        var nodes = new TreeMap<>(Map.of("a", new Gossip("a", 10), "b", new Gossip("b", 20), "c", new Gossip("c", 30)));
        nodes.values().forEach(node -> node.step(new Input.Nodes(nodes.keySet()), 0, random));
        for (String finder : nodes.keySet()) {
            Objects.requireNonNull(nodes.get(finder)).step(new Input.Found("by-" + finder, false), 0, random);
        }
        List<Effect.Send> recorded = new ArrayList<>();
        int ticks = tc.draw(integers(10, 60));
        for (int tick = 0; tick < ticks; tick++) {
            recorded.addAll(tick(nodes, tick));
        }
        assertThat(Objects.requireNonNull(nodes.get("a")).present()).containsExactly("a", "b", "c");

        nodes.remove("b");
        var again = new Gossip("a", 40);
        again.step(new Input.Nodes(Set.of("a", "b", "c")), ticks * Gossip.TICK_NANOS, random);
        nodes.put("a", again);
        for (int end = ticks + 100; ticks < end; ticks++) {
            tick(nodes, ticks);
        }
        for (int i = 0; i < 100; i++) {
            for (int old = tc.draw(integers(0, 3)); old > 0; old--) {
                Effect.Send played = recorded.get(tc.draw(integers(0, recorded.size() - 1)));
                deliver(nodes, List.of(played), ticks);
                for (Gossip node : nodes.values()) {
                    assertThat(node.present()).containsExactly("a", "c");
                    assertThat(node.opinion("by-b")).isEqualTo(new HealthVotes(null, 0, 0));
                }
            }
            tick(nodes, ticks++);
        }
        assertThat(again.opinion("by-c")).isEqualTo(new HealthVotes(null, 0, 1));
    }

    /** One tick of each, and all that follows from it at once. Gives what was sent. */
    private List<Effect.Send> tick(Map<String, Gossip> nodes, int tick) {
        List<Effect.Send> sent = new ArrayList<>();
        for (Gossip node : List.copyOf(nodes.values())) {
            sent.addAll(deliver(nodes, sends(node.step(new Input.Tick(), tick * Gossip.TICK_NANOS, random)), tick));
        }
        return sent;
    }

    private List<Effect.Send> deliver(Map<String, Gossip> nodes, List<Effect.Send> first, int tick) {
        List<Effect.Send> sent = new ArrayList<>(first);
        for (int i = 0; i < sent.size(); i++) {
            Gossip to = nodes.get(sent.get(i).to());
            if (to != null) {
                var received = new Input.Received(sent.get(i).message());
                sent.addAll(sends(to.step(received, tick * Gossip.TICK_NANOS, random)));
            }
        }
        return sent;
    }

    private static List<Effect.Send> sends(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(Effect.Send.class::cast)
                .toList();
    }

    /** Some periods, in which every message arrives at once. */
    private void exchange(Gossip a, Gossip b) {
        for (int tick = 0; tick < 4 * Gossip.PERIOD_TICKS; tick++) {
            List<Effect> effects = new ArrayList<>(a.step(new Input.Tick(), tick, random));
            effects.addAll(b.step(new Input.Tick(), tick, random));
            while (!effects.isEmpty()) {
                if (effects.removeFirst() instanceof Effect.Send(var to, var message)) {
                    effects.addAll((to.equals("a") ? a : b).step(new Input.Received(message), tick, random));
                }
            }
        }
        assertThat(Collections.max(a.present())).isEqualTo("b");
    }
}
