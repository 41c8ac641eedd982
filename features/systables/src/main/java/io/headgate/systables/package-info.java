/**
 * The SQL system tables: exposes the status, metrics and store contents of all nodes to SQL queries. Status values are
 * defined once, in {@code Relation}s, from which {@code RelationTables} derives tables.
 *
 * {@snippet lang=java :
 * List<SystemTableDefinition> own = RelationTables.of("ships", "Ships.", SHIP, asked -> harbour.ships());
 * var server = PeerQueryServer.open(address, tls, seal, () -> own, sql::cancel);   // serves other nodes
 * var peers = new PeerQueryClient("a", shared::nodes, seal, tls);
 * var engine = new SqlEngine(store, () -> List.copyOf(new FleetTables("a", own, peers).tables()));
 * }
 *
 * <ul>
 *   <li>{@code FleetTables} combines the per-node tables of all nodes, using {@code PeerQueryClient}.
 *   <li>{@code StoreTables} shows the store's contents at any revision that has not been compacted.
 *   <li>{@code MetricHistoryRecorder} records all metrics every ten seconds.
 *   <li>{@code TrafficHistory} keeps the traffic of each host, route, pool, endpoint and limit, from the same samples.
 *   <li>{@code ConfigChangeLog} notes what each new configuration has changed.
 *   <li>{@code RequestRecorder} counts rejected requests by client, and samples the others.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>No event loop waits for a query. An event loop that counts requests writes to its own partition.
 *   <li>Everything that grows with time or with untrusted clients is bounded: {@code MetricHistory},
 *       {@code TrafficHistory} and {@code RejectedClientCounts}.
 *   <li>Nodes of different releases interoperate: columns are matched by name, and a column that a node lacks is null.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Queries between nodes have their own port</b>, on the existing gossip address, instead of using the admin
 *       API. Admin listeners are usually on loopback, authenticate operators with tokens that no node has, and may
 *       present a certificate that other nodes do not trust.
 *   <li><b>Rows are fetched on demand.</b> Collecting them centrally in advance would have a constant cost, and no
 *       query would work while the collector was down.
 * </ul>
 */
@NullMarked
package io.headgate.systables;

import org.jspecify.annotations.NullMarked;
