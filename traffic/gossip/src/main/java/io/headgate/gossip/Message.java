package io.headgate.gossip;

import java.util.List;
import java.util.Map;

/**
 * A gossip message between two nodes, small enough for an unfragmented datagram.
 *
 * @param from who sent it
 * @param sequence of a question and its answer; 0 for {@link Kind#NEWS}
 * @param about whom {@link Kind#RELAY} asks to reach; otherwise empty
 * @param members what the sender knows of some nodes
 * @param known how much the sender knows of what some nodes have found
 * @param news findings that the receiver may lack
 */
public record Message(
        Kind kind,
        String from,
        long sequence,
        String about,
        List<MemberState> members,
        Map<String, ObservationVersion> known,
        List<News> news) {
    /** What is wanted. */
    public enum Kind {
        /** Are you there? */
        PING,
        /** Yes. */
        ACK,
        /** Ask another one whether it is there, and tell me. */
        RELAY,
        /** Nothing. */
        NEWS
    }

    /** How a node is, as far as somebody knows. */
    enum Status {
        ALIVE,
        /** It has not answered. It has some time to object. */
        SUSPECT,
        DEAD
    }

    /** @param incarnation raised by the node itself, when it hears that it is not well */
    record MemberState(String name, long incarnation, Status status) {
        MemberState as(Status next) {
            return new MemberState(name, incarnation, next);
        }

        /** Neither dead nor one of whom nothing has been heard yet but its name. */
        boolean isPresent() {
            return status != Status.DEAD && incarnation > 0;
        }

        /** Whether this is the later word: the node's own, or else the worse one. */
        boolean overrules(MemberState other) {
            return incarnation != other.incarnation
                    ? incarnation > other.incarnation
                    : status.compareTo(other.status) > 0;
        }
    }

    /**
     * Some findings of a node, by rising version.
     *
     * @param after the version that the receiver has to know, or else there is a gap
     */
    record News(String reporter, long generation, long after, List<Finding> findings) {
        News {
            findings = List.copyOf(findings);
        }
    }

    /** That a subject was found up, or down. */
    record Finding(long version, String subject, boolean isUp) {}

    public Message {
        members = List.copyOf(members);
        known = Map.copyOf(known);
        news = List.copyOf(news);
    }
}
