package io.headgate.systables;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlType;
import io.headgate.sql.spi.SystemTable;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Combines the per-node system tables of all nodes into fleet-wide tables, whose {@code node} column names the origin
 * of each row.
 */
public final class FleetTables {
    private static final String SILENT = "silent_nodes";

    private static final SystemColumn NODE = new SystemColumn("node", SqlType.TEXT, "Node that reported the row.");

    private final String self;
    private final List<SystemTableDefinition> own;
    private final @Nullable PeerQueryClient others;
    private final List<PeerQuery.Part> wholes;
    private final Replies replies = new Replies();

    /**
     * Tables of all nodes.
     *
     * @param self the name of this node
     * @param own its tables
     * @param others null: there are none
     */
    public FleetTables(String self, List<SystemTableDefinition> own, @Nullable PeerQueryClient others) {
        this.self = self;
        this.own = List.copyOf(own);
        this.others = others;
        wholes = Stream.concat(
                        Stream.of(SILENT),
                        own.stream()
                                .filter(table -> table.searchableColumns().isEmpty())
                                .map(SystemTableDefinition::name))
                .map(name -> PeerQuery.Part.of(name, List.of()))
                .toList();
    }

    /** All of them, and one with the nodes that have not answered. */
    public List<SystemTableDefinition> tables() {
        List<SystemTableDefinition> tables = new ArrayList<>();
        own.forEach(table -> tables.add(ofAll(table)));
        tables.add(SystemTableDefinition.whole(
                SILENT,
                "Registered nodes that did not respond. Their rows are missing from the other tables.",
                List.of(
                        new SystemColumn("node", SqlType.TEXT, "The name of the node."),
                        new SystemColumn("why", SqlType.TEXT, "Why the query to the node failed.")),
                asked -> replies.to(asked, PeerQuery.Part.of(SILENT, List.of())).stream()
                        .filter(PeerQueryResult.Silent.class::isInstance)
                        .map(PeerQueryResult.Silent.class::cast)
                        .<List<@Nullable Object>>map(silent -> List.of(silent.node(), silent.why()))
                        .toList()));
        return tables;
    }

    private SystemTableDefinition ofAll(SystemTableDefinition table) {
        List<SystemColumn> columns = new ArrayList<>();
        columns.add(NODE);
        columns.addAll(table.told());
        return new SystemTableDefinition(
                table.name(), table.comment(), columns, table.searchableColumns(), (asked, bounds) -> {
                    if (asked.revision() != 0) {
                        throw new SqlException(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        table.name() + " cannot be read at revision " + asked.revision()
                                                + ": it only shows the current state of nodes")
                                .withHint(
                                        "SET headgate.revision = 0, or query the tables configuration, revisions and keys.");
                    }
                    List<Bound> its = bounds.stream()
                            .filter(bound -> table.searchableColumns().contains(bound.column()))
                            .toList();
                    List<PeerQueryResult> told = replies.to(asked, PeerQuery.Part.of(table.name(), its));
                    return () -> Stream.concat(
                                    of(self, table.rowsWithin(asked, its)),
                                    told.stream().flatMap(reply -> switch (reply) {
                                        case PeerQueryResult.Answered(var node, var tables) -> {
                                            TableRowCodec.Sent sent = tables.get(table.name());
                                            yield sent == null ? Stream.empty() : of(node, sent.as(table.told()));
                                        }
                                        case PeerQueryResult.Silent _ -> Stream.empty();
                                    }))
                            .iterator();
                });
    }

    private static Stream<List<@Nullable Object>> of(String node, Iterable<List<@Nullable Object>> rows) {
        return StreamSupport.stream(rows.spliterator(), false).map(row -> {
            List<@Nullable Object> with = new ArrayList<>(row.size() + 1);
            with.add(node);
            with.addAll(row);
            return with;
        });
    }

    /**
     * What nodes have said for the last queries, so that a query that reads several tables asks each node once. Any
     * thread.
     */
    private final class Replies {
        private static final int QUERIES = 16;

        /** Guarded by this object's monitor, the newest last. */
        private final Deque<OfQuery> known = new ArrayDeque<>();

        List<PeerQueryResult> to(SystemTable.Request asked, PeerQuery.Part part) {
            return others == null ? List.of() : query(asked).to(others, part);
        }

        private synchronized OfQuery query(SystemTable.Request asked) {
            known.removeIf(each -> each.asked.refersTo(null));
            for (OfQuery each : known) {
                if (each.asked.refersTo(asked)) {
                    return each;
                }
            }
            if (known.size() == QUERIES) {
                known.removeFirst();
            }
            var query = new OfQuery(asked, wholes);
            known.addLast(query);
            return query;
        }
    }

    /** Which nodes were asked. */
    private static String shown(List<PeerQueryResult> replies) {
        return replies.stream()
                .map(reply -> reply instanceof PeerQueryResult.Silent ? reply.node() + " (silent)" : reply.node())
                .sorted()
                .collect(Collectors.joining(", ", "Other Nodes Asked: ", replies.isEmpty() ? "none" : ""));
    }

    /**
     * The peer results of one query, identified by its {@link SystemTable.Request} instance. Reading a table hands its
     * rows to the caller and removes them here, so that a session that waits for its client retains none.
     */
    private static final class OfQuery {
        private final WeakReference<SystemTable.Request> asked;
        /** All tables of which a query gets every row. */
        private final List<PeerQuery.Part> wholes;
        /** Guarded by this object's monitor. */
        private final Map<PeerQuery.Part, List<PeerQueryResult>> byPart = new HashMap<>();
        /** Likewise: what was given away. */
        private final Set<PeerQuery.Part> given = new HashSet<>();

        OfQuery(SystemTable.Request asked, List<PeerQuery.Part> wholes) {
            this.asked = new WeakReference<>(asked);
            this.wholes = wholes;
        }

        synchronized List<PeerQueryResult> to(PeerQueryClient others, PeerQuery.Part part) {
            SystemTable.Request its = asked.get();
            List<PeerQueryResult> known = byPart.remove(part);
            given.add(part);
            if (known != null || its == null) {
                return known == null ? List.of() : known;
            }
            // All that the statement names is asked at once, but for what it may want only a part of.
            List<PeerQuery.Part> parts = new ArrayList<>(List.of(part));
            wholes.stream()
                    .filter(whole -> its.tables().contains(whole.table()))
                    .filter(whole -> !given.contains(whole) && !byPart.containsKey(whole))
                    .forEach(parts::add);
            List<PeerQueryResult> replies = others.ask(its, parts);
            its.remarks().accept(shown(replies));
            parts.stream().skip(1).forEach(each -> byPart.put(each, replies));
            return replies;
        }
    }
}
