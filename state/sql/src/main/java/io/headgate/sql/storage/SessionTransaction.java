package io.headgate.sql.storage;

import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.store.IsolationLevel;
import java.util.List;
import java.util.function.UnaryOperator;

/** The transaction of a session. Failures of the store come as SqlException. */
@SuppressWarnings({"DoNotCallSuggester", "unused"})
public final class SessionTransaction {
    /** A state that {@link #undoTo} restores. */
    public static final class Savepoint {}

    /** Begins. Without a store, or while it is unavailable, only statements that need it fail. */
    public void begin(IsolationLevel level) {}

    public void beginAt(long pastRevision) {}
    /** Begins without asking the store. */
    public void beginWithoutStore() {}

    public boolean isOpen() {
        return false;
    }

    public boolean hasStore() {
        return false;
    }
    /** 0 without the store. */
    public long revision() {
        return 0;
    }

    public boolean isChanged() {
        return false;
    }
    /** The same instance while the objects and the arguments are the same. {@code upgrade} is for format 1. */
    public SchemaCatalog catalog(
            RelationIndex virtualTables, List<String> searchPath, UnaryOperator<SchemaCatalog> upgrade) {
        throw new UnsupportedOperationException();
    }

    public int beginCommand() {
        return 0;
    }

    public void endCommand(QueryContext context) {}

    public Savepoint mark() {
        return new Savepoint();
    }

    public void undoTo(Savepoint savepoint) {}
    /** No savepoint and no cursor is open, so older versions of buffered writes can go. */
    public void forgetMarks() {}
    /** An empty list is ALL. */
    public void setConstraints(QueryContext context, List<QualifiedName> names, boolean isDeferred) {}
    /** Runs deferred checks and ON COMMIT actions, commits, and ends the transaction in any case. */
    public void commit(QueryContext context) {}

    public void rollback() {}

    public void discardTemporary() {}

    public void discardSequences() {}
}
