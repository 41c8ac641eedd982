package io.headgate.cache.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.purge.MemoryJournalStorage;
import io.headgate.cache.purge.MemoryJournalStorage.Disk;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeJournal;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.cache.purge.PurgePosition;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.MemberStore;
import io.headgate.testkit.TestLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Interleaves the steps of three nodes with partitions, crashes, handovers, disk faults, pruning and restored stores.
 * Once the store shows a node's acknowledgement of a purge, no process of that node may ever find an older entry valid.
 */
class PurgeSimulationTest {
    private static final int URLS = 4;
    private static final int STEPS = 300;
    private static final KeyRange KEYS = KeyRange.prefix(Bytes.of("/headgate/cache/"));

    /** The rare situations that the runs have reached. */
    private final Set<String> reached = new TreeSet<>();

    /** An entry in memory or on disk. A process of another epoch has no use for it. */
    private record Entry(String url, long epoch, long sequence, int fetchedAt) {
        boolean isValidIn(PurgeLog log) {
            return epoch == log.epoch() && !log.isPurged(url, List.of(), sequence);
        }
    }

    private record Sent(String url, PurgePosition position, int sentAt) {}

    private record Incarnation(PurgeJournal journal, PurgeSync sync) {}

    private final class World implements AutoCloseable {
        final EphemeralMember member = new EphemeralMember();
        final MemberStore store = new MemberStore(member, Duration.ofSeconds(5));
        final long seed;
        final Random random;
        final List<Node> nodes = new ArrayList<>();
        final List<Sent> sent = new ArrayList<>();
        final PurgeSync operator;
        List<KeyValue> backup = List.of();
        int now;

        World(long seed) {
            this.seed = seed;
            random = new Random(seed);
            for (String name : List.of("a", "b", "c")) {
                nodes.add(new Node(name));
                report(name, /* hasCache= */ true);
            }
            operator = nodes.getFirst().current.sync();
        }

        void report(String name, @Nullable Boolean hasCache) {
            NodeReport report = NodeReport.builder(name, name)
                    .revision(1)
                    .hasCache(hasCache)
                    .build();
            store.put(report.key(), report.value());
        }

        final class Node {
            final String name;
            final MemoryJournalStorage storage = new MemoryJournalStorage();
            final List<Entry> entries = new ArrayList<>();

            /** The entries of a successor, which reach the disk only if it takes over. */
            final List<Entry> unwritten = new ArrayList<>();

            /** By URL, the time of the last purge that the node has acknowledged. */
            final Map<String, Integer> acknowledged = new HashMap<>();

            Incarnation current;

            @Nullable
            Incarnation successor;

            boolean isPartitioned;

            Node(String name) {
                this.name = name;
                current = start(/* isSuccessor= */ false);
            }

            Incarnation start(boolean isSuccessor) {
                unwritten.clear();
                var journal = new PurgeJournal(storage, isSuccessor, now * 100_000L, _ -> {});
                journal.keepFile(!name.equals("c"));
                return new Incarnation(journal, new PurgeSync(name, store, journal, random));
            }

            List<Incarnation> processes() {
                return successor == null ? List.of(current) : List.of(current, successor);
            }

            void step() {
                Incarnation process = processes().get(random.nextInt(processes().size()));
                PurgeLog log = process.journal().log();
                int kind = random.nextInt(100);
                if (kind < 25) {
                    (process.equals(current) ? entries : unwritten)
                            .add(new Entry("h/" + random.nextInt(URLS), log.epoch(), log.sequence(), now));
                } else if (kind < 80 && !isPartitioned) {
                    useStore(process.sync(), kind);
                } else if (kind >= 80) {
                    suffer(kind);
                }
            }

            void useStore(PurgeSync sync, int kind) {
                if (kind < 35) {
                    submit(sync, "h/" + random.nextInt(URLS));
                } else if (kind < 57) {
                    sync.catchUp();
                } else if (sync.acknowledge() && successor != null) {
                    reached.add("an acknowledgement in flight at a handover");
                }
            }

            void suffer(int kind) {
                switch (kind) {
                    case 80, 81, 82 -> isPartitioned = !isPartitioned && random.nextBoolean();
                    case 83, 84 -> {
                        successor = null;
                        current = start(/* isSuccessor= */ false);
                    }
                    case 85, 86 -> storage.disk = random.nextBoolean() ? Disk.FULL : Disk.READ_ONLY;
                    case 87, 88 -> {
                        storage.disk = Disk.WORKING;
                        current.journal().flush();
                    }
                    case 89 ->
                        storage.content = Arrays.copyOf(storage.content, random.nextInt(1 + storage.content.length));
                    default -> handOver();
                }
            }

            void handOver() {
                Incarnation next = successor;
                if (next == null) {
                    if (random.nextBoolean()) {
                        current.journal().pause();
                        successor = start(/* isSuccessor= */ true);
                    }
                    return;
                }
                successor = null;
                if (random.nextInt(4) == 0) {
                    current.journal().resume();
                } else {
                    current = next;
                    entries.addAll(unwritten);
                    next.journal().takeOver();
                }
            }

            void check() {
                entries.forEach(entry -> check(entry, processes()));
                if (successor != null) {
                    List<Incarnation> only = List.of(successor);
                    unwritten.forEach(entry -> check(entry, only));
                }
            }

            void check(Entry entry, List<Incarnation> users) {
                boolean isValid = users.stream()
                        .anyMatch(process -> entry.isValidIn(process.journal().log()));
                if (isValid && entry.fetchedAt() < acknowledged.getOrDefault(entry.url(), 0)) {
                    throw new AssertionError("seed " + seed + ", step " + now + ": " + name + " serves " + entry);
                }
                if (isValid && acknowledged.values().stream().anyMatch(at -> at > entry.fetchedAt())) {
                    reached.add("an entry that outlasts the purge of another");
                }
                if (isValid && current.journal().log().sequence() - entry.sequence() > 1 << 30) {
                    reached.add("an entry that outlasts its process");
                }
            }
        }

        PurgePosition submit(PurgeSync sync, String url) {
            PurgePosition position =
                    sync.submit(List.of(new Purge.Url(url)), now).position();
            sent.add(new Sent(url, position, now));
            return position;
        }

        void step() {
            now++;
            switch (random.nextInt(100)) {
                case 0, 1 -> operator.prune(random.nextInt(600), now);
                case 2 -> backup = store.range(KEYS, 0);
                case 3 -> {
                    store.delete(KEYS);
                    backup.forEach(found -> store.put(found.key(), found.value()));
                }
                case 4 -> damageAKey();
                default -> nodes.get(random.nextInt(nodes.size())).step();
            }
            observe();
        }

        void damageAKey() {
            List<KeyValue> keys = store.range(KEYS, 0);
            if (!keys.isEmpty() && random.nextBoolean()) {
                store.put(keys.get(random.nextInt(keys.size())).key(), Bytes.of("null"));
            }
        }

        void observe() {
            var progress = operator.progress(now);
            for (Sent purge : sent.subList(Math.max(0, sent.size() - 3), sent.size())) {
                List<String> purged = progress.apply(purge.position())
                        .map(PurgeResult::purged)
                        .orElse(List.of());
                nodes.stream()
                        .filter(node -> purged.contains(node.name))
                        .forEach(node -> node.acknowledged.merge(purge.url(), purge.sentAt(), Math::max));
            }
            nodes.forEach(Node::check);
        }

        void healAndPurge() {
            now++;
            PurgePosition last = submit(operator, "h/0");
            for (Node node : nodes) {
                node.storage.disk = Disk.WORKING;
                node.successor = null;
                node.current.journal().resume();
                assertThat(progress(last).pending()).contains(new PurgeResult.Pending(node.name, "running"));
                node.current.sync().catchUp();
                node.current.sync().acknowledge();
            }
            observe();
            assertThat(progress(last).purged()).as("seed %d", seed).containsExactly("a", "b", "c");
        }

        PurgeResult progress(PurgePosition purge) {
            return operator.progress(Duration.ofMinutes(++now).toNanos())
                    .apply(purge)
                    .orElseThrow();
        }

        @Override
        public void close() {
            store.close();
            member.close();
        }
    }

    @Test
    void noNodeServesAnEntryAfterAcknowledgingItsPurge() {
        for (int run = 0; run < TestLevel.cases(100); run++) {
            try (var world = new World(TestLevel.seed() + run)) {
                for (int step = 0; step < STEPS; step++) {
                    world.step();
                }
                world.healAndPurge();
            }
        }
        assertThat(reached).hasSize(3);
    }

    /** The restored store gives its number to another purge, whose entry is then pruned. */
    @Test
    void aPurgeThatARestoreHasLostIsNeverReportedAsApplied() {
        try (var world = new World(0)) {
            world.submit(world.operator, "h/0");
            List<KeyValue> backup = world.store.range(KEYS, 0);
            PurgePosition lost = world.submit(world.operator, "h/1");
            world.store.delete(KEYS);
            backup.forEach(found -> world.store.put(found.key(), found.value()));
            world.submit(world.operator, "h/2");
            world.healAndPurge();
            assertThat(world.operator.progress(0).apply(lost)).isEmpty();

            world.operator.prune(/* retainedBytes= */ 0, world.now);

            assertThat(world.operator.progress(0).apply(lost)).isEmpty();
        }
    }

    @Test
    void onlyNodesThatMayHaveACacheArePending() {
        try (var world = new World(0)) {
            for (World.Node node : world.nodes) {
                node.current.sync().catchUp();
                node.current.sync().acknowledge();
            }
            world.report("witness", /* hasCache= */ null);
            world.report("new", /* hasCache= */ true);
            // a is downgraded, b is lost, and c has been removed.
            world.report("a", /* hasCache= */ null);
            world.store.delete(new KeyRange(Bytes.of("/headgate/node/b"), Bytes.of("/headgate/node/d")));
            world.store.put(Bytes.of("/headgate/roster/b"), Bytes.of("""
                    {"node": "b", "revision": 1, "state": "lost", "since": "noon"}"""));

            assertThat(world.progress(world.submit(world.operator, "h/0")).pending())
                    .containsExactly(
                            new PurgeResult.Pending("b", "lost since noon"), new PurgeResult.Pending("new", "running"));
            assertThat(world.store.range(KeyRange.prefix(Bytes.of("/headgate/cache/acks/")), 0))
                    .hasSize(1);
        }
    }

    @Test
    void entriesArePrunedBySizeAndByAge() {
        try (var world = new World(0)) {
            var entries = KeyRange.prefix(Bytes.of("/headgate/cache/purges/"));
            for (int i = 0; i < 200; i++) {
                world.submit(world.operator, "h/" + i);
            }

            world.operator.prune(PurgeRepository.RETAINED_BYTES, 0);
            assertThat(world.store.range(entries, 0)).hasSize(200);
            world.operator.prune(/* retainedBytes= */ 2_000, 0);
            assertThat(world.store.range(entries, 0)).hasSizeBetween(5, 15);
            world.operator.prune(PurgeRepository.RETAINED_BYTES, PurgeRepository.RETAINED_AGE.toMillis() + 1);
            assertThat(world.store.range(entries, 0)).isEmpty();
        }
    }
}
