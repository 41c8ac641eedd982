package io.headgate.cache.disk;

import static io.headgate.cache.disk.SteppedTier.BLOCK;
import static io.headgate.cache.disk.TestEntries.FOR_A_DAY;
import static io.headgate.cache.disk.TestEntries.entry;
import static io.headgate.cache.disk.TestEntries.file;
import static io.headgate.cache.disk.TestEntries.files;
import static io.headgate.cache.disk.TestEntries.head;
import static io.headgate.cache.disk.TestEntries.key;
import static io.headgate.cache.disk.TestEntries.url;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.cache.policy.Freshness;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskTierTest {
    private static final String LARGE = "x".repeat(200_000);

    private final PurgeLog purges = new PurgeLog();
    private Path directory = Path.of("");

    @BeforeEach
    void chooseDirectory(@TempDir Path data) {
        directory = data.resolve("cache/node");
    }

    private void store(String... keys) {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            Stream.of(keys).forEach(key -> disk.save(key, "old"));
        }
    }

    private static void saveMany(SteppedTier disk, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            disk.save(prefix + i, "body");
            disk.settle();
        }
    }

    @Test
    void entriesAndMarkersAreFoundAfterARestartBeforeAndAfterIndexing() {
        var marker = new DiskEntry(key("m"), url("m"), 0, List.of("accept"), null, null);
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.save("empty", "");
            disk.save("large", LARGE);
            disk.save(marker);
        }
        try (var disk = SteppedTier.starting(directory, purges)) {
            for (boolean isIndexed : List.of(false, true)) {
                assertThat(disk.load("empty")).isEmpty();
                assertThat(disk.load("large")).isEqualTo(LARGE);
                assertThat(disk.loadEntry("m")).isEqualTo(marker);
                assertThat(disk.load("other")).isNull();
                assertThat(disk.tier.stats().isIndexed()).isEqualTo(isIndexed);
                disk.settle();
            }
            assertThat(disk.tier.mayContain(key("other"))).isFalse();
            assertThat(disk.tier.stats().bytes()).isEqualTo(51 * BLOCK);
        }
    }

    @Test
    void onlyTheOwnerCanAccessTheFiles() throws IOException {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.save("a", "private");
            disk.await(disk.tier::release);
            disk.tier.removeUrl(url("b"));
        }
        assertThat(files(directory)).hasSizeGreaterThan(1);
        try (Stream<Path> paths = Files.walk(requireNonNull(directory.getParent()))) {
            for (Path path : paths.toList()) {
                assertThat(PrivateFiles.isPrivate(path)).as("%s", path).isTrue();
            }
        }
    }

    @Test
    void removalsBeforeIndexingSurviveARestart() throws IOException {
        store("a#1", "a#2", "b", "c");
        try (var disk = SteppedTier.starting(directory, purges)) {
            disk.tier.removeUrl(url("a"));
            disk.tier.remove(key("b"));
            assertThat(Stream.of("a#1", "a#2", "b").map(disk::load)).containsOnlyNulls();
        }
        try (var disk = SteppedTier.starting(directory, purges)) {
            assertThat(Stream.of("a#1", "a#2", "b").map(disk::load)).containsOnlyNulls();
            disk.settle().maintain();
            assertThat(files(directory)).containsExactly(file(directory, "c"));
        }
    }

    @Test
    void tooManyWaitingRemovalsDiscardAllFiles() throws IOException {
        store("a");
        try (var disk = SteppedTier.starting(directory, purges)) {
            IntStream.rangeClosed(0, DiskLimits.PENDING_REMOVALS).forEach(i -> disk.tier.remove(key("k" + i)));
            assertThat(disk.tier.mayContain(key("a"))).isFalse();
            disk.save("b", "new");
            disk.settle();
            assertThat(files(directory)).containsExactly(file(directory, "b"));
        }
    }

    @Test
    void anEntryThatBecomesInvalidIsDroppedWithTheOlderFile() throws IOException {
        for (int validCalls = 0; validCalls < 2; validCalls++) {
            store("a");
            try (var disk = SteppedTier.indexed(directory, purges)) {
                var left = new AtomicInteger(validCalls);
                DiskEntry entry = entry(disk.memory, "a", "new", 0);
                disk.tier.save(entry, () -> left.getAndDecrement() > 0);
                entry.releaseBody();
                assertThat(disk.settle().load("a")).isNull();
                assertThat(files(directory)).isEmpty();
            }
        }
    }

    @Test
    void aSlowDiskHoldsAnEighthOfTheMemoryAndASkippedEntryRemovesItsOlderFile() {
        store("a");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            IntStream.range(0, 20).forEach(i -> disk.save("k" + i, LARGE));
            disk.save("a", LARGE);
            assertThat(disk.memory.usedBytes()).isLessThan(SteppedTier.MEMORY / 8);
            assertThat(disk.load("a")).isNull();
            assertThat(disk.settle().load("a")).isNull();
            assertThat(disk.tier.stats().skippedWrites()).isEqualTo(16);
        }
    }

    @Test
    void aRefreshOfALargeBodyWritesOnlyItsMetadata() {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            for (String etag : List.of("\"1\"", "\"a much longer one\"", "\"2\"")) {
                disk.save(entry(disk.memory, "a", LARGE, 0, head(FOR_A_DAY, etag)));
                disk.settle().advance(Duration.ofMinutes(1));
                DiskEntry loaded = requireNonNull(disk.loadEntry("a"));
                assertThat(requireNonNull(loaded.head()).etag()).isEqualTo(etag);
                assertThat(TestEntries.consume(loaded)).isEqualTo(LARGE);
            }
            assertThat(disk.tier.stats().writes()).isOne();
        }
    }

    @Test
    void aLargeBodyThatChangesEverySecondIsWrittenEveryTenAndAtTheEnd() {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            for (int second = 10; second < 35; second++) {
                disk.save("a", LARGE + second);
                disk.maintain();
                assertThat(disk.load("a")).isEqualTo(LARGE + second);
                disk.advance(Duration.ofSeconds(1));
            }
            assertThat(disk.tier.stats().writes()).isEqualTo(3);
        }
        try (var disk = SteppedTier.starting(directory, purges)) {
            assertThat(disk.load("a")).isEqualTo(LARGE + 34);
        }
    }

    @Test
    void aDeferredWriteHoldsAPurgedBodyUntilItIsDueOrFlushed() {
        String body = "x".repeat(DiskLimits.LARGE_BODY_BYTES - 1);
        for (boolean isFlushed : List.of(false, true)) {
            var log = new PurgeLog();
            try (var disk = SteppedTier.indexed(directory.resolve("flushed-" + isFlushed), log)) {
                disk.save("a", body + "1");
                disk.settle().save("a", body + "2");
                disk.settle();
                log.add(new Purge.All());
                disk.maintain();
                disk.advance(Duration.ofNanos(DiskLimits.REWRITE_NANOS));
                assertThat(disk.settle().memory.usedBytes()).isEqualTo(66 << 10);

                if (isFlushed) {
                    disk.await(disk.tier::saveForHandover);
                } else {
                    disk.maintain();
                }
                assertThat(disk.memory.usedBytes()).isZero();
                assertThat(disk.tier.stats().writes()).isEqualTo(1);
            }
        }
    }

    @Test
    void theSizeIsBoundedInBlocksAndASmallerBoundEvicts() throws IOException {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.tier.resize(20 * BLOCK);
            saveMany(disk, "k", 50);
            assertThat(files(directory)).hasSize(20);
            disk.tier.resize(5 * BLOCK);
            disk.save("large", LARGE);
            disk.settle();
            assertThat(files(directory)).hasSize(5);
            assertThat(disk.tier.stats().bytes()).isEqualTo(5 * BLOCK);
            assertThat(disk.tier.stats().evictions()).isEqualTo(45);
        }
        try (var disk = new SteppedTier(directory, purges, true, 2 * BLOCK, 1L << 30)) {
            disk.settle();
            assertThat(files(directory)).hasSize(2);
        }
    }

    @Test
    void theHeapBoundsTheNumberOfFilesAtEverySize() throws IOException {
        long heapFor16 = 16L * DiskLimits.HEAP_DIVISOR * DiskLimits.INDEX_BYTES_PER_FILE;
        try (var disk = new SteppedTier(directory, purges, true, 1 << 20, heapFor16)) {
            for (long bytes : List.of(1L << 20, 1L << 40, 1L << 18)) {
                disk.tier.resize(bytes);
                saveMany(disk, "k" + bytes, 30);
                assertThat(files(directory)).hasSize(16);
            }
        }
    }

    @Test
    void anEntryThatIsHotInMemoryOutlastsOthers() {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.tier.resize(20 * BLOCK);
            saveMany(disk, "k", 20);
            for (int round = 0; round < 10; round++) {
                assertThat(disk.tier.touch(key("k0"))).isTrue();
                assertThat(disk.tier.touch(key("k0"))).isTrue();
                saveMany(disk, round + "-", 10);
                saveMany(disk, round + "-", 10);
            }
            assertThat(disk.load("k0")).isNotNull();
            assertThat(disk.tier.touch(key("k1"))).isFalse();
        }
    }

    @Test
    void temporaryFilesGoAndForeignFilesRemain() throws Exception {
        store("a");
        Path temporary = Files.createFile(Path.of(file(directory, "a") + ".tmp"));
        Path foreign = Files.createFile(temporary.resolveSibling("notes.tmp"));
        SteppedTier.indexed(directory, purges).close();
        assertThat(files(directory)).containsExactlyInAnyOrder(file(directory, "a"), foreign);

        DiskTier.delete(new TierDirectory(directory));
        assertThat(files(directory)).containsExactly(foreign);
    }

    @Test
    void aDiscardedTierIsDeletedUnlessItIsOpen() throws Exception {
        store("a");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            DiskTier.delete(new TierDirectory(directory));
            assertThat(disk.load("a")).isEqualTo("old");
        }
        DiskTier.discard(directory);
        Await.until("the directory is deleted", () -> Files.notExists(directory));
    }

    @Test
    void theSweepDeletesPurgedAndUselessFiles() throws IOException {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            var brief = new Freshness(0, 1000, 0, 0);
            disk.save("purged", "");
            disk.save(entry(disk.memory, "expired", "", 0, head(brief, null)));
            disk.save(entry(disk.memory, "validated", "", 0, head(brief, "\"1\"")));
            disk.save(entry(disk.memory, "on-error", "", 0, head(new Freshness(0, 1000, 0, 86_400_000), null)));
            disk.settle().maintain();
            purges.add(new Purge.Url(url("purged")));
            disk.maintain();
            assertThat(files(directory)).hasSize(3).doesNotContain(file(directory, "purged"));

            disk.advance(Duration.ofHours(1));
            disk.maintain();
            assertThat(files(directory))
                    .containsExactlyInAnyOrder(file(directory, "validated"), file(directory, "on-error"));
        }
    }

    @Test
    void theSweepKeepsItsPaceAndEndsHoweverOftenPurgesCome() {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            saveMany(disk, "k", DiskLimits.SWEEP_FILES + 10);
            for (long left : List.of(10L, 0L)) {
                purges.add(new Purge.Tag("tag"));
                disk.maintain();
                assertThat(disk.tier.stats().entries()).isEqualTo(left);
            }
        }
    }

    @Test
    void nothingIsLoadedWhileALoadIsStuck() {
        store("a");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            List<@Nullable DiskEntry> late = new ArrayList<>();
            disk.tier.load(key("a"), late::add);
            disk.advance(Duration.ofSeconds(2));
            disk.maintain();
            disk.maintain();
            assertThat(disk.tier.mayContain(key("a"))).isFalse();
            assertThat(disk.problems).singleElement().asString().contains("does not respond");

            disk.reads.remove().run();
            disk.maintain();
            assertThat(late).hasSize(1).containsOnlyNulls();
            assertThat(disk.load("a")).isEqualTo("old");
            assertThat(disk.tier.stats().problem()).isNull();
        }
    }

    @Test
    void aLackOfMemoryIsAMissThatKeepsTheFile() {
        store("a");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.memory.charge(SteppedTier.MEMORY);
            assertThat(disk.load("a")).isNull();
            disk.memory.charge(-SteppedTier.MEMORY);
            assertThat(disk.settle().load("a")).isEqualTo("old");
        }
    }

    @Test
    void spaceThatOthersNeedIsFreedAndReportedOnce() {
        try (var disk = SteppedTier.indexed(directory, purges)) {
            saveMany(disk, "k", 10);
            disk.free = () -> 1 << 20;
            disk.maintain();
            saveMany(disk, "more", 10);
            assertThat(disk.tier.stats().entries()).isZero();
            assertThat(disk.problems).singleElement().asString().contains("almost full", "52MiB");

            disk.free = () -> 60 << 20;
            saveMany(disk, "k", 10);
            assertThat(disk.tier.stats().problem()).contains("almost full");

            disk.free = () -> SteppedTier.VOLUME;
            saveMany(disk, "k", 10);
            assertThat(disk.tier.stats().entries()).isEqualTo(10);
            assertThat(disk.tier.stats().problem()).isNull();
        }
    }

    @Test
    void anUnusableDirectoryIsAMissUntilItIsRepaired() throws IOException {
        Path obstacle = Files.createFile(requireNonNull(directory.getParent()));
        try (var disk = SteppedTier.indexed(directory, purges)) {
            for (int i = 0; i < 3; i++) {
                disk.save("a", "lost");
                disk.maintain();
                assertThat(disk.load("a")).isNull();
            }
            assertThat(disk.problems).singleElement().asString().contains(directory + " cannot be used");

            Files.delete(obstacle);
            disk.maintain();
            disk.save("a", "kept");
            assertThat(disk.settle().load("a")).isEqualTo("kept");
            assertThat(disk.tier.stats().problem()).isNull();
        }
    }

    @Test
    void aDeletedDirectoryIsCreatedAndLockedAgain() throws IOException {
        store("a");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            Files.move(directory, directory.resolveSibling("deleted"));
            disk.maintain();
            disk.save("b", "new");
            assertThat(disk.settle().tier.stats().entries()).isOne();
            assertThat(file(directory, "b")).exists();
            assertThat(directory.resolve("lock")).exists();
        }
    }

    @Test
    void aSecondTierNeitherReadsNorWritesUntilTheFirstHasClosed() throws IOException {
        store("a", "b", "c");
        var first = SteppedTier.indexed(directory, purges);
        try (var second = SteppedTier.starting(directory, purges)) {
            try (first) {
                assertThat(second.load("a")).isNull();
                second.save("a", "second");
                second.tier.removeUrl(url("b"));
                IntStream.range(0, 10).forEach(_ -> second.maintain());
                assertThat(second.problems).singleElement().asString().contains("in use by another process");
                assertThat(first.load("a")).isEqualTo("old");
            }
            second.maintain();
            assertThat(second.load("c")).isEqualTo("old");
            assertThat(files(directory)).containsExactly(file(directory, "c"));
        }
    }

    @Test
    void aSuccessorReadsWhatTheOldProcessWritesAndWritesAfterIt() {
        try (var old = SteppedTier.indexed(directory, purges);
                var next = SteppedTier.successor(directory, purges)) {
            old.save("before", "1");
            old.await(old.tier::saveForHandover);
            assertThat(next.load("before")).isEqualTo("1");
            assertThat(next.load("during")).isNull();
            old.save("during", "2");
            old.settle();
            assertThat(next.load("during")).isEqualTo("2");
            next.save("next", "3");
            next.maintain();
            assertThat(file(directory, "next")).doesNotExist();

            old.save("last", "4");
            old.await(old.tier::release);
            old.save("late", "5");
            next.await(next.tier::takeOver);
            old.settle();
            assertThat(next.settle().tier.stats().entries()).isEqualTo(4);
            assertThat(next.load("last")).isEqualTo("4");
            assertThat(old.load("last")).isNull();
            assertThat(file(directory, "next")).exists();
        }
    }

    @Test
    void removalsDuringAHandoverReachTheOtherProcess() throws IOException {
        store("by-old", "by-next", "while-draining", "kept");
        try (var old = SteppedTier.indexed(directory, purges);
                var next = SteppedTier.successor(directory, purges)) {
            old.await(old.tier::saveForHandover);
            next.save("by-old", "fetched before the removal");
            old.tier.removeUrl(url("by-old"));
            next.tier.removeUrl(url("by-next"));
            old.maintain();
            next.maintain();
            old.maintain();
            old.save("by-next", "fetched before the removal");
            old.await(old.tier::release);
            next.await(next.tier::takeOver);
            old.tier.removeUrl(url("while-draining"));
            old.settle();
            next.settle().maintain();
            next.maintain();

            assertThat(files(directory)).containsExactly(file(directory, "kept"));
            assertThat(old.removedElsewhere).containsExactly(url("by-next"));
            assertThat(next.removedElsewhere).containsExactly(url("by-old"), url("while-draining"));
        }
    }

    @Test
    void theOldProcessAppliesTheRemovalsOfAFailedSuccessor() throws IOException {
        store("a");
        try (var old = SteppedTier.indexed(directory, purges)) {
            old.await(old.tier::saveForHandover);
            try (var next = SteppedTier.successor(directory, purges)) {
                next.tier.removeUrl(url("a"));
            }
            old.tier.cancelHandover();
            old.save("b", "new");
            old.maintain();
            old.maintain();
            assertThat(files(directory)).containsExactly(file(directory, "b"));
        }
    }

    @Test
    void changesThatAFlushHasNoTimeForRemoveTheirOlderFiles() {
        store("a", "b");
        try (var disk = SteppedTier.indexed(directory, purges)) {
            disk.free = () -> {
                disk.advance(Duration.ofSeconds(2));
                return SteppedTier.VOLUME;
            };
            disk.save("a", "new");
            disk.save("b", "new");
        }
        try (var disk = SteppedTier.starting(directory, purges)) {
            assertThat(disk.load("a")).isEqualTo("new");
            assertThat(disk.load("b")).isNull();
        }
    }
}
