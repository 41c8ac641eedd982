/**
 * Which requests get to their pools: the limits of a configuration at work. {@code limit} decides by numbers, {@code
 * proxy} asks about requests, and this module stands between them, since neither knows the other.
 *
 * <pre>{@code
 * RateLimits limits = new RateLimits(() -> secret, System::nanoTime);
 * SnapshotCompiler compiler = new SnapshotCompiler(site, persistenceSecret, List.of(limits));
 *
 * Snapshot snapshot = compiler.compile(frontDoor, revision);    // routes ask their limits from now on
 * proxy.swap(snapshot);
 * limits.adopt(frontDoor);                                      // rates and keys are those of this configuration
 * }</pre>
 *
 * <h2>How a request is decided about</h2>
 *
 * <ol>
 *   <li>The route's {@code HttpFilter} knows the limits of the route and of the chosen pool.
 *   <li>{@code RequestPrioritizer} says how important the request is.
 *   <li>It enters the {@code ConcurrencyGate} if there is room, so that it counts as live until it is over. Otherwise
 *       it is refused or held until others are done.
 *   <li>Each limit's {@code CompiledRateLimit} says whether the request counts, and makes its key with the {@code
 *       LimitKeyExtractor}s.
 *   <li>The {@code WorkerLimitContext} of the event loop claims one token of each key's bucket: of all of them or of
 *       none.
 *   <li>A refused client is told by {@code RejectionResponses}. One that may wait is held until its tokens are there.
 * </ol>
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>A limit lives longer than its configuration.</b> Otherwise each change would give every client a new burst.
 *       So routes refer to a {@code RunningRateLimit}, whose {@code CompiledRateLimit} is replaced whole.
 *   <li><b>Room comes before tokens.</b> A request gives its place back as if it had never come; a token that is given
 *       back may have been missed by somebody meanwhile.
 *   <li><b>A {@code Retry-After} is the pool's, and no endpoint's.</b> One ill endpoint is ejected in any case. What a
 *       limit can do beyond that is to send less to all of them, which helps when most of them ask for it.
 *   <li><b>Clients do not choose their spelling.</b> Whatever endpoints may take for one another counts as one key.
 *   <li><b>Operators never see a whole header or cookie</b>: it may be what a client proves with who it is.
 * </ul>
 */
@NullMarked
package io.headgate.ratelimit;

import org.jspecify.annotations.NullMarked;
