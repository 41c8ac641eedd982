/**
 * The HTTP filter of the response cache. {@code CacheFilter} serves fresh entries, {@code CachedRequest} decides about
 * all other requests, {@code OriginFetch} stores their responses, and {@code BodyTransfer} sends a body to one client.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A miss is forwarded as the client sent it.</b> Removing its range or conditions would turn a seek in an
 *       uncacheable video into a download, and a second request could use up a one-time URL. The whole response is
 *       fetched in the background only once a 206 or 304 has shown that it can be stored.
 *   <li><b>The first client reads from the cache like all others.</b> Its request is detached from it as soon as the
 *       response turns out to be storable, so that its pace and its departure concern no other client.
 *   <li><b>Other clients join a body in flight only if it is large and its length is known.</b> They can still fetch
 *       for themselves if any other body is truncated or outgrows the cache.
 *   <li><b>The endpoint's own response is stored.</b> The route's other filters process each hit again, so no client
 *       gets the CORS headers, rate limit headers or sticky cookie of another.
 * </ul>
 */
@NullMarked
package io.headgate.cache.filter;

import org.jspecify.annotations.NullMarked;
