package io.headgate.systables.tail;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The sessions of one node's viewers. Not thread-safe. */
public final class TailSessions {
    private final Map<TailSession.Key, TailSession> sessions = new HashMap<>();

    /**
     * Returns the session with this key, which the caller has to renew. A new one may replace the ended session that
     * has been idle for longest. Empty if there is no room.
     *
     * @param stream the name for a new session, unique in the fleet
     */
    public Optional<TailSession> open(TailSession.Key key, String stream, long nowNanos) {
        if (!sessions.containsKey(key) && sessions.size() >= TailLimits.SESSIONS) {
            Optional<TailSession> oldest = sessions.values().stream()
                    .filter(session -> !session.isActive())
                    .max(Comparator.comparingLong(session -> session.idleNanos(nowNanos)));
            if (oldest.isEmpty()) {
                return Optional.empty();
            }
            sessions.remove(oldest.get().key());
        }
        return Optional.of(sessions.computeIfAbsent(key, _ -> new TailSession(key, stream)));
    }

    /** Finds one of a user's own sessions, so that the audit log names everyone who has seen a request. */
    public Optional<TailSession> find(String user, String stream) {
        return sessions.values().stream()
                .filter(session ->
                        session.stream().equals(stream) && session.key().user().equals(user))
                .findFirst();
    }

    /** Ends a session and drops its requests. Returns false if it had ended already. */
    public boolean close(TailSession session) {
        sessions.remove(session.key(), session);
        return session.end();
    }

    /** Ends all sessions, and returns those that were active. */
    public List<TailSession> closeAll() {
        List<TailSession> ended =
                sessions.values().stream().filter(TailSession::isActive).toList();
        ended.forEach(TailSession::end);
        sessions.clear();
        return ended;
    }

    /** Ends and returns the sessions whose lease has expired, and drops those that ended long ago. */
    public List<TailSession> expire(long nowNanos) {
        List<TailSession> ended = sessions.values().stream()
                .filter(session -> session.isActive() && session.idleNanos(nowNanos) >= TailLimits.LEASE.toNanos())
                .toList();
        ended.forEach(TailSession::end);
        sessions.values().removeIf(session -> session.idleNanos(nowNanos) >= TailLimits.RETENTION.toNanos());
        return ended;
    }

    /** Returns the number of sessions that have not ended. */
    public long active() {
        return sessions.values().stream().filter(TailSession::isActive).count();
    }
}
