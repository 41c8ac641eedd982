package io.headgate.sql.storage.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnusedKeysTest {
    private static final List<Integer> STORED = List.of(2, 300, 301, 700);

    private int reads;

    private final UnusedKeys keys = new UnusedKeys(range -> {
        reads++;
        return STORED.stream()
                .map(UnusedKeysTest::key)
                .filter(range::contains)
                .limit(1)
                .map(key -> new KeyValue(key, Bytes.EMPTY, 1, 1, 1, 0))
                .toList();
    });

    private static Bytes key(int number) {
        Bytes head = StoreKeys.sequence(7);
        ByteBuffer key = ByteBuffer.allocate(head.size() + Integer.BYTES);
        head.copyTo(key);
        return Bytes.wrap(key.putInt(number).array());
    }

    @Test
    void ascendingKeysCostReadsOnlyAroundStoredOnes() {
        assertThat(IntStream.range(0, 1_000).filter(number -> !keys.isUnused(key(number))))
                .containsExactlyElementsOf(STORED);
        assertThat(reads).isLessThan(20);
    }

    @Test
    void keysInAnyOrderAreCheckedExactly() {
        var numbers = new ArrayList<>(IntStream.range(0, 1_000).boxed().toList());
        Collections.shuffle(numbers, new Random(0));

        assertThat(numbers.stream().filter(number -> !keys.isUnused(key(number))))
                .containsExactlyInAnyOrderElementsOf(STORED);
    }
}
