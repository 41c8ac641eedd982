package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with an aggregator and a writer that both use the inbox, which is empty. */
class UsageInboxTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final MemoryUsageStorage storage = new MemoryUsageStorage();
    private final UsageProcess aggregator = new UsageProcess(storage, 1, /* crowdSize= */ 1);
    private final UsageProcess writer = new UsageProcess(storage, 2, /* crowdSize= */ 1);

    @BeforeEach
    void electTheAggregator() throws IOException {
        writer.round();
        for (int i = 0; i < 2; i++) {
            aggregator.count(0, 1);
            aggregator.round();
        }
        writer.round();
    }

    private void submit(int key, long units) throws IOException {
        writer.count(key, units);
        writer.round();
        assertThat(storage.inbox()).isNotEmpty();
    }

    /** Returns the usage that a reader of the log alone sees. */
    private long logged(int key) throws IOException {
        var reader = new UsageProcess(storage, 99, AggregationPolicy.NEVER);
        reader.round();
        return reader.used(key);
    }

    private void mergeWithoutDeleting() {
        storage.failsDeletes = true;
        assertThatThrownBy(aggregator::round).hasMessage("the deletion failed");
        storage.failsDeletes = false;
    }

    private void restore(Map<String, byte[]> backup) {
        storage.values.clear();
        storage.values.putAll(backup);
    }

    @Test
    void theWriterAndAnExportCountABatchOnceAtEveryStage() throws IOException {
        submit(1, 5);
        assertThat(List.of(logged(1), writer.used(1), writer.exported(1))).containsExactly(0L, 5L, 5L);
        mergeWithoutDeleting();
        writer.round();
        assertThat(List.of(logged(1), writer.used(1), writer.exported(1))).containsOnly(5L);
        writer.roundAt(SECOND);
        assertThat(storage.inbox()).isEmpty();
        assertThat(List.of(logged(1), writer.used(1), writer.exported(1))).containsOnly(5L);
    }

    @Test
    void writersSpreadOutAfterATimeoutButTheAggregatorContinues() throws IOException {
        var random = new Random(1);
        storage.failsReads = true;
        assertThatThrownBy(writer::round).hasMessage("the read failed");
        assertThatThrownBy(aggregator::round).hasMessage("the read failed");
        storage.failsReads = false;

        var pauses = LongStream.generate(() -> writer.pauseNanos(5 * SECOND, random))
                .limit(100)
                .summaryStatistics();
        assertThat(pauses.getMin()).isBetween(SECOND, 2 * SECOND);
        assertThat(pauses.getMax()).isBetween(4 * SECOND, 5 * SECOND);
        assertThat(aggregator.pauseNanos(5 * SECOND, random)).isLessThan(SECOND);
        writer.roundAt(10 * SECOND);
        assertThat(writer.pauseNanos(15 * SECOND, random)).isLessThan(SECOND);
    }

    @Test
    void aWriterTakesOverAfterATimeout() throws IOException {
        submit(1, 5);
        storage.failsReads = true;
        assertThatThrownBy(writer::round).hasMessage("the read failed");
        storage.failsReads = false;

        writer.roundAt(10 * SECOND);

        assertThat(logged(1)).isEqualTo(5);
    }

    @Test
    void aResetCancelsWaitingCountsButNotLaterOnes() throws IOException {
        submit(1, 5);
        aggregator.reset(1);
        writer.round();
        submit(1, 2);
        aggregator.round();
        writer.round();
        assertThat(List.of(logged(1), writer.used(1))).containsOnly(2L);
    }

    @Test
    void theLastProcessMergesItsOwnBatchesAlsoOfAClosedSeries() throws IOException {
        submit(1, 5);
        writer.series.close();
        writer.round();
        assertThat(writer.sync.hasUnmerged()).isTrue();
        writer.roundAt(SECOND);
        assertThat(writer.sync.hasUnmerged()).isFalse();
        assertThat(logged(1)).isEqualTo(5);
        writer.round();
        assertThat(writer.sync.isIdle()).isTrue();
    }

    @Test
    void aNewProcessMergesWhatACrashedFleetHasLeft() throws IOException {
        submit(1, 5);
        var next = new UsageProcess(storage, 3);
        next.round();
        next.roundAt(5 * SECOND);
        assertThat(next.used(1)).isEqualTo(5);
    }

    @Test
    void aBatchThatIsMergedAgainAfterARestoreCountsOnce() throws IOException {
        submit(1, 5);
        var backup = new TreeMap<>(storage.values);
        aggregator.round();
        writer.round();
        restore(backup);
        var next = new UsageProcess(storage, 3);
        next.round();
        next.roundAt(5 * SECOND);
        writer.roundAt(10 * SECOND);
        assertThat(List.of(logged(1), writer.used(1))).containsOnly(5L);
    }

    @Test
    void aRestoreOfMergedBatchesAndOldReceiptsLosesOnlyWhatTheBackupLacks() throws IOException {
        submit(1, 1);
        mergeWithoutDeleting();
        var backup = new TreeMap<>(storage.values);
        submit(1, 10);
        aggregator.round();
        restore(backup);
        submit(1, 100);
        aggregator.round();
        assertThat(logged(1)).isEqualTo(101);
    }

    @Test
    void aMergedBatchBehindAFullPageIsNotMergedAgain() throws IOException {
        submit(1, 1);
        mergeWithoutDeleting();
        UsageInbox inbox = new UsageLog(storage).inbox(writer.ledger().period());
        for (int late = 0; late < UsageAggregator.PAGE; late++) {
            inbox.add(List.of(new InboxBatch(new InboxBatch.Id(0, late, 1), Map.of(UsageProcess.key(1), 1L))));
        }
        aggregator.round();
        assertThat(storage.inbox()).isEmpty();
        assertThat(logged(1)).isEqualTo(UsageAggregator.PAGE + 1);
    }

    @Test
    void manyKeysAreSplitIntoSeveralSums() throws IOException {
        int keys = 2 * UsageLedger.MAX_BATCH_KEYS;
        IntStream.rangeClosed(1, keys).forEach(key -> writer.count(key, 1));
        writer.round();
        aggregator.round();
        assertThat(IntStream.rangeClosed(1, keys).mapToLong(aggregator::used).distinct())
                .containsExactly(1L);
        assertThat(storage.largestValueBytes).isLessThanOrEqualTo(512 << 10);
    }

    @Test
    void aStrayBatchIsReportedAndWritersKeepTheirCountsUntilItIsRemoved() throws IOException {
        submit(1, 5);
        String name = storage.inbox().getFirst();
        storage.put(name + "-copy", Objects.requireNonNull(storage.get(name)));
        assertThatThrownBy(() -> aggregator.roundAt(6 * SECOND))
                .hasMessageStartingWith("cannot parse " + name + "-copy");
        writer.count(1, 2);
        assertThatThrownBy(() -> writer.roundAt(6 * SECOND)).hasMessageContaining("not been aggregated");
        assertThat(storage.inbox()).hasSize(2);
        storage.values.remove(name + "-copy");
        writer.roundAt(8 * SECOND);
        assertThat(logged(1)).isEqualTo(7);
    }
}
