package io.headgate.bench;

import io.headgate.bench.harness.MinMedianMax;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The most CPU that Headgate may use in one benchmark scenario, as a fraction of the best peer's.
 *
 * @param command the benchmark that has the row
 * @param peers by the names that {@code --subjects} takes
 * @param warmUpSeconds after which Java has compiled most of what the row runs; 0 for a row that measures new
 *     processes, which gets a single round
 * @param most the bar; some hundredths above what docs/benchmarks.md has
 */
record CpuBudget(String command, String row, List<String> peers, int warmUpSeconds, double most) {
    /** A spell of the machine makes single rounds dear: so many have to be above the bar that it is no accident. */
    private static final double PART_ABOVE = 0.75;

    private static final String HEADGATE = "headgate";

    CpuBudget {
        peers = List.copyOf(peers);
    }

    /** One round of one subject, in microseconds of CPU for an operation. */
    record Cost(String subject, int round, double micros) {}

    /**
     * Headgate's costs over those of the peer that costs least, round by round.
     *
     * @param ratios at least one
     */
    record Finding(CpuBudget bar, String peer, List<Double> ratios) {
        Finding {
            ratios = List.copyOf(ratios);
        }

        boolean isBehind() {
            long above = ratios.stream().filter(ratio -> ratio > bar.most).count();
            return above >= PART_ABOVE * ratios.size();
        }

        List<String> line() {
            return List.of(
                    bar.row,
                    peer,
                    MinMedianMax.of(ratios.stream()
                                    .mapToDouble(Double::doubleValue)
                                    .toArray())
                            .text(/* decimals= */ 2),
                    Double.toString(bar.most),
                    isBehind() ? "behind" : "held");
        }
    }

    /** Empty if no round has both Headgate and a peer. */
    Optional<Finding> judge(List<Cost> costs) {
        return peers.stream()
                .filter(peer -> !ratios(costs, peer).isEmpty())
                .min(Comparator.comparingDouble(peer -> median(costs, peer)))
                .map(best -> new Finding(this, best, ratios(costs, best)));
    }

    private static double median(List<Cost> costs, String subject) {
        return MinMedianMax.of(costs.stream()
                        .filter(cost -> cost.subject.equals(subject))
                        .mapToDouble(Cost::micros)
                        .toArray())
                .median();
    }

    private static List<Double> ratios(List<Cost> costs, String peer) {
        Map<Integer, Double> its = costs.stream()
                .filter(cost -> cost.subject.equals(peer))
                .collect(Collectors.toMap(Cost::round, Cost::micros));
        List<Double> ratios = new ArrayList<>();
        for (Cost cost : costs) {
            Double peers = its.get(cost.round);
            if (cost.subject.equals(HEADGATE) && peers != null) {
                ratios.add(cost.micros / peers);
            }
        }
        return ratios;
    }
}
