package io.headgate.pgwire;

import io.headgate.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A frontend message of the PostgreSQL protocol. Each message owns its buffers, which its holder may read. */
sealed interface PgClientMessage {
    // Before authentication.

    record StartUp(int major, int minor, Map<String, String> settings) implements PgClientMessage {}

    record SslRequest() implements PgClientMessage {}

    record GssRequest() implements PgClientMessage {}

    record Cancel(CancelKey key) implements PgClientMessage {}

    record Password(String text) implements PgClientMessage {}

    // After authentication.

    /** A simple query of any number of statements. */
    record Query(String sql) implements PgClientMessage {}

    /**
     * Prepares a statement.
     *
     * @param name empty for the unnamed statement
     * @param parameterTypes object ids; 0 for a type that is to be inferred
     */
    record Parse(String name, String sql, List<Integer> parameterTypes) implements PgClientMessage {}

    /** Creates a portal from a statement and its parameters. */
    record Bind(
            String portal,
            String statement,
            PgFormats parameterFormats,
            List<@Nullable ByteBuffer> values,
            PgFormats resultFormats)
            implements PgClientMessage {}

    record Describe(Target target, String name) implements PgClientMessage {}

    /**
     * Starts or continues a portal.
     *
     * @param maxRows 0 for all
     */
    record Execute(String portal, int maxRows) implements PgClientMessage {}

    record Close(Target target, String name) implements PgClientMessage {}

    record Flush() implements PgClientMessage {}

    /** Ends an extended query. After an error, all messages up to this one are skipped. */
    record Sync() implements PgClientMessage {}

    record CopyData(ByteBuffer data) implements PgClientMessage {}

    record CopyDone() implements PgClientMessage {}

    record CopyFail(String reason) implements PgClientMessage {}

    record Terminate() implements PgClientMessage {}

    /** A message whose body cannot be decoded. The following ones can. */
    record Malformed(char type, SqlState state, String reason) implements PgClientMessage {}

    /** The kinds of objects that {@link Describe} and {@link Close} name. */
    enum Target {
        STATEMENT,
        PORTAL
    }
}
