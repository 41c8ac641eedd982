package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement on transactions, settings, prepared statements or cursors, or one that wraps a query. */
public sealed interface SessionStatement extends ParsedStatement {
    enum Isolation {
        READ_UNCOMMITTED,
        READ_COMMITTED,
        REPEATABLE_READ,
        SERIALIZABLE
    }

    /** The modes of a transaction, each null if not written. */
    record TransactionModes(
            @Nullable Isolation isolation,
            @Nullable Boolean readOnly,
            @Nullable Boolean deferrable) {}

    /** {@code BEGIN}, or {@code START TRANSACTION}, which has its own command tag. */
    record Begin(TransactionModes modes, boolean start) implements SessionStatement {}

    record Commit(boolean chain) implements SessionStatement {}

    record Rollback(boolean chain) implements SessionStatement {}

    record Savepoint(String name) implements SessionStatement {}

    record Release(String name) implements SessionStatement {}

    record RollbackTo(String name) implements SessionStatement {}

    /** {@code SET TRANSACTION}, or {@code SET SESSION CHARACTERISTICS} if {@code sessionDefault}. */
    record SetTransaction(TransactionModes modes, boolean sessionDefault) implements SessionStatement {}

    /** {@code SET CONSTRAINTS}, on all constraints if none is named. */
    record SetConstraints(List<QualifiedName> names, boolean deferred) implements SessionStatement {}

    /**
     * {@code SET}, to the default if it has no values. {@code TIME ZONE}, {@code NAMES}, {@code SCHEMA}, {@code ROLE}
     * and {@code SESSION AUTHORIZATION} set {@code timezone}, {@code client_encoding}, {@code search_path},
     * {@code role} and {@code session_authorization}. An interval as the time zone is {@code INTERVAL '...'}.
     */
    record SetSetting(String name, List<String> values, boolean local) implements SessionStatement {}

    /** {@code RESET}, whose name is null for {@code ALL}. */
    record Reset(@Nullable String name) implements SessionStatement {}

    /** {@code SHOW}, whose name is null for {@code ALL}. */
    record Show(@Nullable String name) implements SessionStatement {}

    /** {@code PREPARE}, with the text of the whole statement. */
    record Prepare(String name, List<TypeName> parameterTypes, SqlQuery query, String text)
            implements SessionStatement {}

    record Execute(String name, List<SqlExpression> arguments) implements SessionStatement {}

    /** {@code CREATE TABLE AS} with the rows of a prepared statement. */
    record CreateTableAsExecute(SchemaStatement.NewTable table, List<String> columns, Execute source, boolean withData)
            implements SessionStatement {}

    /** {@code DEALLOCATE}, whose name is null for {@code ALL}. */
    record Deallocate(@Nullable String name) implements SessionStatement {}

    /** {@code DECLARE}. {@code scroll} is null unless {@code [NO] SCROLL} is written. */
    record DeclareCursor(
            String name, boolean binary, @Nullable Boolean scroll, boolean hold, SqlQuery query)
            implements SessionStatement {}

    /**
     * {@code FETCH} or {@code MOVE}. {@code ALL} is the count {@link Long#MAX_VALUE}; {@code FIRST} and {@code LAST}
     * are {@code ABSOLUTE} 1 and -1.
     */
    record Fetch(String cursor, Direction direction, long count, boolean move) implements SessionStatement {}

    enum Direction {
        FORWARD,
        BACKWARD,
        ABSOLUTE,
        RELATIVE
    }

    /** {@code CLOSE}, whose name is null for {@code ALL}. */
    record CloseCursor(@Nullable String name) implements SessionStatement {}

    record Discard(DiscardTarget target) implements SessionStatement {}

    enum DiscardTarget {
        ALL,
        PLANS,
        SEQUENCES,
        TEMP
    }

    /** {@code LOCK TABLE}, with a mode such as {@code access share}. */
    record LockTables(List<QualifiedName> tables, String mode, boolean nowait) implements SessionStatement {}

    record Unlisten() implements SessionStatement {}

    record Explain(ParsedStatement statement, List<StatementOption> options) implements SessionStatement {}

    /** {@code COPY FROM STDIN}. Options in the old syntax are translated: {@code CSV} is {@code format csv}. */
    record CopyFrom(
            QualifiedName table,
            List<String> columns,
            List<StatementOption> options,
            @Nullable SqlExpression where) implements SessionStatement {}

    /** {@code COPY TO STDOUT} of either a table or a query. */
    record CopyTo(
            @Nullable QualifiedName table,
            List<String> columns,
            @Nullable SqlQuery query,
            List<StatementOption> options)
            implements SessionStatement {}
}
