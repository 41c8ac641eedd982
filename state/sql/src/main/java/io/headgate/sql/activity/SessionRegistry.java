package io.headgate.sql.activity;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The open sessions of a node. Thread-safe. */
public final class SessionRegistry {
    /** Guarded by this. */
    private final Set<SessionActivity> sessions = new LinkedHashSet<>();

    /** Adds a session, or throws if there are too many. */
    public synchronized void add(SessionActivity session) {
        if (sessions.size() >= SqlLimits.MAX_SESSIONS) {
            throw new SqlException(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already")
                    .withHint("The limit is " + SqlLimits.MAX_SESSIONS + " sessions.");
        }
        sessions.add(session);
    }

    public synchronized void remove(SessionActivity session) {
        sessions.remove(session);
    }

    /** Returns the sessions, the oldest first. */
    public synchronized List<SessionActivity> all() {
        return List.copyOf(sessions);
    }

    public Optional<SessionActivity> find(int processId) {
        return all().stream()
                .filter(session -> session.identity().processId() == processId)
                .findFirst();
    }

    public long waitingForLocks() {
        return all().stream().filter(SessionActivity::isWaitingForLock).count();
    }

    public long runningStatements() {
        return all().stream()
                .filter(session -> session.snapshot().state() == SessionActivity.State.ACTIVE)
                .count();
    }
}
