package io.headgate.sql.session;

import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.resources.QueryMemoryPool;
import io.headgate.sql.session.resources.StatementGuard;
import io.headgate.sql.session.settings.SettingTable;
import io.headgate.sql.storage.StatementRestart;
import io.headgate.sql.storage.transaction.StoreErrors;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a session's statements within their limits and transactions. Confined to the session's thread.
 *
 * <p>A statement is {@linkplain #begin begun}, computes in one or more {@linkplain #compute steps}, and is {@linkplain
 * #finish finished} in its last step. A step that throws fails the statement and its transaction.
 */
final class StatementRunner {
    /** A timeout that is never reached, and does not overflow the clock. */
    private static final long NO_TIMEOUT_MILLIS = Integer.MAX_VALUE;

    private static final long FIRST_BACKOFF_NANOS = 1_000_000;
    private static final int MAX_BACKOFF_DOUBLINGS = 6;

    private final SessionContext context;
    private final StatementGuard guard;
    private final TransactionControl transactions;

    StatementRunner(SessionContext context) {
        this.context = context;
        guard = context.guard();
        transactions = context.transactions();
    }

    SessionContext context() {
        return context;
    }

    /** Runs a statement up to its first rows. Outside a block it is retried, as the client has seen nothing of it. */
    SqlResult execute(ExecutableCommand command, String text, @Nullable Object[] parameters) {
        startClock(command.isUnlimited());
        boolean isAlone = !transactions.isInBlock();
        long lockChanges = context.locks().sessionLockChanges();
        long firstMicros = 0;
        for (int attempt = 1; ; attempt++) {
            StatementScope scope = begin(text);
            if (attempt == 1) {
                firstMicros = scope.startMicros;
            }
            context.activity().begin(text, transactions.startMicros(), firstMicros);
            try {
                enter(scope);
                if (!command.endsFailure()) {
                    transactions.checkNotFailed();
                }
                if (attempt > 1) {
                    long maxNanos = FIRST_BACKOFF_NANOS << Math.min(attempt - 1, MAX_BACKOFF_DOUBLINGS);
                    guard.sleep(context.node().environment().random().nextLong(maxNanos));
                }
                StreamedResult result = start(command, parameters, scope);
                leave();
                return result;
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
                RuntimeException failure = fail(scope, thrown);
                boolean isRetried = isAlone
                        && failure instanceof SqlException error
                        && error.state() == SqlState.SERIALIZATION_FAILURE
                        && attempt < SqlLimits.STATEMENT_ATTEMPTS
                        && context.locks().sessionLockChanges() == lockChanges;
                if (!isRetried) {
                    throw failure;
                }
                guard.resume();
            }
        }
    }

    /** Starts a statement, and starts it again within its transaction whenever the storage asks for that. */
    private StreamedResult start(ExecutableCommand command, @Nullable Object[] parameters, StatementScope scope) {
        long lockChanges = context.locks().sessionLockChanges();
        for (int attempt = 1; ; attempt++) {
            scope.isRestartable = attempt < SqlLimits.STATEMENT_ATTEMPTS;
            var result = new StreamedResult(this, scope);
            try {
                result.start(command.start(parameters));
                return result;
            } catch (StatementRestart restart) {
                result.discard();
                if (context.locks().sessionLockChanges() != lockChanges) {
                    throw StoreErrors.conflict();
                }
                transactions.restartCommand(restart);
                scope.hasCommand = false;
                guard.checkDeadline();
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
                result.discard();
                throw thrown;
            }
        }
    }

    /** Runs work that is no statement and changes nothing, such as parsing, in the open transaction or a new one. */
    <T extends @Nullable Object> T inspect(Supplier<T> work) {
        if (context.isComputing()) {
            return work.get();
        }
        startClock(/* isUnlimited= */ false);
        StatementScope scope = begin("");
        return compute(scope, () -> {
            T result = work.get();
            transactions.endCommand(context);
            if (!transactions.isInBlock()) {
                transactions.rollback();
            }
            guard.stop();
            scope.close();
            return result;
        });
    }

    /** Starts the timeout of a statement, or of the next part of its rows. */
    void startClock(boolean isUnlimited) {
        long limit = isUnlimited ? NO_TIMEOUT_MILLIS : SqlLimits.MAX_STATEMENT_MILLIS;
        long wanted = context.setting(SettingTable.STATEMENT_TIMEOUT);
        guard.start(wanted == 0 ? limit : Math.min(wanted, limit));
    }

    StatementScope begin(String text) {
        if (!transactions.isInBlock() && transactions.isActive()) {
            // The caller has not finished the previous result.
            transactions.rollback();
        }
        StatementScope scope = context.newScope(text);
        transactions.start(scope.startMicros);
        return scope;
    }

    <T extends @Nullable Object> T compute(StatementScope scope, Supplier<T> step) {
        try {
            enter(scope);
            T result = step.get();
            leave();
            return result;
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
            throw fail(scope, thrown);
        }
    }

    /** Ends a statement within its last step, and commits it unless a block is open. */
    void finish() {
        transactions.endCommand(context);
        if (!transactions.isInBlock() && transactions.isActive()) {
            transactions.commit(context);
        }
        guard.stop();
        context.publishIdle();
    }

    private void enter(StatementScope scope) {
        context.setScope(scope);
        if (context.activity().isTerminated()) {
            throw SessionActivity.terminationError();
        }
        context.locks().checkIntact();
        guard.takeTurn();
        guard.check();
    }

    private void leave() {
        guard.releaseTurn();
        context.setScope(null);
    }

    /** Fails a statement and its transaction. */
    void abandon(StatementScope scope) {
        guard.stop();
        context.setScope(null);
        scope.close();
        transactions.fail();
        context.publishIdle();
    }

    /** Fails a statement, and returns the exception for the caller. */
    private RuntimeException fail(StatementScope scope, Throwable thrown) {
        abandon(scope);
        return switch (thrown) {
            case SqlException error
            when error.state() == SqlState.QUERY_CANCELED && context.activity().isTerminated() ->
                SessionActivity.terminationError();
            case StackOverflowError _ -> new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
            case Unavailable unavailable -> StoreErrors.of(unavailable);
            case RefusedException refused -> StoreErrors.of(refused);
            case RuntimeException exception -> exception;
            default -> QueryMemoryPool.outOfMemory("The heap is full.");
        };
    }
}
