package io.headgate.limit;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.api.Test;

class RetryAfterBackoffTest {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    /** Whatever endpoints say: nobody can have a pool closed, or kept small for longer than a minute. */
    @HegelTest
    void aPoolGetsSomethingAtAnyTimeAndAllAfterAMinute(TestCase tc) {
        long now = tc.draw(integers(-5, 5), "startSeconds") * SECOND;
        long served = 0;
        RetryAfterBackoff respite = RetryAfterBackoff.NONE;
        for (int i = 0; i < 100; i++) {
            now += tc.draw(integers(0, 1_500), "millis") * MILLI;
            boolean asks = tc.draw(booleans(), "asks");
            served += asks ? 0 : 1;
            respite = respite.after(asks ? tc.draw(integers(1, 86_400), "seconds") * SECOND : 0, served, now);
            assertThat(respite.holds(now + RetryAfterBackoff.MOST_NANOS)).isFalse();
            assertThat(!respite.holds(now) || respite.perSecond() >= 1).isTrue();
        }
    }

    @Test
    void whoServesMostOfItsRequestsGetsThemAll() {
        RetryAfterBackoff respite = RetryAfterBackoff.NONE;
        for (long i = 0; i < 1_000; i++) {
            respite = respite.after(i % 5 < 2 ? 30 * SECOND : 0, /* servedByNow= */ i * 3 / 5, i * 10 * MILLI);
            assertThat(respite.holds(i * 10 * MILLI)).isFalse();
        }
    }

    @Test
    void whoRefusesMostOfThemGetsTwiceWhatItServes() {
        RetryAfterBackoff respite = RetryAfterBackoff.NONE;
        for (long i = 0; i <= 100; i++) {
            respite = respite.after(i % 5 < 4 ? 30 * SECOND : 0, /* servedByNow= */ i / 5, i * 10 * MILLI);
        }
        assertThat(respite.holds(SECOND)).isTrue();
        assertThat(respite.perSecond()).isEqualTo(40);
    }
}
