package io.headgate.store;

import io.headgate.store.auth.AuthFailure;
import io.headgate.store.auth.AuthPrincipal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The interface of a running store member to the API servers in front of it. Thread-safe. Futures complete on one of
 * the member's threads, which must not be blocked, and fail only with {@link Unavailable}.
 *
 * <p>What is asked of a member that does not lead is forwarded to the one that does.
 */
public interface Member {
    /** Returns the state that this member has applied. Reading it contacts no other member. */
    Keyspace keyspace();

    /** Puts a command into the log and applies it. */
    CompletableFuture<Reply> submit(Command command);

    /**
     * Submits a command that is checked against the rights of a principal when it is applied. If authentication is
     * enabled while the command is in flight without its principal, it is denied, and this submits it again.
     */
    default CompletableFuture<Reply> submitAs(AuthPrincipal principal, Command command) {
        if (principal instanceof AuthPrincipal.Anonymous) {
            return submit(command);
        }
        var identified = new Command.OnBehalfOf(principal, command);
        if (keyspace().auth().isEnabled()) {
            return submit(identified);
        }
        return submit(command)
                .thenCompose(reply -> reply.response() instanceof Response.Refused(Refusal.Auth(var failure))
                                && failure == AuthFailure.NO_CREDENTIALS
                        ? submit(identified)
                        : CompletableFuture.completedFuture(reply));
    }

    /**
     * Ends when the {@link #keyspace} contains all that was done, anywhere in the cluster, before this call; gives the
     * store's revision at that moment.
     */
    CompletableFuture<Long> readIndex();

    /** Renews a lease. Ends with its time to live in seconds, 0 if there is no such lease. */
    CompletableFuture<Long> keepAlive(long lease);

    /** Seconds that a lease has left, as the leader counts them; -1 if there is no such lease. */
    CompletableFuture<Long> timeToLive(long lease);

    /** Implements {@link Store#lock}. The future may complete on another caller's thread. Not a stable API. */
    default CompletableFuture<LockReply> lock(LockCall call) {
        return CompletableFuture.completedFuture(new LockReply.Unsupported());
    }

    /** Returns the size of this member's lock table, which is empty unless it leads. Not a stable API. */
    default LockTable.Usage lockUsage() {
        return LockTable.Usage.NONE;
    }

    /** All members, as this one knows them. */
    List<MemberInfo> members();

    /** Changes who is a member; ends with all members after the change. */
    CompletableFuture<List<MemberInfo>> change(MembershipChange change);

    /** Makes another voter the leader. */
    CompletableFuture<Void> transferLeadership(long to);

    /** This member as it is now. */
    MemberStatus status();

    /** Returns the progress of the background check of this member's files. */
    default ScrubStatus scrub() {
        return ScrubStatus.NONE;
    }

    /** Returns the ids of the other members to which this one has no direct link in both directions. */
    default List<Long> unreached() {
        return List.of();
    }

    /** Returns the wall time on which most members agree; empty until this member has heard from another. */
    default CompletableFuture<Optional<Instant>> time() {
        return CompletableFuture.completedFuture(Optional.of(Instant.now()));
    }

    /** The leader of {@link #status} alone, 0 if this member knows none. */
    default long leader() {
        return status().leader();
    }

    /** The round of {@link #status} alone: every answer to a client tells it. */
    long round();

    /**
     * Starts a backup of this member's current state. The caller closes it, which releases that state's pages. Fails if
     * that state is known to lack writes that the member has acknowledged.
     */
    CompletableFuture<BackupWriter> backup();

    /** Writes a checkpoint and drops the part of the log before it; what etcd calls defragmenting. */
    CompletableFuture<Void> checkpoint();
}
