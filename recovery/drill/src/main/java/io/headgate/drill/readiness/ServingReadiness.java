package io.headgate.drill.readiness;

import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Checks from the reports of a site's nodes whether it can serve clients now. Stateless and sans-I/O. */
public final class ServingReadiness {
    private ServingReadiness() {}

    /** Returns the reasons why the site cannot serve, all of them critical. */
    public static List<ReadinessFinding> of(Predicate<String> isNeededPool, String site, List<NodeReport> nodes) {
        List<NodeReport> there =
                nodes.stream().filter(node -> site.equals(node.site())).toList();
        List<NodeReport> serving = there.stream()
                .filter(node -> node.servingState() == ServingState.SERVING)
                .toList();
        if (serving.isEmpty()) {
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
        // Nodes of release 0.3.0 do not report their pools.
        List<NodeTraffic> views = serving.stream()
                .map(NodeReport::traffic)
                .filter(Objects::nonNull)
                .toList();
        return views.stream()
                .flatMap(view -> view.deadPools().stream())
                .distinct()
                .filter(isNeededPool)
                .filter(pool -> views.stream().allMatch(view -> view.deadPools().contains(pool)))
                .map(pool -> ProxyReadiness.finding(
                        "no-live-endpoint",
                        Severity.CRITICAL,
                        "pools." + pool,
                        "the pool has no healthy endpoint at " + site,
                        "start or repair its endpoints; headgate status at a node of " + site + " shows their health"))
                .toList();
    }
}
