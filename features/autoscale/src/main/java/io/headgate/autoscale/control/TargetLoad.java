package io.headgate.autoscale.control;

import io.headgate.fleet.membership.NodeReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The requests that one target serves: the untied ones of its own nodes, and those that any node sends to its site
 * because that is the writer.
 *
 * @param byNode each node's sum of both, under the pool's name
 * @param nodes the nodes without whose reports the load is incomplete
 */
record TargetLoad(Map<String, NodeLoad> byNode, Set<String> nodes) {
    /** Nodes whose untied requests a target serves: those of its site, if other sites have targets for the pool. */
    private static Set<String> ownNodes(ScalingPlan plan, List<ScalingPlan> plans, List<NodeReport> all) {
        Set<String> nodes = new HashSet<>();
        for (NodeReport each : all) {
            String site = each.site();
            boolean isElsewhere = !plan.isOnly()
                    && !Objects.equals(site, plan.config().site())
                    && plans.stream()
                            .anyMatch(other ->
                                    other.config().pool().equals(plan.config().pool())
                                            && Objects.equals(other.config().site(), site));
            if (!isElsewhere) {
                nodes.add(each.node());
            }
        }
        return nodes;
    }

    /**
     * @param plans all targets
     * @param all the live nodes
     */
    static TargetLoad of(
            ScalingPlan plan, List<ScalingPlan> plans, Map<String, NodeLoad> reports, List<NodeReport> all) {
        Set<String> own = ownNodes(plan, plans, all);
        String pool = plan.config().pool();
        String tied = plan.tiedLoad();
        if (tied == null
                || reports.values().stream().noneMatch(report -> report.pools().containsKey(tied))) {
            return new TargetLoad(reports, own);
        }
        Map<String, NodeLoad> byNode = new HashMap<>();
        Set<String> nodes = new HashSet<>(own);
        for (NodeReport live : all) {
            String node = live.node();
            NodeLoad report = reports.get(node);
            if (report == null) {
                nodes.add(node);
                continue;
            }
            PoolLoad load = PoolLoad.sum(
                    own.contains(node) ? report.pools().get(pool) : null,
                    report.pools().get(tied));
            if (load != null) {
                nodes.add(node);
                byNode.put(node, new NodeLoad(report.process(), Map.of(pool, load)));
            }
        }
        return new TargetLoad(byNode, nodes);
    }
}
