/**
 * A node's admin API. {@code NodeAdmin} serves health, readiness, status, metrics and events, and adds the routes of
 * all other components. {@code ConfigApi} reads and changes the shared configuration, {@code RolloutApi} directs
 * staged rollouts, and {@code RoutingApi} explains routing. The HTTP server is in {@code io.headgate.admin}.
 */
@NullMarked
package io.headgate.node.api;

import org.jspecify.annotations.NullMarked;
