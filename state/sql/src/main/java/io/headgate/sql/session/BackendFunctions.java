package io.headgate.sql.session;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;

import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Registers the functions that cancel or terminate another session of this node. */
final class BackendFunctions {
    private static final long POLL_MILLIS = 10;

    private BackendFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("pg_cancel_backend", INT4).general(arguments -> {
            Optional<SessionActivity> target = target(arguments);
            target.ifPresent(SessionActivity::cancel);
            arguments.context().checkCancelled();
            return target.isPresent();
        });
        table.function("pg_terminate_backend", INT4, INT8).general(BackendFunctions::terminate);
    }

    private static boolean terminate(FunctionArguments arguments) {
        SessionContext context = SessionContext.of(arguments);
        long timeoutMillis = arguments.int8(1);
        if (timeoutMillis < 0) {
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"timeout\" must not be negative");
        }
        Optional<SessionActivity> target = target(arguments);
        target.ifPresent(SessionActivity::terminate);
        context.checkCancelled();
        if (target.isEmpty() || timeoutMillis == 0) {
            return target.isPresent();
        }
        for (long left = timeoutMillis; context.sessions().all().contains(target.get()); left -= POLL_MILLIS) {
            if (left <= 0) {
                context.notice(SqlNotice.warning(
                        SqlState.WARNING, "the session did not terminate within " + timeoutMillis + " milliseconds"));
                return false;
            }
            context.guard().sleep(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        return true;
    }

    private static Optional<SessionActivity> target(FunctionArguments arguments) {
        SessionContext context = SessionContext.of(arguments);
        int processId = arguments.int4(0);
        Optional<SessionActivity> target = context.sessions().find(processId);
        if (target.isEmpty()) {
            context.notice(SqlNotice.warning(SqlState.WARNING, "PID " + processId + " is not a session of this node"));
        } else if (!context.activity().mayControl(target.get())) {
            throw new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied: only the role admin may end the statements of another user");
        }
        return target;
    }
}
