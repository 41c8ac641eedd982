package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.ForecastRun.DAY;
import static io.headgate.autoscale.forecast.ForecastRun.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.forecast.ForecastRun.Change;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the forecast with {@link RuleSet#SPENDING}. */
final class SpendingForecastTest {
    private static final int JUDGED_FROM = 2 * DAY;

    /** Returns a daily wave around 60 with 10% of noise. */
    private static IntToDoubleFunction wave() {
        var random = new Random(1);
        return minute -> (60 - 40 * Math.cos(2 * Math.PI * minute / DAY)) * (1 + 0.1 * random.nextGaussian());
    }

    private static IntToDoubleFunction bursts() {
        var random = new Random(1);
        return _ -> 20 - 10 * Math.log(1 - random.nextDouble());
    }

    private static ForecastRun run(RuleSet rules, double budget, IntToDoubleFunction load) {
        return new ForecastRun(rules, budget).run(14 * DAY, load);
    }

    @Test
    void aLargerBudgetCostsLessAndIsLargelySpent() {
        double previousCost = Double.POSITIVE_INFINITY;
        for (double budget : new double[] {0.001, 0.005, 0.02}) {
            ForecastRun run = run(RuleSet.SPENDING, budget, wave());

            assertThat(run.costSince(JUDGED_FROM)).isLessThan(0.98 * previousCost);
            assertThat(run.lossSince(JUDGED_FROM)).isBetween(0.2 * budget, 1.5 * budget);
            previousCost = run.costSince(JUDGED_FROM);
        }
    }

    @Test
    void aSmoothLoadCostsLessThanWithCautiousRulesAndRarelyReverses() {
        ForecastRun spending = run(RuleSet.SPENDING, 0.001, wave());

        assertThat(spending.costSince(JUDGED_FROM))
                .isLessThan(0.95 * run(RuleSet.CAUTIOUS, 0.001, wave()).costSince(JUDGED_FROM));
        assertThat(spending.reversalsSince(JUDGED_FROM)).isLessThan(2);
    }

    @Test
    void randomBurstsStayWithinTheBudgetWithoutBeingChased() {
        for (double budget : new double[] {0.001, 0.02}) {
            ForecastRun run = run(RuleSet.SPENDING, budget, bursts());

            assertThat(run.lossSince(JUDGED_FROM)).isLessThan(1.5 * budget);
            assertThat(run.reversalsSince(JUDGED_FROM)).isLessThan(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.0005, 1", "0.001, 0.96", "0.005, 0.92", "0.02, 0.87", "0.1, 0.8"})
    void theBudgetBoundsTheLoadThatIsLeftUnservedAtAnyMoment(double budget, double served) {
        var run = new ForecastRun(RuleSet.SPENDING, budget).run(5 * DAY, _ -> 1_000);

        for (double load = 1_000; load < 2_000; load += 25) {
            double now = load;
            assertThat(run.run(1, _ -> now).size()).isGreaterThanOrEqualTo(served * load - 1e-6);
        }
    }

    @Test
    void aReasonNamesARuleThatStaysBelowThePeak() {
        assertThat(run(RuleSet.SPENDING, 0.02, wave()).changes())
                .extracting(Change::reason)
                .anyMatch(reason -> reason.contains("loss budget of 2% is the peak of the last half hour minus "));
    }

    @Test
    void aHoldEndsEarlyAfterAShortDailyPeak() {
        IntToDoubleFunction lunch = minute -> 40 + Math.max(0, 90 - Math.abs(minute % DAY - 12 * HOUR));
        ForecastRun run = run(RuleSet.SPENDING, 0.01, lunch).run(15 * HOUR, lunch);

        assertThat(run.size()).isLessThan(50);
    }

    @Test
    void rulesThatReplaceOthersLearnFromTheStoredHistory() {
        for (RuleSet next : new RuleSet[] {RuleSet.SPENDING, RuleSet.CAUTIOUS}) {
            IntToDoubleFunction job = minute -> minute % DAY / 20 == 9 ? 90 : 10;
            var run = new ForecastRun(next == RuleSet.SPENDING ? RuleSet.CAUTIOUS : RuleSet.SPENDING, 0.001);

            run.run(6 * DAY, job).restartWith(next).run(DAY, job);

            assertThat(run.lossSince(6 * DAY))
                    .as("a job that is not expected loses 5%")
                    .isLessThan(0.005);
            assertThat(run.costSince(6 * DAY)).isLessThan(4);
        }
    }
}
