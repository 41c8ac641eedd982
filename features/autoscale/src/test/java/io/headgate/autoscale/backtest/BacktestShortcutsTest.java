package io.headgate.autoscale.backtest;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.recommend.DemandHistory;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.SizeDecider;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Random;
import java.util.stream.DoubleStream;

/** Compares each shortcut of the backtest with the plain computation that it stands for. */
final class BacktestShortcutsTest {
    private static final int MINUTES = 600;

    /** Returns a load of plateaus, noise, bursts and gaps. */
    private static double[] loads(TestCase tc, int minutes) {
        var random = new Random(tc.draw(integers(0, 1_000_000), "seed"));
        double noise = tc.draw(sampledFrom(0.0, 0.05, 0.5), "noise");
        double[] loads = new double[minutes];
        for (int from = 0; from < minutes; ) {
            int to = Math.min(minutes, from + 1 + random.nextInt(random.nextBoolean() ? 4 : 60));
            double level = random.nextInt(10) == 0 ? Double.NaN : random.nextInt(40);
            while (from < to) {
                loads[from++] = level * (1 + noise * random.nextDouble());
            }
        }
        return loads;
    }

    private static DemandChunk chunk(double[] loads, int from, int to) {
        return DemandChunk.of(from, loads, from, to, /* step= */ 1, MonotonicQueue.greatest());
    }

    private static BacktestOptions options(TestCase tc) {
        int small = tc.draw(integers(10, 40), "small window");
        int large = small + tc.draw(integers(0, 200), "further minutes of the large window");
        return new BacktestOptions(
                RecommenderSettings.DEFAULT.with(Duration.ofMinutes(small), Duration.ofMinutes(large)),
                Duration.ofMinutes(tc.draw(integers(0, 12), "start-up minutes")),
                Duration.ofHours(1),
                /* step= */ 1.0,
                /* mostLost= */ 0.001,
                tc.draw(booleans(), "spends the budget"));
    }

    @HegelTest(testCases = 60)
    void skippingEvaluationsChangesNoSize(TestCase tc) {
        compareWithPlainLoops(options(tc), loads(tc, MINUTES));
    }

    /** The forecast decides after a day. */
    @HegelTest(testCases = 6)
    void skippingEvaluationsChangesNoSizeOfTheForecast(TestCase tc) {
        compareWithPlainLoops(options(tc), loads(tc, 3 * 24 * 60));
    }

    private static void compareWithPlainLoops(BacktestOptions options, double[] loads) {
        int startUp = Minutes.in(options.startUp());
        var replay = new RecommenderReplay(options);
        var history = new DemandHistory(
                RecommenderReplay.TARGET,
                SettingsGrid.of(PolicyKind.FORECAST, options).getFirst());
        var runs = new ArrayList<PolicyRun>();
        var loops = new ArrayList<PlainLoop>();
        for (PolicyKind policy : PolicyKind.values()) {
            for (RecommenderSettings settings : SettingsGrid.of(policy, options)) {
                runs.add(new PolicyRun(startUp, /* judgedFrom= */ loads.length));
                replay.add(settings, runs.getLast());
                loops.add(new PlainLoop(new SizeDecider(history, settings, 1), startUp));
            }
        }
        for (int minute = 0; minute < loads.length; minute++) {
            replay.play(chunk(loads, minute, minute + 1));
            history.advanceTo(minute);
            if (loads[minute] >= 0) {
                history.add(new Usage("", ScalingResource.REQUESTS, loads[minute], minute * Minutes.MILLIS));
            }
            for (int i = 0; i < loops.size(); i++) {
                double expected = loops.get(i).step(loads[minute], minute);
                if (runs.get(i).size() != expected) {
                    assertThat(runs.get(i).size())
                            .as("setting %d in minute %d", i, minute)
                            .isEqualTo(expected);
                }
            }
        }
    }

    /** A control loop that runs every evaluation that is due. */
    private static final class PlainLoop {
        private final SizeDecider decider;
        private final int startUp;
        private double ordered = 1;
        private int readyMinute;

        PlainLoop(SizeDecider decider, int startUp) {
            this.decider = decider;
            this.startUp = startUp;
        }

        double step(double load, int minute) {
            long now = minute * Minutes.MILLIS;
            follow(ordered, minute);
            if (minute >= readyMinute && load > ordered) {
                follow(decider.onShortage(load, now), minute);
            }
            if (decider.isDue(now)) {
                follow(decider.evaluate(now), minute);
            }
            return ordered;
        }

        private void follow(double size, int minute) {
            if (size > ordered) {
                ordered = size;
                readyMinute = minute + startUp;
            }
            if (minute >= readyMinute) {
                ordered = size;
                decider.resized(size, minute * Minutes.MILLIS);
            }
        }
    }

    @HegelTest(testCases = 20)
    void aSettingChoosesTheSameSizesAloneAsAmongAll(TestCase tc) {
        BacktestOptions options = options(tc);
        double[] loads = loads(tc, MINUTES);
        var chosen = new EnumMap<PolicyKind, Integer>(PolicyKind.class);
        for (PolicyKind policy : PolicyKind.values()) {
            chosen.put(policy, tc.draw(integers(0, 15), policy.toString()));
        }
        var all = new PolicyComparison(options);
        var alone = new PolicyComparison(options, chosen);
        for (int from = 0; from < MINUTES; from += 20) {
            double[] part = Arrays.copyOfRange(loads, from, from + 20);
            all.read(from, part, part.length);
            alone.read(from, part, part.length);
            chosen.forEach(
                    (policy, setting) -> assertThat(alone.size(policy, setting)).isEqualTo(all.size(policy, setting)));
        }
    }

    @HegelTest
    void theHpaScalesDownToItsHighestRecommendationOfFiveMinutes(TestCase tc) {
        double[] loads = loads(tc, MINUTES);
        int setting = tc.draw(integers(0, 19), "setting");
        int length = tc.draw(sampledFrom(1, 3, 8), "minutes in a chunk");
        var hpa = new HpaPolicy();
        var run = new PolicyRun(/* startUp= */ 0, /* judgedFrom= */ MINUTES);
        double[] expected = plainHpaSizes(loads, 100.0 / (5 * setting + 5));

        for (int from = 0; from < MINUTES; from += length) {
            DemandChunk chunk = chunk(loads, from, from + length);
            hpa.observe(chunk);
            hpa.play(setting, chunk, run);
            assertThat(run.size()).isEqualTo(expected[from + length - 1]);
        }
    }

    private static double[] plainHpaSizes(double[] loads, double replicasPerLoad) {
        double[] sizes = new double[loads.length];
        double[] recommended = new double[5];
        double size = 1;
        double needed = Double.NaN;
        for (int minute = 0; minute < loads.length; minute++) {
            needed = loads[minute] >= 0 ? loads[minute] * replicasPerLoad : needed;
            double wanted = needed > 1.1 * size || needed < 0.9 * size ? PolicyComparison.whole(needed) : size;
            recommended[minute % 5] = wanted;
            size = wanted > size
                    ? Math.min(wanted, Math.max(16 * size, size + 16))
                    : Math.min(size, DoubleStream.of(recommended).max().orElseThrow());
            sizes[minute] = size;
        }
        return sizes;
    }

    /** The half-life is short enough for the weights to be scaled down. */
    @HegelTest(testCases = 20)
    void aHistogramFindsTheSamePercentilesHoweverOftenItIsAsked(TestCase tc) {
        double[] parts = {0.5, 0.9, 1};
        DemandChunk chunk = chunk(loads(tc, MINUTES), 0, MINUTES);
        int halfLife = tc.draw(integers(1, 20), "half-life");
        var asked = new DecayingHistogram(halfLife, parts);
        double[] found = new double[parts.length];
        double[] expected = new double[parts.length];

        for (int minute = 0; minute < MINUTES; minute++) {
            asked.add(chunk, minute);
            asked.percentiles(found);
            if (minute % 7 == 0) {
                var fresh = new DecayingHistogram(halfLife, parts);
                for (int each = 0; each <= minute; each++) {
                    fresh.add(chunk, each);
                }
                fresh.percentiles(expected);
                assertThat(found).isEqualTo(expected);
            }
        }
    }
}
