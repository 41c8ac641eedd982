/**
 * The route action {@code stats}: a node's traffic statistics on a listener for clients, in the formats that the tools
 * of nginx, HAProxy and Prometheus read. {@link io.headgate.node.stats.StatsComponent} provides the filter.
 *
 * <h2>Design notes</h2>
 *
 * <p>The pages are not a way into the admin API. They are made from a {@link io.headgate.node.status.TrafficStatus},
 * which has no events, files, certificates or keys of limits, and they take nothing from the request but its format.
 * The reason of a failed health check is left out, because it may hold the output of a command.
 */
@NullMarked
package io.headgate.node.stats;

import org.jspecify.annotations.NullMarked;
