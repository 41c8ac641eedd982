package io.headgate.rollout.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.rollout.CanaryConfig;
import io.headgate.rollout.split.BackendCanary.State;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures the error rates of the analysis on three nodes, with fixed seeds. Both pools fail 0.1% of their requests.
 * Each also has bursts of its own, about one per minute and up to five seconds long, and a third of the runs have an
 * outage of 10 to 70 seconds that both share.
 */
@Tag("slow")
final class CanarySimulationTest {
    private static final int RUNS = 1_000;
    private static final int MAX_SECONDS = 900;
    private static final double USUAL_RATE = 0.001;
    private static final List<String> NODES = List.of("a", "b", "c");

    @Test
    @Tag("exhaustive")
    void atMostOnePercentOfHarmlessCanariesFail() {
        List<State> ends = ends(USUAL_RATE, random -> List.of(3, 30, 100, 300).get(random.nextInt(4)));

        assertThat(Collections.frequency(ends, State.FAILED)).isLessThanOrEqualTo(RUNS / 100);
        assertThat(ends).doesNotContain(State.RUNNING);
    }

    @Test
    void errorsThatRiseToTwoPercentAreCaughtAtAHundredRequestsPerSecond() {
        assertThat(Collections.frequency(ends(0.02, _ -> 100), State.FAILED)).isGreaterThanOrEqualTo(RUNS * 95 / 100);
    }

    private static List<State> ends(double canaryRate, ToIntFunction<SplittableRandom> perSecond) {
        return IntStream.range(0, RUNS)
                .mapToObj(SplittableRandom::new)
                .map(random -> run(random, canaryRate, perSecond.applyAsInt(random)))
                .toList();
    }

    /** The canary gets the same requests per second in each step, so later steps have a smaller old pool. */
    private static State run(SplittableRandom random, double canaryRate, int perSecond) {
        var bed = new CanaryTestbed(CanaryConfig.DEFAULT_STEPS);
        var oldBursts = new Bursts();
        var canaryBursts = new Bursts();
        int outageStart = random.nextInt(3) == 0 ? random.nextInt(180) : MAX_SECONDS;
        int outageEnd = outageStart + random.nextInt(10, 70);
        double outageRate = random.nextDouble(0.02, 1);
        while (bed.canary.active() && bed.seconds < MAX_SECONDS) {
            double shared = bed.seconds >= outageStart && bed.seconds < outageEnd ? outageRate : 0;
            double oldErrors = Math.max(Math.max(USUAL_RATE, shared), oldBursts.next(random));
            double canaryErrors = Math.max(Math.max(canaryRate, shared), canaryBursts.next(random));
            double ofCanary = (double) perSecond / NODES.size();
            double ofOld = ofCanary * (100 - bed.canary.percent()) / bed.canary.percent();
            for (String node : NODES) {
                bed.count(
                        node,
                        new SplitCounts(second(random, ofOld, oldErrors), second(random, ofCanary, canaryErrors)),
                        CanaryHealth.AVAILABLE);
            }
            bed.tick();
        }
        return bed.canary.state();
    }

    private static PoolCounts second(SplittableRandom random, double requests, double errorRate) {
        long errors = poisson(random, requests * errorRate);
        return CanaryTestbed.responses(errors + poisson(random, requests * (1 - errorRate)), errors);
    }

    private static long poisson(SplittableRandom random, double mean) {
        if (mean > 20) {
            return Math.max(0, Math.round(random.nextGaussian(mean, Math.sqrt(mean))));
        }
        long events = 0;
        for (double time = random.nextExponential(); time < mean; time += random.nextExponential()) {
            events++;
        }
        return events;
    }

    private static final class Bursts {
        private int remaining;
        private double rate;

        /** Returns the error rate of the next second. */
        double next(SplittableRandom random) {
            if (remaining == 0 && random.nextInt(60) == 0) {
                remaining = Math.min(5, 1 + (int) (1.5 * random.nextExponential()));
                rate = random.nextDouble(0.05, 1);
            }
            if (remaining == 0) {
                return 0;
            }
            remaining--;
            return rate;
        }
    }
}
