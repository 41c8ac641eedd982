package io.headgate.replica.protocol;

import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.consensus.SnapshotPart;
import io.headgate.store.ChangeRefused;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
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

    /** A Paxos message. */
    record Consensus(PaxosMessage message) implements PeerMessage {}

    /** The id and encoded items of one of the sender's batches, for the leader to propose. */
    record Forward(BatchId name, Payload contents) implements PeerMessage {}

    /** A request to the leader. It is resent until a response arrives, so the leader may receive duplicates. */
    record LeaderRequest(long id, RequestBody request) implements PeerMessage {}

    /** The response to the {@link LeaderRequest} with the same id. */
    record LeaderResponse(long id, ResponseBody response) implements PeerMessage {}

    /** A call to the leader's lock table. It is resent like a {@link LeaderRequest}. */
    record LockRequest(long id, LockCall call) implements PeerMessage {}

    /** The reply to the {@link LockRequest} with the same id. */
    record LockResponse(long id, LockReply reply) implements PeerMessage {}

    /** Notifies a member of its removal. The only message sent on a connection that its recipient opened. */
    record Removed() implements PeerMessage {}

    /**
     * A periodic report of the sender's connectivity, supported format, disk generation and time. Never relayed.
     *
     * @param members the members from which the sender has recently received a direct message
     * @param reached those of them that report the same about the sender
     * @param newestFormat the newest format that the sender's release supports
     * @param wallMillis the sender's wall clock; 0 from a release that does not report it
     */
    record Reachability(
            Set<Long> members, Set<Long> reached, int newestFormat, GenerationReport generations, long wallMillis)
            implements PeerMessage {
        /** Creates the report of a release without generations. */
        public Reachability(Set<Long> members, Set<Long> reached, int newestFormat) {
            this(members, reached, newestFormat, GenerationReport.NONE, /* wallMillis= */ 0);
        }

        /** Creates the report of a release that supports only format 0. */
        public Reachability(Set<Long> members, Set<Long> reached) {
            this(members, reached, /* newestFormat= */ 0);
        }

        public Reachability {
            members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
            reached = Collections.unmodifiableSortedSet(new TreeSet<>(reached));
        }
    }

    /** The sender's log has no disk space for its next entry. Repeated while that is so, and never relayed. */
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

    /** A message relayed through a third member, because the direct link is down. Used on both hops. */
    record Relayed(long from, long to, PeerMessage message) implements PeerMessage {
        public Relayed {
            if (message instanceof Relayed) {
                throw new IllegalArgumentException("nested relayed message");
            }
        }
    }

    /** The body of a request to the leader. */
    sealed interface RequestBody {
        /** Requests the slot that the sender must apply before a linearizable read. */
        record ReadIndex() implements RequestBody {}

        /** Renews a lease. */
        record KeepAlive(long lease) implements RequestBody {}

        /** Requests the remaining TTL of a lease. */
        record TimeToLive(long lease) implements RequestBody {}

        /** Changes the membership. */
        record Change(MembershipChange change) implements RequestBody {}

        /** Transfers leadership to a voter. */
        record Transfer(long to) implements RequestBody {}
    }

    /** The body of the leader's response. */
    sealed interface ResponseBody {
        /**
         * The request succeeded.
         *
         * @param slot the slot that a member must apply to observe the result
         * @param value the TTL in seconds for a lease request, otherwise 0
         */
        record Done(long slot, long value) implements ResponseBody {}

        /** The request failed. Unless the failure is {@code definite}, it may still have taken effect. */
        record Failed(Unavailable.Reason reason, boolean definite, String why) implements ResponseBody {}

        /** The request is invalid for the current membership. */
        record Refused(ChangeRefused.Reason reason, String why) implements ResponseBody {}
    }
}
