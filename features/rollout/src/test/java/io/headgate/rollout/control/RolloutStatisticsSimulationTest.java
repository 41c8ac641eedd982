package io.headgate.rollout.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.rollout.RolloutPolicy;
import io.headgate.rollout.state.RolloutResult;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the analysis on {@link NoisyTraffic} with the default bake time, and prints the rates. */
@Tag("exhaustive")
class RolloutStatisticsSimulationTest {
    private static final int BAKE_SECONDS = (int) RolloutPolicy.DEFAULT.bake().toSeconds();
    private static final int FIRST_SEED = Integer.getInteger("headgate.rollout.seed", 0);

    private static List<ModelFleet> run(int rollouts, double candidateRate) {
        return IntStream.range(FIRST_SEED, FIRST_SEED + rollouts)
                .mapToObj(seed -> {
                    var traffic = new NoisyTraffic(seed, candidateRate);
                    var fleet = new ModelFleet(traffic.nodes(), BAKE_SECONDS, traffic);
                    assertThat(fleet.run(3_600)).as("seed %d", seed).isIn("promoted", "rolled-back");
                    return fleet;
                })
                .filter(fleet -> fleet.result().kind() == RolloutResult.Kind.ROLLED_BACK)
                .toList();
    }

    @Test
    void atMostOneInAHundredHarmlessChangesIsRolledBack() {
        List<String> reasons = run(1_000, NoisyTraffic.USUAL_RATE).stream()
                .map(fleet -> fleet.rollout.progress().stageWords() + " at " + fleet.second + " s: "
                        + fleet.result().evidence().getFirst().words())
                .toList();
        System.out.println("false rollbacks: " + reasons.size() + " of 1000");
        reasons.forEach(System.out::println);
        assertThat(reasons).hasSizeLessThanOrEqualTo(10);
    }

    @Test
    void aRiseToTwoPercentIsCaught() {
        List<ModelFleet> caught = run(1_000, 0.02);
        long first = caught.stream()
                .filter(fleet -> fleet.rollout.progress().stage() == 0)
                .count();
        System.out.println("2% errors: " + caught.size() + " of 1000 caught, " + first + " in the first stage, median "
                + seconds(caught, 0.5) + " s");
        assertThat(caught).hasSizeGreaterThanOrEqualTo(950);
    }

    @Test
    void aRouteThatFailsCompletelyIsRolledBackInSeconds() {
        List<ModelFleet> caught = run(1_000, 1);
        long first = caught.stream()
                .filter(fleet -> fleet.rollout.progress().stage() == 0)
                .count();
        System.out.println("100% errors: " + first + " of 1000 caught in the first stage, median "
                + seconds(caught, 0.5) + " s, 95th percentile " + seconds(caught, 0.95) + " s");
        assertThat(first).isEqualTo(1_000);
        assertThat(seconds(caught, 0.95)).isLessThanOrEqualTo(12);
    }

    /** Returns a quantile of the simulated time from the first activation to the rollback. */
    private static int seconds(List<ModelFleet> caught, double quantile) {
        return caught.stream()
                .mapToInt(fleet -> fleet.second - fleet.firstActivation)
                .sorted()
                .toArray()[(int) (quantile * caught.size())];
    }
}
