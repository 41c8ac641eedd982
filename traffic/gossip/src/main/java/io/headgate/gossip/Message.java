package io.headgate.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A gossip message between two nodes, small enough for an unfragmented datagram.
 *
 * @param from the sender's name
 * @param sequence the number of a request and its response; 0 for {@link Kind#NEWS}
 * @param about the node to probe for {@link Kind#RELAY}; otherwise empty
 * @param members the sender's view of some nodes
 * @param known the versions of the sender's copies of some nodes' findings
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
    /** The role of a message. */
    public enum Kind {
        /** A request for an {@link #ACK}. */
        PING,
        /** The response to a request. */
        ACK,
        /** A request to ping another node, and to respond if that node does. */
        RELAY,
        /** A message that needs no response. */
        NEWS
    }

    /** How a node is, as far as somebody knows. */
    enum Status {
        ALIVE,
        /**
         * A suspect in an announcement. Releases that would adopt a suspicion without verifying it do not know this
         * status. They skip it or drop the whole message, so requests and responses never contain it.
         */
        ACCUSED,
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

        /** Returns the version of a copy that has merged these findings. */
        ObservationVersion upTo() {
            return new ObservationVersion(
                    generation, findings.isEmpty() ? after : findings.getLast().version());
        }
    }

    /** That a subject was found up, or down. */
    record Finding(long version, String subject, boolean isUp) {}

    public Message {
        members = List.copyOf(members);
        known = Map.copyOf(known);
        news = List.copyOf(news);
    }

    Message with(News more) {
        List<News> all = new ArrayList<>(news);
        all.add(more);
        return new Message(kind, from, sequence, about, members, known, all);
    }

    Message asPing(long requestNumber) {
        return new Message(Kind.PING, from, requestNumber, about, members, known, news);
    }
}
