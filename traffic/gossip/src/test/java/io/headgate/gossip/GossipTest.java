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
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GossipTest {
    private final Random random = new Random(1);
    private Predicate<Effect.Send> isLost = _ -> false;
    private Runnable afterDelivery = () -> {};

    /**
     * News come late, twice, in any order or never: what is known is what was so at some moment, and in the end what is
     * so now.
     */
    @HegelTest
    void theOrderOfNewsIsOfNoMatter(TestCase tc) {
        var source = new NodeObservations();
        source.renumber(tc.draw(integers(1, 5)), Set.of());
        var copy = new NodeObservations();
        List<News> underWay = new ArrayList<>();
        Map<String, Boolean> now = new HashMap<>();
        for (int i = tc.draw(integers(0, 150)); i > 0; i--) {
            switch (tc.draw(integers(0, 15))) {
                case 0 -> {
                    source.renumber(source.seen().generation() + 1, now.keySet());
                    now.clear();
                }
                case 1, 2, 3, 4, 5 -> {
                    String subject = "s" + tc.draw(integers(0, 3));
                    boolean isUp = tc.draw(integers(0, 1)) == 1;
                    source.add(subject, isUp);
                    now.put(subject, isUp);
                }
                case 6, 7, 8, 9 -> underWay.addAll(source.after("n", copy.seen(), tc.draw(integers(30, 60)), 2));
                // Whoever hears them starts anew, while news are under way.
                case 10 -> copy = new NodeObservations();
                default -> {
                    if (!underWay.isEmpty()) {
                        copy.merge(underWay.get(tc.draw(integers(0, underWay.size() - 1))), source.seen());
                    }
                }
            }
        }
        for (News news : source.after("n", copy.seen(), 1_000, 1)) {
            copy.merge(news, source.seen());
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
        source.renumber(1, Set.of());
        List.of("a", "b", "c").forEach(subject -> source.add(subject, true));
        List<News> parts = source.after("n", ObservationVersion.NOTHING, 32, 3);
        var copy = new NodeObservations();
        copy.merge(parts.get(0), source.seen());
        copy.merge(parts.get(2), source.seen());
        assertThat(copy.withPrefix("")).containsOnlyKeys("a");
        parts.forEach(part -> copy.merge(part, source.seen()));
        assertThat(copy.withPrefix("")).containsOnlyKeys("a", "b", "c");
    }

    @Test
    void aNewGenerationChangesOnlyTheWithdrawnVotes() {
        var source = new NodeObservations();
        source.renumber(1, Set.of());
        List.of("a", "b", "c").forEach(subject -> source.add(subject, true));
        var tally = new VoteTally();
        var copy = new NodeObservations();
        copy.countIn(tally);
        source.after("n", copy.seen(), 32, 3).forEach(part -> copy.merge(part, source.seen()));
        assertThat(tally.takeChanged()).isEqualTo(copy.withPrefix("").keySet()).hasSize(3);

        source.renumber(2, Set.of("b"));
        source.after("n", copy.seen(), 32, 3).forEach(part -> copy.merge(part, source.seen()));

        assertThat(tally.takeChanged()).containsExactly("b");
        assertThat(copy.withPrefix("")).containsOnlyKeys("a", "c");
    }

    @Test
    void theLongestSubjectIsDeliveredAndALongerOneBlocksNothing() {
        String a = "a".repeat(63);
        String b = "b".repeat(63);
        var sender = new Gossip(a, 10);
        var receiver = new Gossip(b, 20);
        var nodes = new TreeMap<>(Map.of(a, sender, b, receiver));
        nodes.values().forEach(node -> node.step(new Input.Nodes(nodes.keySet()), 0, random));
        String longest = "😀".repeat(GossipCodec.MAX_SUBJECT_BYTES / 6);
        for (String subject : List.of(longest, longest + longest, "short")) {
            sender.step(new Input.Found(subject, true), 0, random);
        }
        for (int tick = 0; tick < 10; tick++) {
            for (Effect.Send sent : tick(nodes, tick)) {
                assertThat(GossipCodec.encode(sent.message()))
                        .hasSize(GossipCodec.bytes(sent.message()))
                        .hasSizeLessThanOrEqualTo(GossipCodec.MAX_BYTES);
            }
        }
        assertThat(receiver.findings(a, "")).containsOnlyKeys(longest, "short");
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
                    assertThat(bytes.length).isLessThanOrEqualTo(GossipCodec.MAX_BYTES);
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
        a.step(new Input.Withdrawn(Set.of("old")), 0, random);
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

    private Map<String, Gossip> connected(String... names) {
        Map<String, Gossip> nodes = new TreeMap<>();
        List.of(names).forEach(name -> nodes.put(name, new Gossip(name, 1)));
        nodes.values().forEach(node -> node.step(new Input.Nodes(nodes.keySet()), 0, random));
        IntStream.range(0, 10).forEach(tick -> tick(nodes, tick));
        return nodes;
    }

    @Test
    void aNodeThatPausesForTwoSecondsStaysPresent() {
        Map<String, Gossip> nodes = connected("a", "b", "c", "d", "e");
        var others = new TreeMap<>(nodes);
        others.remove("a");
        for (int tick = 10; tick < 100; tick++) {
            tick(tick < 30 ? others : nodes, tick);
            nodes.values().forEach(node -> assertThat(node.present()).hasSize(5));
        }
    }

    @Test
    void aNodeChecksAnAbandonedSubjectWithoutPublishingTheResult() {
        Map<String, Gossip> nodes = connected("a", "b", "c", "d");
        Gossip a = Objects.requireNonNull(nodes.get("a"));
        Gossip b = Objects.requireNonNull(nodes.get("b"));
        String subject = IntStream.range(0, 100)
                .mapToObj(i -> "api/" + i)
                .filter(each -> !new CheckerAssignment("a", a.present()).includes(each))
                .findFirst()
                .orElseThrow();
        var checks = new SharedChecks("a", a);
        b.step(new Input.Found(subject, true), 0, random);
        tick(nodes, 10);
        assertThat(checks.checks(subject)).isFalse();
        assertThat(IntStream.range(0, 100).anyMatch(_ -> checks.tick())).isFalse();

        b.step(new Input.Withdrawn(Set.of(subject)), 0, random);
        tick(nodes, 11);

        assertThat(checks.tick()).isTrue();
        assertThat(checks.checks(subject)).isTrue();
        assertThat(checks.report(subject, false)).isEmpty();
        assertThat(checks.votes(subject).isUp()).isFalse();
    }

    @Test
    void aNodeWithdrawsItsResultsWhenItFindsItselfAloneInALargeFleet() {
        var gossip = new Gossip("0", 1);
        var checks = new SharedChecks("0", gossip);
        Set<String> names =
                Set.copyOf(IntStream.range(0, 200).mapToObj(Integer::toString).toList());
        checks.checking(names);
        checks.report("1", true).forEach(input -> gossip.step(input, 0, random));

        gossip.step(new Input.Nodes(names), 0, random);

        assertThat(checks.tick()).isTrue();
        assertThat(checks.checking(names)).containsExactly(new Input.Withdrawn(Set.of("1")));
        assertThat(checks.report("2", true)).isEmpty();
    }

    /** Returns five nodes at tick 100. Node "a" has published that it serves, and has since been cut off. */
    private Map<String, Gossip> withDeadNode() {
        Map<String, Gossip> nodes = connected("a", "b", "c", "d", "e");
        Objects.requireNonNull(nodes.get("a")).step(new Input.Found("serving", true), 0, random);
        tick(nodes, 10);
        isLost = sent -> sent.to().equals("a") || sent.message().from().equals("a");
        IntStream.range(11, 100).forEach(tick -> tick(nodes, tick));
        assertThat(Objects.requireNonNull(nodes.get("b")).dead()).containsExactly("a");
        isLost = _ -> false;
        return nodes;
    }

    private void breakLink(Set<String> ends) {
        isLost =
                sent -> ends.contains(sent.to()) && ends.contains(sent.message().from());
    }

    @Test
    void aDeadNodeThatRestartsReturnsWithoutItsEarlierFindings() {
        for (Set<String> brokenLink : List.of(Set.<String>of(), Set.of("a", "b"))) {
            Map<String, Gossip> nodes = withDeadNode();
            // The peers reach the node before any of its pushes arrives.
            breakLink(brokenLink);
            isLost = isLost.or(sent -> sent.message().kind() != Message.Kind.ACK
                    && !sent.message().news().isEmpty());
            var restarted = new Gossip("a", 1_000);
            restarted.step(new Input.Nodes(nodes.keySet()), 0, random);
            restarted.step(new Input.Found("started", false), 0, random);
            IntStream.range(0, 200).forEach(i -> restarted.step(new Input.Found("api/" + i, true), 0, random));
            nodes.put("a", restarted);
            afterDelivery = () -> nodes.values().forEach(node -> {
                assertThat(node.opinion("serving").isUp()).isNull();
                if (node.present().contains("a")) {
                    assertThat(node.findings("a", "s"))
                            .isEqualTo(node.dead().contains("a") ? Map.of() : Map.of("started", false));
                }
            });
            IntStream.range(100, 130).forEach(tick -> tick(nodes, tick));
            nodes.values()
                    .forEach(node -> assertThat(node.opinion("started").isUp()).isFalse());
            afterDelivery = () -> {};
        }
    }

    @Test
    void findingsCountAgainSoonAfterAPartitionEvenAroundABrokenLink() {
        Map<String, Gossip> nodes = withDeadNode();
        breakLink(Set.of("a", "b"));
        IntStream.range(100, 140).forEach(tick -> tick(nodes, tick));
        for (Gossip node : nodes.values()) {
            assertThat(node.dead()).isEmpty();
            assertThat(node.findings("a", "")).containsEntry("serving", true);
        }
    }

    @Test
    void aFewNodesShareTheirChecksDespiteManyStoppedOnes() {
        var fleet = new GossipFleet(36, 1_500, /* seed= */ 0);
        fleet.stop(node -> node >= 4);
        assertThat(fleet.secondsUntil(fleet::isSettled)).isLessThan(20);
    }

    @Test
    void packetsFitIntoTheMinimumMtuOfIpv6() {
        var fleet = new GossipFleet(4, 300, /* seed= */ 0);
        fleet.runSeconds(10);
        assertThat(fleet.oversizedDatagrams).isZero();
        assertThat(fleet.isSettled()).isTrue();
    }

    @Test
    void pushesBackOffWhileOnlySmallDatagramsArrive() {
        Map<String, Gossip> nodes = connected("a", "b");
        String subject = "x".repeat(600);
        Objects.requireNonNull(nodes.get("a")).step(new Input.Found(subject, true), 0, random);
        isLost = sent -> !sent.message().news().isEmpty();
        IntStream.range(10, 50).forEach(tick -> tick(nodes, tick));

        long pushes = IntStream.range(50, 250)
                .mapToObj(tick -> tick(nodes, tick))
                .flatMap(List::stream)
                .filter(isLost.and(sent -> sent.message().kind() == Message.Kind.PING))
                .count();

        assertThat(pushes).isBetween(1L, 10L);
    }

    @Test
    @Tag("exhaustive")
    void aHealthChangeArrivesWhileAnEndpointIsRemovedEverySecond() {
        for (int nodes = 3; nodes <= 5; nodes++) {
            var fleet = new GossipFleet(nodes, 10_000, /* seed= */ nodes);
            fleet.siteDelayMillis = 75;
            fleet.secondsUntil(fleet::isSettled);
            for (int second = 0; second < 15; second++) {
                fleet.remove(second);
                if (second % 5 == 0) {
                    fleet.toggle(endpoint -> endpoint >= 9_980);
                }
                fleet.runSeconds(1);
                if (second % 5 == 4) {
                    assertThat(fleet.hasOutdatedVotes())
                            .as("%d nodes, second %d", nodes, second)
                            .isFalse();
                }
            }
            assertThat(fleet.secondsUntil(fleet::isSettled)).isLessThan(10);
        }
    }

    @Test
    void aFindingOutlivesItsOwnPostponedWithdrawal() {
        Map<String, Gossip> nodes = connected("a", "b");
        Gossip a = Objects.requireNonNull(nodes.get("a"));
        List.of("x", "y", "z").forEach(subject -> a.step(new Input.Found(subject, true), 0, random));
        List.of("x", "y", "z").forEach(subject -> a.step(new Input.Withdrawn(Set.of(subject)), 0, random));
        assertThat(a.opinion("z").isUp()).isNull();
        a.step(new Input.Found("z", true), 0, random);
        IntStream.range(10, 15).forEach(tick -> tick(nodes, tick));
        nodes.values().forEach(node -> assertThat(node.findings("a", "")).containsOnlyKeys("z"));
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
            if (to != null && !isLost.test(sent.get(i))) {
                var received = new Input.Received(sent.get(i).message());
                sent.addAll(sends(to.step(received, tick * Gossip.TICK_NANOS, random)));
                afterDelivery.run();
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
        for (int tick = 0; tick < 4 * PeerFailureDetector.PERIOD_TICKS; tick++) {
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
