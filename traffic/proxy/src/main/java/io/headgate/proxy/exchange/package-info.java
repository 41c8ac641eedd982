/**
 * The path of one HTTP request through the proxy, the same for all versions of HTTP.
 *
 * <p>A {@code Downstream} is the client's side, an HTTP/1 connection or an HTTP/2 stream; an {@code UpstreamStream} is
 * the endpoint's. Between them, on one event loop:
 *
 * <ol>
 *   <li>{@code Exchange} receives a request whose head has been parsed. The head's bytes belong to the loop, and the
 *       next head overwrites them.
 *   <li>{@code Router} finds the route by host and path, or responds locally.
 *   <li>{@code FilterChain} runs the route's filters, if it has any: see {@code io.headgate.proxy.filter}. They may
 *       respond, or suspend or hold the request. A route that redirects or responds does so after them.
 *   <li>{@code RequestHeadWriter} writes the head for the endpoint, which is all that is kept of the client's.
 *   <li>{@code RequestForwarder} tries one endpoint after another. {@code EndpointSelector} picks each, {@code
 *       RetryState} limits the attempts and their time, and the endpoint's {@code ConnectionPool} provides a
 *       connection. Bodies stream, unless a {@code BufferedRequest} or a {@code BufferedResponseBody} stores them.
 *   <li>The response passes through {@code Exchange} and the filters' listeners to the {@code Downstream}. Then it is
 *       counted and logged.
 * </ol>
 *
 * <p>Unless a filter holds its request, an HTTP/1 client may half-close its connection and still gets the response.
 * That includes the wait in a pool's queue, so the request of a client that has closed its socket is sent too: both
 * clients send the same FIN. Only writing to them, such as a 1xx response, would distinguish them, and a client that
 * does not expect one would take it for the final response.
 */
@NullMarked
package io.headgate.proxy.exchange;

import org.jspecify.annotations.NullMarked;
