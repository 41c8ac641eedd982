package io.headgate.autoscale.backtest;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.recommend.AllowedSizes;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.MonotonicQueue;
import io.headgate.autoscale.recommend.Recommendation;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.ScalingTarget;
import io.headgate.autoscale.recommend.Watermarks;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BacktestTest {
    private static final int DAY = 24 * 60;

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
                    RecommenderSettings.DEFAULT, Duration.ofMinutes(minutes), Duration.ofHours(30), 1.0, 0.5);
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

    /** What is measured is what runs. */
    @HegelTest(testCases = 40)
    void theBacktestChoosesAsTheRecommenderDoes(TestCase tc) {
        List<Integer> quarters =
                tc.draw(lists(integers(-9, 160)).minSize(1).maxSize(60), "quarters used in each half hour");
        int setting = tc.draw(integers(0, 14), "setting");
        int together = tc.draw(integers(1, 90), "minutes replayed at once");
        RecommenderSettings base = RecommenderSettings.DEFAULT.with(Duration.ofHours(2), Duration.ofHours(10));
        var watermarks = new Watermarks((6 + setting) / 40.0, (6 + setting) / 20.0);
        var settings = new RecommenderSettings(base.windows(), watermarks, base.memory(), base.pace());
        var target = new ScalingTarget(
                "",
                ScalingTarget.Shape.REPLICA_SIZE,
                Map.of(ScalingResource.REQUESTS, 1.0),
                new AllowedSizes.Steps(1),
                1,
                1_000_000);
        var recommender = new Recommender(target, settings, 1);
        var replay = new Replay(settings);

        double size = 1;
        var difference = new ArrayList<String>();
        double[] loads = quarters.stream()
                .flatMapToDouble(each -> DoubleStream.generate(() -> each < 0 ? Double.NaN : each / 4.0)
                        .limit(30))
                .toArray();
        for (int minute = 0; minute < loads.length; minute++) {
            long now = minute * Minutes.MILLIS;
            if (loads[minute] >= 0) {
                recommender.step(new RecommenderInput.Usage("", ScalingResource.REQUESTS, loads[minute], now), now);
            }
            if (minute % Minutes.in(settings.pace().evaluation()) == 0) {
                size = recommender
                        .step(new RecommenderInput.Tick(), now)
                        .map(Recommendation::size)
                        .orElse(size);
                recommender.step(new RecommenderInput.Resized(size), now);
            }
            if ((minute + 1) % together == 0) {
                double replayed = replay.size(minute + 1 - together, loads, together, setting);
                if (size != replayed) {
                    difference.add(minute + ": " + size + " and " + replayed);
                }
            }
        }
        assertThat(difference).isEmpty();
    }

    /** The two windows alone. */
    private static final class Replay {
        private final WindowPeaks peaks;
        private final SimulatedPolicy rival;
        private final PolicyRun[] runs;

        Replay(RecommenderSettings settings) {
            peaks = new WindowPeaks(settings);
            rival = PolicyKind.TWO_WINDOWS.rival(peaks, settings, /* judgedFrom= */ 0);
            runs = rival.settings().stream().map(_ -> new PolicyRun(0, 0)).toArray(PolicyRun[]::new);
        }

        /** What a setting has ordered at the end of these minutes, which follow those of the call before. */
        double size(int first, double[] loads, int count, int setting) {
            DemandChunk chunk = DemandChunk.of(first, loads, first, first + count, 1, MonotonicQueue.greatest());
            peaks.read(chunk);
            rival.play(chunk, runs);
            for (PolicyRun run : runs) {
                run.count(chunk, chunk.end());
            }
            return runs[setting].size();
        }
    }
}
