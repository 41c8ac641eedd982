package io.headgate.ratelimit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TopRejectedKeysTest {
    /** One key in four is always here, however many others come once. */
    @HegelTest(testCases = 50)
    void whoIsRefusedOftenIsSeenAndNeverCountedTooLow(TestCase tc) {
        var top = new TopRejectedKeys(() -> 0);
        Map<String, Long> exact = new HashMap<>();
        int often = tc.draw(integers(1, 3), "often");
        for (int i = 0; i < 2000; i++) {
            int key = i % 4 < often ? i % 4 : 1000 + i;
            String text = "key " + key;
            top.refused(key, () -> new TopRejectedKeys.Label(text, null));
            exact.merge(text, 1L, Long::sum);
        }
        Map<String, Long> shown = new HashMap<>();
        top.first(often).forEach(each -> shown.put(each.key(), each.refused()));
        for (int key = 0; key < often; key++) {
            assertThat(shown).containsKey("key " + key);
        }
        shown.forEach((key, count) -> assertThat(count).isGreaterThanOrEqualTo(exact.getOrDefault(key, 0L)));
    }

    @Test
    void aKeyThatIsRejectedNowIsListedBesideOlderOnesWithHigherTotals() {
        var nanos = new AtomicLong();
        var top = new TopRejectedKeys(nanos::get);
        for (int i = 0; i < 3; i++) {
            top.refused(1, () -> new TopRejectedKeys.Label("old", null));
        }
        nanos.set(TimeUnit.SECONDS.toNanos(60));
        top.refused(2, () -> new TopRejectedKeys.Label("new", null));
        top.banned(3, () -> new TopRejectedKeys.Label("banned", null));
        nanos.set(TimeUnit.SECONDS.toNanos(90));

        assertThat(top.first(1))
                .containsExactly(
                        new TopRejectedKeys.Top("old", null, 3, 0), new TopRejectedKeys.Top("new", null, 1, 1));
    }
}
