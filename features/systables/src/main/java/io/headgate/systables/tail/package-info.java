/**
 * The request tail: live requests of all nodes, for {@code headgate tail} and the console.
 *
 * <p>A viewer polls one node, which keeps a {@link io.headgate.systables.tail.TailSession} for it. Each poll sends a
 * {@link io.headgate.systables.tail.CaptureRequest} to every node, over the channel of the system tables. That starts
 * or renews a capture in the node's {@link io.headgate.systables.tail.TailCaptures}, and collects what it has kept.
 *
 * <p>Every poll has the whole filter, and all state is leased. So a node that joins, restarts or hands over needs no
 * recovery, and a viewer that dies needs no cleanup. Streams between nodes would have less delay, but would need both.
 *
 * <p>Nothing here does I/O, starts a thread or reads a clock.
 */
@NullMarked
package io.headgate.systables.tail;

import org.jspecify.annotations.NullMarked;
