package io.headgate.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TxnRulesTest {
    private static final int KEYS = 5;

    /** Covers every way in which three ranges can overlap, touch, nest, or be empty. */
    @Test
    void aPutIsRejectedExactlyIfOneOfTheDeletedRangesContainsItsKey() {
        List<KeyRange> ranges = IntStream.range(0, KEYS * KEYS)
                .mapToObj(pair -> new KeyRange(key(pair / KEYS), key(pair % KEYS)))
                .toList();
        for (KeyRange first : ranges) {
            for (KeyRange second : ranges) {
                ranges.forEach(third -> check(first, second, third));
            }
        }
    }

    private static void check(KeyRange first, KeyRange second, KeyRange third) {
        var nested = new Operation.Txn(List.of(), List.of(delete(third)), List.of());
        for (int number = 0; number < KEYS; number++) {
            Bytes key = key(number);
            List<Operation> branch = List.of(delete(first), delete(second), nested, Operation.Put.of(key, key));
            assertThat(TxnRules.check(new Operation.Txn(List.of(), branch, List.of()))
                            .isPresent())
                    .as(branch::toString)
                    .isEqualTo(first.contains(key) || second.contains(key) || third.contains(key));
        }
    }

    private static Operation delete(KeyRange range) {
        return new Operation.DeleteRange(range, /* previous= */ false);
    }

    private static Bytes key(int number) {
        return Bytes.of(Integer.toString(number));
    }
}
