package io.headgate.console.data;

import io.headgate.fleet.membership.NodeReport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One running node.
 *
 * @param status its row in the table {@code nodes}; an earlier one or null if it has not responded
 * @param silence why it has not responded; otherwise empty
 * @param isOutdated whether its release lacks some of the tables and columns that the console reads
 */
public record NodeSummary(
        String name, String site, long revision, @Nullable DataRow status, String silence, boolean isOutdated) {
    /** Returns the nodes that have responded or are registered in the store, by name. */
    static List<NodeSummary> all(FleetRows rows, List<NodeReport> registered) {

        Map<String, NodeSummary> nodes = new TreeMap<>();
        Set<String> outdated = registered.stream()
                .filter(report -> report.featureLevel() == null)
                .map(NodeReport::node)
                .collect(Collectors.toSet());
        for (NodeReport report : registered) {
            String site = Objects.requireNonNullElse(report.site(), "");
            String silence = silence(rows, report.node());
            nodes.put(
                    report.node(),
                    new NodeSummary(
                            report.node(), site, report.revision(), null, silence, outdated.contains(report.node())));
        }
        for (DataRow row : rows.rows("nodes")) {
            String name = row.text("node");
            nodes.put(
                    name,
                    new NodeSummary(
                            name,
                            row.text("shared_site"),
                            row.count("configuration_revision"),
                            row,
                            silence(rows, name),
                            outdated.contains(name)));
        }
        return List.copyOf(nodes.values());
    }

    private static String silence(FleetRows rows, String node) {
        MissingNode silent = rows.silence(node);
        return silent == null ? "" : silent.why();
    }

    /** Returns whether it has not responded to the last query, although it is registered in the store. */
    public boolean isSilent() {
        return status == null || !silence.isEmpty();
    }

    /** Returns whether it was serving when it last responded. */
    public boolean isServing() {
        return status != null && status.text("state").equals("serving");
    }
}
