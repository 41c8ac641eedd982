/**
 * The data plane at layers 4 and 7: event loops, connections of clients and to endpoints, TLS, health probes.
 *
 * <p>A {@code ProxyWorker} is one event loop with everything that it owns: listeners, pools, connections, timers,
 * counters. Workers share nothing that changes. What they serve is a {@link io.headgate.proxy.route.ProxySnapshot}, a
 * whole compiled configuration; {@link io.headgate.proxy.Proxy#swap} hands it to each loop as a task, so that it
 * changes between two events.
 *
 * <pre>{@code
 * Proxy proxy = new Proxy(workers, IoTransport.EPOLL, events);
 * proxy.swap(snapshot);                     // throws, and changes nothing, if an address cannot be had
 * proxy.awaitFirstHealth(patience);         // before anybody is told that this node is ready
 * ...
 * proxy.swap(next);                         // requests under way end as they began
 * ...
 * proxy.drain(patience);
 * proxy.close();
 * }</pre>
 *
 * <h2>How an exchange passes</h2>
 *
 * <p>A {@code Downstream} is the client's side, one HTTP/1 connection or one stream of HTTP/2; an {@code
 * UpstreamStream} is the endpoint's. Between them:
 *
 * <ol>
 *   <li>{@code Exchange} takes a request whose head has been parsed. The head's octets belong to the loop, and the next
 *       head overwrites them.
 *   <li>{@code Router} finds the route by host and path, or responds locally.
 *   <li>{@code FilterChain} runs the route's filters, if it has any: see {@link io.headgate.proxy.filter}. They may
 *       respond, or suspend or hold the request. A route that redirects or responds does so after them.
 *   <li>{@code RequestHeadWriter} makes the head for the endpoint, which is all that is kept of the client's.
 *   <li>{@code RequestForwarder} tries one endpoint after another. {@code EndpointSelector} picks each, {@code
 *       RetryState} says how often and how long, and the endpoint's {@code ConnectionPool} gives a connection.
 *   <li>The response passes through {@code Exchange} and the filters' listeners to the front; then it is counted and
 *       logged.
 * </ol>
 *
 * <p>Clients share the connections to an endpoint, except for those that NTLM or Negotiate authenticates: see {@code
 * ClientBindings}.
 *
 * <h2>Requests without a client</h2>
 *
 * <p>Connections to endpoints know no exchange. They serve an {@code UpstreamCallback}, and {@code RequestForwarder} is
 * one. Whoever else has a request to send is another: {@code EndpointSelector} picks the endpoint, {@code
 * ConnectionPool.acquire} gives the connection, and {@code EndpointSelector.end} tells the balancer how it went. {@code
 * UpstreamCallbackTest} shows the whole of it.
 *
 * <h2>Who learns how endpoints stand</h2>
 *
 * <p>{@link io.headgate.proxy.Proxy#health} is the one {@link io.headgate.proxy.health.HealthFeed} of a node. Whoever
 * goes by the health of endpoints listens there, as the workers do:
 *
 * <pre>{@code
 * try (HealthFeed.Subscription _ = proxy.health().listen(ownThread, verdicts -> verdicts.forEach(this::follow))) {
 *     ...
 * }
 * }</pre>
 *
 * <ul>
 *   <li>A listener is first told all verdicts that stand, and then each change. Those on endpoints that it does not
 *       know are of a configuration that it has not adopted yet: when it does, it asks {@link
 *       io.headgate.proxy.health.HealthFeed#health}, on the same thread.
 *   <li>It may be told what it knows. Only a {@linkplain io.headgate.proxy.health.HealthUpdate#isNews verdict that is
 *       news} is worth an event.
 *   <li>It hears nothing old after something new. One that is slow hears only the newest of each endpoint, so nothing
 *       piles up for it.
 *   <li>{@link io.headgate.proxy.Proxy#awaitFirstHealth} and {@link io.headgate.proxy.health.HealthFeed#awaitHeard}
 *       wait for every listener, so a node is not ready before all of them know who lives.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>HTTP/1 and HTTP/2 are our own.</b> HAProxy spends 18 to 20 µs of CPU on a small HTTP/2 request, most of it
 *       on the connection to its endpoint. A generic codec's objects (a map of fields, a stream with its tree of
 *       priorities, a promise per frame) do not fit into that. Ours writes fields into the head that the HTTP/1 parser
 *       reads, and gathers the frames of one turn of the loop into one write. Health probes are rare and use Netty's
 *       codecs. Netty's would serve here, too, if they came within a tenth of ours in the row {@code h2-128} of {@code
 *       bench/l7}.
 *   <li><b>Layer 4 reads and writes its sockets itself.</b> Nearly all that a short connection costs is the kernel's,
 *       so system calls are what can be saved. {@code TcpSocket} stands on the worker's epoll without a Netty channel:
 *       14 calls for a short connection, where nginx 1.22 makes 17 and HAProxy 2.6 makes 18. That takes Linux and
 *       epoll.
 *   <li><b>Epoll is the default transport.</b> io_uring wins some rows of {@code bench/l7} and loses more, and many
 *       container runtimes forbid it.
 *   <li><b>Half-closed connections are served</b>, which takes {@code PersistentEpollHandler}: clients that end their
 *       side still get their response.
 * </ul>
 */
@NullMarked
package io.headgate.proxy;

import org.jspecify.annotations.NullMarked;
