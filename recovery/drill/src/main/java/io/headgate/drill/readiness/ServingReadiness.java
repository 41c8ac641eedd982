package io.headgate.drill.readiness;

import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.List;
import java.util.function.Predicate;

/** Checks from the reports of a site's nodes whether it can serve clients now. Stateless and sans-I/O. */
public final class ServingReadiness {
    private ServingReadiness() {}

    /**
     * Returns the reasons why the site cannot serve.
     *
     * @param mayRecover whether the run itself may make a pool healthy, which makes its finding a warning
     */
    public static List<ReadinessFinding> of(
            Predicate<String> isNeededPool, Predicate<String> mayRecover, String site, List<NodeReport> nodes) {
        List<NodeReport> there =
                nodes.stream().filter(node -> site.equals(node.site())).toList();
        if (there.stream().noneMatch(node -> node.servingState() == ServingState.SERVING)) {
            return List.of(ProxyReadiness.finding(
                    "no-node",
                    Severity.CRITICAL,
                    "sites." + site,
                    there.isEmpty()
                            ? "no Headgate node is running at this site"
                            : "none of the site's nodes serves clients",
                    there.isEmpty()
                            ? "start a node at " + site + ", and check that headgate nodes lists it"
                            : "correct the problems that headgate nodes shows",
                    "nodes",
                    nodes.stream().map(NodeReport::node).toList()));
        }
        return NodeTraffic.deadPools(site, there).stream()
                .filter(isNeededPool)
                .map(pool -> deadPool(pool, site, mayRecover.test(pool)))
                .toList();
    }

    private static ReadinessFinding deadPool(String pool, String site, boolean mayRecover) {
        return ProxyReadiness.finding(
                "no-live-endpoint",
                mayRecover ? Severity.WARNING : Severity.CRITICAL,
                "pools." + pool,
                "the pool has no healthy endpoint at " + site
                        + (mayRecover ? ", so a shift or drain step will wait until it has one" : ""),
                (mayRecover ? "unless an earlier step makes them healthy, " : "")
                        + "start or repair its endpoints; headgate status at a node of " + site
                        + " shows their health");
    }
}
