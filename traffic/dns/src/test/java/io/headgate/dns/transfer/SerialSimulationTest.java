package io.headgate.dns.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.SignedZones;
import io.headgate.dns.wire.TestZones;
import io.headgate.testkit.TestLevel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs the serial logic of a fleet through changes, rollbacks, lagging nodes, partitions, restarts, clock skew,
 * interleaved writes and restored stores. No serial may name two contents, no node's serial may go back, and a healed
 * fleet must agree on a serial that is at least every earlier one.
 */
class SerialSimulationTest {
    private static final String ZONE = "example.test";
    private static final TransferPolicy POLICY = new TransferPolicy(List.of(), /* hasWrittenSerial= */ false);
    private static final List<ZoneContent> CONTENTS = IntStream.range(0, 4)
            .mapToObj(i -> TestTransfers.snapshot(TestZones.zone("www.example.test. 60 A 192.0.2." + i))
                    .withKeys(i == 0 ? Map.of() : Map.of(TestTransfers.APEX, SignedZones.keys(TestZones.APEX))))
            .map(TestTransfers::content)
            .toList();

    @Test
    void serialsRiseAndNameOneContent() {
        for (int run = 0; run < TestLevel.cases(1_000); run++) {
            new Fleet(TestLevel.seed() + run).run();
        }
    }

    private static final class Node {
        final String name;
        final long skewSeconds;
        ZoneContent content = CONTENTS.getFirst();
        long revision;
        boolean isCutOff;

        @Nullable
        SerialAssignment known;

        @Nullable
        HeldVersion held;

        @Nullable
        Long served;

        /** A write that has been decided but has not reached the store. */
        @Nullable
        Runnable pending;

        Node(String name, long skewSeconds) {
            this.name = name;
            this.skewSeconds = skewSeconds;
        }
    }

    private static final class Fleet {
        private final long seed;
        private final SplittableRandom random;
        private final List<Node> nodes;
        private final Map<String, NodeOffers> offers = new TreeMap<>();
        private final Map<Long, String> transferred = new HashMap<>();
        private long nowSeconds = 1_800_000_000;
        private long revision;
        private ZoneContent configured = CONTENTS.getFirst();
        private @Nullable SerialAssignment stored;
        private @Nullable SerialAssignment backup;
        private long writes;

        Fleet(long seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            nodes = IntStream.range(0, 1 + random.nextInt(4))
                    .mapToObj(i -> new Node("n" + i, random.nextInt(-30, 30)))
                    .toList();
        }

        void run() {
            for (int step = 0; step < 300; step++) {
                disturb(nodes.get(random.nextInt(nodes.size())));
                nodes.forEach(this::serve);
            }
            for (int round = 0; round < 2 + 2 * nodes.size(); round++) {
                for (Node node : nodes) {
                    node.isCutOff = false;
                    activate(node);
                    observe(node);
                    commit(node);
                    serve(node);
                }
            }
            SerialAssignment last = Objects.requireNonNull(stored);
            for (Node node : nodes) {
                HeldVersion held = Objects.requireNonNull(node.held, "seed " + seed);
                assertThat(held.assignment()).as("seed %d", seed).isEqualTo(last);
                assertThat(held.version().content()).as("seed %d", seed).isSameAs(configured);
            }
            assertThat(transferred.keySet())
                    .as("seed %d", seed)
                    .allMatch(serial -> Serials.hasReached(last.serialAt(nowSeconds + 30), serial));
        }

        private void disturb(Node node) {
            nowSeconds += random.nextInt(20) == 0 ? random.nextInt(10 * 86_400) : random.nextInt(3);
            switch (random.nextInt(20)) {
                case 0, 1 -> {
                    revision++;
                    configured = CONTENTS.get(random.nextInt(CONTENTS.size()));
                }
                case 2 -> node.content = CONTENTS.get(random.nextInt(CONTENTS.size())); // its own zone file
                case 3 -> {
                    node.isCutOff = !node.isCutOff;
                    node.pending = null;
                }
                case 4 -> offers.keySet().removeIf(name -> node.isCutOff && name.equals(node.name));
                case 5 -> {
                    node.held = null; // a restart
                    node.pending = null;
                }
                case 6 -> backup = stored;
                case 7 -> restoreSometimes();
                case 8, 9, 10, 11 -> activate(node);
                case 12, 13, 14, 15 -> observe(node);
                default -> commit(node);
            }
        }

        /** A restore takes time, in which the clock passes the serials of a burst of changes. */
        private void restoreSometimes() {
            if (backup != null && random.nextInt(4) == 0) {
                stored = backup;
                writes++;
                nowSeconds += 3_600;
            }
        }

        private void activate(Node node) {
            if (!node.isCutOff) {
                node.content = configured;
                node.revision = revision;
            }
        }

        private void observe(Node node) {
            if (node.isCutOff) {
                return;
            }
            var own = new NodeOffers(
                    node.name, node.revision, false, new TreeMap<>(Map.of(ZONE, node.content.offer(POLICY))));
            offers.put(node.name, own);
            node.known = stored != null && stored.supersedes(node.known) ? stored : node.known;
            SerialAssignment next = new SerialElection(own, () -> List.copyOf(offers.values()), random.nextBoolean())
                    .decide(ZONE, stored, node.known, nowSeconds + node.skewSeconds);
            long seen = writes;
            node.pending = next == null
                    ? null
                    : () -> {
                        if (writes == seen) {
                            writes++;
                            stored = next;
                        }
                    };
        }

        private void commit(Node node) {
            if (node.pending != null) {
                node.pending.run();
                node.pending = null;
            }
        }

        private void serve(Node node) {
            node.held = HeldVersion.next(node.held, node.known, node.content, nowSeconds + node.skewSeconds);
            if (node.held == null) {
                return;
            }
            ZoneVersion version = node.held.version();
            String digest = version.content().digest();
            if (!transferred.computeIfAbsent(version.serial(), _ -> digest).equals(digest)) {
                throw new AssertionError("seed " + seed + ": serial " + version.serial() + " names two contents");
            }
            if (node.served != null && !Serials.hasReached(version.serial(), node.served)) {
                throw new AssertionError("seed " + seed + ": the serial of " + node.name + " went back");
            }
            node.served = version.serial();
        }
    }
}
