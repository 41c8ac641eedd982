package io.headgate.sql.session;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;

import io.headgate.sql.activity.SessionActivity.AdvisoryWait;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.session.locks.AdvisoryKey;
import io.headgate.sql.session.locks.AdvisoryLocks.LockRequest;
import io.headgate.sql.session.locks.LockClaim.Mode;
import io.headgate.sql.storage.lock.AdvisoryLockName;
import io.headgate.sql.storage.lock.TransactionLocks;
import java.util.List;
import java.util.function.BiFunction;

/** Registers the functions on advisory locks. */
final class AdvisoryLockFunctions {
    private AdvisoryLockFunctions() {}

    static void register(FunctionTableBuilder table) {
        for (Mode mode : List.of(Mode.EXCLUSIVE, Mode.SHARED)) {
            define(table, "pg_advisory_lock", mode, (session, request) -> lock(session, request, false));
            define(table, "pg_advisory_xact_lock", mode, (session, request) -> lock(session, request, true));
            define(table, "pg_try_advisory_lock", mode, (session, request) -> tryLock(session, request, false));
            define(table, "pg_try_advisory_xact_lock", mode, (session, request) -> tryLock(session, request, true));
            define(table, "pg_advisory_unlock", mode, AdvisoryLockFunctions::unlock);
        }
        table.function("pg_advisory_unlock_all").general(arguments -> {
            SessionContext session = SessionContext.of(arguments);
            session.locks().unlockAll();
            session.guard().takeTurn();
            return "";
        });
    }

    private static void define(
            FunctionTableBuilder table, String name, Mode mode, BiFunction<SessionContext, LockRequest, Object> body) {
        FunctionBody.General call = arguments -> {
            AdvisoryKey key = arguments.size() == 1
                    ? new AdvisoryKey(arguments.int8(0), /* isPair= */ false)
                    : AdvisoryKey.of(arguments.int4(0), arguments.int4(1));
            SessionContext session = SessionContext.of(arguments);
            Object result = body.apply(session, new LockRequest(key, mode));
            session.guard().takeTurn();
            return result;
        };
        String fullName = mode == Mode.SHARED ? name + "_shared" : name;
        table.function(fullName, INT8).general(call);
        table.function(fullName, INT4, INT4).general(call);
    }

    private static boolean tryLock(SessionContext session, LockRequest request, boolean isForTransaction) {
        session.checkWritePermission();
        boolean isLocked = session.locks().tryLock(request, isForTransaction);
        if (isLocked) {
            session.transactions().recordLockAcquired(/* hasWaited= */ false);
        }
        return isLocked;
    }

    private static String lock(SessionContext session, LockRequest request, boolean isForTransaction) {
        if (!tryLock(session, request, isForTransaction)) {
            AdvisoryLockName name = request.name();
            session.activity()
                    .setAdvisoryWait(
                            new AdvisoryWait(name.value(), name.isPair(), name.isExclusive(), session.clockMicros()));
            try {
                TransactionLocks others = session.transactions().storage().locks();
                long timeoutMillis = session.lockTimeoutMillis();
                others.whileAwaiting(
                        name,
                        awaitHolder -> session.locks().await(request, isForTransaction, timeoutMillis, awaitHolder));
            } finally {
                session.activity().setAdvisoryWait(null);
            }
            session.transactions().recordLockAcquired(/* hasWaited= */ true);
        }
        return "";
    }

    private static boolean unlock(SessionContext session, LockRequest request) {
        boolean wasHeld = session.locks().unlock(request);
        if (!wasHeld) {
            session.notice(SqlNotice.warning(SqlState.WARNING, "you don't own a lock of type " + name(request.mode())));
        }
        return wasHeld;
    }

    static String name(Mode mode) {
        return mode == Mode.SHARED ? "ShareLock" : "ExclusiveLock";
    }
}
