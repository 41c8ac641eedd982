package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client's session. Methods block, and report failures as {@link SqlException}s. Confined to one thread, except for
 * {@link #cancel}.
 *
 * <pre>{@code
 * for (SqlStatement statement : session.parse("SELECT 1; SELECT 2")) {
 *     try (SqlResult result = statement.execute(List.of())) {
 *         while (result.next()) {
 *             Object value = result.value(0);
 *             print(result.columns().get(0).type().codec().format(value, session.values()));
 *         }
 *     }
 * }
 * }</pre>
 */
public interface SqlSession extends AutoCloseable {
    /** The transaction status, as in {@code ReadyForQuery}. */
    enum Status {
        IDLE,
        IN_TRANSACTION,
        /** A statement has failed, and all are rejected until the transaction or a savepoint is rolled back. */
        FAILED
    }

    Status status();

    /** Parses the statements of a simple query. Names are resolved when a statement is first described or run. */
    List<SqlStatement> parse(String text);

    /**
     * Parses and analyses one statement, which may have parameters.
     *
     * @param parameterTypes the types of the first parameters; null for a type that is to be inferred
     */
    SqlStatement prepare(String sql, List<@Nullable DataType> parameterTypes);

    /** Prepares a statement under a name, in the namespace of {@code PREPARE}. */
    void prepare(String name, String sql, List<@Nullable DataType> parameterTypes);

    /** Returns a named prepared statement, or throws. */
    SqlStatement prepared(String name);

    /** Removes a named prepared statement, if it exists. */
    void deallocate(String name);

    /** Returns a statement that fetches up to {@code count} rows of a cursor, for the protocol's {@code Execute}. */
    Optional<SqlStatement> cursor(String name, long count);

    /** Closes a cursor, if it exists. */
    void closeCursor(String name);

    /** Returns the type with an object id, or throws. */
    DataType type(int oid);

    /** Returns the context that codecs need to parse and format values. */
    ValueContext values();

    /** Sets a parameter of the startup message. {@code RESET} returns to this value. */
    void configure(String name, String value);

    /** Returns the settings that {@code ParameterStatus} reports. The map is the same instance until one changes. */
    Map<String, String> reportedSettings();

    /** Returns how long the client may stay idle in the current {@link #status}; 0 for no limit. */
    long idleTimeoutMillis();

    /**
     * Makes the following statements one transaction, unless one is open. Without it, a statement is its own
     * transaction, and is retried after a conflict.
     */
    void beginImplicitTransaction();

    /** Commits the implicit transaction, if one is open. */
    void commitImplicitTransaction();

    /** Fails the open transaction, because the client was sent an error that no method of the session has thrown. */
    void fail();

    /** Cancels the running statement, if there is one. Thread-safe. */
    void cancel();

    /** Rolls back the open transaction and releases the session's locks. */
    @Override
    void close();
}
