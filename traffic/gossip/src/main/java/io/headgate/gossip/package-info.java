/**
 * What nodes tell one another without agreeing on anything: who is there, and which subjects, endpoints say, each has
 * found up or down.
 *
 * <p>The owner of a {@link io.headgate.gossip.Gossip} gives it a tick every {@link
 * io.headgate.gossip.Gossip#TICK_NANOS}, every message that arrives, who the others are and what was found; carries out
 * what it wants sent; and asks for an {@link io.headgate.gossip.HealthVotes} when told that something has changed. No
 * message has to arrive: everything is told again until it is known.
 *
 * <pre>{@code
 * for (Effect effect : gossip.step(new Input.Found("api/10.0.1.10:9000", false), System.nanoTime(), random)) {
 *     switch (effect) {
 *         case Effect.Send(var to, var message) -> socket.send(address(to), GossipCodec.encode(message));
 *         case Effect.Heard(var subjects) -> subjects.forEach(subject -> decide(subject, gossip.opinion(subject)));
 *         case Effect.Present(var nodes) -> ...
 *     }
 * }
 * }</pre>
 */
@NullMarked
package io.headgate.gossip;

import org.jspecify.annotations.NullMarked;
