package io.headgate.sql.activity;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.Identifiers;
import org.jspecify.annotations.Nullable;

/** The published state of one session. Written by the session's thread, and read by any. */
public final class SessionActivity {
    /** Characters of a statement that are shown and kept, as with PostgreSQL's {@code track_activity_query_size}. */
    private static final int MAX_QUERY_LENGTH = 1_023;

    /** The values of {@code pg_stat_activity.state}. */
    public enum State {
        ACTIVE("active"),
        IDLE("idle"),
        IDLE_IN_TRANSACTION("idle in transaction"),
        ABORTED("idle in transaction (aborted)");

        private final String text;

        State(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /**
     * The facts that never change.
     *
     * @param isAdmin whether the user may see and end the statements of other users
     * @param address null for a session without a connection
     */
    public record Identity(
            int processId,
            String user,
            boolean isAdmin,
            @Nullable PeerAddress address,
            long startMicros) {}

    /**
     * The running or last statement. Times are in microseconds since 2000-01-01 UTC.
     *
     * @param query empty before the first statement
     * @param transactionMicros without meaning in the state {@link State#IDLE}
     */
    public record Snapshot(
            State state,
            String applicationName,
            String query,
            long transactionMicros,
            long queryMicros,
            long changeMicros) {}

    /** A wait for an advisory lock, which the store learns of only after a while. */
    public record AdvisoryWait(long key, boolean isPair, boolean isExclusive, long startMicros) {}

    private final Identity identity;
    private final Runnable cancel;
    private final Runnable disconnect;
    private volatile Snapshot snapshot;
    private volatile @Nullable LongOperation operation;
    private volatile @Nullable String awaitedLockType;
    private volatile @Nullable AdvisoryWait advisoryWait;

    /** Set by any thread. */
    private volatile boolean isTerminated;

    /** Creates the state of an idle session. Other threads may call {@code cancel} and {@code disconnect}. */
    public SessionActivity(Identity identity, Runnable cancel, Runnable disconnect) {
        this.identity = identity;
        this.cancel = cancel;
        this.disconnect = disconnect;
        snapshot = new Snapshot(State.IDLE, "", "", 0, 0, identity.startMicros());
    }

    public Identity identity() {
        return identity;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** Returns whether this session may read the statements of another one, which can hold secrets, and end them. */
    public boolean mayControl(SessionActivity other) {
        return identity.isAdmin() || identity.user().equals(other.identity.user());
    }

    /** Publishes the start of a statement. An empty text, as of an implicit commit, keeps the previous one. */
    public void begin(String text, long transactionMicros, long nowMicros) {
        Snapshot last = snapshot;
        String query = text.length() > MAX_QUERY_LENGTH ? Identifiers.truncate(text, MAX_QUERY_LENGTH) : text;
        snapshot = text.isEmpty()
                ? new Snapshot(
                        State.ACTIVE,
                        last.applicationName(),
                        last.query(),
                        transactionMicros,
                        last.queryMicros(),
                        nowMicros)
                : new Snapshot(State.ACTIVE, last.applicationName(), query, transactionMicros, nowMicros, nowMicros);
    }

    /** Publishes that no statement is running. */
    public void end(State state, String applicationName, long transactionMicros, long nowMicros) {
        Snapshot last = snapshot;
        snapshot = new Snapshot(state, applicationName, last.query(), transactionMicros, last.queryMicros(), nowMicros);
        if (operation != null) {
            operation = null;
        }
    }

    public @Nullable LongOperation operation() {
        return operation;
    }

    /** Publishes an operation until the statement ends, and returns it. */
    public LongOperation track(LongOperation started) {
        operation = started;
        return started;
    }

    public boolean isWaitingForLock() {
        return awaitedLockType() != null;
    }

    /** Returns the {@code locktype} of the lock that the session waits for; null if there is none. */
    public @Nullable String awaitedLockType() {
        return advisoryWait != null ? "advisory" : awaitedLockType;
    }

    public void setAwaitedLockType(@Nullable String type) {
        awaitedLockType = type;
    }

    public @Nullable AdvisoryWait advisoryWait() {
        return advisoryWait;
    }

    public void setAdvisoryWait(@Nullable AdvisoryWait wait) {
        advisoryWait = wait;
    }

    public void cancel() {
        cancel.run();
    }

    /** Cancels the running statement, fails all later ones, and ends the connection. */
    public void terminate() {
        isTerminated = true;
        cancel.run();
        disconnect.run();
    }

    public boolean isTerminated() {
        return isTerminated;
    }

    /** Returns the error that ends a terminated session. */
    public static SqlException terminationError() {
        return new SqlException(SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }
}
