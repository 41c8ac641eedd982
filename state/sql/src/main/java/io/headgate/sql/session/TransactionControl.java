package io.headgate.sql.session;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.locks.AdvisoryLocks;
import io.headgate.sql.session.resources.StatementGuard;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.storage.StatementRestart;
import io.headgate.sql.storage.transaction.SqlIsolation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transaction block and the savepoints of a session. It commits and rolls back the data together with settings,
 * advisory locks, cursors and unfinished results. Confined to the session's thread.
 */
final class TransactionControl {
    /** The extent of the current transaction. */
    enum Block {
        /** Each statement is a transaction. */
        NONE,
        /** Statements that the client sent together. An error rolls them back and ends the block. */
        IMPLICIT,
        /** From {@code BEGIN}. */
        EXPLICIT,
        /** An explicit block after an error. */
        FAILED
    }

    /** The consequence of advisory locks that were acquired after the store's transaction began. */
    private enum Staleness {
        NONE,
        /** The previous holder may have committed since. */
        POSSIBLE,
        /** The session has waited for the previous holder. */
        LIKELY
    }

    private static final class Savepoint {
        final String name;
        final SessionSettings.State settings;
        final int lockCount;
        final long resourceCount;

        /** Null until the store's transaction begins. */
        SessionTransaction.@Nullable Savepoint mark;

        Savepoint(String name, SessionSettings.State settings, int lockCount, long resourceCount) {
            this.name = name;
            this.settings = settings;
            this.lockCount = lockCount;
            this.resourceCount = resourceCount;
        }
    }

    private final SessionTransaction storage;
    private final SessionSettings settings;
    private final StatementGuard guard;
    private final AdvisoryLocks locks;
    private final Cursors cursors;
    private final List<Savepoint> savepoints = new ArrayList<>();

    private Block block = Block.NONE;

    /** The settings to roll back to; null between transactions. */
    private SessionSettings.@Nullable State initialSettings;

    private long startMicros;
    private boolean hasRunQuery;

    private boolean isCommandOpen;
    private Staleness staleness = Staleness.NONE;

    TransactionControl(
            SessionTransaction storage,
            SessionSettings settings,
            StatementGuard guard,
            AdvisoryLocks locks,
            Cursors cursors) {
        this.storage = storage;
        this.settings = settings;
        this.guard = guard;
        this.locks = locks;
        this.cursors = cursors;
    }

    SessionTransaction storage() {
        return storage;
    }

    Block block() {
        return block;
    }

    boolean isInBlock() {
        return block != Block.NONE;
    }

    boolean isActive() {
        return initialSettings != null;
    }

    boolean hasSavepoints() {
        return !savepoints.isEmpty();
    }

    long startMicros() {
        return startMicros;
    }

    /** Returns whether the transaction's modes are fixed. */
    boolean hasRunQuery() {
        return hasRunQuery;
    }

    /** Starts a transaction, unless one is active. It does not involve the store yet. */
    void start(long nowMicros) {
        if (initialSettings == null) {
            initialSettings = settings.beginTransaction();
            startMicros = nowMicros;
        }
    }

    /** Extends the active transaction to a block. */
    void enter(Block kind) {
        block = kind;
    }

    void checkNotFailed() {
        if (block == Block.FAILED) {
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    void requireBlock(String statement) {
        if (!isInBlock()) {
            throw outsideBlock(statement);
        }
    }

    static SqlException outsideBlock(String statement) {
        return new SqlException(
                SqlState.NO_ACTIVE_SQL_TRANSACTION, statement + " can only be used in transaction blocks");
    }

    void recordQuery() {
        hasRunQuery = true;
    }

    void recordLockAcquired(boolean hasWaited) {
        if (storage.isOpen() && !storage.isReadCommitted() && staleness != Staleness.LIKELY) {
            staleness = hasWaited ? Staleness.LIKELY : Staleness.POSSIBLE;
        }
    }

    /** Begins a command in the store's transaction, and that transaction if necessary. Returns the snapshot. */
    int beginCommand() {
        if (staleness != Staleness.NONE) {
            dropStaleSnapshot();
        }
        if (!storage.isOpen()) {
            open();
        } else if (storage.isReadCommitted()) {
            storage.renewSnapshot();
        }
        if (!isCommandOpen && savepoints.isEmpty() && !cursors.hasUnfinished()) {
            storage.forgetMarks();
        }
        isCommandOpen = true;
        return storage.beginCommand();
    }

    private void open() {
        long revision = settings.get(SettingTable.REVISION);
        if (revision != 0) {
            storage.beginAt(revision);
        } else {
            SqlIsolation level = switch (settings.get(SettingTable.ISOLATION)) {
                case "serializable" -> SqlIsolation.SERIALIZABLE;
                case "repeatable read" -> SqlIsolation.REPEATABLE_READ;
                default ->
                    settings.get(SettingTable.READ_COMMITTED_AS_SNAPSHOT)
                            ? SqlIsolation.REPEATABLE_READ
                            : SqlIsolation.READ_COMMITTED;
            };
            guard.releaseTurn();
            storage.begin(level);
            guard.takeTurn();
        }
        for (Savepoint savepoint : savepoints) {
            savepoint.mark = storage.mark();
        }
    }

    /**
     * Clients expect to see what the previous holder of an advisory lock has committed, as with PostgreSQL's default
     * isolation level. The transaction moves to a new snapshot if nothing depends on the old one, and otherwise must be
     * retried. {@code REPEATABLE READ} asks for the old snapshot.
     */
    private void dropStaleSnapshot() {
        String isolation = settings.get(SettingTable.ISOLATION);
        boolean hasWaited = staleness == Staleness.LIKELY;
        staleness = Staleness.NONE;
        if (isolation.equals("repeatable read") && (storage.hasReadRows() || storage.isChanged())) {
            return;
        }
        // SERIALIZABLE need not fail yet, because its commit checks what it reads from now on.
        if (!storage.advance() && (hasWaited || !isolation.equals("serializable"))) {
            throw new SqlException(
                            SqlState.SERIALIZATION_FAILURE,
                            "could not serialize access: the transaction used tables before it waited for an advisory"
                                    + " lock")
                    .withHint("Retry the transaction, and acquire the lock first.");
        }
    }

    /** Undoes the running statement, which will begin another command. */
    void restartCommand(StatementRestart restart) {
        isCommandOpen = false;
        storage.restart(restart);
    }

    /** Runs the checks and actions at the end of a statement. */
    void endCommand(QueryContext context) {
        if (isCommandOpen) {
            isCommandOpen = false;
            storage.endCommand(context);
        }
    }

    /** Commits, and ends the transaction in any case. */
    void commit(SessionContext context) {
        boolean isCommitted = false;
        try {
            cursors.prepareCommit();
            locks.checkIntact();
            if (storage.isOpen()) {
                context.scope().hasCommand = true;
                // A schema change may build an index while it commits. Any other commit only waits for the store.
                if (!context.scope().isSchemaChange) {
                    guard.releaseTurn();
                }
                storage.commit(context);
            }
            isCommitted = true;
        } finally {
            if (!isCommitted) {
                rollback();
            }
        }
        settings.commit();
        cursors.commit();
        end();
    }

    void rollback() {
        undoAll();
        end();
    }

    private void undoAll() {
        cursors.rollBackTo(0);
        storage.rollback();
        if (initialSettings != null) {
            settings.rollBackTo(initialSettings);
        }
        locks.releaseTransactionLocks(0);
    }

    private void end() {
        locks.releaseTransactionLocks(0);
        savepoints.clear();
        block = Block.NONE;
        initialSettings = null;
        hasRunQuery = false;

        isCommandOpen = false;
        staleness = Staleness.NONE;
    }

    /** Handles an error. An explicit block stays until the client ends it, but frees its resources at once. */
    void fail() {
        isCommandOpen = false;
        if (block == Block.NONE || block == Block.IMPLICIT) {
            rollback();
        } else if (block == Block.EXPLICIT) {
            block = Block.FAILED;
            if (savepoints.isEmpty()) {
                undoAll();
            } else {
                undoTo(savepoints.getLast());
            }
        }
    }

    void savepoint(String name) {
        requireExplicitBlock("SAVEPOINT");
        if (savepoints.size() == SqlLimits.MAX_SAVEPOINTS) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "too many savepoints (expected: at most " + SqlLimits.MAX_SAVEPOINTS + ")")
                    .withHint("Release the savepoints that are not needed.");
        }
        var savepoint = new Savepoint(name, settings.state(), locks.transactionLockCount(), cursors.mark());
        savepoint.mark = storage.isOpen() ? storage.mark() : null;
        savepoints.add(savepoint);
    }

    void release(String name) {
        requireExplicitBlock("RELEASE SAVEPOINT");
        int index = indexOf(name);
        // Unlike other settings, READ ONLY ends with the savepoint.
        settings.restore(SettingTable.READ_ONLY, savepoints.get(index).settings);
        savepoints.subList(index, savepoints.size()).clear();
    }

    void rollBackTo(String name) {
        requireExplicitBlock("ROLLBACK TO SAVEPOINT");
        int index = indexOf(name);
        savepoints.subList(index + 1, savepoints.size()).clear();
        undoTo(savepoints.get(index));
        block = Block.EXPLICIT;
    }

    private void undoTo(Savepoint savepoint) {
        cursors.rollBackTo(savepoint.resourceCount);
        if (savepoint.mark != null && storage.isOpen()) {
            storage.undoTo(savepoint.mark);
        }
        settings.rollBackTo(savepoint.settings);
        locks.releaseTransactionLocks(savepoint.lockCount);
    }

    private void requireExplicitBlock(String statement) {
        if (block == Block.NONE || block == Block.IMPLICIT) {
            throw outsideBlock(statement);
        }
    }

    private int indexOf(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name.equals(name)) {
                return i;
            }
        }
        throw new SqlException(SqlState.INVALID_SAVEPOINT_SPECIFICATION, "savepoint \"" + name + "\" does not exist");
    }
}
