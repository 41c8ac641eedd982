package io.headgate.autoscale.backtest;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.control.ConfiguredSettings;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.Recommendation;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.RequestCounts;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BacktestTest {
    private static final int DAY = 24 * 60;

    private static final BacktestOptions OTHER_WINDOWS = new BacktestOptions(
            RecommenderSettings.DEFAULT.with(Duration.ofHours(2), Duration.ofHours(10)),
            Duration.ofSeconds(90),
            Duration.ofHours(30),
            null,
            0.001,
            /* spendsBudget= */ true);

    @TempDir
    private Path folder;

    private BacktestReport replay(BacktestOptions options, int days, IntToDoubleFunction load) throws IOException {
        var text = new StringBuilder("time,load\n");
        for (int minute = 0; minute < days * DAY; minute++) {
            text.append(1_772_323_200L + 60L * minute)
                    .append(',')
                    .append(load.applyAsDouble(minute))
                    .append('\n');
        }
        Path trace = folder.resolve("load.csv");
        Files.writeString(trace, text);
        var backtest = new Backtest(options);
        backtest.read(trace);
        assertThat(backtest.minutes()).isEqualTo((long) days * DAY);
        return backtest.report();
    }

    @Test
    void theConclusionWarnsOfAnAtypicalWarmUp() throws IOException {
        assertThat(remarks(minute -> minute == 600 ? 900 : 5))
                .singleElement()
                .asString()
                .startsWith("Caution: for load, the load peaks at 900 during the warm-up and at 5 after it.");
        assertThat(remarks(minute -> minute < 2000 ? 0 : 5))
                .singleElement()
                .asString()
                .contains("peaks at 0 during the warm-up and at 5 after it");
        assertThat(remarks(minute -> minute < 1000 ? 10 : 5)).isEmpty();
    }

    private List<String> remarks(IntToDoubleFunction load) throws IOException {
        return new BacktestConclusion(replay(BacktestOptions.DEFAULT, 2, load), null)
                .remarks().stream()
                        .filter(remark -> remark.startsWith("Caution"))
                        .toList();
    }

    @Test
    void theConclusionWarnsOfCoarseSamples() {
        var hourly = new BacktestReport.Service("api", 60, 7, 100, 1, null, "", 20, 20);

        assertThat(BacktestCaveats.of(List.of(hourly, hourly)))
                .singleElement()
                .asString()
                .startsWith("Caution: for api, the samples are 1 hour apart.")
                .endsWith("This also affects 1 other service.");
    }

    private static Outcome of(List<Outcome> outcomes, PolicyKind way) {
        return outcomes.stream()
                .filter(outcome -> outcome.way().equals(way.toString()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aConstantLoadCostsWhatItsWatermarksSayAndIsNeverShort() throws IOException {
        BacktestReport report = replay(BacktestOptions.DEFAULT, 3, _ -> 20);

        assertThat(report.all())
                .allSatisfy(outcome -> assertThat(outcome.changesPerDay()).isZero());
        // With the highest watermarks 0.5 and 1 a new size is used to 71%.
        assertThat(of(report.best(), PolicyKind.TWO_WINDOWS).cost()).isBetween(1.0, 1.6);
        assertThat(of(report.best(), PolicyKind.STATIC).cost()).isEqualTo(1);
        assertThat(of(report.best(), PolicyKind.STATIC).lostPercent()).isZero();
    }

    /** From the third noon on it is twice the size: half of it is lost until new capacity serves. */
    @Test
    void whatIsOrderedServesAfterTheStartUpTime() throws IOException {
        IntToDoubleFunction step = minute -> minute < 2.5 * DAY ? 10 : 40;
        for (int minutes : new int[] {0, 7, 60}) {
            var options = new BacktestOptions(
                    RecommenderSettings.DEFAULT,
                    Duration.ofMinutes(minutes),
                    Duration.ofHours(30),
                    1.0,
                    0.5,
                    /* spendsBudget= */ true);
            Outcome hpa = replay(options, 4, step).all().stream()
                    .filter(outcome -> outcome.setting().equals("target 50%"))
                    .findFirst()
                    .orElseThrow();
            assertThat(hpa.shortPercent() / 100 * 2.75 * DAY).isCloseTo(minutes, within(0.01));
        }
    }

    @Test
    void aTraceThatIsTooShortIsNotJudged() {
        assertThatThrownBy(() -> replay(BacktestOptions.DEFAULT, 1, _ -> 1))
                .hasMessageContaining("load covers 24 hours, not longer than the warm-up of 30 hours");
    }

    @Test
    void thePageStandsByItselfAndShowsNamesAsText() throws IOException {
        Path trace = folder.resolve("a.csv");
        var text = new StringBuilder("time,<b>api</b>,db\n");
        for (int hour = 0; hour < 72; hour++) {
            text.append(1_772_323_200L + 3_600L * hour)
                    .append(",")
                    .append(5 + hour % 24)
                    .append(",3\n");
        }
        Files.writeString(trace, text);
        var backtest = new Backtest(BacktestOptions.DEFAULT);
        backtest.read(trace);

        String page = BacktestPage.html(backtest.report());

        assertThat(page)
                .contains("a:&lt;b&gt;api&lt;/b&gt;")
                .doesNotContain("<b>", "src=", "href=", "NaN", "Infinity")
                .endsWith("</html>\n");
    }

    @Test
    void aPolicyThatMissesTheBudgetIsListedWithItsLeastLoss() throws IOException {
        BacktestReport report = replay(BacktestOptions.DEFAULT, 3, minute -> minute % 200 == 0 ? 1_000 : 10);

        assertThat(report.best()).extracting(Outcome::way).contains("static").doesNotContain("HPA");
        assertThat(report.bestOfEachPolicy())
                .extracting(Outcome::way)
                .containsExactly(
                        "forecast", "two windows", "one window", "long window", "HPA", "VPA", "Autopilot", "static");
        Outcome hpa = of(report.bestOfEachPolicy(), PolicyKind.HPA);
        assertThat(hpa.withinBudget()).isFalse();
        assertThat(report.all())
                .filteredOn(outcome -> outcome.way().equals("HPA"))
                .allSatisfy(outcome -> assertThat(outcome.lostPercent()).isGreaterThanOrEqualTo(hpa.lostPercent()));
        Outcome fixed = of(report.best(), PolicyKind.STATIC);
        assertThat(fixed.withinBudget()).isTrue();
        assertThat(fixed.capacity()).isCloseTo(1_000, within(1e-6));
    }

    /** The median hides a burst of three minutes from the windows, but not from the trigger. */
    @Test
    void aShortageScalesUpWithoutWaitingForTheMedian() throws IOException {
        var options = new BacktestOptions(
                RecommenderSettings.DEFAULT,
                Duration.ofMinutes(1),
                Duration.ofHours(30),
                1.0,
                0.5,
                /* spendsBudget= */ true);
        BacktestReport report = replay(options, 2, minute -> minute >= 2_001 && minute < 2_004 ? 100 : 10);

        assertThat(of(report.all(), PolicyKind.TWO_WINDOWS).shortPercent() / 100 * 18 * 60)
                .isCloseTo(1, within(0.01));
    }

    @Test
    void theConfigurationIsThatOfTheCheapestOwnSettingWithinTheBudget() throws IOException {
        BacktestReport report = replay(OTHER_WINDOWS, 3, minute -> 20 + 10 * Math.sin(2 * Math.PI * minute / DAY));

        Outcome cheapest = report.all().stream()
                .filter(outcome -> outcome.withinBudget()
                        && Set.of("forecast", "two windows").contains(outcome.way()))
                .min(Comparator.comparingDouble(Outcome::cost))
                .orElseThrow();
        RecommenderSettings configured = ConfiguredSettings.of(report.configuration());
        assertThat(SettingsGrid.name(configured)).isEqualTo(cheapest.setting());
        assertThat(configured).isIn(settings(OTHER_WINDOWS, PolicyKind.FORECAST, PolicyKind.TWO_WINDOWS));
    }

    private static BacktestOptions startingIn(int minutes) {
        return new BacktestOptions(
                RecommenderSettings.DEFAULT,
                Duration.ofMinutes(minutes),
                Duration.ofDays(3),
                /* step= */ 1.0,
                /* mostLost= */ 0.001,
                /* spendsBudget= */ true);
    }

    @Test
    void capacityForAJobOnTheHourServesInTimeWhateverTheStartUpTime() throws IOException {
        for (int minutes : new int[] {5, 6, 10, 15, 25, 30, 45}) {
            BacktestReport report = replay(startingIn(minutes), 5, minute -> minute % DAY / 30 == 4 ? 30 : 3);

            assertThat(report.all())
                    .filteredOn(outcome -> outcome.setting().equals("budget 0.1%"))
                    .singleElement()
                    .satisfies(outcome -> assertThat(outcome.lostPercent())
                            .as("%d minutes", minutes)
                            .isZero());
        }
    }

    @Test
    void theBlockGivesSlowReplicasTimeToBecomeReady() throws IOException {
        assertThat(replay(startingIn(3), 4, _ -> 5).configuration()).doesNotContain("ready");
        assertThat(replay(startingIn(45), 4, _ -> 5).configuration()).contains("ready: 90m\n");
    }

    @Test
    void theBlockOfEverySettingConfiguresExactlyThatSetting() {
        for (BacktestOptions options : List.of(BacktestOptions.DEFAULT, OTHER_WINDOWS)) {
            assertThat(settings(options, PolicyKind.FORECAST, PolicyKind.TWO_WINDOWS))
                    .allSatisfy(settings -> assertThat(
                                    ConfiguredSettings.of(ConfigurationBlock.of(settings, options.startUp())))
                            .isEqualTo(settings));
        }
    }

    private static List<RecommenderSettings> settings(BacktestOptions options, PolicyKind... policies) {
        return Stream.of(policies)
                .flatMap(policy -> SettingsGrid.of(policy, options).stream())
                .toList();
    }

    /** Sharing one history among all settings does not change what any of them decides. */
    @HegelTest(testCases = 12)
    void theBacktestChoosesAsARecommenderOfItsOwnDoes(TestCase tc) {
        List<Integer> quarters =
                tc.draw(lists(integers(-9, 160)).minSize(1).maxSize(60), "quarters used in each half hour");
        int startUp = tc.draw(integers(1, 7), "start-up minutes");
        int index = tc.draw(integers(0, 17), "setting");
        var options = new BacktestOptions(
                OTHER_WINDOWS.settings(),
                Duration.ofMinutes(startUp),
                Duration.ofHours(1),
                1.0,
                0.001,
                /* spendsBudget= */ true);
        double[] loads = new double[3 * DAY];
        Arrays.setAll(loads, minute -> {
            int used = quarters.get(minute / 30 % quarters.size());
            return used < 0 ? Double.NaN : used / 4.0;
        });
        var replay = new RecommenderReplay(options);
        var runs = new LinkedHashMap<LiveLoop, PolicyRun>();
        for (PolicyKind policy : PolicyKind.values()) {
            SettingsGrid.of(policy, options).stream().skip(index).findFirst().ifPresent(settings -> {
                var run = new PolicyRun(startUp, 0);
                replay.add(settings, run);
                runs.put(new LiveLoop(settings, startUp), run);
            });
        }

        for (int minute = 0; minute < loads.length; minute++) {
            DemandChunk chunk = DemandChunk.of(minute, loads, minute, minute + 1, 1, MonotonicQueue.greatest());
            replay.play(chunk);
            for (Map.Entry<LiveLoop, PolicyRun> each : runs.entrySet()) {
                each.getValue().count(chunk, chunk.end());
                assertThat(each.getValue().size()).isEqualTo(each.getKey().step(minute, loads[minute]));
            }
        }
        assertThat(runs).hasSize(4);
    }

    /** Drives a {@link Recommender} as the scaling controller does. */
    private static final class LiveLoop {
        /** So many admitted requests that the rejected one adds nothing to the measured load. */
        private static final RequestCounts ONE_REJECTED = new RequestCounts(1L << 50, 1, 0, 0);

        private final Recommender recommender;
        private final int startUp;
        private double ordered = 1;
        private int readyMinute;

        LiveLoop(RecommenderSettings settings, int startUp) {
            recommender = new Recommender(RecommenderReplay.TARGET, settings, 1);
            this.startUp = startUp;
        }

        /** Returns the size that is ordered at the end of the minute. */
        double step(int minute, double load) {
            long now = minute * Minutes.MILLIS;
            if (minute >= readyMinute) {
                recommender.step(new RecommenderInput.Resized(ordered), now);
            }
            if (load >= 0) {
                recommender.step(new RecommenderInput.Usage("", ScalingResource.REQUESTS, load, now), now);
            }
            if (minute >= readyMinute && load > ordered) {
                follow(new RecommenderInput.Shortage(ONE_REJECTED), minute);
            }
            follow(new RecommenderInput.Tick(), minute);
            return ordered;
        }

        private void follow(RecommenderInput trigger, int minute) {
            long now = minute * Minutes.MILLIS;
            double size =
                    recommender.step(trigger, now).map(Recommendation::size).orElse(ordered);
            if (size > ordered) {
                ordered = size;
                readyMinute = minute + startUp;
            } else if (minute >= readyMinute) {
                ordered = size;
                recommender.step(new RecommenderInput.Resized(size), now);
            }
        }
    }
}
