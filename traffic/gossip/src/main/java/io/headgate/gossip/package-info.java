/**
 * A sans-I/O gossip protocol by which nodes share, without consensus, which nodes are alive and which subjects, such as
 * endpoints, each has observed to be up or down.
 *
 * <p>The owner of a {@code Gossip} passes it a tick every {@code Gossip.TICK_NANOS}, every received message, the set of
 * nodes and its own observations. It sends the messages that the machine emits, and reads a subject's
 * {@code HealthVotes} when the machine reports a change. Any message may be lost: information is repeated until the
 * receiver has it. {@code SharedChecks} divides the health checks among the present nodes.
 *
 * <pre>{@code
 * for (Effect effect : gossip.step(new Input.Found("api/10.0.1.10:9000", false), System.nanoTime(), random)) {
 *     switch (effect) {
 *         case Effect.Send(var to, var message) -> socket.send(address(to), GossipCodec.encode(message));
 *         case Effect.Heard(var subjects) -> subjects.forEach(subject -> decide(subject, gossip.opinion(subject)));
 *     }
 * }
 * }</pre>
 */
@NullMarked
package io.headgate.gossip;

import org.jspecify.annotations.NullMarked;
