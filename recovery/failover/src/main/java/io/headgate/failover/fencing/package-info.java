/**
 * The fencing agent ({@code headgate drill guard}), which prevents two PostgreSQL primaries from accepting writes.
 *
 * <p>A {@code PostgresFencingAgent} runs on each server's machine, holds a lease in Headgate's store, and stops the
 * server before that lease expires. {@code FencingWatchdog} stops the server if the agent itself hangs or dies. The
 * decisions are made by the sans-I/O {@code FencingPolicy} in the parent package; a test explores every order in which
 * two agents, their servers, the network and a failover can act.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>PostgreSQL has no epochs.</b> Without an agent, an unreachable old primary accepts writes indefinitely.
 *   <li><b>The agent also stops a server whose health it cannot confirm</b> ({@code PostgresHealthMonitor}). Otherwise
 *       a server with a dead disk and a valid lease would block the other site from taking over.
 *   <li><b>Patroni solves the same problem</b>, but manages whole clusters. The agent leaves a cluster as its owner has
 *       set it up.
 * </ul>
 */
@NullMarked
package io.headgate.failover.fencing;

import org.jspecify.annotations.NullMarked;
