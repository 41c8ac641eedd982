package io.headgate.sql.session;

import io.headgate.sql.session.resources.StatementMemory;
import org.jspecify.annotations.Nullable;

/** The state of one execution of a statement, or of a cursor. Confined to the session's thread. */
final class StatementScope {
    final long startMicros;
    final String text;
    final StatementMemory memory;

    /** Whether the statement has begun a command in the store's transaction, which gave it {@link #snapshot}. */
    boolean hasCommand;

    int snapshot;

    boolean isSchemaChange;

    /** Whether the runner can start the statement again. */
    boolean isRestartable;

    /** Null unless a query has started. */
    @Nullable
    QueryPlan plan;

    /** Null until the first system table is read. */
    @Nullable
    SystemTableReads systemTableReads;

    StatementScope(long startMicros, String text, StatementMemory memory) {
        this.startMicros = startMicros;
        this.text = text;
        this.memory = memory;
    }

    /** Releases the statement's memory. */
    void close() {
        memory.releaseAll();
        systemTableReads = null;
    }
}
