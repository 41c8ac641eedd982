/**
 * What nodes know, as tables that can be asked by SQL. Figures stand in {@link io.headgate.telemetry.Relation}s, and
 * nowhere else: {@link io.headgate.systables.RelationTables} makes tables of them.
 *
 * {@snippet lang=java :
 * List<SystemTableDefinition> own = RelationTables.of("ships", "Ships.", SHIP, asked -> harbour.ships());
 * var server = PeerQueryServer.open(address, tls, seal, () -> own, sql::cancel);   // other nodes ask here
 * var others = new PeerQueryClient("a", shared::nodes, seal, tls);
 * var engine = new SqlEngine(store, () -> List.copyOf(new FleetTables("a", own, others).tables()));
 * }
 *
 * <ul>
 *   <li>{@link io.headgate.systables.FleetTables}: tables of which each node has its own rows, as one of all nodes.
 *   <li>{@link io.headgate.systables.StoreTables}: what the store has, at any revision that it has not forgotten.
 *   <li>{@link io.headgate.systables.MetricHistoryRecorder}: all numbers of a scrape, every ten seconds.
 *   <li>{@link io.headgate.systables.RequestRecorder}: who was refused, and samples of the others.
 * </ul>
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li>No event loop waits for a question. One that counts writes to a part of its own.
 *   <li>Whatever grows with time or with strangers has a bound: {@code MetricHistory}, {@code RejectedClientCounts}.
 *   <li>Nodes of two releases understand each other: columns go by their names, and what one does not know is null.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <p>Nodes have a port of their own for questions instead of asking one another's admin endpoints: those are mostly on
 * loopback, know people by tokens that no node has, and may show a certificate that other nodes do not trust. It takes
 * the address that is there already, that of gossip.
 *
 * <p>Nodes ask when somebody does. To collect everything at one place beforehand would cost all the time, and nobody
 * could ask while that place is away.
 */
@NullMarked
package io.headgate.systables;

import org.jspecify.annotations.NullMarked;
