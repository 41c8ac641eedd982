package io.headgate.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the gossip classes of the built checkout that {@code -Dheadgate.previous} names beside the current ones. */
@Tag("exhaustive")
@EnabledIfSystemProperty(named = "headgate.previous", matches = ".+")
class PreviousReleaseGossipTest {
    private final Random random = new Random(1);
    private final Map<String, ReflectedNode> nodes = new TreeMap<>();
    private final SortedSet<String> names =
            IntStream.range(10, 40).mapToObj(i -> "edge-" + i).collect(Collectors.toCollection(TreeSet::new));
    private long nowNanos;

    /** The name of the node that receives nothing, or empty. */
    private String deaf = "";

    private static URLClassLoader previous() throws IOException {
        Path classes = Path.of(System.getProperty("headgate.previous"), "traffic/gossip/target/classes");
        return new URLClassLoader(new URL[] {classes.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    @Test
    void bothReleasesAssignTheSameCheckers() throws IOException, ReflectiveOperationException {
        try (var previous = previous()) {
            Class<?> old = type(previous, "CheckerAssignment");
            Constructor<?> constructor = old.getDeclaredConstructor(String.class, SortedSet.class);
            Method includes = old.getDeclaredMethod("includes", String.class);
            constructor.setAccessible(true);
            includes.setAccessible(true);
            for (String name : names) {
                var assignment = new CheckerAssignment(name, names);
                Object earlier = constructor.newInstance(name, names);
                for (int i = 0; i < 1_000; i++) {
                    String subject = "api/" + i;
                    assertThat(includes.invoke(earlier, subject)).isEqualTo(assignment.includes(subject));
                }
            }
        }
    }

    @Test
    void aMixedFleetSharesFindingsAndDetectsFailures() throws IOException {
        try (var previous = previous()) {
            List<ClassLoader> releases = List.of(previous, getClass().getClassLoader());
            names.forEach(name -> start(name, releases.get(nodes.size() % 2)));
            everyNodeVotes(true);
            for (int i = 0; i < 300; i++) {
                tick();
                assertThat(agreeOnMembership()).isTrue();
            }

            // An upgrade and a rollback.
            start("edge-10", releases.get(1));
            start("edge-11", previous);
            everyNodeVotes(false);

            nodes.keySet().removeAll(names.tailSet("edge-30"));
            runUntil(this::agreeOnMembership, 100);
            everyNodeVotes(true);
        }
    }

    @Test
    void aNodeThatBrieflyReceivesNothingGetsNoPeerDeclaredDead() throws IOException {
        IntStream.range(40, 70).forEach(i -> names.add("edge-" + i));
        try (var previous = previous()) {
            names.forEach(
                    name -> start(name, nodes.size() % 20 == 0 ? getClass().getClassLoader() : previous));
            runUntil(this::agreeOnMembership, 300);
            List<String> healthy = names.stream().skip(1).toList();
            for (int deafTicks : List.of(20, 25, 30, 60)) {
                for (int i = 0; i < 100; i++) {
                    deaf = i < deafTicks ? names.first() : "";
                    tick();
                    for (String name : healthy) {
                        ReflectedNode node = Objects.requireNonNull(nodes.get(name));
                        var present = (Set<?>) call(node.gossip, "present");
                        assertThat(healthy)
                                .as("tick %d, deaf for %d", i, deafTicks)
                                .allMatch(present::contains);
                    }
                }
            }
        }
    }

    @Test
    void aFewNodesOfThePreviousReleaseLearnOfALostSiteInTime() throws IOException {
        IntStream.range(100, 270).forEach(i -> names.add("node-" + i));
        try (var previous = previous()) {
            names.forEach(name ->
                    start(name, nodes.size() % 20 == 0 ? previous : getClass().getClassLoader()));
            runUntil(this::agreeOnMembership, 300);
            nodes.keySet().removeAll(names.tailSet("node-204"));
            runUntil(this::agreeOnMembership, 100);
        }
    }

    private void start(String name, ClassLoader release) {
        var node = new ReflectedNode(name, release);
        nodes.put(name, node);
        node.step("Nodes", names);
    }

    /** Reports more findings than fit into a datagram, and waits until every node counts them all. */
    private void everyNodeVotes(boolean isUp) {
        List<String> subjects = IntStream.range(0, 50)
                .mapToObj(i -> "api/10.0.0." + i + ":8080")
                .toList();
        nodes.values().forEach(node -> subjects.forEach(subject -> node.step("Found", subject, isUp)));
        for (ReflectedNode node : nodes.values()) {
            for (String subject : subjects) {
                runUntil(() -> node.votes(subject, isUp) == nodes.size() - 1, 600);
            }
        }
    }

    private boolean agreeOnMembership() {
        return nodes.values().stream()
                .allMatch(node -> call(node.gossip, "present").equals(nodes.keySet()));
    }

    private void runUntil(BooleanSupplier condition, int maxTicks) {
        for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
            assertThat(ticks).isLessThan(maxTicks);
            tick();
        }
    }

    private void tick() {
        nowNanos += Gossip.TICK_NANOS;
        nodes.values().forEach(node -> node.step("Tick"));
    }

    /** A node of either release. Its datagrams arrive at once, except for 1% that are lost. */
    private final class ReflectedNode {
        final ClassLoader release;
        final Class<?> codec;
        final Object gossip;

        ReflectedNode(String name, ClassLoader release) {
            this.release = release;
            codec = type(release, "GossipCodec");
            gossip = create(type(release, "Gossip"), name, 1 + nowNanos);
        }

        int votes(String subject, boolean isUp) {
            return (Integer) call(call(gossip, "opinion", subject), isUp ? "othersUp" : "othersDown");
        }

        void step(String kind, Object... arguments) {
            Object input = create(type(release, "Gossip$Input$" + kind), arguments);
            for (Object effect : (List<?>) call(gossip, "step", input, nowNanos, random)) {
                boolean isSend = type(release, "Gossip$Effect$Send").isInstance(effect);
                ReflectedNode target = isSend ? nodes.get((String) call(effect, "to")) : null;
                if (target != null && !target.equals(nodes.get(deaf)) && random.nextInt(100) > 0) {
                    Object datagram = call(codec, "encode", call(effect, "message"));
                    target.step("Received", call(target.codec, "decode", datagram));
                }
            }
        }
    }

    private static Class<?> type(ClassLoader release, String name) {
        try {
            return release.loadClass("io.headgate.gossip." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object create(Class<?> type, Object... arguments) {
        try {
            return type.getConstructors()[0].newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Calls a public method of an object, or a static one of a class. */
    private static Object call(Object target, String name, Object... arguments) {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        try {
            return Arrays.stream(type.getMethods())
                    .filter(method -> method.getName().equals(name))
                    .findFirst()
                    .orElseThrow()
                    .invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
