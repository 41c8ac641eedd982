/**
 * The data plane at layers 4 and 7. This package starts the event loops, opens the listening sockets and connects the
 * protocols in the subpackages to them. {@code Proxy} is the entry point.
 *
 * <p>A {@code ProxyWorker} is one event loop with everything that it owns: listeners, pools, connections, timers and
 * counters. Workers share only what must count for the node, such as the budgets in {@code SharedResources}.
 * They serve a {@code ProxySnapshot}, a complete compiled configuration;
 * {@code Proxy.swap} passes it to each loop as a task, so the configuration changes between two events.
 *
 * <pre>{@code
 * Proxy proxy = new Proxy(workers, IoTransport.EPOLL, events);
 * proxy.swap(snapshot);              // throws, and changes nothing, if an address cannot be bound
 * proxy.awaitFirstHealth(timeout);   // before the node reports that it is ready
 * ...
 * proxy.swap(next);                  // requests in flight finish with the old configuration
 * ...
 * proxy.drain(timeout);
 * proxy.close();
 * }</pre>
 *
 * <h2>Subpackages</h2>
 *
 * <p>Each uses only those after it in this list.
 *
 * <ul>
 *   <li>{@code http1}, {@code http2}: the downstream and upstream sides of the two protocols.
 *   <li>{@code exchange}: the path of one HTTP request, independent of the protocol version. Start reading there.
 *   <li>{@code l4}: TCP and UDP relays.
 *   <li>{@code worker}: the state of one event loop.
 *   <li>{@code health}: active health checks and the distribution of their results.
 *   <li>{@code trace}: the records of single requests, for traces and the request tail.
 *   <li>{@code accesslog}: the access log.
 *   <li>{@code route}: the compiled listeners, virtual hosts and routes.
 *   <li>{@code spool}: the storage of buffered bodies.
 *   <li>{@code filter}: the API of HTTP filters.
 *   <li>{@code upstream}: pools and their connections.
 *   <li>{@code tls}, {@code resolve}, {@code message}: TLS termination, host name resolution and header handling.
 *   <li>{@code io}, {@code stats}: timers and socket facilities; counters and events.
 *   <li>{@code memory}: the account of the node's memory.
 * </ul>
 *
 * <p>Protocols are chosen in this package only. {@code ListenSocketFactory} and {@code DownstreamChannelInitializer}
 * choose for clients, and {@code HttpConnectionFactory} for endpoints. A new HTTP version implements {@code Downstream}
 * and {@code UpstreamStream} and is added there.
 */
@NullMarked
package io.headgate.proxy;

import org.jspecify.annotations.NullMarked;
