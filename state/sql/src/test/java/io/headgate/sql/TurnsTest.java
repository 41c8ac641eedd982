package io.headgate.sql;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** How much of the processors a statement has that computes without end, on a clock of the test's own. */
class TurnsTest {
    private static final long STEP_NANOS = 50_000;

    /** Time passes when somebody computes or rests. */
    private static final class Clock implements SqlEnvironment, Precedence {
        /** Processors that other work keeps busy. */
        private final double others;

        private long now = 1;

        /** How long others keep the processor once they have it. */
        private long keptNanos;

        private int waysGiven;
        private int rests;
        private int cameLast;

        Clock(double others) {
            this.others = others;
        }

        @Override
        public Precedence precedence() {
            return this;
        }

        @Override
        public long usedNanos() {
            return (long) (now * others);
        }

        @Override
        public void comeLast() {
            cameLast++;
        }

        @Override
        public void giveWay() {
            waysGiven++;
            now += keptNanos;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public void pause(long nanos) {
            rests++;
            now += nanos;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }

        @Override
        public Thread background(String name, Runnable task) {
            return Thread.ofVirtual().unstarted(task);
        }
    }

    /** Computes for ten seconds, and gives the part of them that it had. */
    private static double share(Clock clock, int processors) {
        long computed = 0;
        var turns = new Turns(clock, processors);
        long since = turns.begin();
        while (clock.now < 10_000_000_000L) {
            clock.now += STEP_NANOS;
            computed += STEP_NANOS;
            since = turns.rest(since);
        }
        return (double) computed / clock.now;
    }

    @HegelTest
    void aStatementHasAQuarterOfTheProcessorsAndAQuarterOfThatBesideOtherWork(TestCase tc) {
        int processors = tc.draw(integers(1, 7), "processors");
        double quarter = Math.min(1, processors / 4.0);

        assertThat(share(new Clock(/* others= */ 0), processors)).isBetween(0.95 * quarter, 1.05 * quarter);
        assertThat(share(new Clock(processors / 2.0), processors)).isBetween(0.23 * quarter, 0.27 * quarter);
    }

    @Test
    void whoeverGoesOnAfterARestComesLast() {
        var clock = new Clock(/* others= */ 0);
        share(clock, /* processors= */ 2);

        assertThat(clock.cameLast).isPositive().isEqualTo(clock.rests);
    }

    @Test
    void aStatementGivesWayAndRestsOftenOnlyBesideOtherWork() {
        var alone = new Clock(/* others= */ 0);
        var beside = new Clock(/* others= */ 1);
        double stepsAlone = share(alone, /* processors= */ 2) * alone.now / STEP_NANOS;
        double stepsBeside = share(beside, /* processors= */ 2) * beside.now / STEP_NANOS;

        assertThat(alone.waysGiven).isZero();
        assertThat(stepsAlone / alone.rests).isGreaterThan(30);
        assertThat(beside.waysGiven / stepsBeside).isGreaterThan(0.5);
        assertThat(stepsBeside / beside.rests).isLessThan(5);
    }

    @HegelTest
    void aStatementGetsOnWhereOthersAlwaysWait(TestCase tc) {
        var clock = new Clock(/* others= */ 2);
        clock.keptNanos = 1_000_000L * tc.draw(integers(30, 100), "milliseconds that others keep the processor");

        assertThat(share(clock, /* processors= */ 2)).isGreaterThan(0.08);
    }
}
