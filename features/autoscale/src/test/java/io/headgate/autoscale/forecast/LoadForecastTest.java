package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.ForecastRun.DAY;
import static io.headgate.autoscale.forecast.ForecastRun.FIRST_MINUTE;
import static io.headgate.autoscale.forecast.ForecastRun.HOUR;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LoadForecastTest {
    /** Has a daily pattern, bursts, gaps and a drop. */
    private static double load(int minute) {
        if (minute % 997 < 40) {
            return Double.NaN;
        }
        double level = minute < 3 * DAY ? 80 : 30;
        return level + 5 * Math.sin(2 * Math.PI * minute / DAY) + (minute % 701 == 0 ? 60 : 0);
    }

    private static boolean isReady(ForecastRun run) {
        return run.forecast().isReady(FIRST_MINUTE + run.now());
    }

    @Test
    void itIsReadyWithADayOfDataUntilADayHasNone() {
        var run = new ForecastRun(0.001);

        assertThat(isReady(run)).isFalse();
        assertThat(isReady(run.run(DAY - 1, _ -> 5))).isFalse();
        assertThat(isReady(run.run(HOUR, _ -> 5))).isTrue();
        assertThat(isReady(run.run(DAY - HOUR, _ -> Double.NaN))).isTrue();
        assertThat(isReady(run.run(HOUR, _ -> Double.NaN))).isFalse();
        assertThat(isReady(run.run(1, _ -> 5))).isTrue();
        assertThat(isReady(run.run(8 * DAY, _ -> Double.NaN).run(1, _ -> 5))).isFalse();
    }

    @HegelTest(testCases = 20)
    void aRestoredForecastDecidesLikeOneThatNeverStopped(TestCase tc) {
        List<Integer> spans = tc.draw(lists(integers(0, DAY)).maxSize(12), "minutes between restarts");
        RuleSet rules = tc.draw(sampledFrom(RuleSet.values()), "rules");
        var restarted = new ForecastRun(rules, 0.001);
        for (int minutes : spans) {
            restarted.run(minutes, LoadForecastTest::load).restart();
        }
        restarted.run(2 * DAY, LoadForecastTest::load);

        var continuous = new ForecastRun(rules, 0.001).run(restarted.now(), LoadForecastTest::load);

        assertThat(restarted.changes()).isNotEmpty().isEqualTo(continuous.changes());
        assertThat(restarted.forecast().toBytes())
                .isEqualTo(continuous.forecast().toBytes());
    }

    @Test
    void version1ContinuesWithTheDecisionsOfTheReleaseThatStoredIt() throws IOException {
        IntToDoubleFunction load =
                minute -> 40 + Math.floorDiv(Math.abs(minute % DAY - DAY / 2), 12) + (minute % 701 == 0 ? 60 : 0);
        var run = new ForecastRun(0.001).run(4 * DAY, load);
        try (InputStream stored = LoadForecastTest.class.getResourceAsStream("version-1.bin")) {
            run.restoreFrom(Objects.requireNonNull(stored).readAllBytes());
        }

        assertThat(run.run(DAY, load).changes())
                .filteredOn(change -> change.minute() >= 4 * DAY)
                .map(change -> change.minute() + ":" + (int) change.to())
                .containsExactly("5969:100", "5994:97", "6309:123", "6670:93", "7010:160");
    }

    @Test
    void minutesThatAreRepeatedAreIgnored() {
        LoadForecast forecast =
                new ForecastRun(0.001).run(DAY, LoadForecastTest::load).forecast();
        byte[] before = forecast.toBytes();

        forecast.add(FIRST_MINUTE + DAY - 1, 1_000);
        forecast.add(FIRST_MINUTE, 1_000);

        assertThat(forecast.toBytes()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void theStateDoesNotGrow(RuleSet rules) {
        byte[] state = new ForecastRun(rules, 0.001)
                .run(20 * DAY, LoadForecastTest::load)
                .forecast()
                .toBytes();

        assertThat(state)
                .hasSameSizeAs(new LoadForecast(ForecastRun.model(rules)).toBytes())
                .hasSizeLessThan(15 * 1024);
    }

    @HegelTest(testCases = 20)
    void damagedStateIsRejected(TestCase tc) {
        ForecastModel model = ForecastRun.model(tc.draw(sampledFrom(RuleSet.values()), "reader"));
        byte[] state = new ForecastRun(tc.draw(sampledFrom(RuleSet.values()), "writer"), 0.001)
                .run(HOUR, LoadForecastTest::load)
                .forecast()
                .toBytes();
        int index = tc.draw(integers(0, state.length - 1), "index");
        byte[] truncated = Arrays.copyOf(state, index);
        state[index] ^= 1;

        assertThatIllegalArgumentException().isThrownBy(() -> LoadForecast.fromBytes(model, state));
        assertThatIllegalArgumentException().isThrownBy(() -> LoadForecast.fromBytes(model, truncated));
    }
}
