package io.headgate.sql.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sessions of PostgreSQL, which serve one schedule after another. Confined to one thread.
 *
 * <p>A session counts as blocked only after its search for a deadlock, which it reports in a log message. So the
 * session that closes a cycle is the one that fails, as in Headgate.
 */
final class PostgresSessions implements ConcurrentSessions {
    /** Without sequential scans, a statement visits rows in the order of their keys, as Headgate does. */
    private static final String SETTINGS = "SET deadlock_timeout = 1; SET log_lock_waits = on;"
            + " SET client_min_messages = log; SET enable_seqscan = off; SET enable_bitmapscan = off";

    private final PostgresDatabase database = new PostgresDatabase();
    private final Map<Character, PostgresSocket> sockets = new TreeMap<>();
    private final Map<Character, String> processIds = new TreeMap<>();
    private final Map<Character, PostgresSocket.Response> running = new TreeMap<>();

    PostgresSessions() throws IOException {
        for (char session : (Schedule.SESSIONS + OBSERVER).toCharArray()) {
            PostgresSocket socket = database.connect();
            sockets.put(session, socket);
            processIds.put(session, value(socket, "SELECT pg_backend_pid()"));
        }
    }

    /** Empties the database and resets the sessions. */
    PostgresSessions reset() throws IOException {
        for (char session : running.keySet()) {
            database.session().require("SELECT pg_cancel_backend(" + processIds.get(session) + ")");
        }
        while (!running.isEmpty()) {
            poll();
        }
        for (PostgresSocket socket : sockets.values()) {
            if (socket.isInTransaction()) {
                socket.require("ROLLBACK");
            }
            socket.require("RESET ALL; SELECT pg_advisory_unlock_all(); DEALLOCATE ALL; CLOSE ALL; " + SETTINGS);
        }
        database.session().require("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        return this;
    }

    private static String value(PostgresSocket socket, String query) {
        return Objects.requireNonNull(socket.require(query).rows().getFirst().getFirst());
    }

    private PostgresSocket socket(char session) {
        return Objects.requireNonNull(sockets.get(session));
    }

    @Override
    public StatementOutcome run(char session, String sql) {
        return socket(session).run(new ScriptStep(sql));
    }

    @Override
    public void start(char session, ScriptStep step) throws IOException {
        running.put(session, socket(session).start(step));
    }

    @Override
    public Map<Character, StatementOutcome> poll() throws IOException {
        var ended = new TreeMap<Character, StatementOutcome>();
        for (Map.Entry<Character, PostgresSocket.Response> each : running.entrySet()) {
            each.getValue().poll().ifPresent(outcome -> ended.put(each.getKey(), outcome));
        }
        running.keySet().removeAll(ended.keySet());
        return ended;
    }

    @Override
    public boolean areBlocked(Set<Character> sessions) throws IOException {
        List<String> before = notices(sessions);
        if (!before.stream().allMatch(notice -> notice.contains("still waiting for"))) {
            return false;
        }
        for (char session : sessions) {
            String query = "SELECT cardinality(pg_blocking_pids(" + processIds.get(session) + "))";
            if (value(database.session(), query).equals("0")) {
                return false;
            }
        }
        // A session that was granted its lock meanwhile has reported that before it waited for another.
        return notices(sessions).equals(before);
    }

    private List<String> notices(Set<Character> sessions) throws IOException {
        var notices = new ArrayList<String>();
        for (char session : sessions) {
            PostgresSocket.Response response = Objects.requireNonNull(running.get(session));
            notices.add(response.poll().isPresent() ? "" : response.lastNotice());
        }
        return notices;
    }

    @Override
    public void close() throws IOException {
        reset();
        for (PostgresSocket socket : sockets.values()) {
            socket.close();
        }
        database.close();
    }
}
