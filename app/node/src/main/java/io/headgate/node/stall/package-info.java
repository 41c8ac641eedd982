/**
 * Detects event loops of the proxy and of DNS that have stopped running their tasks.
 *
 * <p>{@code StallDetector} decides for one loop, and {@code StallWatch} runs one for each. Readiness, anycast routes,
 * the node's serving state in gossip and the pings of systemd's watchdog follow the result.
 *
 * <h2>Design notes</h2>
 *
 * <p>The watch submits a task to each loop instead of reading a timestamp that the loop writes: an idle loop writes
 * none, and a busy one pays nothing this way. It has a platform thread of its own, because the maintenance thread
 * waits for the loops, and virtual threads wait for each other.
 */
@NullMarked
package io.headgate.node.stall;

import org.jspecify.annotations.NullMarked;
