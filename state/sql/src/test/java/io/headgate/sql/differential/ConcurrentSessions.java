package io.headgate.sql.differential;

import java.io.IOException;
import java.util.Map;
import java.util.Set;

/** The sessions of a {@link Schedule} in an empty database, whose statements run concurrently. */
interface ConcurrentSessions extends AutoCloseable {
    /** The session that creates and finally reads the tables. */
    char OBSERVER = 'z';

    /** Runs a statement that does not wait for another session. */
    StatementOutcome run(char session, String sql) throws IOException;

    void start(char session, ScriptStep step) throws IOException;

    /** Returns and forgets the outcomes of the started statements that have ended. */
    Map<Character, StatementOutcome> poll() throws IOException;

    /** Returns true only if all these sessions wait for locks, and none of them will continue by itself. */
    boolean areBlocked(Set<Character> sessions) throws IOException;

    @Override
    void close() throws IOException;
}
