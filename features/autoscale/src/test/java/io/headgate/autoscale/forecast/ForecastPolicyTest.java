package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.ForecastRun.DAY;
import static io.headgate.autoscale.forecast.ForecastRun.HOUR;
import static io.headgate.property.Generators.doubles;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.forecast.ForecastRun.Change;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ForecastPolicyTest {
    private static final double BUDGET = 0.001;

    private static double wave(int minute) {
        return 60 - 40 * Math.cos(2 * Math.PI * minute / DAY);
    }

    private static IntToDoubleFunction noisy(double level, double noise, Random random) {
        return _ -> level * (1 + noise * (2 * random.nextDouble() - 1));
    }

    @Test
    void aDailyWaveIsFollowedCloselyWithoutLossOrReversals() {
        var run = new ForecastRun(BUDGET).run(7 * DAY, ForecastPolicyTest::wave);

        assertThat(run.costSince(2 * DAY)).as("a fixed size costs 1.67").isLessThan(1.45);
        assertThat(run.lossSince(2 * DAY)).isLessThanOrEqualTo(BUDGET);
        assertThat(run.reversalsSince(2 * DAY)).isZero();
    }

    @Test
    void capacityForANightlyJobServesBeforeItStarts() {
        var run = new ForecastRun(BUDGET).run(8 * DAY, minute -> minute % DAY / 20 == 9 ? 90 : 10);

        assertThat(run.lossSince(4 * DAY)).isZero();
        assertThat(run.costSince(4 * DAY)).as("a fixed size costs 8.1").isLessThan(4);
        assertThat(run.changes())
                .filteredOn(change -> change.minute() > 4 * DAY && change.to() > change.from())
                .hasSize(4)
                .extracting(Change::reason)
                .containsOnly("the estimated load is 90, and the best rule for a loss budget of 0.1% is the usual peak"
                        + " at this time of day plus 0%, which would have lost 0%");
    }

    @Test
    void aSingleIncidentIsServedAndNotExpectedAgain() {
        var run = new ForecastRun(BUDGET).run(4 * DAY, _ -> 50).run(1, _ -> 200);
        assertThat(run.size()).isGreaterThan(200);
        assertThat(run.changes().getLast().reason()).startsWith("the load is 200, ");

        run.run(7 * HOUR, _ -> 50);
        int calm = run.now();
        assertThat(run.run(3 * DAY, _ -> 50).costSince(calm)).isLessThan(1.15);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.005, 0.001})
    void randomBurstsGetTheHeadroomThatKeepsTheBudget(double budget) {
        var random = new Random(1);
        var run = new ForecastRun(budget).run(14 * DAY, _ -> 20 - 10 * Math.log(1 - random.nextDouble()));

        assertThat(run.lossSince(2 * DAY)).isLessThanOrEqualTo(budget);
    }

    @Test
    void aSmallerBudgetCostsMoreAndLosesLess() {
        List<ForecastRun> runs = List.of(new ForecastRun(0.02), new ForecastRun(0.0001));
        for (ForecastRun run : runs) {
            var random = new Random(2);
            run.run(14 * DAY, _ -> random.nextInt(12 * HOUR) == 0 ? 100 : 30);
        }

        assertThat(runs.getLast().costSince(3 * DAY))
                .isGreaterThan(1.2 * runs.getFirst().costSince(3 * DAY));
        assertThat(runs.getLast().lossSince(3 * DAY)).isLessThan(runs.getFirst().lossSince(3 * DAY) / 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"CAUTIOUS", "SPENDING_BELOW_LIMIT"})
    void usageThatIsCappedByTheSizeMakesItGrow(RuleSet rules) {
        var run = new ForecastRun(rules, 0.02).run(2 * DAY, _ -> 50);

        run.run(HOUR, _ -> Math.min(80, 0.99 * run.size()));

        assertThat(run.size()).isGreaterThan(80);
    }

    @HegelTest(testCases = 40)
    void capacityIsReturnedWithinSixHoursAfterAFlatLoadHalves(TestCase tc) {
        double noise = tc.draw(doubles(0, 0.3), "noise");
        var random = new Random(tc.draw(integers(0, 1_000), "seed"));
        var run = new ForecastRun(
                tc.draw(sampledFrom(RuleSet.values()), "rules"), tc.draw(sampledFrom(0.01, 0.001, 0.00005), "budget"));
        run.run(tc.draw(integers(DAY + HOUR, 9 * DAY), "minutes"), noisy(80, noise, random));
        double before = run.size();

        run.run(6 * HOUR, noisy(40, noise, random));
        assertThat(run.size()).isLessThanOrEqualTo(0.6 * before);

        int returned = run.now();
        run.run(2 * DAY, noisy(40, noise, random));
        assertThat(40 * run.costSince(returned)).isLessThanOrEqualTo(0.6 * before);
        if (run.forecast().model().rules() == RuleSet.CAUTIOUS) {
            assertThat(run.changes())
                    .filteredOn(change -> change.minute() >= returned)
                    .allMatch(change -> change.to() <= 0.6 * before);
        }
    }

    @Test
    void theSizeIsHeldForSixHoursAfterAnIncrease() {
        var run = new ForecastRun(0.02).run(3 * DAY, _ -> 50).run(1, _ -> 100);
        double increased = run.size();

        assertThat(run.run(6 * HOUR, _ -> 50).size()).isEqualTo(increased);
        assertThat(run.run(1, _ -> 50).size()).isLessThan(60);
    }

    @Test
    void aServiceWithoutLoadGetsTheLeastSize() {
        var run = new ForecastRun(BUDGET).run(2 * DAY, _ -> 0);

        assertThat(run.size()).isEqualTo(1);
        assertThat(run.changes().getLast().reason()).endsWith("which would have lost 0%");
    }
}
