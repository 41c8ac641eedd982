package io.headgate.rollout.control;

import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.RolloutStage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Divides the nodes into stages: one node, half of its site, that site, and then each further site. Stateless. */
final class StagePlanner {
    /** A site with a smaller share of the busiest one's traffic would prove little, and does not go first. */
    private static final double MIN_TRAFFIC_SHARE = 0.1;

    private StagePlanner() {}

    /** @param preferred the sites that go first */
    static List<RolloutStage> plan(Collection<NodeAnalysis> nodes, List<String> preferred) {
        Map<String, List<NodeAnalysis>> bySite = nodes.stream()
                .sorted(Comparator.comparingDouble(NodeAnalysis::requestsPerSecond)
                        .reversed()
                        .thenComparing(NodeAnalysis::node))
                .collect(Collectors.groupingBy(
                        node -> Objects.requireNonNullElse(node.site(), ""), TreeMap::new, Collectors.toList()));
        List<RolloutStage> stages = new ArrayList<>();
        for (String site : order(bySite, preferred)) {
            List<String> names = Objects.requireNonNull(bySite.get(site)).stream()
                    .map(NodeAnalysis::node)
                    .toList();
            String whole =
                    site.isEmpty() ? (bySite.size() == 1 ? "all nodes" : "the nodes without a site") : "site " + site;
            int done = 0;
            if (stages.isEmpty()) {
                stages.add(RolloutStage.pending("node " + names.getFirst(), names.subList(0, 1)));
                done = Math.ceilDiv(names.size(), 2);
                if (done > 1) {
                    stages.add(RolloutStage.pending("half of " + whole, names.subList(1, done)));
                }
            }
            if (done < names.size()) {
                stages.add(RolloutStage.pending(whole, names.subList(done, names.size())));
            }
        }
        return stages;
    }

    /** Without a preference, the quietest site that has a fair share of the traffic goes first. */
    private static SequencedSet<String> order(Map<String, List<NodeAnalysis>> bySite, List<String> preferred) {
        ToDoubleFunction<String> traffic = site -> Objects.requireNonNull(bySite.get(site)).stream()
                .mapToDouble(NodeAnalysis::requestsPerSecond)
                .sum();
        List<String> rising = bySite.keySet().stream()
                .sorted(Comparator.comparingDouble(traffic))
                .toList();
        SequencedSet<String> order = new LinkedHashSet<>(preferred);
        order.retainAll(bySite.keySet());
        if (order.isEmpty()) {
            double enough = MIN_TRAFFIC_SHARE * traffic.applyAsDouble(rising.getLast());
            rising.stream()
                    .filter(site -> traffic.applyAsDouble(site) >= enough)
                    .findFirst()
                    .ifPresent(order::add);
        }
        order.addAll(rising);
        return order;
    }
}
