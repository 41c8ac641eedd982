package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.TestLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs three nodes against a store that loses requests and responses and commits late, with partitions, crashes and
 * resets. Other nodes act before and after every operation of the store. Each request checks both bounds:
 *
 * <ul>
 *   <li>A node never sees more usage than was admitted, so it never rejects below the quota.
 *   <li>It sees all that it has admitted itself, and all that any process had admitted before a successful round that
 *       preceded its own. So only what was admitted since those rounds can exceed the quota.
 * </ul>
 *
 * <p>Counts that pass through the inbox need further rounds, so there the second bound is checked at the end.
 */
class UsageSimulationTest {
    private static final int KEYS = 6;

    /** The keys from this one on are reset now and then, which cancels counts. */
    private static final int FIRST_RESET_KEY = 4;

    private static final long QUOTA = 600;

    @Test
    void bothBoundsHoldUnderCrashesPartitionsAndLostResponses() {
        Set<String> reached = new HashSet<>();
        for (int i = 0; i < TestLevel.cases(100); i++) {
            new Fleet(
                            TestLevel.seed() + i,
                            /* crashes= */ i % 2 == 0,
                            reached,
                            (storage, number) -> new UsageProcess(storage, number, AggregationPolicy.NEVER))
                    .run();
        }
        assertThat(reached)
                .containsExactlyInAnyOrder("rejection", "crash", "conflict", "late commit", "reset", "read checkpoint");
    }

    @Test
    void countsThatPassThroughTheInboxAreCountedExactlyOnce() {
        searchWithInbox(3, UsageSimulationTest::withVaryingCrowdSize);
    }

    @Test
    @Tag("exhaustive")
    void countsThatPassThroughTheInboxAreCountedExactlyOnceWithManySeeds() {
        searchWithInbox(TestLevel.cases(300), UsageSimulationTest::withVaryingCrowdSize);
    }

    /** Returns processes that disagree on when to use the inbox, so that both ways of writing are in use. */
    private static CountingProcess withVaryingCrowdSize(UsageStorage storage, int number) {
        return new UsageProcess(storage, number, 1 + number % 3);
    }

    static void searchWithInbox(int cases, CountingProcess.Factory factory) {
        Set<String> reached = new HashSet<>();
        for (int i = 0; i < cases; i++) {
            new Fleet(TestLevel.seed() + i, /* crashes= */ i % 2 == 0, reached, factory).run();
        }
        assertThat(reached).contains("inbox", "conflict", "late commit", "reset");
    }

    private static final class Fleet {
        private record Reset(int key, long position, long admittedBefore) {}

        private final long seed;
        private final Random random;
        private final boolean crashes;
        private final Set<String> reached;
        private final MemoryUsageStorage store = new MemoryUsageStorage();
        private final List<Node> nodes = new ArrayList<>();
        private final List<Runnable> delayed = new ArrayList<>();
        private final List<Reset> resets = new ArrayList<>();
        private final long[] admitted = new long[KEYS];

        /** The amounts that all processes had admitted before their last successful rounds. */
        private final long[] durable = new long[KEYS];

        private final CountingProcess.Factory factory;
        private long nowNanos;
        private boolean hasUsedInbox;
        private int started;
        private boolean isHealed;

        Fleet(long seed, boolean crashes, Set<String> reached, CountingProcess.Factory factory) {
            this.factory = factory;
            this.seed = seed;
            this.crashes = crashes;
            this.reached = reached;
            random = new Random(seed);
        }

        void run() {
            for (int i = 0; i < 3; i++) {
                nodes.add(new Node());
            }
            for (int i = 0; i < 4_000; i++) {
                step();
            }
            isHealed = true;
            settle();
            delayed.forEach(Runnable::run);
            for (int i = 0; i < 2; i++) {
                nodes.add(new Node());
            }
            settle();
            assertThat(store.inbox()).as("seed " + seed).isEmpty();
            for (Node node : nodes) {
                for (int key = 0; key < KEYS; key++) {
                    node.checkBounds(key);
                    assertThat(node.process.used(key))
                            .isEqualTo(nodes.getLast().process.used(key));
                }
            }
            if (!crashes) {
                assertThat(nodes.getLast().process.used(0)).as("seed " + seed).isEqualTo(admitted[0]);
            }
        }

        private void settle() {
            for (int i = 0; i < 4; i++) {
                nowNanos += TimeUnit.SECONDS.toNanos(2);
                nodes.forEach(Node::round);
            }
            nodes.forEach(node -> assertThat(node.round()).as("seed " + seed).isTrue());
        }

        private void step() {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(random.nextInt(200) == 0 ? 6_000 : random.nextInt(150));
            int index = random.nextInt(nodes.size());
            Node node = nodes.get(index);
            int action = random.nextInt(1_000);
            if (action < 600) {
                node.request(random.nextInt(KEYS), 1 + random.nextInt(3));
            } else if (action < 950) {
                node.round();
            } else if (action < 990 && !delayed.isEmpty()) {
                delayed.remove(random.nextInt(delayed.size())).run();
            } else if (action == 990) {
                node.isCutOff = !node.isCutOff;
            } else if (action == 991 && crashes) {
                reached.add("crash");
                node.isDead = true;
                nodes.set(index, new Node());
            } else if (action > 996) {
                node.reset(random.nextInt(FIRST_RESET_KEY, KEYS));
            }
        }

        /** One process, and its connection to the store. */
        private final class Node implements UsageStorage {
            private final CountingProcess process = factory.start(this, ++started);
            private final long[] own = new long[KEYS];
            private long[] ownDurable = new long[KEYS];
            private final long[] knownOfOthers = new long[KEYS];
            private boolean isBusy;
            private boolean isCutOff;
            private boolean isDead;

            void request(int key, int cost) {
                checkBounds(key);
                if (process.tryCount(key, cost, QUOTA)) {
                    own[key] += cost;
                    admitted[key] += cost;
                } else {
                    reached.add("rejection");
                    assertThat(admittedSinceReset(key) + cost)
                            .as("seed " + seed)
                            .isGreaterThan(QUOTA);
                }
            }

            void checkBounds(int key) {
                long least = key < FIRST_RESET_KEY && (isHealed || !hasUsedInbox) ? own[key] + knownOfOthers[key] : 0;
                long used = process.used(key);
                if (used < least || used > admittedSinceReset(key)) {
                    throw new AssertionError("seed " + seed + ": key " + key + " has used " + used + " (expected: "
                            + least + ".." + admittedSinceReset(key) + ")");
                }
            }

            /** Returns what all nodes have admitted since the last reset that this one has seen. */
            private long admittedSinceReset(int key) {
                long before = 0;
                for (Reset reset : resets) {
                    if (reset.key() == key && reset.position() <= process.position()) {
                        before = reset.admittedBefore();
                    }
                }
                return admitted[key] - before;
            }

            boolean round() {
                long[] ownBefore = own.clone();
                long[] durableBefore = durable.clone();
                if (!attempt(() -> process.roundAt(nowNanos))) {
                    return false;
                }
                for (int key = 0; key < KEYS; key++) {
                    knownOfOthers[key] = durableBefore[key] - ownDurable[key];
                    durable[key] += ownBefore[key] - ownDurable[key];
                }
                ownDurable = ownBefore;
                return true;
            }

            void reset(int key) {
                attempt(() -> process.reset(key));
            }

            private boolean attempt(Work work) {
                if (isBusy) {
                    return false;
                }
                isBusy = true;
                try {
                    work.run();
                    return true;
                } catch (IOException _) {
                    return false;
                } finally {
                    isBusy = false;
                }
            }

            private <T> T call(Supplier<T> operation) throws IOException {
                if (isHealed) {
                    return operation.get();
                }
                interleave();
                int fault = random.nextInt(100);
                if (isCutOff || isDead || fault < 2) {
                    throw new IOException("the request is lost");
                }
                if (fault < 5) {
                    delayed.add(() -> {
                        if (Boolean.TRUE.equals(operation.get())) {
                            reached.add("late commit");
                        }
                    });
                    throw new IOException("the request is delayed");
                }
                T result = operation.get();
                interleave();
                if (isDead || fault < 8) {
                    throw new IOException("the response is lost");
                }
                return result;
            }

            private void interleave() {
                while (random.nextInt(6) == 0) {
                    step();
                }
            }

            @Override
            public byte @Nullable [] get(String name) throws IOException {
                return call(() -> Optional.ofNullable(store.values.get(name))).orElse(null);
            }

            @Override
            public SortedMap<String, byte[]> range(String from, String to) throws IOException {
                if (from.contains("/checkpoint/") && !isHealed) {
                    reached.add("read checkpoint");
                }
                return call(() -> store.range(from, to));
            }

            @Override
            public void put(String name, byte[] value) throws IOException {
                call(() -> {
                    store.put(name, value);
                    return name;
                });
            }

            @Override
            public void delete(String from, String to) throws IOException {
                call(() -> {
                    store.delete(from, to);
                    return from;
                });
            }

            @Override
            public boolean replace(String name, byte @Nullable [] expected, byte[] value, Map<String, byte[]> others)
                    throws IOException {
                List<UsageEntry> entries = new ArrayList<>();
                for (Map.Entry<String, byte[]> other : others.entrySet()) {
                    if (other.getKey().contains("/entry/")) {
                        entries.add(UsageCodec.entry(other.getValue()));
                    } else {
                        hasUsedInbox = true;
                        reached.add("inbox");
                    }
                }
                long position = entries.isEmpty() ? 0 : UsageCodec.head(value).position();
                return call(() -> {
                    if (!store.replace(name, expected, value, others)) {
                        reached.add("conflict");
                        return false;
                    }
                    if (!entries.isEmpty() && entries.getFirst() instanceof UsageEntry.Reset(var key)) {
                        reached.add("reset");
                        resets.add(new Reset((int) key.low(), position, admitted[(int) key.low()]));
                    }
                    return true;
                });
            }
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }
}
