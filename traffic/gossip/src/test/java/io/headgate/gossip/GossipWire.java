package io.headgate.gossip;

/** A message in a simulated cluster. */
sealed interface GossipWire {
    /** Between nodes. */
    record Gossiped(Message message) implements GossipWire {}

    /** An endpoint is up or down where this node is. */
    record Happens(String subject, boolean isUp) implements GossipWire {}

    /** The node has noticed. */
    record Noticed() implements GossipWire {}
}
