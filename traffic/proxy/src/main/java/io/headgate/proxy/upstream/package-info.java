/**
 * Pools of endpoints, and each worker's connections to them.
 *
 * <p>A {@code Pool} is immutable configuration. {@code SharedPools} holds what counts for the whole node: each pool's
 * load balancer and retry budget, and each endpoint's {@code ConnectionLimiter}. Connections are confined to one event
 * loop: {@code WorkerPools} holds a {@code WorkerPool} for each pool that the worker uses, and that holds a {@code
 * ConnectionPool} for each endpoint in use. At an endpoint's connection limit, requests run on the connections of other
 * workers: see {@code BorrowedStream}. Clients share connections, except for those that NTLM or Negotiate
 * authenticates: see {@code ClientBindings}.
 *
 * <p>This package implements no version of HTTP. A {@code ConnectionFactory} creates each {@code ExclusiveConnection}
 * (HTTP/1) and {@code MultiplexedConnection} (HTTP/2), and a request uses either through an {@code UpstreamStream}.
 *
 * <h2>Sending a request</h2>
 *
 * <p>Upstream connections know nothing of clients. They serve an {@code UpstreamCallback}, which {@code
 * RequestForwarder} implements for proxied requests. Other code can send requests in the same way: {@code
 * EndpointSelector} picks the endpoint, {@code ConnectionPool.acquire} provides the connection, and {@code
 * EndpointSelector.end} reports the result to the balancer. {@code UpstreamCallbackTest} is a complete example.
 * {@code Proxy.send} does all of this for a POST request from another thread.
 */
@NullMarked
package io.headgate.proxy.upstream;

import org.jspecify.annotations.NullMarked;
