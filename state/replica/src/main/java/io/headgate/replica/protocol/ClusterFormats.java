package io.headgate.replica.protocol;

import io.headgate.consensus.PaxosMessage;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.log.DurableLog;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.Command;
import io.headgate.store.CommandCodec;

/**
 * The versions of the disk and wire format, on one of which a cluster agrees so that it can be upgraded member by
 * member. Until all members run a release that knows a later format, and the operator allows the upgrade, newer members
 * write and send what older ones understand, and any member can be downgraded to the previous release.
 *
 * <h2>Upgrades</h2>
 *
 * Each member reports its newest supported format twice a second ({@link PeerMessage.Reachability}). When the leader
 * has current reports that all members support {@link #TARGET}, it proposes {@link Content.ForFormat}. A member
 * switches when it applies that entry: the format is part of the replicated state, the same on every member after the
 * same slot. {@link io.headgate.store.Keyspace#FORMAT_HOLD} prevents the upgrade. It is checked when the entry is
 * applied, so a client can rely on a hold once it is acknowledged.
 *
 * <h2>Downgrade protection</h2>
 *
 * Format {@code n} is written as version {@code n + 1} in the places that a member checks first: log segments,
 * checkpoints, and the handshake of each connection.
 *
 * <h2>Adding a command</h2>
 *
 * Add the record, its encoding in {@link io.headgate.store.CommandCodec}, and a case below with the first format in
 * which it may be proposed. That is one above the newest released format; if it exceeds {@link #NEWEST}, raise
 * {@link DurableLog#NEWEST_VERSION} and {@link #TARGET}. Members reject the command until the cluster has that format.
 * The same rule applies to messages.
 */
public final class ClusterFormats {
    /** The newest format that this release supports. */
    public static final int NEWEST = DurableLog.NEWEST_VERSION - 1;

    /** The format that keeps checkpoints in the page file, and has users, roles and the event store. */
    public static final int PAGED = 2;

    /** The format in which the event store tracks external logs, lost events and its clock. */
    public static final int TRACKING = 3;

    /** The format in which members forward calls to the leader's lock table. */
    public static final int LOCKS = 3;

    /**
     * The format to which a cluster upgrades: the newest one that adds a feature. Each upgrade rules out a downgrade to
     * older releases, and starts a new log segment.
     */
    public static final int TARGET = TRACKING;

    /** Releases before format 2 cannot decode a larger command, nor a checkpoint with the value that it writes. */
    private static final int OLD_MAX_COMMAND_BYTES = 2 << 20;

    private ClusterFormats() {}

    /** Returns the version number that represents a format on disk and on the wire. */
    public static int version(int format) {
        return format + 1;
    }

    /** Returns the error with which a member exits if its release is too old for its cluster. */
    public static String tooOld(int format, int newest) {
        return "the cluster has format " + format + ", but this release supports formats up to " + newest
                + ". Start the member with a newer release of headgate.";
    }

    // The first format that supports each type. The switches are exhaustive, so a new type needs a case to compile.

    /**
     * Returns the first format that supports a command. If an existing command is extended, for example with a new
     * operation, this method must check for the extension.
     */
    public static int since(Command command) {
        if (CommandCodec.size(command) > OLD_MAX_COMMAND_BYTES) {
            return PAGED;
        }
        return switch (command) {
            case Command.Execute _,
                    Command.Commit _,
                    Command.Compact _,
                    Command.GrantLease _,
                    Command.RevokeLease _,
                    Command.SetAlarm _ -> 0;
            case Command.ChangeAuth _, Command.OnBehalfOf _ -> PAGED;
        };
    }

    public static int since(Content content) {
        return switch (content) {
            case Content.ForStore(var command) -> since(command);
            case Content.ForDirectory _ -> 0;
            case Content.ForFormat _ -> 1;
            case Content.ForEvents(var _, var command) ->
                EventStoreCodec.needsFormat3(command.buffer()) ? TRACKING : PAGED;
        };
    }

    public static int since(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Consensus(var inner) -> since(inner);
            case PeerMessage.LeaderRequest(var _, var request) -> since(request);
            case PeerMessage.LeaderResponse(var _, var response) -> since(response);
            case PeerMessage.Relayed(var _, var _, var inner) -> since(inner);
            case PeerMessage.LockRequest _, PeerMessage.LockResponse _ -> LOCKS;
            case PeerMessage.PagesFull _, PeerMessage.FetchState _, PeerMessage.FetchedState _ -> PAGED;
            case PeerMessage.Forward _, PeerMessage.Reachability _, PeerMessage.Full _, PeerMessage.Removed _ -> 0;
        };
    }

    private static int since(PaxosMessage message) {
        return switch (message) {
            case PaxosMessage.PreVote _,
                    PaxosMessage.PreVoteResponse _,
                    PaxosMessage.Prepare _,
                    PaxosMessage.Promise _,
                    PaxosMessage.Reject _,
                    PaxosMessage.Accept _,
                    PaxosMessage.Voted _,
                    PaxosMessage.TimeoutNow _,
                    PaxosMessage.Install _,
                    PaxosMessage.Stored _,
                    PaxosMessage.Fetch _,
                    PaxosMessage.Learn _,
                    PaxosMessage.Part _ -> 0;
        };
    }

    private static int since(RequestBody request) {
        return switch (request) {
            case RequestBody.ReadIndex _,
                    RequestBody.KeepAlive _,
                    RequestBody.TimeToLive _,
                    RequestBody.Change _,
                    RequestBody.Transfer _ -> 0;
        };
    }

    private static int since(ResponseBody response) {
        return switch (response) {
            case ResponseBody.Done _, ResponseBody.Failed _, ResponseBody.Refused _ -> 0;
        };
    }
}
