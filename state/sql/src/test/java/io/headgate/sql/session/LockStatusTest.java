package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase.Client;
import io.headgate.sql.storage.lock.NodeLocks;
import io.headgate.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Monitoring queries on one node find a blocker on another. */
@Tag("slow")
class LockStatusTest {
    private static final SqlUser WRITER = new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true);
    private static final SqlUser READER = new SqlUser("bob", /* mayWrite= */ false, /* mayReadAll= */ false);

    private static final String SELF_JOIN = """
            select w.pid, w.locktype, w.relation::regclass, w.mode, w.waitstart <= clock_timestamp(), h.pid, h.mode
            from pg_locks w join pg_locks h on h.granted and h.pid <> w.pid and h.locktype = w.locktype
                and h.database is not distinct from w.database and h.relation is not distinct from w.relation
                and h.page is not distinct from w.page and h.tuple is not distinct from w.tuple
                and h.virtualxid is not distinct from w.virtualxid
                and h.transactionid is not distinct from w.transactionid and h.classid is not distinct from w.classid
                and h.objid is not distinct from w.objid and h.objsubid is not distinct from w.objsubid
            where not w.granted""";

    private final TestDatabase database = new TestDatabase();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final SqlEngine node = new SqlEngine(database.store(), List::of, new Logged(), _ -> true);
    private final Client holder = open(database.engine(), WRITER, 101);
    private final Client waiter = open(node, WRITER, 201);
    private final Client monitor = open(node, READER, 202);

    private final class Logged extends ForwardingEnvironment {
        @Override
        public void report(String event) {
            events.add(event);
        }
    }

    private Client open(SqlEngine engine, SqlUser user, int processId) {
        var client =
                new Client(engine.open(user, new SessionClient(processId, /* address= */ null, _ -> {}, () -> {})));
        clients.add(client);
        return client;
    }

    @BeforeEach
    void createTable() {
        holder.run("create table t (id int primary key, n int)");
        holder.run("insert into t values (1, 0), (2, 0)");
        holder.run("begin isolation level read committed");
        waiter.run("begin isolation level read committed");
    }

    @AfterEach
    void close() {
        clients.forEach(client -> client.session().close());
        node.close();
        database.close();
    }

    private <T> CompletableFuture<T> blocked(int processId, Supplier<T> statement) throws Exception {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(statement, task -> new Thread(task).start());
        Await.until(
                "a blocker",
                () -> result.isDone()
                        || !monitor.run("select unnest(pg_blocking_pids(" + processId + "))")
                                .isEmpty());
        assertThat(result).isNotDone();
        return result;
    }

    @Test
    void preparingAStatementWaitsForAChangeOfItsColumns() throws Exception {
        holder.run("alter table t add c int default 7");
        CompletableFuture<List<String>> result = blocked(201, () -> waiter.run("select * from t where id = $1", 1));

        holder.run("commit");
        assertThat(result.join()).containsExactly("1|0|7");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            update t set n = 1 where id = 1; delete from t where id = 1; tuple; t; AccessExclusiveLock; ExclusiveLock
            select from t for share; update t set n = 1 where id = 2; tuple; t; ExclusiveLock; RowShareLock
            insert into t values (3); insert into t values (3); tuple; t; ExclusiveLock; ExclusiveLock
            lock t in share mode; select from t for update; tuple; t; RowExclusiveLock; ShareLock
            select from t; lock t; relation; t; AccessExclusiveLock; AccessShareLock
            create table a (); create table b (); object; null; ExclusiveLock; ExclusiveLock
            select pg_advisory_xact_lock(7); select pg_advisory_lock_shared(7); advisory; null; ShareLock; ExclusiveLock
            """)
    void theUsualQueriesFindTheBlocker(
            String held, String awaited, String type, String table, String awaitedMode, String heldMode)
            throws Exception {
        holder.run(held);
        CompletableFuture<List<String>> result = blocked(201, () -> waiter.run(awaited));

        assertThat(monitor.run("select pid, wait_event_type, wait_event, pg_blocking_pids(pid) from pg_stat_activity"))
                .containsExactly("201|Lock|" + type + "|{101}", "202|null|null|{}");
        assertThat(monitor.run(SELF_JOIN))
                .containsExactly(String.join("|", "201", type, table, awaitedMode, "t", "101", heldMode));
        assertThat(node.sessions().waitingForLocks()).isOne();

        holder.run("rollback");
        result.join();
        waiter.run("rollback");
        waiter.run("select pg_advisory_unlock_all()");
        assertThat(monitor.run("select * from pg_locks")).isEmpty();
        assertThat(node.sessions().waitingForLocks()).isZero();
        assertThat(node.lockCounts()).isEqualTo(new NodeLocks.Counts(1, 0, 0));
    }

    @Test
    void manyRowLocksDoNotHideTheLocksOnTables() {
        holder.run("insert into t select generate_series(3, 4200)");
        waiter.run("select from t where id = 1 for key share");

        assertThat(monitor.run("select pid, locktype, mode, granted, waitstart from pg_locks order by pid"))
                .containsExactly("101|relation|RowExclusiveLock|t|null", "201|relation|RowShareLock|t|null");
    }

    @Test
    void aDeadlockIsCountedAndLogged() throws Exception {
        holder.run("delete from t where id = 1");
        waiter.run("delete from t where id = 2");
        CompletableFuture<List<String>> result = blocked(101, () -> holder.run("delete from t where id = 2"));

        assertThat(waiter.failure("delete from t where id = 1")).isEqualTo(SqlState.DEADLOCK_DETECTED);
        waiter.run("rollback");
        result.join();

        assertThat(node.lockCounts()).isEqualTo(new NodeLocks.Counts(1, 1, 0));
        assertThat(events)
                .containsExactly("deadlock: the statement of pid 201 failed with 40P01;"
                        + " the pids [201, 101] waited for each other");
    }

    @Test
    void aCancelledWaitLeavesNoLock() throws Exception {
        holder.run("lock t");
        CompletableFuture<SqlState> result = blocked(201, () -> waiter.failure("delete from t"));

        open(node, WRITER, 203).run("select pg_cancel_backend(201)");

        assertThat(result.join()).isEqualTo(SqlState.QUERY_CANCELED);
        assertThat(monitor.run("select distinct pid from pg_locks")).containsExactly("101");
    }
}
