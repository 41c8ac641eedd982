/**
 * The HTTP semantics of a shared cache, without I/O: RFC 9111, the conditions and ranges of RFC 9110, the stale windows
 * of RFC 5861 and the targeted fields of RFC 9213. {@code docs/reference/caching.md} describes the behaviour.
 *
 * <p>On a miss, {@link io.headgate.cache.policy.ResponseRules} turns the endpoint's response into a {@link
 * io.headgate.cache.policy.StoredHead} or a reason not to store it. On a hit, {@link
 * io.headgate.cache.policy.ClientConditions} selects the response and {@link io.headgate.cache.policy.ServedHeads}
 * writes its head. Times are wall-clock milliseconds, because entries outlive the process.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>No header overrides {@code private} or {@code no-store}.</b> RFC 9213 lets a targeted field do so. But that
 *       field may be meant for a CDN in front of Headgate, whose key or access checks make the response safe to store.
 *   <li><b>Request directives are ignored.</b> Otherwise any client could send all of its requests to the endpoints.
 * </ul>
 */
@NullMarked
package io.headgate.cache.policy;

import org.jspecify.annotations.NullMarked;
