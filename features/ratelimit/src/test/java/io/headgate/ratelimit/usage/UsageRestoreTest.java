package io.headgate.ratelimit.usage;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores a backup whose inbox has a batch, while a process keeps running that has already read the batch's sum. */
class UsageRestoreTest {
    /** The process that merges the batch again. */
    enum Successor {
        RESTARTED,
        SAW_THE_SUM,
        MISSED_THE_SUM
    }

    /** The reader's clock stands still, so it compares only positions, as a release without an inbox does. */
    @ParameterizedTest
    @EnumSource
    void aReaderThatDoesNotNoticeTheRestoreCountsTheBatchOnce(Successor successor) throws IOException {
        assertCountedOnce(
                successor,
                /* keys= */ 1,
                (storage, number) -> new UsageProcess(storage, number, AggregationPolicy.NEVER));
    }

    @Test
    void theCountsMayExceedOneTransaction() throws IOException {
        assertCountedOnce(Successor.RESTARTED, /* keys= */ 35_000, UsageProcess::new);
    }

    static void assertCountedOnce(Successor successor, int keys, CountingProcess.Factory readers) throws IOException {
        var storage = new MemoryUsageStorage();
        var aggregator = new UsageProcess(storage, 1, /* crowdSize= */ 1);
        var writer = new UsageProcess(storage, 2, /* crowdSize= */ 1);
        CountingProcess reader = readers.start(storage, 3);
        writer.round();
        for (int i = 0; i < 2; i++) {
            IntStream.range(0, keys).forEach(key -> aggregator.count(key, 1));
            aggregator.round();
            writer.round();
        }
        writer.count(-1, 5);
        writer.round();
        assertThat(storage.inbox()).hasSize(1);
        var backup = new TreeMap<>(storage.values);
        aggregator.round();
        reader.roundAt(0);
        assertThat(reader.used(-1)).isEqualTo(5);

        UsageProcess next = switch (successor) {
            case RESTARTED -> new UsageProcess(storage, 4);
            case SAW_THE_SUM -> {
                writer.round();
                yield writer;
            }
            case MISSED_THE_SUM -> {
                storage.failsReads = true;
                assertThatIOException().isThrownBy(writer::round);
                storage.failsReads = false;
                yield writer;
            }
        };
        storage.values.clear();
        storage.values.putAll(backup);
        next.roundAt(SECONDS.toNanos(60));
        next.roundAt(SECONDS.toNanos(66));
        reader.roundAt(0);

        assertThat(storage.inbox()).isEmpty();
        assertThat(reader.used(-1)).isEqualTo(5);
        assertThat(next.used(-1)).isEqualTo(5);
        assertThat(IntStream.range(0, keys).mapToLong(reader::used).distinct()).containsExactly(2L);
        assertThat(storage.largestValueBytes).isLessThanOrEqualTo(512 << 10);
    }
}
