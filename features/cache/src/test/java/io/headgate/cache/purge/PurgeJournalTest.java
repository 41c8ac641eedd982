package io.headgate.cache.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.cache.purge.MemoryJournalStorage.Disk;
import io.headgate.cache.purge.RollbackPurges.Version;
import io.headgate.fleet.config.ConfigRevision.Rollback;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PurgeJournalTest {
    private static final List<Purge> ONE = List.of(new Purge.Url("h/one"));

    private final MemoryJournalStorage storage = new MemoryJournalStorage();
    private final List<String> problems = new ArrayList<>();

    private PurgeJournal start(JournalStorage file) {
        var journal = new PurgeJournal(file, /* isSuccessor= */ false, /* nowMillis= */ 0, problems::add);
        journal.keepFile(true);
        return journal;
    }

    private static boolean isPurged(PurgeJournal journal, String url, long sequence) {
        return journal.log().isPurged(url, List.of(), sequence);
    }

    @Test
    void theFileIsPrivateHasNoUrlsAndRestoresTheLog(@TempDir Path data) throws IOException {
        Path file = data.resolve("cache/node.purges");
        PurgeJournal first = start(JournalStorage.at(file));
        var position = new PurgePosition("list", 3, "id");
        assertThat(first.advance(ONE, position)).isTrue();

        PurgeJournal second = start(JournalStorage.at(file));

        assertThat(second.log().epoch()).isEqualTo(first.log().epoch());
        assertThat(second.position()).isEqualTo(position);
        assertThat(isPurged(second, "h/one", 0)).isTrue();
        assertThat(isPurged(second, "h/two", 0)).isFalse();
        assertThat(PrivateFiles.isPrivate(file)).isTrue();
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("h/one");

        Files.delete(file);
        assertThat(second.purge(ONE)).isTrue();
        assertThat(file).exists();
        second.keepFile(false);
        assertThat(file).doesNotExist();
        assertThat(problems).isEmpty();
    }

    @Test
    void aFileOfVersion1IsRead() {
        storage.content = Base64.getMimeDecoder().decode("""
                SEdQSgAAAAEAAAAAAAAA3Hbgl4oxu9eRYQygAwAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAD//////////wAAAAAAAAAA
                AAAAAAAAAAABAAAAAAAAAAAAAAAFuN8wzTPNB2cAAAAAAAAAAelE1Y6gZ+0RAAAAAAAAAAHI2nFVXA3yYgAAAAAAAAAB6O4h
                au2MtngAAAAAAAAAAbLd4YoC6mtOAAAAAAAAAAEAAAABAAAABgAAAAD//////////wAAAAAAAAAAAQAEbGlzdAAAAAAAAAAD
                AAJpZA==
                """);

        PurgeJournal journal = start(storage);

        assertThat(journal.position()).isEqualTo(new PurgePosition("list", 3, "id"));
        assertThat(List.of("h/a?b=1", "h/c", "h/c?d", "h/img/e")).allMatch(url -> isPurged(journal, url, 0));
        assertThat(journal.log().isPurged("h/", List.of("tag"), 0)).isTrue();
        assertThat(isPurged(journal, "h/a?b=2", 0)).isFalse();
    }

    @Test
    void everyDamagedByteAndEveryTruncationStartsANewEpoch() {
        PurgeJournal first = start(storage);
        first.purge(ONE);
        first.purge(List.of(new Purge.Prefix("h/img/")));
        byte[] whole = storage.content;
        for (int i = 0; i < whole.length; i++) {
            storage.content = whole.clone();
            storage.content[i] ^= 1;
            assertThat(start(storage).log().epoch()).isNotEqualTo(first.log().epoch());
            storage.content = Arrays.copyOf(whole, i);
            assertThat(start(storage).log().epoch()).isNotEqualTo(first.log().epoch());
        }
        assertThat(problems).allMatch(problem -> problem.endsWith("The cache starts empty."));
    }

    @Test
    void aSequenceThatTheFileNeverGotIsNotUsedAgain() {
        PurgeJournal crashed = start(storage);
        crashed.log().add(new Purge.Tag("lost in the crash"));
        long onDisk = crashed.log().sequence();

        PurgeJournal next = start(storage);
        next.purge(ONE);

        assertThat(isPurged(next, "h/one", onDisk)).isTrue();
    }

    @Test
    void onAFullDiskAPurgeTakesEffectAndNoLaterProcessKeepsTheEpoch() {
        PurgeJournal first = start(storage);
        storage.disk = Disk.FULL;

        assertThat(first.purge(ONE)).isTrue();
        assertThat(first.purge(ONE)).isTrue();

        assertThat(isPurged(first, "h/one", 0)).isTrue();
        assertThat(problems).singleElement().asString().contains("a restart would empty the disk tier");
        assertThat(start(storage).log().epoch()).isNotEqualTo(first.log().epoch());

        storage.disk = Disk.WORKING;
        first.flush();
        assertThat(start(storage).log().epoch()).isEqualTo(first.log().epoch());
    }

    @Test
    void aJournalThatCanBeNeitherWrittenNorDeletedAcknowledgesNothing() {
        PurgeJournal journal = start(storage);
        storage.disk = Disk.READ_ONLY;

        assertThat(journal.purge(ONE)).isFalse();
        assertThat(isPurged(journal, "h/one", 0)).isTrue();

        storage.disk = Disk.WORKING;
        journal.flush();
        assertThat(journal.isSettled()).isTrue();
    }

    @Test
    void theFileIsCompacted() {
        PurgeJournal journal = start(storage);
        List<Purge> many = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            many.add(new Purge.Url("h/" + i));
        }
        for (int i = 0; i < 100; i++) {
            journal.purge(many);
        }

        assertThat(storage.content.length).isLessThan(400_000);
        assertThat(isPurged(start(storage), "h/999", 99)).isTrue();
    }

    /** A node whose configuration changes. Each method returns the sequence of a fetch. */
    private final class ChangingNode {
        final PurgeJournal journal = start(storage);
        final RollbackPurges rollbacks = new RollbackPurges(journal);
        long duringSwap;

        long serve(long revision, @Nullable String candidate, @Nullable Rollback rollback) {
            var version = new Version(revision, candidate, rollback);
            rollbacks.beforeSwap(version);
            duringSwap = journal.log().sequence();
            rollbacks.afterSwap(version);
            rollbacks.commit(version);
            return journal.log().sequence();
        }

        List<Long> valid(Long... fetches) {
            return Arrays.stream(fetches)
                    .filter(fetch -> !isPurged(journal, "h/", fetch))
                    .toList();
        }
    }

    @Test
    void aCandidatesEntriesGoBeforeAndAfterTheSwapThatWithdrawsIt() {
        var node = new ChangingNode();
        long stable = node.serve(1, null, null);
        long first = node.serve(1, "first", null);
        long firstAgain = node.serve(2, "first", null);
        assertThat(node.valid(stable, first, firstAgain)).hasSize(3);

        long second = node.serve(2, "second", null);
        assertThat(node.valid(stable, first, firstAgain, node.duringSwap, second))
                .containsExactly(stable, second);

        node.rollbacks.beforeSwap(new Version(2, null, null));
        assertThat(node.valid(second)).isEmpty();
        long restored = node.serve(2, null, null);
        assertThat(node.valid(stable, node.duringSwap, restored)).containsExactly(stable, restored);
        assertThat(new ChangingNode().valid(stable, second, restored)).containsExactly(stable, restored);
    }

    @Test
    void theNextProcessKeepsACandidatesEntriesOnlyIfItWasCommitted() {
        var node = new ChangingNode();
        long stable = node.serve(1, null, null);
        long committed = node.serve(1, "first", null);
        node.rollbacks.accept();
        node.serve(2, null, null);
        long unfinished = node.serve(2, "second", null);

        assertThat(new ChangingNode().valid(stable, committed, unfinished)).containsExactly(stable, committed);
    }

    @Test
    void aCandidateWhoseActivationFailsLeavesNoMark() {
        var node = new ChangingNode();
        long before = node.serve(1, null, null);
        var rejected = new Version(1, "rejected", null);
        node.rollbacks.beforeSwap(rejected);
        long during = node.journal.log().sequence();
        node.rollbacks.abort(rejected);
        long after = node.journal.log().sequence();

        assertThat(new ChangingNode().valid(before, during, after)).containsExactly(before, after);
    }

    @Test
    void aRollbackPurgesWhatWasFetchedSinceTheRestoredRevision() {
        var node = new ChangingNode();
        long good = node.serve(5, null, null);
        long candidate = node.serve(5, "bad", null);
        node.rollbacks.accept();
        long bad = node.serve(6, null, null);
        long later = node.serve(7, null, null);

        long restored = node.serve(8, null, new Rollback(8, 5));
        assertThat(node.valid(good, candidate, bad, later, node.duringSwap, restored))
                .containsExactly(good, restored);
        node.serve(8, null, new Rollback(8, 5));
        assertThat(node.valid(restored)).containsExactly(restored);

        node.serve(9, null, new Rollback(9, 2));
        assertThat(node.valid(good, restored)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"6 7", "5 6 7", "5 7", "7", "6 8", "8"})
    void aRollbackPurgesWhatAnEarlierProcessHasFetchedWhicheverRevisionsTheNextOneLoads(String revisions) {
        var first = new ChangingNode();
        first.serve(5, null, null);
        long bad = first.serve(6, null, null);

        var second = new ChangingNode();
        long restored = 0;
        for (String revision : revisions.split(" ", -1)) {
            assertThat(second.valid(bad)).containsExactly(bad);
            long number = Long.parseLong(revision);
            restored = second.serve(number, null, number >= 7 ? new Rollback(7, 5) : null);
        }
        assertThat(second.valid(bad, restored)).containsExactly(restored);

        var third = new ChangingNode();
        third.serve(8, null, new Rollback(7, 5));
        assertThat(third.valid(bad, restored)).containsExactly(restored);
    }

    @Test
    void aDeletedFileIsWrittenAgainSoThatTheDiskTierOutlastsARestart() {
        PurgeJournal journal = start(storage);
        storage.content = new byte[0];

        journal.flush();

        assertThat(start(storage).log().epoch()).isEqualTo(journal.log().epoch());
    }
}
