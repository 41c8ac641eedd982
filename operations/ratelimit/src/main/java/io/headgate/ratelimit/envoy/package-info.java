/**
 * Answers Envoys that ask whether a request is within limits: Envoy's rate limit service, version 3, over gRPC.
 *
 * <pre>{@code
 * RateLimitListeners inquiries = new RateLimitListeners(limits, workers);
 * try (RateLimitListeners.Change change = inquiries.prepare(frontDoor)) {  // has the addresses
 *     ...                                                               // the rest of the configuration
 *     limits.adopt(frontDoor);
 *     change.commit();                                                  // answers
 * }
 * }</pre>
 *
 * <p>A question takes this way: {@code RateLimitAcceptor} (who may come, TLS), gRPC, {@code RateLimitService}, which
 * finds the limit of each descriptor by {@code DescriptorMatcher} and asks an {@link
 * io.headgate.ratelimit.ExternalLimitCheck}. That knows nothing of Envoy: another proxy's protocol would be another
 * service in front of it.
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>Limits are those of the configuration</b>, and no second sort of them. A client that comes to an Envoy
 *       and to Headgate has one quota; shares, overrides, bans and metrics are the same.
 *   <li><b>A listener says what descriptors mean</b>, as a route names its limits: a limit does not know who asks.
 *   <li><b>What is spent is owed.</b> An Envoy may first look, and say what a response has cost when it is done. A
 *       bucket that took only what it holds would forget the rest.
 * </ul>
 */
@NullMarked
package io.headgate.ratelimit.envoy;

import org.jspecify.annotations.NullMarked;
