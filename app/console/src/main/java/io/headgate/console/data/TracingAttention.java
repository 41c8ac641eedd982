package io.headgate.console.data;

import io.headgate.configuration.yaml.ProblemCollector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the nodes whose spans do not reach their collector. Stateless. */
final class TracingAttention {
    private TracingAttention() {}

    /** Returns one item for each distinct problem. */
    static List<AttentionItem> of(FleetSnapshot fleet) {
        Map<String, List<String>> nodesByProblem = new LinkedHashMap<>();
        for (NodeSummary node : fleet.nodes()) {
            DataRow status = node.status();
            if (status != null && status.has("tracing_problem")) {
                nodesByProblem
                        .computeIfAbsent(status.text("tracing_problem"), _ -> new ArrayList<>())
                        .add(node.name());
            }
        }
        List<AttentionItem> items = new ArrayList<>();
        nodesByProblem.forEach((problem, nodes) -> {
            String where = nodes.size() < fleet.nodes().size() ? " on " + ProblemCollector.listed(nodes) : "";
            items.add(new AttentionItem(
                    StatusLevel.WARNING,
                    "Spans are not exported" + where,
                    problem,
                    Href.to("events").with("q", "tracing"),
                    RunbookSection.TRACING));
        });
        return items;
    }
}
