/**
 * The compiled configuration that the proxy serves. It is immutable and shared by all workers.
 *
 * <p>A {@code ProxySnapshot} holds the {@code Listener}s and pools. An {@code HttpListener} has {@code VirtualHost}s,
 * each with {@code Route}s; a route has filters and a {@code RouteAction}. A {@code TcpListener} or {@code UdpListener}
 * names pools directly. Pools are defined in {@code io.headgate.proxy.upstream}.
 */
@NullMarked
package io.headgate.proxy.route;

import org.jspecify.annotations.NullMarked;
