package io.headgate.dns.server;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;

class ReceivePacerTest {
    private static final int BUSY_GAP_NANOS = 1_000_000_000 / ReceivePacer.BUSY_PER_SECOND;
    /** Batches after which a change of the rate has to be noticed. */
    private static final int NOTICED = 40;

    @HegelTest
    void nobodyWaitsWhereQueriesAreFew(TestCase tc) {
        long now = tc.draw(integers(-5, 5)) * 1_000_000_000L;
        var gathering = new ReceivePacer(now);
        for (int batch = 0; batch < 100; batch++) {
            int received = tc.draw(integers(0, DatagramBatch.SIZE));
            now += (long) received * (BUSY_GAP_NANOS + tc.draw(integers(0, 100_000)));
            assertThat(gathering.pays(received, now)).isFalse();
        }
    }

    @HegelTest
    void soonItWaitsWhereSmallBatchesFollowEachOtherAndThenNoMore(TestCase tc) {
        long now = tc.draw(integers(-5, 5)) * 1_000_000_000L;
        var gathering = new ReceivePacer(now);
        int gap = tc.draw(integers(0, BUSY_GAP_NANOS * 3 / 4), "gap");
        boolean pays = false;
        for (int batch = 0; batch < NOTICED; batch++) {
            int received = tc.draw(integers(1, ReceivePacer.LARGE_BATCH - 1));
            now += (long) received * gap;
            pays = gathering.pays(received, now);
        }
        assertThat(pays).isTrue();
        assertThat(gathering.pays(ReceivePacer.LARGE_BATCH, now)).isFalse();
        assertThat(gathering.pays(0, now)).isFalse();
        for (int batch = 0; batch < NOTICED; batch++) {
            now += 1_000_000;
            pays = gathering.pays(1, now);
        }
        assertThat(pays).isFalse();
    }

    @HegelTest
    void queriesAreSteadyWhileTheyFollowEachOtherClosely(TestCase tc) {
        long now = tc.draw(integers(-5, 5)) * 1_000_000_000L;
        var gathering = new ReceivePacer(now);
        assertThat(gathering.isSteady()).isFalse();
        int steadyGap = 1_000_000_000 / ReceivePacer.STEADY_PER_SECOND;
        int gap = tc.draw(integers(0, steadyGap * 3 / 4), "gap");
        for (int batch = 0; batch < NOTICED; batch++) {
            gathering.pays(1, now += gap);
        }
        assertThat(gathering.isSteady()).isTrue();
        for (int batch = 0; batch < NOTICED; batch++) {
            gathering.pays(1, now += steadyGap * 5L / 4);
        }
        assertThat(gathering.isSteady()).isFalse();
    }

    @HegelTest
    void afterSeveralAtOnceOrAtAHighRateMoreThanOneIsExpected(TestCase tc) {
        long now = 0;
        var gathering = new ReceivePacer(now);
        now += 2L * BUSY_GAP_NANOS;
        gathering.pays(1, now);
        assertThat(gathering.comeAlone()).isTrue();

        gathering.pays(tc.draw(integers(2, DatagramBatch.SIZE)), now);
        assertThat(gathering.comeAlone()).isFalse();

        for (int batch = 0; batch < 2 * NOTICED; batch++) {
            now += BUSY_GAP_NANOS / 2;
            gathering.pays(1, now);
        }
        assertThat(gathering.comeAlone()).isFalse();
    }
}
