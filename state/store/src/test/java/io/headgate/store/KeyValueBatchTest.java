package io.headgate.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyValueBatchTest {
    /** Around the lengths at which a value's size takes two bytes, and at which the value leaves its key's page. */
    private static final List<Integer> SIZES = List.of(0, 1, 127, 128, 512, 513, 17_000, 100_000);

    private static final KeyRange RANGE = new KeyRange(Bytes.of("k1"), Bytes.of("k8"));

    /** The values add up to more than the write buffer, so reads merge it with pages. */
    @Test
    void batchesGiveWhatRangesGiveAtEveryRevision() {
        var random = new Random(1);
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(30))) {
            var revisions = new ArrayList<Long>();
            for (int i = 0; i < 3_000; i++) {
                Bytes key = Bytes.of("k" + random.nextInt(100) + "x".repeat(random.nextInt(3) * 50));
                var value = new byte[SIZES.get(random.nextInt(SIZES.size()))];
                random.nextBytes(value);
                revisions.add(store.put(key, Bytes.wrap(value)));
                if (i % 5 == 0) {
                    store.delete(KeyRange.of(key));
                }
                if (i % 100 == 99) {
                    for (long revision : List.of(revisions.getLast(), revisions.get(random.nextInt(i)))) {
                        int limit = 1 + random.nextInt(60);
                        assertThat(read(store, revision, limit, false))
                                .isEqualTo(pairs(store.rangeAt(revision, RANGE, 0)));
                        assertThat(read(store, revision, limit, true))
                                .isEqualTo(pairs(store.lastAt(revision, RANGE, 0)));
                    }
                }
            }
        }
    }

    private static List<Map.Entry<Bytes, Bytes>> read(Store store, long revision, int limit, boolean isDescending) {
        var found = new ArrayList<Map.Entry<Bytes, Bytes>>();
        var batch = new KeyValueBatch();
        KeyRange rest = RANGE;
        while (true) {
            store.readAt(revision, rest, limit, isDescending, batch);
            assertThat(batch.size()).isLessThanOrEqualTo(limit);
            for (int i = 0; i < batch.size(); i++) {
                found.add(Map.entry(batch.key(i), batch.value(i)));
            }
            if (batch.isComplete()) {
                return found;
            }
            Bytes last = found.getLast().getKey();
            rest = isDescending ? new KeyRange(RANGE.from(), last) : new KeyRange(KeyRange.successor(last), RANGE.to());
        }
    }

    private static List<Map.Entry<Bytes, Bytes>> pairs(List<KeyValue> found) {
        return found.stream().map(each -> Map.entry(each.key(), each.value())).toList();
    }
}
