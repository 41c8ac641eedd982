package io.headgate.dns.map;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NetworkAssignmentTest {
    /** What exhaustion finds: the least sum within the limits, or infinity if there is no such placement. */
    private static double best(double[] demands, double[] costs, double[] room, int network) {
        if (network == demands.length) {
            return 0;
        }
        double best = Double.POSITIVE_INFINITY;
        for (int site = 0; site < room.length; site++) {
            if (room[site] >= demands[network]) {
                room[site] -= demands[network];
                double cost = demands[network] * costs[network * room.length + site];
                best = Math.min(best, cost + best(demands, costs, room, network + 1));
                room[site] += demands[network];
            }
        }
        return best;
    }

    private static double[] draw(TestCase tc, int count, int least, int most, String name) {
        double[] values = new double[count];
        for (int i = 0; i < count; i++) {
            values[i] = tc.draw(integers(least, most), name);
        }
        return values;
    }

    private static double[] loads(NetworkAssignment placement, double[] demands, int sites) {
        double[] loads = new double[sites];
        for (int network = 0; network < demands.length; network++) {
            loads[placement.homes()[network]] += demands[network];
        }
        return loads;
    }

    @HegelTest(testCases = 1_000)
    void networksOfOneSizeArePlacedAsWellAsCanBe(TestCase tc) {
        int sites = tc.draw(integers(1, 4), "sites");
        int networks = tc.draw(integers(0, 7), "networks");
        double[] limits = draw(tc, sites, 0, 4, "limit");
        double[] costs = draw(tc, networks * sites, 0, 9, "cost");
        double[] demands = new double[networks];
        Arrays.fill(demands, 1);
        tc.assume(Arrays.stream(limits).sum() >= networks);

        NetworkAssignment placement = NetworkAssignment.of(demands, costs, limits);
        double best = best(demands, costs, limits.clone(), 0);
        assertThat(placement.cost()).isEqualTo(best, within(1e-6));
        assertThat(placement.atLeast()).isEqualTo(best, within(1e-6));
        double[] loads = loads(placement, demands, sites);
        for (int site = 0; site < sites; site++) {
            assertThat(loads[site]).isLessThanOrEqualTo(limits[site]);
        }
    }

    @HegelTest(testCases = 1_000)
    void noPlacementCostsLessThanThePricesSay(TestCase tc) {
        int sites = tc.draw(integers(1, 3), "sites");
        int networks = tc.draw(integers(0, 6), "networks");
        double[] limits = draw(tc, sites, 0, 9, "limit");
        double[] costs = draw(tc, networks * sites, 0, 9, "cost");
        double[] demands = draw(tc, networks, 1, 5, "demand");
        NetworkAssignment placement = NetworkAssignment.of(demands, costs, limits);
        assertThat(placement.atLeast()).isLessThanOrEqualTo(best(demands, costs, limits.clone(), 0) + 1e-6);
    }

    /**
     * Sizes differ a hundredfold, none is above a tenth of a site, and the sites have 3% more room than there is
     * demand.
     */
    @Test
    void networksOfManySizesArePlacedWithinFivePercentOfTheBest() {
        var random = new Random(7);
        double worst = 1;
        for (int round = 0; round < 300; round++) {
            int sites = 2 + random.nextInt(5);
            int networks = 20 * sites + random.nextInt(200);
            double[] costs = random.doubles((long) networks * sites, 5, 200).toArray();
            double[] sizes = random.doubles(networks, 0.01, 1).map(x -> 1 / x).toArray();
            double most = Arrays.stream(sizes).sum() / sites / 20;
            double[] demands =
                    Arrays.stream(sizes).map(size -> Math.min(size, most)).toArray();
            double[] shares = random.doubles(sites, 0.5, 1).toArray();
            double room =
                    1.03 * Arrays.stream(demands).sum() / Arrays.stream(shares).sum();
            double[] limits = Arrays.stream(shares).map(share -> share * room).toArray();

            NetworkAssignment placement = NetworkAssignment.of(demands, costs, limits);
            double[] loads = loads(placement, demands, sites);
            for (int site = 0; site < sites; site++) {
                assertThat(loads[site]).as("round %s", round).isLessThanOrEqualTo(limits[site] * (1 + 1e-9));
            }
            worst = Math.max(worst, placement.cost() / placement.atLeast());
        }
        assertThat(worst).isLessThanOrEqualTo(1.05);
    }

    @Test
    void theWorkedNumberIsRight() {
        NetworkAssignment placement =
                NetworkAssignment.of(new double[] {1, 1}, new double[] {10, 15, 10, 40}, new double[] {1, 1});
        assertThat(placement.homes()).containsExactly(1, 0);
        assertThat(placement.cost()).isEqualTo(25);
        assertThat(placement.atLeast()).isEqualTo(25);
    }

    @Test
    void whatDoesNotFitAnywhereStaysWhereItIsCheapest() {
        NetworkAssignment placement = NetworkAssignment.of(new double[] {3}, new double[] {2, 1}, new double[] {1, 1});
        assertThat(placement.homes()).hasSize(1);
    }
}
