/**
 * Failover of PostgreSQL clusters that Patroni manages.
 *
 * <p>{@code PatroniDataStore} reads the servers with SQL and changes them only through Patroni's REST API
 * ({@code PatroniApi}), so it needs no shell access. A {@code PatroniTopology} moves the primary: either within one
 * cluster that spans the sites ({@code PatroniSingleCluster}), or between one cluster per site
 * ({@code PatroniStandbyClusters}).
 */
@NullMarked
package io.headgate.failover.patroni;

import org.jspecify.annotations.NullMarked;
