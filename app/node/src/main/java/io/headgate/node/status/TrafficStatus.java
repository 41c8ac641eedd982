package io.headgate.node.status;

import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.ScrapeWriter;
import java.util.List;

/** The part of a {@link NodeStatus} that describes its traffic: listeners, pools with their endpoints, and routes. */
public record TrafficStatus(Configuration configuration, ProxyStats stats) {
    public List<RowCells> listeners() {
        return cells(ListenerRow.RELATION, ListenerRow.of(configuration, stats));
    }

    public List<RowCells> pools() {
        return cells(PoolRow.RELATION, PoolRow.of(configuration, stats));
    }

    /** Adds the same metrics of these as {@code /metrics} has. */
    public void addTo(ScrapeWriter scrape) {
        scrape.add(ListenerRow.RELATION, ListenerRow.of(configuration, stats));
        scrape.add(PoolRow.RELATION, PoolRow.of(configuration, stats));
        scrape.add(RouteRow.RELATION, RouteRow.of(configuration, stats));
    }

    private static <R> List<RowCells> cells(Relation<R> relation, List<R> rows) {
        return rows.stream()
                .map(row -> RowCells.of(relation, relation.json(row)))
                .toList();
    }
}
