package io.headgate.console.data;

import io.headgate.fleet.membership.NodeReport;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SystemTable;
import io.headgate.systables.SystemTableDefinition;
import io.headgate.systables.TrafficHistoryTables;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of some per-node system tables, from one query to each node. Immutable. */
public final class FleetRows implements FleetData {
    private static final String SILENT = "silent_nodes";

    /** A page waits for the first query. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);

    /** Later queries run in the background, so they can wait for a busy node. */
    private static final Duration LATER_TIMEOUT = Duration.ofSeconds(3);

    /** The last rows of a node that does not respond are shown until they are this old. */
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private final Map<String, List<DataRow>> tables;
    private final Instant time;
    private final Map<String, MissingNode> missing = new TreeMap<>();

    /**
     * Combines the result of a query with the previous rows of the nodes that have not responded to it.
     *
     * @param silent the reason by node
     * @param peers the other nodes that are registered
     */
    FleetRows(
            Map<String, List<DataRow>> fresh,
            Map<String, String> silent,
            Collection<String> peers,
            @Nullable FleetRows previous,
            Instant now) {
        tables = new HashMap<>(fresh);
        time = now;
        Set<String> kept = new HashSet<>();
        silent.forEach((node, why) -> {
            Instant seen = previous == null ? null : previous.lastSeen(node);
            boolean isKept = seen != null && seen.isAfter(now.minus(MAX_AGE));
            missing.put(node, new MissingNode(node, MissingNode.Cause.SILENT, why, isKept ? seen : null));
            if (isKept) {
                kept.add(node);
            }
        });
        if (previous != null && !kept.isEmpty()) {
            tables.replaceAll((table, rows) -> Stream.concat(
                            rows.stream(), previous.rows(table).stream().filter(row -> kept.contains(row.text("node"))))
                    .toList());
        }
        if (fresh.containsKey(TrafficHistoryTables.KEPT)) {
            Set<String> withRates = nodesOf(rows(TrafficHistoryTables.KEPT));
            peers.stream()
                    .filter(node -> !withRates.contains(node))
                    .forEach(node -> missing.putIfAbsent(
                            node, new MissingNode(node, MissingNode.Cause.OUTDATED, "", /* lastSeen= */ null)));
        }
    }

    private static Set<String> nodesOf(List<DataRow> rows) {
        return rows.stream().map(row -> row.text("node")).collect(Collectors.toSet());
    }

    /** Returns the time of a node's rows, or null if there are none. */
    private @Nullable Instant lastSeen(String node) {
        MissingNode absent = missing.get(node);
        if (absent != null && absent.cause() == MissingNode.Cause.SILENT) {
            return absent.lastSeen();
        }
        return tables.values().stream().flatMap(List::stream).anyMatch(row -> node.equals(row.text("node")))
                ? time
                : null;
    }

    /** Reads whole tables. A node that does not respond keeps its rows of {@code previous} for a while. Blocks. */
    static FleetRows renew(ConsoleSources sources, Set<String> names, @Nullable FleetRows previous, Instant now) {
        return read(sources, names, List.of(), previous == null ? FIRST_TIMEOUT : LATER_TIMEOUT, previous, now);
    }

    /** Reads parts of tables, which lack the rows of the nodes that do not respond. Blocks. */
    static FleetRows read(ConsoleSources sources, Set<String> names, List<Bound> bounds, boolean isFirst, Instant now) {
        return read(sources, names, bounds, isFirst ? FIRST_TIMEOUT : LATER_TIMEOUT, /* previous= */ null, now);
    }

    /** Reads this node's rows only. */
    static Map<String, List<DataRow>> readOwn(ConsoleSources sources, Set<String> names) {
        return read(sources.ownTables().get(), names, List.of());
    }

    private static FleetRows read(
            ConsoleSources sources,
            Set<String> names,
            List<Bound> bounds,
            Duration timeout,
            @Nullable FleetRows previous,
            Instant now) {
        Set<String> peers = peers(sources);
        Map<String, String> silent = new HashMap<>();
        Map<String, List<DataRow>> tables;
        try {
            tables = read(sources.fleetTables().apply(timeout), names, bounds);
        } catch (SqlException e) {
            tables = read(sources.ownTables().get(), names, bounds);
            peers.forEach(node -> silent.put(node, String.valueOf(e.getMessage())));
        }
        Objects.requireNonNull(tables.remove(SILENT)).forEach(row -> silent.put(row.text("node"), row.text("why")));
        // A node that has left meanwhile may not have been queried.
        peers.retainAll(peers(sources));
        return new FleetRows(tables, silent, peers, previous, now);
    }

    private static Set<String> peers(ConsoleSources sources) {
        return sources.peers().get().stream()
                .map(NodeReport::node)
                .filter(node -> !node.equals(sources.node()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static Map<String, List<DataRow>> read(
            List<SystemTableDefinition> definitions, Set<String> names, List<Bound> bounds) {
        Set<String> wanted = new HashSet<>(names);
        wanted.add(SILENT);
        var request = new SystemTable.Request("console", /* mayReadAll= */ false, /* revision= */ 0, wanted);
        Map<String, List<DataRow>> tables = new HashMap<>();
        for (SystemTableDefinition table : definitions) {
            if (wanted.contains(table.name())) {
                Map<String, Integer> columns = new HashMap<>();
                table.told().forEach(column -> columns.put(column.name(), columns.size()));
                List<DataRow> rows = new ArrayList<>();
                table.rowsWithin(request, bounds).forEach(cells -> rows.add(new DataRow(columns, cells)));
                tables.put(table.name(), rows);
            }
        }
        return tables;
    }

    public List<DataRow> rows(String table) {
        return Objects.requireNonNull(tables.get(table), table);
    }

    /** Returns the rows that have a value in a column. Linear time. */
    public List<DataRow> where(String table, String column, String value) {
        return rows(table).stream()
                .filter(row -> row.text(column).equals(value))
                .toList();
    }

    @Override
    public List<MissingNode> missingNodes() {
        return List.copyOf(missing.values());
    }

    /** Returns why a node has not responded, and the time of its rows; null if it has responded. */
    public @Nullable MissingNode silence(String node) {
        MissingNode absent = missing.get(node);
        return absent != null && absent.cause() == MissingNode.Cause.SILENT ? absent : null;
    }

    int size() {
        return tables.values().stream().mapToInt(List::size).sum();
    }
}
