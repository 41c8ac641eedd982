package io.headgate.bench.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.store.EtcdWireMessages.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LargeDatasetTest {
    private static final int KEYS = 20;

    private final LargeDataset data = new LargeDataset(KEYS * 132, /* valueBytes= */ 100, LargeDataset.Order.RANDOM);

    @Test
    void missingExtraAndCorruptEntriesAreDetected() {
        var written = write(2);
        var stored = sorted(written);
        assertThat(written).isNotEqualTo(stored);
        assertThat(data.matches(0, KEYS, stored)).isTrue();
        assertThat(data.matches(0, KEYS, stored.subList(1, KEYS))).isFalse();
        assertThat(data.matches(0, KEYS - 1, stored)).isFalse();

        var first = stored.getFirst();
        var flipped = first.value().substring(0, 99) + (char) (first.value().charAt(99) ^ 1);
        assertThat(data.matches(0, 1, List.of(new KeyValue(first.key(), flipped, 2))))
                .isFalse();

        data.deleted(0, 5);
        assertThat(data.matches(0, KEYS, stored)).isFalse();
        assertThat(data.matches(0, KEYS, stored.subList(5, KEYS))).isTrue();
    }

    @Test
    void aWriteMayBeLostOnlyUntilItIsAcknowledged() {
        var old = sorted(write(2));
        var inFlight = data.begin(0, KEYS);
        assertThat(data.matches(0, KEYS, old)).isTrue();
        assertThat(data.matches(0, KEYS, sorted(data.entries(inFlight, 3)))).isTrue();
        data.acknowledge(inFlight, 3);
        assertThat(data.matches(0, KEYS, old)).isFalse();
    }

    @Test
    void aWatchMustDeliverEveryEventInOrder() {
        var second = write(2);
        var third = write(3);
        var watch = new WatchReplay(data, 0, KEYS, /* firstRevision= */ 2, /* lastRevision= */ 3);
        watch.message(1, response(second));
        assertThat(watch.isComplete()).isFalse();
        watch.message(1, response(third));
        assertThat(watch.isComplete()).isTrue();

        var skipping = new WatchReplay(data, 0, KEYS, /* firstRevision= */ 2, /* lastRevision= */ 3);
        assertThatExceptionOfType(BenchFailure.class).isThrownBy(() -> skipping.message(1, response(third)));
    }

    @Test
    void theGoalsAreMissedByOneLargeMemberOrASlowStart() {
        var large = new LargeStoreReport();
        large.add(new LargeStoreReport.Phase("load", 1, List.of(511L << 20), 0, ""));
        assertThat(large.meetsGoals()).isTrue();
        large.add(new LargeStoreReport.Phase("join", 1, List.of(1L << 20, 512L << 20), 0, ""));
        assertThat(large.meetsGoals()).isFalse();

        var slow = new LargeStoreReport();
        slow.addStart(LargeStoreReport.EMPTY, 500);
        slow.addStart("clean", 1000);
        assertThat(slow.meetsGoals()).isTrue();
        slow.addStart("killed", 1001);
        assertThat(slow.meetsGoals()).isFalse();
    }

    private List<KeyValue> write(long revision) {
        var write = data.begin(0, KEYS);
        data.acknowledge(write, revision);
        return data.entries(write, revision);
    }

    private static List<KeyValue> sorted(List<KeyValue> entries) {
        var sorted = new ArrayList<>(entries);
        sorted.sort(Comparator.comparing(KeyValue::key));
        return sorted;
    }

    private static byte[] response(List<KeyValue> events) {
        var response = new ProtoWriter();
        for (var event : events) {
            var entry = new ProtoWriter()
                    .text(1, event.key())
                    .number(3, event.modRevision())
                    .text(5, event.value());
            response.message(11, new ProtoWriter().message(2, entry));
        }
        return response.toBytes();
    }
}
