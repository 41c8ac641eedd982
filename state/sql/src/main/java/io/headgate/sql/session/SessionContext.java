package io.headgate.sql.session;

import io.headgate.sql.activity.ActivityContext;
import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.activity.SessionRegistry;
import io.headgate.sql.bind.BindContext;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.SessionRandom;
import io.headgate.sql.session.locks.AdvisoryLocks;
import io.headgate.sql.session.resources.StatementGuard;
import io.headgate.sql.session.resources.StatementMemory;
import io.headgate.sql.session.settings.SessionSettings;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.QueryContext;
import io.headgate.sql.storage.SessionTransaction;
import io.headgate.sql.storage.StoredExpressions;
import io.headgate.sql.storage.lock.AdvisoryLockName;
import io.headgate.sql.storage.lock.LockSession;
import io.headgate.sql.storage.lock.LockType;
import io.headgate.sql.storage.lock.TransactionLocks;
import io.headgate.sql.storage.transaction.SessionHooks;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.datetime.Micros;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a session, as statements, functions and the executor see it. Confined to the session's thread.
 *
 * <p>Cached plans refer to this object, so it lives as long as the session. The state of the statement or cursor that
 * is computing is in a {@link StatementScope}.
 */
final class SessionContext implements QueryContext, ActivityContext, SessionHooks, LockSession {
    private static final long EPOCH_MICROS = JavaTime.EPOCH_SECOND * Micros.SECOND;

    private final NodeResources node;
    private final SqlUser user;
    private final SessionRandom random;
    private final SessionClient client;
    private final SessionSettings settings = new SessionSettings();
    private final StatementGuard guard;
    private final AdvisoryLocks locks;
    private final SessionActivity activity;
    private final TransactionControl transactions;
    private final SessionCatalogs catalogs;
    private final Cursors cursors = new Cursors();
    private final PreparedStatements preparedStatements = new PreparedStatements();

    /** Null while the session waits for the client. */
    private @Nullable StatementScope scope;

    SessionContext(NodeResources node, SqlUser user, SessionClient client) {
        this.node = node;
        this.user = user;
        random = new SessionRandom(node.environment()::random, node.environment()::secureRandom);
        this.client = client;
        guard = new StatementGuard(node.scheduler(), node.environment());
        activity = new SessionActivity(
                new SessionActivity.Identity(
                        client.processId(), user.name(), user.mayReadAll(), client.address(), clockMicros()),
                guard::cancel,
                client.disconnect());
        locks = new AdvisoryLocks(node.lockDirectories().get(), guard, node.environment(), client.processId());
        transactions = new TransactionControl(node.storage().newSession(this, this), settings, guard, locks, cursors);
        catalogs = new SessionCatalogs(this, node);
        settings.set(SettingTable.SESSION_AUTHORIZATION, user.name(), /* isLocal= */ false);
        settings.keepAsStartupValues();
        settings.followLocale(() -> whileWaiting(node.storage().locale()::shown));
    }

    /** Returns the session that a function is called in. */
    static SessionContext of(FunctionArguments arguments) {
        return (SessionContext) arguments.context();
    }

    NodeResources node() {
        return node;
    }

    SqlUser user() {
        return user;
    }

    SessionClient client() {
        return client;
    }

    SessionSettings settings() {
        return settings;
    }

    StatementGuard guard() {
        return guard;
    }

    AdvisoryLocks locks() {
        return locks;
    }

    TransactionControl transactions() {
        return transactions;
    }

    SessionCatalogs catalogs() {
        return catalogs;
    }

    Cursors cursors() {
        return cursors;
    }

    PreparedStatements preparedStatements() {
        return preparedStatements;
    }

    @Override
    public SessionRegistry sessions() {
        return node.sessions();
    }

    @Override
    public SessionActivity activity() {
        return activity;
    }

    /** Shows other sessions that no statement is running. */
    void publishIdle() {
        SessionActivity.State state = switch (transactions.block()) {
            case NONE -> SessionActivity.State.IDLE;
            case IMPLICIT, EXPLICIT -> SessionActivity.State.IDLE_IN_TRANSACTION;
            case FAILED -> SessionActivity.State.ABORTED;
        };
        activity.end(state, setting(SettingTable.APPLICATION_NAME), transactions.startMicros(), clockMicros());
    }

    StatementScope newScope(String text) {
        return new StatementScope(clockMicros(), text, new StatementMemory(node.memory()));
    }

    StatementScope scope() {
        return Objects.requireNonNull(scope, "no statement is running");
    }

    boolean isComputing() {
        return scope != null;
    }

    void setScope(@Nullable StatementScope scope) {
        this.scope = scope;
    }

    BindContext bindContext(SchemaCatalog catalog) {
        return new BindContext(catalog, BuiltInFunctions.TABLE, this);
    }

    SystemTableReads systemTableReads() {
        StatementScope running = scope();
        if (running.systemTableReads == null) {
            QueryPlan plan = running.plan;
            running.systemTableReads = new SystemTableReads(this, plan == null ? Set.of() : plan.systemTables());
        }
        return running.systemTableReads;
    }

    /** Throws unless the user may change or lock anything at all. */
    void checkWritePermission() {
        if (!user.mayWrite()) {
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: user \"" + user.name() + "\" may not change tables");
        }
    }

    @Override
    public <T> T whileWaiting(Supplier<T> work) {
        return guard.withoutTurn(work);
    }

    @Override
    public int processId() {
        return client.processId();
    }

    @Override
    public long lockTimeoutMillis() {
        return setting(SettingTable.LOCK_TIMEOUT);
    }

    @Override
    public void checkDeadline() {
        guard.checkDeadline();
    }

    @Override
    public void setAwaitedLock(@Nullable LockType type) {
        activity.setAwaitedLockType(type == null ? null : type.label());
    }

    @Override
    public List<AdvisoryLockName> advisoryLocks() {
        return locks.held();
    }

    /** Locks a statement's tables. If it returns true, the statement has a new snapshot and must look them up again. */
    boolean lockTables(List<TransactionLocks.OnTable> tables) {
        if (tables.isEmpty() || !transaction().tables().lock(tables, !transactions.hasRunQuery())) {
            return false;
        }
        scope().hasCommand = false;
        return true;
    }

    /** Lets the storage start the statement again, which must have had no effect so far. */
    void allowRestart() {
        SessionTransaction transaction = transaction();
        transaction.setInBlock(transactions.isInBlock());
        if (scope().isRestartable) {
            transaction.allowRestart();
        }
    }

    @Override
    public void checkMayWrite() {
        if (settings.get(SettingTable.READ_ONLY)) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION, "cannot execute this statement in a read-only transaction");
        }
        checkWritePermission();
    }

    @Override
    public <T> T setting(SessionSetting<T> setting) {
        return settings.get(setting);
    }

    @Override
    public long transactionMicros() {
        return scope != null || transactions.isInBlock() ? transactions.startMicros() : clockMicros();
    }

    @Override
    public long statementMicros() {
        return scope().startMicros;
    }

    @Override
    public long clockMicros() {
        return node.environment().wallMicros() - EPOCH_MICROS;
    }

    @Override
    public void checkCancelled() {
        guard.check();
    }

    @Override
    public void countSpilledRows(int rows) {
        QueryPlan plan = scope == null ? null : scope.plan;
        LongOperation running = activity().operation();
        // COPY and schema changes have an operation of their own.
        if (plan != null && (running == null || !(running.isCopy() || scope().isSchemaChange))) {
            addProgress(plan.bound().command().name(), rows);
        }
    }

    @Override
    public void countMergedKeys(int keys) {
        addProgress("COMMIT", keys);
    }

    private void addProgress(String command, int rows) {
        LongOperation running = activity().operation();
        if (running == null || !running.command().equals(command)) {
            running = activity().track(new LongOperation(command, /* table= */ null, /* tableOid= */ 0));
        }
        for (int i = 0; i < rows; i++) {
            running.addRow();
        }
    }

    @Override
    public SqlLocale locale() {
        return node.storage().locale().of(this);
    }

    @Override
    public ObjectNames objectNames() {
        return catalogs.objectNames(scope != null ? catalog() : catalogs.latest());
    }

    @Override
    public SessionRandom random() {
        return random;
    }

    @Override
    public void reserve(long bytes) {
        scope().memory.reserve(bytes);
    }

    @Override
    public void release(long bytes) {
        if (scope != null) {
            scope.memory.release(bytes);
        }
    }

    @Override
    public void notice(SqlNotice notice) {
        boolean isWanted = switch (settings.get(SettingTable.CLIENT_MIN_MESSAGES)) {
            case "error" -> false;
            case "warning" -> notice.severity() == SqlNotice.Severity.WARNING;
            default -> true;
        };
        if (isWanted) {
            // The consumer blocks if the client does not read.
            guard.withoutTurn(() -> {
                client.notices().accept(notice);
                return null;
            });
        }
    }

    @Override
    public SchemaCatalog catalog() {
        return catalogs.of(transaction());
    }

    /** Begins the store's transaction and the statement's command when they are first needed. */
    @Override
    public SessionTransaction transaction() {
        StatementScope running = scope();
        if (!running.hasCommand) {
            running.snapshot = transactions.beginCommand();
            running.hasCommand = true;
        }
        return transactions.storage();
    }

    @Override
    public StoredExpressions expressions() {
        return catalogs.expressions(catalog());
    }
}
