package io.headgate.pgwire;

import io.headgate.sql.SqlState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A frontend message of the PostgreSQL protocol. Each message owns its buffers, which its holder may read. */
sealed interface PgClientMessage {
    // Before a client has said who it is.

    /**
     * The client begins, and says who it is.
     *
     * @param minor of the version 3 of the protocol
     */
    record StartUp(int major, int minor, Map<String, String> settings) implements PgClientMessage {}

    record TlsWanted() implements PgClientMessage {}

    record GssWanted() implements PgClientMessage {}

    record Cancel(CancelKey key) implements PgClientMessage {}

    record Password(String text) implements PgClientMessage {}

    // Afterwards.

    /** One or more statements as text, to be answered at once and as text. */
    record Query(String sql) implements PgClientMessage {}

    /**
     * Prepares a statement.
     *
     * @param name empty for the one that the next replaces
     * @param parameterTypes numbers of types; 0 where the server is to find out
     */
    record Parse(String name, String sql, List<Integer> parameterTypes) implements PgClientMessage {}

    /**
     * Gives a statement its parameters; what comes of that is a portal.
     *
     * @param areBinary none: all are texts; one: it is for all
     * @param wantBinary the same for the columns of the answer
     */
    record Bind(
            String portal,
            String statement,
            List<Boolean> areBinary,
            List<@Nullable ByteBuffer> values,
            List<Boolean> wantBinary)
            implements PgClientMessage {}

    record Describe(Target target, String name) implements PgClientMessage {}

    /**
     * Runs a portal, or goes on with it.
     *
     * @param mostRows 0 for all
     */
    record Execute(String portal, int mostRows) implements PgClientMessage {}

    record Close(Target target, String name) implements PgClientMessage {}

    record Flush() implements PgClientMessage {}

    /** The end of what belongs together: after an error everything up to here is skipped. */
    record Sync() implements PgClientMessage {}

    record CopyData(ByteBuffer data) implements PgClientMessage {}

    record CopyDone() implements PgClientMessage {}

    record CopyFail(String reason) implements PgClientMessage {}

    record Terminate() implements PgClientMessage {}

    /** Something between other messages that cannot be read; those after it can. */
    record Garbled(char type, SqlState state, String why) implements PgClientMessage {}

    /** What a name is of. */
    enum Target {
        STATEMENT,
        PORTAL
    }
}
