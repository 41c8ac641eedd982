/**
 * The API of HTTP filters: per-route steps such as CORS, rate limits and scale to zero, the same for HTTP/1.1 and
 * HTTP/2.
 *
 * <p>A route's {@link io.headgate.proxy.filter.HttpFilter}s run in order on the head of each request, also on routes
 * that redirect or respond. Each returns a {@link io.headgate.proxy.filter.FilterResult}: continue, respond, stream a
 * response, read the body and then respond, reroute, drop, suspend or hold. The result may carry an {@link
 * io.headgate.proxy.filter.ExchangeListener} for the response phase, in which it can edit, transform or replace the
 * response, and for completion. Listeners run in reverse order.
 *
 * {@snippet lang=java :
 * HttpFilter auth = request -> {
 *     Resumer resumer = request.resumer();
 *     checkToken(request.head()).thenAccept(user -> resumer.resume(resumed -> {   // on any thread
 *         resumed.editHeaders(HeaderEdits.NONE.set("x-user", user));
 *         return FilterResult.CONTINUE;                                           // the remaining filters run
 *     }));
 *     return new FilterResult.Suspend(queue, request.nowNanos() + timeoutNanos, unavailable, null);
 * };
 * }
 *
 * <p>A request that is suspended or held
 *
 * <ul>
 *   <li>has not been counted by an endpoint, a balancer or a retry budget. Its wait counts towards the route's {@code
 *       timeout}, but not towards the connect timeout or the endpoint's latency;
 *   <li>continues with the newest pool of its pool's name, and gets 503 if there is none. Its route and filters stay
 *       those that it matched;
 *   <li>leaves its queue when the client leaves. An HTTP/1 client that half-closes its connection counts as having
 *       left if its request is held: the two cannot be told apart, and no endpoint has the request yet. A suspension is
 *       short, so that client still gets its response. A client that leaves during an upload of more than 64 KiB is
 *       noticed only when the request continues, because reading has paused.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A hold does not stop the chain.</b> Scale to zero has to count the requests that wait for a limit as demand,
 *       and wake the pool while they wait. So later filters see a held request at once, and it waits after the last
 *       one. That also saves the copy of the head that a suspension needs.
 *   <li><b>Per-request state is in the listener.</b> Contexts belong to the event loop, and results can be shared, so
 *       the chain allocates nothing unless a request has two listeners, is edited or waits.
 *   <li><b>Only the filter that responds can read the body.</b> So no body is collected before authentication and
 *       limits have passed, and none has to be replayed to an endpoint.
 *   <li><b>A response that a {@code FetchHandler} takes keeps its forwarder.</b> A cache could send a request of its
 *       own for each miss, but would then have to imitate the route's retries, timeouts, logs and traces, and relay
 *       every response that it cannot store.
 *   <li><b>An internal redirect starts afresh.</b> The first route's listeners are completed, which frees what they
 *       hold, and only the last route's filters see the response.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.filter;

import org.jspecify.annotations.NullMarked;
