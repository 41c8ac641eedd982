package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Progress beside busy writers, beside readers that may not write, and with a full lock table. */
final class LockContentionTest {
    @AutoClose
    private final TestDatabase database = new TestDatabase();

    private final TestDatabase.Client client = database.client();

    @BeforeEach
    void createTables() {
        client.run("create table parent (id int primary key, v int)");
        client.run("create table child (id serial primary key, parent int references parent)");
        client.run("insert into parent select id, 0 from generate_series(1, 100) id");
        client.run("set default_transaction_isolation = 'read committed'");
    }

    /** Runs a statement whenever it is asked to, unless the previous one is still waiting for a lock. */
    private final class BusyWriter implements Runnable {
        private final String statement;
        private CompletableFuture<List<String>> last = CompletableFuture.completedFuture(List.of());
        private int count;

        BusyWriter(String statement) {
            this.statement = statement;
        }

        @Override
        public void run() {
            if (last.isDone()) {
                last.join();
                last = database.start(client, statement);
                count++;
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            insert into child (parent) values (1) | update parent set v = v + 1 where id = 1 | sum(v) from parent
            delete from parent where id = 2       | insert into child (parent) values (1)    | count(*) from child
            """)
    void aForeignKeyCheckCommitsThoughEachOfItsSnapshotsIsOvertaken(String statement, String write, String total) {
        var writer = new BusyWriter(write);
        TestDatabase.Client checked = database.clientOn(InterceptedStore.afterEachBegin(database.store(), () -> {
            // The node's maintenance thread is virtual.
            if (!Thread.currentThread().isVirtual()) {
                writer.run();
            }
        }));
        checked.run("begin isolation level read committed");
        checked.run(statement);
        checked.run("commit");

        writer.last.join();
        assertThat(writer.count).isGreaterThan(2);
        assertThat(client.run("select " + total)).containsExactly(String.valueOf(writer.count));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
    void aUserWhoMayNotWriteBlocksNothing(String level) {
        TestDatabase.Client reader =
                database.client(database.engine(), new SqlUser("eve", /* mayWrite= */ false, /* mayReadAll= */ true));
        reader.run("begin isolation level " + level);
        reader.run("select from parent");
        reader.run("declare kept cursor for select from parent");
        reader.run("savepoint s");
        for (String statement : List.of(
                "select from parent for update",
                "select from parent for key share",
                "select from (select from parent for share) locked",
                "declare locking cursor for select from parent for update",
                "copy (select from parent for update) to stdout",
                "explain analyze select from parent for update",
                "lock table parent",
                "update parent set v = 1",
                "truncate child",
                "create index on parent (v)")) {
            assertThat(reader.failure(statement)).as(statement).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);
            reader.run("rollback to s");
        }
        reader.run("explain update parent set v = 1");

        assertThat(database.store().lock(new LockCall.Inspect(10))).isEqualTo(new LockReply.Listing(List.of()));
        client.run("set lock_timeout = 1");
        client.run("drop table parent, child");
    }

    /** Returns a view of the store whose lock table has room for 20 locks. */
    private Store withSmallLockTable() {
        Store store = database.store();
        return InterceptedStore.withLocks(store, call -> {
            var held = (LockReply.Listing) store.lock(new LockCall.Inspect(100));
            boolean isFull = call instanceof LockCall.Acquire acquire
                    && held.entries().size() + acquire.items().size() > 20;
            return isFull ? new LockReply.Full() : store.lock(call);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            read committed | update parent set v = 1 where id > 1
            read committed | select from parent where id > 1 for update
            read committed | insert into parent select generate_series(101, 200)
            read committed | insert into child (parent) select generate_series(2, 100)
            serializable   | update parent set v = 1 where id > 1
            """)
    void aStatementWhoseRowLocksDoNotFitLocksAllRows(String level, String statement) {
        TestDatabase.Client large = database.clientOn(withSmallLockTable());
        String probe = "select id from parent where id = 1 for update nowait";
        large.run("begin isolation level " + level);
        large.run(statement);

        assertThat(client.failure(probe)).isEqualTo(SqlState.LOCK_NOT_AVAILABLE);
        large.run("commit");
        assertThat(client.run(probe)).containsExactly("1");
    }

    @Test
    void withoutRoomForAnyLockWritesFailAndQueriesContinue() {
        var isFull = new AtomicBoolean(true);
        Store store = database.store();
        TestDatabase.Client session = database.clientOn(InterceptedStore.withLocks(
                store,
                call -> isFull.get() && call instanceof LockCall.Acquire ? new LockReply.Full() : store.lock(call)));

        assertThat(session.failure("update parent set v = 1 where id = 1")).isEqualTo(SqlState.OUT_OF_MEMORY);
        assertThat(session.run("select sum(v) from parent")).containsExactly("0");
        isFull.set(false);
        session.run("update parent set v = 1 where id = 1");
        assertThat(session.run("select sum(v) from parent")).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"create index concurrently on parent (v)", "drop index concurrently old"})
    void aConcurrentIndexChangeWaitsForAnOpenWriterWithoutBlockingOthers(String change) {
        TestDatabase.Client other = database.client();
        other.run("create index old on parent (v, id)");
        client.run("begin");
        client.run("update parent set v = 1 where id = 1");
        CompletableFuture<List<String>> changed = database.start(database.client(), change);

        other.run("set lock_timeout = '10s'");
        other.run("begin");
        other.run("update parent set v = 1 where id = 2");
        other.run("commit");
        assertThat(changed).isNotDone();
        client.run("commit");
        changed.join();
        assertThat(other.run("select id from parent where v = 1 order by id")).containsExactly("1", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
    void validatingConstraintsNeitherWaitsForWritersNorFailsThem(String level) {
        TestDatabase.Client migration = database.client();
        migration.run("insert into child (parent) values (1), (2)");
        migration.run("alter table child add constraint c check (parent > 0) not valid");
        migration.run("alter table child add constraint f foreign key (parent) references parent not valid");
        client.run("begin");
        client.run("update parent set v = 1 where id = 1");
        client.run("insert into child (parent) values (3)");

        migration.run("set lock_timeout = '10s'");
        migration.run("begin isolation level " + level);
        migration.run("alter table child validate constraint c, validate constraint f");
        database.client().run("delete from child where parent = 2");
        migration.run("commit");
        client.run("commit");

        assertThat(client.run("select convalidated from pg_constraint where conname in ('c', 'f')"))
                .containsExactly("t", "t");
        assertThat(client.run("select parent from child order by 1")).containsExactly("1", "3");
    }

    @Test
    void aLockedRowOutlastsACompaction() {
        client.run("begin");
        client.run("update parent set v = 7 where id = 1");
        database.client().run("update parent set v = 1 where id = 2");
        database.store().compact(database.store().put(Bytes.of("other"), Bytes.EMPTY));
        client.run("commit");

        assertThat(client.run("select v from parent where id = 1")).containsExactly("7");
    }

    @Test
    void aConcurrentIndexBuildEndsItsWaitAtTheLockTimeout() {
        TestDatabase.Client migration = database.client();
        client.run("begin");
        client.run("update parent set v = 1 where id = 1");
        migration.run("set lock_timeout = '50ms'");

        assertThat(migration.failure("create index concurrently built on parent (v)"))
                .isEqualTo(SqlState.LOCK_NOT_AVAILABLE);

        migration.run("update parent set v = 1 where id = 2");
        client.run("commit");
        migration.run("create index concurrently built on parent (v)");
    }

    @Test
    void droppingATableRemovesTheKeyOfItsLock() {
        var lockKeys = new KeyRange(StoreKeys.tableLock(0), StoreKeys.tableLock(Integer.MAX_VALUE));
        client.run("begin");
        client.run("lock table child");
        client.run("update parent set v = 1 where id = 1");
        client.run("commit");
        assertThat(database.store().range(lockKeys, 0)).hasSize(1);

        client.run("drop table child");

        assertThat(database.store().range(lockKeys, 0)).isEmpty();
    }
}
