package io.headgate.sql.session.resources;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.spi.PriorityWork;
import io.headgate.sql.spi.SqlEnvironment;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The CPU share of an endless statement, on a simulated clock. */
class CpuSchedulerTest {
    private static final long STEP_NANOS = 50_000;

    /** Time passes while the statement computes or pauses. */
    private static final class Clock implements SqlEnvironment, PriorityWork {
        /** Processors that other work keeps busy. */
        private final double others;

        private long now = 1;

        /** How long others keep the processor once they have it. */
        private long keptNanos;

        private int yields;
        private int pauses;
        private int priorityChanges;

        Clock(double others) {
            this.others = others;
        }

        @Override
        public PriorityWork priorityWork() {
            return this;
        }

        @Override
        public long usedNanos() {
            return (long) (now * others);
        }

        @Override
        public void lowerPriority() {
            priorityChanges++;
        }

        @Override
        public void yieldProcessor() {
            yields++;
            now += keptNanos;
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public void pause(long nanos) {
            pauses++;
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

    /** Computes for ten seconds, and returns the fraction that the statement got. */
    private static double share(Clock clock, int processors) {
        long computed = 0;
        var scheduler = new CpuScheduler(clock, processors);
        long since = clock.nanoTime();
        while (clock.now < 10_000_000_000L) {
            clock.now += STEP_NANOS;
            computed += STEP_NANOS;
            since = scheduler.pauseIfDue(since);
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
    void priorityIsLoweredAfterEachPause() {
        var clock = new Clock(/* others= */ 0);
        share(clock, /* processors= */ 2);

        assertThat(clock.priorityChanges).isPositive().isEqualTo(clock.pauses);
    }

    @Test
    void aStatementYieldsAndPausesOftenOnlyOnABusyNode() {
        var alone = new Clock(/* others= */ 0);
        var beside = new Clock(/* others= */ 1);
        double stepsAlone = share(alone, /* processors= */ 2) * alone.now / STEP_NANOS;
        double stepsBeside = share(beside, /* processors= */ 2) * beside.now / STEP_NANOS;

        assertThat(alone.yields).isZero();
        assertThat(stepsAlone / alone.pauses).isGreaterThan(30);
        assertThat(beside.yields / stepsBeside).isGreaterThan(0.5);
        assertThat(stepsBeside / beside.pauses).isLessThan(5);
    }

    @HegelTest
    void aStatementProgressesWhenThreadsAreAlwaysWaiting(TestCase tc) {
        var clock = new Clock(/* others= */ 2);
        clock.keptNanos = 1_000_000L * tc.draw(integers(30, 100), "milliseconds that others keep the processor");

        assertThat(share(clock, /* processors= */ 2)).isGreaterThan(0.08);
    }
}
