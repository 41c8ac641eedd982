package io.headgate.autoscale.recommend;

import static io.headgate.autoscale.recommend.ScalingResource.CPU;
import static io.headgate.autoscale.recommend.ScalingResource.MEMORY;
import static io.headgate.autoscale.recommend.ScalingResource.REQUESTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.recommend.Recommendation.Cause;
import io.headgate.autoscale.recommend.Recommendation.Limit;
import io.headgate.autoscale.recommend.RecommenderInput.Usage;
import io.headgate.autoscale.recommend.ScalingTarget.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the rules that the recommender applies around the forecast, whatever sizes the forecast proposes. */
final class ForecastRecommenderTest {
    private static final RecommenderSettings FORECAST = RecommenderSettings.DEFAULT.with(
            new RecommenderSettings.Forecast(0.001, /* spendsBudget= */ false, Duration.ofMinutes(3)));

    private static final Duration TRAINING = Duration.ofDays(3);

    private static ScalingTarget replicas(Map<ScalingResource, Double> unit) {
        return new ScalingTarget("api", Shape.REPLICAS, unit, new AllowedSizes.Steps(1), 1, 1_000);
    }

    /** Returns a target that has used 20 cores for long enough. */
    private static SimulatedTarget trained(ScalingTarget target) {
        return new SimulatedTarget(target, FORECAST, 10).use(20, TRAINING);
    }

    private static SimulatedTarget trained() {
        return trained(replicas(Map.of(CPU, 1.0, MEMORY, 1.0)));
    }

    @Test
    void withTooLittleHistoryTheTwoWindowsDecideAndTheReasonSaysSo() {
        var windowsOnly =
                new RecommenderSettings(FORECAST.windows(), FORECAST.load(), FORECAST.memory(), FORECAST.pace());
        var forecast = new SimulatedTarget(SimulatedTarget.CORES, FORECAST, 10);
        var windows = new SimulatedTarget(SimulatedTarget.CORES, windowsOnly, 10);
        for (SimulatedTarget target : List.of(forecast, windows)) {
            target.use(20, Duration.ofMinutes(30)).hear(new RecommenderInput.Shortage(new RequestCounts(1, 9, 0, 0)));
            target.use(3, Duration.ofHours(4));
        }

        assertThat(forecast.changes())
                .hasSizeGreaterThan(2)
                .extracting(Recommendation::why)
                .isEqualTo(windows.changes().stream()
                        .map(change -> change.why() + (change.cause() == Cause.WINDOWS ? "; " : ": ")
                                + "the forecast has too little history, so the two windows decide")
                        .toList());
    }

    @Test
    void aSteadyLoadNeedsLessHeadroomThanTheWatermarksKeep() {
        SimulatedTarget target = trained();

        assertThat(target.size()).isBetween(20.0, 34.0);
        assertThat(target.last().cause()).isEqualTo(Cause.FORECAST);
        assertThat(target.last().why())
                .endsWith(", based on the forecast: " + target.last().forecast());
    }

    private static RecommenderSettings spending(double budget) {
        return RecommenderSettings.DEFAULT.with(
                new RecommenderSettings.Forecast(budget, /* spendsBudget= */ true, Duration.ofMinutes(3)));
    }

    @Test
    void aBudgetIsSpentOnRequestsButNeverOnCpuThatALimitMayCap() {
        var requests = new SimulatedTarget(replicas(Map.of(REQUESTS, 1.0)), spending(0.1), 10);
        var cores = new SimulatedTarget(replicas(Map.of(CPU, 1.0)), spending(0.1), 10);

        assertThat(requests.use(REQUESTS, 100, TRAINING).size()).isBetween(85.0, 99.0);
        assertThat(cores.use(CPU, 100, TRAINING).size()).isBetween(103.0, 110.0);
    }

    @Test
    void requestsThatAConcurrencyLimitRejectsCountAgainstTheBudget() {
        var target = new SimulatedTarget(replicas(Map.of(REQUESTS, 1.0)), spending(0.02), 200);
        target.use(REQUESTS, 100, Duration.ofDays(1));
        long rejected = 0;
        long minutes = Duration.ofDays(6).toMinutes();

        for (int minute = 0; minute < minutes; minute++) {
            long served = (long) Math.min(100, target.size());
            rejected += 100 - served;
            target.hear(new RecommenderInput.Shortage(new RequestCounts(served, 100 - served, 0, 0)));
            target.use(REQUESTS, (double) served, Duration.ofMinutes(1));
        }

        assertThat(rejected / (100.0 * minutes)).isBetween(0.005, 0.03);
    }

    @Test
    void verticalSizesAreRoundedUpToTheLadder() {
        var ladder = new AllowedSizes.Ladder(List.of(10.0, 19.0, 36.0, 72.0));
        SimulatedTarget target = trained(new ScalingTarget("db", Shape.REPLICA_SIZE, Map.of(CPU, 1.0), ladder, 10, 72));

        assertThat(target.size()).isEqualTo(36);
        assertThat(target.last().cause()).isEqualTo(Cause.FORECAST);
    }

    @Test
    void memoryAndTheReserveAreFloors() {
        SimulatedTarget target = trained();
        target.hear(new RecommenderInput.Usage("api-1", MEMORY, 80, target.now()));
        target.use(20, Duration.ofHours(1));
        assertThat(target.size()).isEqualTo(100);
        assertThat(target.last().why()).contains("(memory)");

        target.hear(new RecommenderInput.Reserved(150));
        target.use(20, Duration.ofMinutes(10));
        assertThat(target.size()).isEqualTo(150);
        assertThat(target.last().limits()).contains(Limit.RESERVE);
    }

    @Test
    void aScaleUpForTheLoadIsKeptForHoursAndOneForAnotherCauseIsNot() {
        SimulatedTarget target = trained();
        double usual = target.size();
        target.hear(new RecommenderInput.Manual(100, target.now() + 1));
        assertThat(target.use(20, Duration.ofMinutes(10)).size()).isEqualTo(usual);
        target.hear(new RecommenderInput.Reserved(100));
        target.use(20, Duration.ofMinutes(1)).hear(new RecommenderInput.Reserved(0));
        assertThat(target.use(20, Duration.ofMinutes(10)).size()).isEqualTo(usual);

        target.hear(new RecommenderInput.Shortage(new RequestCounts(1, 1_000, 0, 0)));
        assertThat(target.use(20, Duration.ofHours(1)).size()).isGreaterThan(usual);
    }

    @Test
    void theReplicaThatAKillAddsStays() {
        SimulatedTarget target = trained();
        target.hear(new RecommenderInput.Manual(60, Long.MAX_VALUE));
        target.hear(new RecommenderInput.ManualEnd());
        target.hear(new RecommenderInput.Kill("api-1"));

        assertThat(target.use(20, Duration.ofHours(2)).size()).isEqualTo(61);
    }

    @Test
    void aShortageScalesUpAtOnceButRetriesCannotInflateItWithoutLimit() {
        SimulatedTarget target = trained();
        double before = target.size();
        var shortage = new RecommenderInput.Shortage(new RequestCounts(1, 1_000, 0, 0));

        assertThat(target.hear(shortage).orElseThrow().cause()).isEqualTo(Cause.SHORTAGE);
        double after = target.size();
        assertThat(after).isBetween(2 * before, 5 * before);
        target.hear(shortage);
        assertThat(target.size()).as("during the cool-down").isEqualTo(after);
    }

    @Test
    void aShortageNeverScalesDown() {
        SimulatedTarget target = trained();
        target.hear(new RecommenderInput.Manual(500, target.now() + 1));
        target.hear(new RecommenderInput.Hold("drained"));
        target.hearNothing(Duration.ofMinutes(20)).hear(new RecommenderInput.HoldEnd());
        target.hear(new Usage("api-1", CPU, 20, target.now()));

        target.hear(new RecommenderInput.Shortage(new RequestCounts(100, 1, 0, 0)));

        assertThat(target.size()).isEqualTo(500);
    }

    @Test
    void nothingScalesDownWhileDataIsMissing() {
        SimulatedTarget target = trained().hearNothing(Duration.ofHours(1));
        target.hear(new RecommenderInput.Manual(500, target.now() + 1));

        assertThat(target.use(20, Duration.ofMinutes(90)).size()).isEqualTo(500);
    }

    @Test
    void theForecastLearnsUnsmoothedCompleteMinutesOutsideHolds() {
        var recommender = new Recommender(replicas(Map.of(CPU, 2.0, REQUESTS, 10.0)), FORECAST, 1);
        for (int minute = 0; minute < 20; minute++) {
            long now = minute * Minutes.MILLIS;
            recommender.step(minute == 3 ? new RecommenderInput.Hold("drained") : new RecommenderInput.HoldEnd(), now);
            if (minute < 5) {
                recommender.step(new Usage("api-1", CPU, minute == 1 ? 18 : 2, now), now);
            }
            if (minute < 7) {
                recommender.step(new Usage("node", REQUESTS, minute == 6 ? 0 : 30, now), now);
            }
        }

        assertThat(recommender.state().learned())
                .isEqualTo(new RecommenderState.Learned(
                        /* wasRaisedForLoad= */ false,
                        /* pendingForLoad= */ 0,
                        List.of(
                                new DemandPeak(3, 0),
                                new DemandPeak(9, Minutes.MILLIS),
                                new DemandPeak(3, 2 * Minutes.MILLIS),
                                new DemandPeak(3, 4 * Minutes.MILLIS),
                                new DemandPeak(0, 6 * Minutes.MILLIS))));
    }

    @Test
    void aRestoredRecommenderDecidesAsOneThatNeverStopped() {
        ScalingTarget target = replicas(Map.of(CPU, 1.0));
        var steady = new Recommender(target, FORECAST, 10);
        var restarted = new Recommender(target, FORECAST, 10);
        ForecastSnapshot stored = null;
        int snapshots = 0;
        for (int minute = 0; minute < TRAINING.toMinutes(); minute++) {
            long now = minute * Minutes.MILLIS;
            var usage = new Usage("api-1", CPU, 30 + 20 * Math.sin(minute * Math.PI / 720) + minute * 7 % 11, now);
            steady.step(usage, now);
            restarted.step(usage, now);
            var expected = steady.step(new RecommenderInput.Tick(), now);
            assertThat(restarted.step(new RecommenderInput.Tick(), now)).isEqualTo(expected);
            var resized = new RecommenderInput.Resized(expected.orElseThrow().size());
            steady.step(resized, now);
            restarted.step(resized, now);

            var due = restarted.forecastSnapshot(stored == null ? Long.MIN_VALUE : stored.lastMinute());
            if (due.isPresent()) {
                stored = due.get();
                snapshots++;
            }
            if (minute % 97 == 0) {
                restarted = new Recommender(target, FORECAST, 1, restarted.state(), stored);
            }
        }
        assertThat(snapshots).isEqualTo((int) TRAINING.toHours());
    }

    @Test
    void theTwoWindowsLearnAndStoreNoForecast() {
        var recommender = new Recommender(SimulatedTarget.CORES, RecommenderSettings.DEFAULT, 1);
        recommender.step(new Usage("api-1", CPU, 1, 0), 0);
        recommender.step(new RecommenderInput.Tick(), 20 * Minutes.MILLIS);

        assertThat(recommender.state().learned()).isNull();
        assertThat(recommender.forecastSnapshot(Long.MIN_VALUE)).isEmpty();
    }
}
