package io.headgate.replica.protocol;

import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.consensus.SnapshotPart;
import io.headgate.store.ChangeRefused;
import io.headgate.store.MembershipChange;
import io.headgate.store.Unavailable;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A message between the members of a store cluster. It may be lost, delayed, duplicated or reordered, but is never
 * corrupted.
 */
public sealed interface PeerMessage {

    /** For the consensus. */
    record Consensus(PaxosMessage message) implements PeerMessage {}

    /** Contents of a batch of the sender's, for the leader to propose. */
    record Forward(BatchId name, Payload contents) implements PeerMessage {}

    /** Something only the leader knows. Asked again until answered, so that it may be asked twice. */
    record Ask(long id, Question question) implements PeerMessage {}

    /** The answer to the question of that id. */
    record Tell(long id, Answer answer) implements PeerMessage {}

    /**
     * To who was removed from the cluster, and may not know it: the only message that goes back on its own connection.
     */
    record Removed() implements PeerMessage {}

    /**
     * Which ways there are, and what the sender understands. Goes directly only.
     *
     * @param members whom the sender has heard of directly
     * @param reached those of them that say the same of the sender
     * @param knows the newest format that the sender's release knows
     */
    record Hears(Set<Long> members, Set<Long> reached, int knows) implements PeerMessage {
        /** Of a release that knows format 0 only. */
        public Hears(Set<Long> members, Set<Long> reached) {
            this(members, reached, /* knows= */ 0);
        }

        public Hears {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
            reached = Collections.unmodifiableSortedSet(new TreeSet<>(reached));
        }
    }

    /**
     * The sender's disk has no room for what it would write. Said again and again while that is so; goes directly only.
     */
    record Full() implements PeerMessage {}

    /**
     * The sender's page file cannot grow, though its log may still have room. Repeated while that is so, and never
     * relayed.
     */
    record PagesFull() implements PeerMessage {}

    /**
     * Requests a part of the receiver's state, to replace the sender's damaged one.
     *
     * @param slot the state that the sender has started on; 0 for the newest
     */
    record FetchState(long slot, long offset) implements PeerMessage {}

    /** The reply to {@link FetchState}. */
    record FetchedState(SnapshotPart part) implements PeerMessage {}

    /** A message to pass on, or passed on, where the link between two members is cut. */
    record Detour(long from, long to, PeerMessage message) implements PeerMessage {
        public Detour {
            if (message instanceof Detour) {
                throw new IllegalArgumentException("nested relayed message");
            }
        }
    }

    /** What is asked of the leader. */
    sealed interface Question {
        /** How far must I have applied to read all that was done before now? */
        record ReadIndex() implements Question {}

        /** Renew this lease. */
        record KeepAlive(long lease) implements Question {}

        /** How long does this lease live? */
        record TimeToLive(long lease) implements Question {}

        /** Change who is a member. */
        record Change(MembershipChange change) implements Question {}

        /** Let this member lead. */
        record Transfer(long to) implements Question {}
    }

    /** What the leader says. */
    sealed interface Answer {
        /**
         * It is done.
         *
         * @param slot who has applied this slot sees it
         * @param value seconds for what was asked of a lease, otherwise 0
         */
        record Done(long slot, long value) implements Answer {}

        /** It could not be done, or nobody knows whether it was. */
        record Failed(Unavailable.Reason reason, boolean definite, String why) implements Answer {}

        /** It makes no sense now. */
        record Refused(ChangeRefused.Reason reason, String why) implements Answer {}
    }
}
