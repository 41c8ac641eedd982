package io.headgate.pgwire;

import io.headgate.sql.SqlState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What clients say. Buffers are of the message alone; whoever has it may read them. */
sealed interface ClientMessage {
    // Before a client has said who it is.

    /**
     * The client begins, and says who it is.
     *
     * @param minor of the version 3 of the protocol
     */
    record StartUp(int major, int minor, Map<String, String> settings) implements ClientMessage {}

    record TlsWanted() implements ClientMessage {}

    record GssWanted() implements ClientMessage {}

    record Cancel(CancelKey key) implements ClientMessage {}

    record Password(String text) implements ClientMessage {}

    // Afterwards.

    /** One or more statements as text, to be answered at once and as text. */
    record Query(String sql) implements ClientMessage {}

    /**
     * Prepares a statement.
     *
     * @param name empty for the one that the next replaces
     * @param parameterTypes numbers of types; 0 where the server is to find out
     */
    record Parse(String name, String sql, List<Integer> parameterTypes) implements ClientMessage {}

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
            implements ClientMessage {}

    record Describe(Target target, String name) implements ClientMessage {}

    /**
     * Runs a portal, or goes on with it.
     *
     * @param mostRows 0 for all
     */
    record Execute(String portal, int mostRows) implements ClientMessage {}

    record Close(Target target, String name) implements ClientMessage {}

    record Flush() implements ClientMessage {}

    /** The end of what belongs together: after an error everything up to here is skipped. */
    record Sync() implements ClientMessage {}

    record CopyData(ByteBuffer data) implements ClientMessage {}

    record CopyDone() implements ClientMessage {}

    record CopyFail(String reason) implements ClientMessage {}

    record Terminate() implements ClientMessage {}

    /** Something between other messages that cannot be read; those after it can. */
    record Garbled(char type, SqlState state, String why) implements ClientMessage {}

    /** What a name is of. */
    enum Target {
        STATEMENT,
        PORTAL
    }
}
