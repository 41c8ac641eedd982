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

    /** The part of a session's statements that does not count against the node's memory, so that a few always fit. */
    private static final long UNCOUNTED_BYTES = 256 << 10;

    /** A statement with the facts that {@code pg_prepared_statements} shows. */
    record Entry(String name, ClientStatement statement, long preparedMicros, boolean isFromSql, long heapBytes) {}

    private final Map<String, Entry> entries = new LinkedHashMap<>();

    private long heapBytes;

    /** Null until the statements exceed {@link #UNCOUNTED_BYTES}. */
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
        long bytes = statement.text().length() + (long) length * BYTES_PER_CHARACTER;
        long more = counted(heapBytes + bytes) - counted(heapBytes);
        if (more > 0) {
            memory =
                    memory != null ? memory : new StatementMemory(context.node().memory());
            memory.reserve(more);
        }
        heapBytes += bytes;
        entries.put(name, new Entry(name, statement, context.clockMicros(), isFromSql, bytes));
    }

    private static long counted(long bytes) {
        return Math.max(0, bytes - UNCOUNTED_BYTES);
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
        if (entry == null) {
            return false;
        }
        if (memory != null) {
            memory.release(counted(heapBytes) - counted(heapBytes - entry.heapBytes()));
        }
        heapBytes -= entry.heapBytes();
        return true;
    }

    void clear() {
        entries.clear();
        heapBytes = 0;
        if (memory != null) {
            memory.releaseAll();
        }
    }

    List<Entry> all() {
        return List.copyOf(entries.values());
    }
}
