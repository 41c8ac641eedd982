package io.headgate.store;

import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthState;
import java.util.List;

/**
 * A command of the replicated log that the store applies. Every member applies commands in log order, and the response
 * depends only on the preceding commands.
 */
public sealed interface Command {

    /** A put, a delete or a transaction of the etcd API. */
    record Execute(Operation operation) implements Command {}

    /**
     * Commits a transaction.
     *
     * @param startedAt the revision it read at
     * @param reads what it read, gaps included; what is checked at {@link IsolationLevel#SERIALIZABLE} and {@link
     *     IsolationLevel#STRICT}
     * @param promoted keys that are checked as if they were written, which read-for-update asks for at {@link
     *     IsolationLevel#SNAPSHOT}
     */
    record Commit(
            TransactionId id,
            IsolationLevel level,
            long startedAt,
            List<KeyRange> reads,
            List<Bytes> promoted,
            List<Write> writes)
            implements Command {
        public Commit {
            reads = List.copyOf(reads);
            promoted = List.copyOf(promoted);
            promoted.forEach(Write::checkKey);
            writes = List.copyOf(writes);
        }
    }

    /** Forgets all versions that were superseded at this revision or before. */
    record Compact(long revision) implements Command {}

    /**
     * Makes a lease.
     *
     * @param id chosen by the client or by the member that proposes, not 0
     */
    record GrantLease(long id, long ttlSeconds) implements Command {
        public GrantLease {
            if (id == 0) {
                throw new IllegalArgumentException("id: 0 (expected: any other number)");
            }
        }
    }

    /** Ends a lease and deletes its keys. */
    record RevokeLease(long id) implements Command {}

    /** Raises or clears an alarm of a member. */
    record SetAlarm(Alarm alarm, boolean raised) implements Command {}

    /** Changes users or roles, or enables or disables authentication. */
    record ChangeAuth(AuthChange change) implements Command {}

    /**
     * A command with its principal. Any other command is anonymous, and is denied while authentication is enabled.
     *
     * @param command not itself of this kind
     */
    record OnBehalfOf(AuthPrincipal principal, Command command) implements Command {
        public OnBehalfOf {
            if (command instanceof OnBehalfOf) {
                throw new IllegalArgumentException("command: it already has a principal");
            }
        }
    }

    /** Returns this command without its principal, if it has one. */
    default Command withoutPrincipal() {
        return this instanceof OnBehalfOf(var _, var inner) ? inner : this;
    }

    /**
     * Returns this command with a principal if authentication is enabled. Otherwise it needs none, and remains readable
     * for members of an earlier cluster format.
     */
    default Command from(AuthPrincipal principal, AuthState auth) {
        return auth.isEnabled() ? new OnBehalfOf(principal, this) : this;
    }
}
