/**
 * Checks that nodes and name servers have followed a drill's drains and promotions.
 *
 * <p>{@code RoutingRollout} reads the nodes' reports, which cover every host and client but exist only while a node
 * reaches the store. {@code NameServerAudit} adds DNS queries, which also find a server that is cut off from the store.
 * Steps wait only for reports. Queries follow the last step, so an isolated site never delays or reverses a failover.
 */
@NullMarked
package io.headgate.drill.routing;

import org.jspecify.annotations.NullMarked;
