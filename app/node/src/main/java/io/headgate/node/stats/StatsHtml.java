package io.headgate.node.stats;

import io.headgate.node.status.TrafficStatus;
import io.headgate.report.PageTemplate;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** Renders the page of listeners, pools and endpoints. It has no script, and loads nothing else. */
final class StatsHtml {
    private static final PageTemplate TEMPLATE = PageTemplate.load("traffic-stats.html");

    private StatsHtml() {}

    static String render(TrafficStatus status, Instant now) {
        return TEMPLATE.render(Map.of(
                "time", now.truncatedTo(ChronoUnit.SECONDS).toString(),
                "listeners",
                        status.listeners().stream().map(StatsHtml::listener).toList(),
                "pools", status.pools().stream().map(StatsHtml::pool).toList()));
    }

    private static Map<String, Object> listener(RowCells listener) {
        return Map.of(
                "row", listener.json(),
                "malformed", listener.total("refusedHeads"),
                "timeouts", listener.count("headTimeouts") + listener.count("bodyTimeouts"));
    }

    private static Map<String, Object> pool(RowCells pool) {
        List<RowCells> endpoints = pool.rows("endpoints");
        return Map.of(
                "row", pool.json(),
                "up",
                        endpoints.stream()
                                .map(EndpointCondition::of)
                                .filter(EndpointCondition::isUp)
                                .count(),
                "total", endpoints.size(),
                "inPanic", pool.count("panicWorkers") > 0,
                "members", endpoints.stream().map(StatsHtml::endpoint).toList());
    }

    private static Map<String, Object> endpoint(RowCells endpoint) {
        return Map.of(
                "row", endpoint.json(),
                "state", EndpointCondition.of(endpoint).word(),
                "isBackup", endpoint.count("backupLevel") > 0,
                "latency", TextTable.decimal(endpoint.decimal("latencyMillis"), 1));
    }
}
