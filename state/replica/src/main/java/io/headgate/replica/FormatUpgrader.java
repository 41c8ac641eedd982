package io.headgate.replica;

import io.headgate.consensus.Membership;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.replica.protocol.ReleaseTooOldException;
import java.util.List;

/**
 * Switches a member to its cluster's format version and, on the leader, raises that version when {@link ClusterFormats}
 * allows it. Confined to the replica's thread.
 */
final class FormatUpgrader {
    private final MemberEnvironment environment;
    private final MemberStorage storage;
    private final PeerTracker peers;
    private final PendingBatches batches;

    /** As of the last {@link #look}. */
    private List<Long> without = List.of();

    private int followed;

    FormatUpgrader(MemberEnvironment environment, MemberStorage storage, PeerTracker peers, PendingBatches batches) {
        this.environment = environment;
        this.storage = storage;
        this.peers = peers;
        this.batches = batches;
    }

    /**
     * The cluster has this format: at the start, when the log has raised it, or when a state has come from elsewhere.
     *
     * @throws ReleaseTooOldException if this release does not know it
     */
    void follow(int format) {
        if (format > environment.newestFormat()) {
            throw new ReleaseTooOldException(ClusterFormats.tooOld(format, environment.newestFormat()));
        }
        if (format > 0) {
            environment.log("the cluster has format " + format);
        }
        followed = format;
        storage.raise(format);
        environment.greetIn(format);
    }

    /** Follows a rise that the log has brought. A new cluster has no data that an older release could have kept. */
    void risen(AppliedState state) {
        if (state.format() > followed && state.keyspace().revision() > 1) {
            environment.warn("the cluster has switched to format " + state.format()
                    + ". Its members cannot be downgraded to a release without that format.");
        }
        follow(state.format());
    }

    /** To be called about every second on the leader: proposes the useful format if all know it, unless held. */
    void raise(AppliedState state, long deadlineNanos) {
        int next = environment.usefulFormat();
        if (next > state.format()
                && !state.keyspace().isFormatHeld()
                && peers.withoutFormat(next, state.membership()).isEmpty()) {
            batches.closeAsLeader(List.of(new Content.ForFormat(next)), Integer.BYTES, deadlineNanos);
        }
    }

    /** To be called at the start and at every repeat. */
    void look(Membership members) {
        without = peers.withoutFormat(environment.newestFormat(), members);
    }

    /** Other members that do not say now that they know the newest format of this one. */
    List<Long> without() {
        return without;
    }
}
