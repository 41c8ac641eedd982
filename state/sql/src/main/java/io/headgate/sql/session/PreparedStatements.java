package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.resources.StatementMemory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The named prepared statements of a session, from {@code PREPARE} and from the protocol. */
final class PreparedStatements {
    /** A rough ratio of the heap for a statement's syntax tree and plan to the length of its text. */
    private static final int BYTES_PER_CHARACTER = 32;

    /** Statements up to this length are not counted against the node's memory: their number bounds them. */
    private static final int UNCOUNTED_LENGTH = 1_024;

    /** A statement with the facts that {@code pg_prepared_statements} shows. */
    record Entry(String name, ClientStatement statement, long preparedMicros, boolean isFromSql, long heapBytes) {}

    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Null until a long statement is prepared. */
    private @Nullable StatementMemory memory;

    /**
     * Adds a statement.
     *
     * @param length of the statement itself, whose text may be a whole script
     */
    void add(String name, ClientStatement statement, int length, SessionContext context, boolean isFromSql) {
        if (entries.containsKey(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_PREPARED_STATEMENT, "prepared statement \"" + name + "\" already exists");
        }
        if (entries.size() == SqlLimits.MAX_PREPARED_STATEMENTS) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "more than " + SqlLimits.MAX_PREPARED_STATEMENTS + " prepared statements")
                    .withHint("Free some with DEALLOCATE, or reduce the driver's statement cache.");
        }
        int textLength = statement.text().length();
        long heapBytes = textLength > UNCOUNTED_LENGTH ? textLength + (long) length * BYTES_PER_CHARACTER : 0;
        if (heapBytes > 0) {
            memory =
                    memory != null ? memory : new StatementMemory(context.node().memory());
            memory.reserve(heapBytes);
        }
        entries.put(name, new Entry(name, statement, context.clockMicros(), isFromSql, heapBytes));
    }

    Optional<ClientStatement> find(String name) {
        return Optional.ofNullable(entries.get(name)).map(Entry::statement);
    }

    ClientStatement get(String name) {
        Entry entry = entries.get(name);
        if (entry == null) {
            throw undefined(name);
        }
        return entry.statement();
    }

    static SqlException undefined(String name) {
        return new SqlException(
                SqlState.INVALID_SQL_STATEMENT_NAME, "prepared statement \"" + name + "\" does not exist");
    }

    /** Returns false if there is no such statement. */
    boolean remove(String name) {
        Entry entry = entries.remove(name);
        if (entry != null && memory != null) {
            memory.release(entry.heapBytes());
        }
        return entry != null;
    }

    void clear() {
        entries.clear();
        if (memory != null) {
            memory.releaseAll();
        }
    }

    List<Entry> all() {
        return List.copyOf(entries.values());
    }
}
