/**
 * The counters and events of the proxy.
 *
 * <p>Each worker counts in its own {@code ListenerStats}, {@code RouteStats} and {@code EndpointStats}, without
 * synchronization. {@code Proxy.stats} has the workers add theirs to one {@code ProxyStats}, each on its own event
 * loop. A {@code ProxyEvent} reports something that belongs in the operator's event log.
 */
@NullMarked
package io.headgate.proxy.stats;

import org.jspecify.annotations.NullMarked;
