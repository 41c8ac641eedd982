package io.headgate.sql.session;

import static io.headgate.sql.type.Types.INT4;

import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.activity.SessionActivity.AdvisoryWait;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.pgcatalog.PgCatalog;
import io.headgate.sql.session.locks.AdvisoryKey;
import io.headgate.sql.session.locks.LockClaim;
import io.headgate.sql.session.locks.LockClaim.Mode;
import io.headgate.sql.storage.lock.ListedLock;
import io.headgate.sql.storage.lock.LockType;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.RowValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Registers the functions that show the locks of all nodes' sessions, and their waits. */
final class LockStatusFunctions {
    /** The oid of {@code pg_database}. The catalog's lock appears as one on the database. */
    private static final long DATABASE_CLASS = 1_262;

    private static final long DATABASE = PgCatalog.DATABASE_OID;

    /** One mode of an advisory lock. The start of a wait is known only on the session's node. */
    private record Advisory(
            AdvisoryKey key,
            int processId,
            Mode mode,
            boolean isGranted,
            @Nullable Long startMicros) {}

    private LockStatusFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("pg_lock_status").setReturning(arguments -> {
            SessionContext session = SessionContext.of(arguments);
            List<ListedLock> locks = locks(session);
            long nowMicros = session.clockMicros();
            var rows = new ArrayList<RowValue>();
            locks.forEach(lock -> rows.add(describe(arguments, lock, nowMicros)));
            advisoryLocks(session).forEach(lock -> rows.add(describe(arguments, lock)));
            return rows.iterator();
        });
        table.function("pg_blocking_pids", INT4)
                .general(arguments -> ArrayValue.of(blockers(SessionContext.of(arguments), arguments.int4(0))));
    }

    private static List<@Nullable Object> blockers(SessionContext session, int processId) {
        // Monitoring queries pass every session of the node, and most do not wait.
        if (session.sessions()
                .find(processId)
                .filter(found -> !found.isWaitingForLock())
                .isPresent()) {
            return new ArrayList<>();
        }
        var blockers = new LinkedHashSet<Integer>();
        locks(session).stream()
                .filter(lock -> lock.processId() == processId)
                .forEach(lock -> blockers.addAll(lock.blockers()));
        List<Advisory> advisory = blockers.isEmpty() ? advisoryLocks(session) : List.of();
        for (Advisory wait : advisory) {
            if (wait.processId == processId && !wait.isGranted) {
                advisory.stream()
                        .filter(held -> held.isGranted && held.processId != processId)
                        .filter(held -> held.key.equals(wait.key) && held.mode.conflictsWith(wait.mode))
                        .forEach(held -> blockers.add(held.processId));
            }
        }
        return new ArrayList<>(blockers);
    }

    private static List<ListedLock> locks(SessionContext session) {
        return session.whileWaiting(session.node().storage().locks()::list);
    }

    private static List<Advisory> advisoryLocks(SessionContext session) {
        var locks = new ArrayList<Advisory>();
        Map<Integer, Advisory> waits = new LinkedHashMap<>();
        for (LockClaim claim : session.locks().claims()) {
            int process = claim.processId();
            if (claim.held() != Mode.NONE) {
                locks.add(new Advisory(claim.key(), process, claim.held(), /* isGranted= */ true, null));
            }
            if (claim.awaited() != Mode.NONE) {
                waits.put(process, new Advisory(claim.key(), process, claim.awaited(), /* isGranted= */ false, null));
            }
        }
        for (SessionActivity local : session.sessions().all()) {
            AdvisoryWait wait = local.advisoryWait();
            if (wait != null) {
                int process = local.identity().processId();
                var key = new AdvisoryKey(wait.key(), wait.isPair());
                Mode mode = wait.isExclusive() ? Mode.EXCLUSIVE : Mode.SHARED;
                waits.put(process, new Advisory(key, process, mode, /* isGranted= */ false, wait.startMicros()));
            }
        }
        locks.addAll(waits.values());
        return locks;
    }

    private static RowValue describe(FunctionArguments arguments, ListedLock lock, long nowMicros) {
        boolean isCatalog = lock.type() == LockType.OBJECT;
        Long row = lock.row();
        return SessionFunctions.row(
                arguments,
                lock.type().label(),
                DATABASE,
                /* relation */ isCatalog ? null : Integer.toUnsignedLong(lock.table()),
                /* page */ row == null ? null : (int) (row >>> (Integer.SIZE + 1)),
                /* tuple */ row == null ? null : (short) (row & Short.MAX_VALUE),
                /* virtualxid */ null,
                /* transactionid */ null,
                /* classid */ isCatalog ? DATABASE_CLASS : null,
                /* objid */ isCatalog ? DATABASE : null,
                /* objsubid */ isCatalog ? (short) 0 : null,
                lock.processId() + "/0",
                lock.processId(),
                lock.mode().label(),
                lock.isGranted(),
                /* fastpath */ false,
                /* waitstart */ lock.isGranted()
                        ? null
                        : nowMicros - TimeUnit.MILLISECONDS.toMicros(lock.waitedMillis()));
    }

    private static RowValue describe(FunctionArguments arguments, Advisory lock) {
        return SessionFunctions.row(
                arguments,
                LockType.ADVISORY.label(),
                DATABASE,
                /* relation */ null,
                /* page */ null,
                /* tuple */ null,
                /* virtualxid */ null,
                /* transactionid */ null,
                lock.key.value() >>> Integer.SIZE,
                lock.key.value() & 0xffff_ffffL,
                (short) (lock.key.isPair() ? 2 : 1),
                lock.processId + "/0",
                lock.processId,
                AdvisoryLockFunctions.name(lock.mode),
                lock.isGranted,
                /* fastpath */ false,
                lock.startMicros);
    }
}
