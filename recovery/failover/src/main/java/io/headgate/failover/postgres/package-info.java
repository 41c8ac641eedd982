/**
 * Failover of PostgreSQL with streaming replication. {@code PostgresDataStore} is the {@code DataStore}, and
 * {@code PostgresSafety} lists the rules that every action follows.
 *
 * <ul>
 *   <li>Access: {@code PostgresCluster} and {@code PostgresConnection} use SQL; {@code PostgresNode} runs PostgreSQL's
 *       programs on a server's machine.
 *   <li>Before a failover: {@code PostgresDiscovery} finds the servers, and {@code PostgresReadiness} derives findings
 *       from their {@code PostgresFacts}.
 *   <li>During it: {@code PostgresShutdown}, {@code PostgresStandbys}, {@code PostgresRejoin} and
 *       {@code PostgresTimeline}.
 *   <li>After it: {@code PostgresAudit}.
 *   <li>For rehearsals: {@code PostgresCopy} and {@code PostgresCopyPair}.
 * </ul>
 *
 * <p>A fenced server has a {@code standby.signal} file, so it comes up as a standby however it is started. Only the
 * action that makes it the primary removes the file.
 *
 * <p>Tests of other modules get two real servers from {@code PostgresPair}, in this module's test jar.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Servers are operated with PostgreSQL's own programs, in short scripts.</b> That works the same locally, as
 *       another user, in a network namespace and over {@code ssh}, and nothing has to be installed on a server's
 *       machine.
 *   <li><b>Transaction ids show whether a new primary has accepted writes.</b> WAL positions advance without client
 *       writes, and statistics are updated late.
 *   <li><b>A copy recovers into its own timeline.</b> Its WAL could not be mistaken for production's even if it leaked.
 * </ul>
 */
@NullMarked
package io.headgate.failover.postgres;

import org.jspecify.annotations.NullMarked;
