package io.headgate.replica;

import io.headgate.events.EventCommand;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.Command;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyspaceView;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Response;
import java.util.List;
import java.util.function.Function;

/** A message on the simulated network: between members, or between a client and a member. */
public sealed interface ClusterMessage {
    /** Between members: a connection knows what the one who speaks on it has greeted with. */
    record Peer(long from, long disk, long to, int format, PeerMessage message) implements ClusterMessage {}

    /** Of a client. */
    record Request(long id, Ask ask) implements ClusterMessage {}

    /** To a client. */
    record Answer(long id, Result result) implements ClusterMessage {}

    /** Between programs that run on the members' machines, or are clients of those. */
    record Beside(Object message) implements ClusterMessage {}

    /** Of whoever runs the machines: be the member that you are meant to be now. */
    record Provision() implements ClusterMessage {}

    /** Of whoever runs the machines: run the release that is installed now. */
    record Restart() implements ClusterMessage {}

    /** Of a disk: the files of the member's log are gone. */
    record LogLost() implements ClusterMessage {}

    /** Of a disk: some values in the member's page file are corrupted. */
    record PagesDamaged() implements ClusterMessage {}

    /** What a client asks of a member. */
    sealed interface Ask {
        /** The member's revision: a recent one, or one that contains all that was done before. */
        record Begin(boolean isStrict) implements Ask {}

        /** What the member has at a revision. */
        record Read(Operation.Range range) implements Ask {}

        /** What the cluster has. */
        record ReadLatest(Operation.Range range) implements Ask {}

        /** Any read of the member's state, by a program on the same machine. */
        record Query(Function<KeyspaceView, Result> read) implements Ask {}

        /** A call of the leader's lock table. */
        record Lock(LockCall call) implements Ask {}

        record Submit(Command command) implements Ask {}

        record SubmitEvents(EventCommand<?> command) implements Ask {}

        record KeepAlive(long lease) implements Ask {}

        /** The next events of a range, once there are some. */
        record Follow(KeyRange range, long fromRevision) implements Ask {}

        record Members() implements Ask {}

        /** The cluster's, as far as the member has applied. */
        record Format() implements Ask {}

        record Change(MembershipChange change) implements Ask {}

        record Transfer(long to) implements Ask {}
    }

    /** What a member says. */
    sealed interface Result {
        record Revision(long revision) implements Result {}

        record Got(long revision, Response response) implements Result {}

        record Unchanged(boolean isUnchanged) implements Result {}

        record Locked(LockReply reply) implements Result {}

        /** Of a lease; 0 if it is gone. */
        record TimeToLive(long seconds) implements Result {}

        /** All events of {@code from..through}. */
        record Followed(long from, long through, List<Event> events) implements Result {}

        record Compacted(long compactedRevision) implements Result {}

        record Members(List<MemberInfo> members) implements Result {}

        record Format(int format) implements Result {}

        record Changed() implements Result {}

        /** The result of a command of the event store. */
        record Applied(Object result) implements Result {}

        record Failed(boolean isDefinite, String why) implements Result {}
    }
}
