package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cancellation, limits and permissions. */
class SessionLimitsTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) from t a, t b, t c, t d",
                "select sum(x) from generate_series(1, 1000000000000) as s(x)",
                "select pg_sleep(1000)"
            })
    void anEndlessStatementIsCancelledAndTheSessionContinues(String endless)
            throws InterruptedException, ExecutionException {
        client.run("create table t (id int primary key)");
        client.run("insert into t select x from generate_series(1, 900) as s(x)");
        try (var threads = Executors.newSingleThreadExecutor()) {
            Future<SqlState> ended = threads.submit(() -> client.failure(endless));
            while (!ended.isDone()) {
                client.session().cancel();
                Thread.onSpinWait();
            }
            assertThat(ended.get()).isEqualTo(SqlState.QUERY_CANCELED);
        }
        assertThat(client.run("select count(*) from t")).containsExactly("900");
    }

    @Test
    void manyShortPreparedStatementsCountAgainstTheNodesMemory() {
        String query = " as select 1" + ", 1".repeat(100);
        client.run("prepare first" + query);
        assertThat(database.engine().reservedBytes()).isZero();

        for (int i = 0; i < 200; i++) {
            client.run("prepare p" + i + query);
        }
        assertThat(database.engine().reservedBytes()).isGreaterThan(1 << 20);

        for (int i = 0; i < 200; i++) {
            client.run("deallocate p" + i);
        }
        assertThat(database.engine().reservedBytes()).isLessThanOrEqualTo(64 << 10);
        client.run("deallocate all");
        assertThat(database.engine().reservedBytes()).isZero();
    }

    @Test
    void nestingIsBounded() {
        assertThat(client.failure("select " + "(".repeat(100_000) + "1" + ")".repeat(100_000)))
                .isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
        assertThat(client.failure("select " + "not ".repeat(200_000) + "true"))
                .isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
        assertThat(client.run("select 1")).containsExactly("1");
    }

    @Test
    void statementsCannotReachFilesOrPrograms() {
        client.run("create table t (line text)");
        for (String sql : List.of(
                "select pg_read_file('no-such-file')",
                "copy t from 'no-such-file'",
                "copy t from program 'true'",
                "create view v as select * from pg_ls_dir('no-such-directory')",
                "explain analyze select lo_import('no-such-file')")) {
            assertThat(client.failure(sql)).as(sql).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);
        }
    }

    @Test
    void theNumberOfSessionsIsBounded() {
        for (int i = 1; i < SqlLimits.MAX_SESSIONS; i++) {
            database.client();
        }
        assertThatThrownBy(database::client)
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state()).isEqualTo(SqlState.TOO_MANY_CONNECTIONS));
        client.session().close();
        assertThat(database.client().run("select 1")).containsExactly("1");
    }

    @Test
    void conflictingStatementsOutsideATransactionAreRetried() throws InterruptedException, ExecutionException {
        int clients = 4;
        int updates = 20;
        client.run("create table counter (id int primary key, n int)");
        client.run("insert into counter values (1, 0)");
        var tasks = new ArrayList<Callable<Boolean>>();
        for (int i = 0; i < clients; i++) {
            TestDatabase.Client each = database.client();
            tasks.add(() -> {
                for (int j = 0; j < updates; j++) {
                    each.run("update counter set n = n + 1 where id = 1");
                }
                return true;
            });
        }
        try (var threads = Executors.newFixedThreadPool(clients)) {
            for (Future<Boolean> task : threads.invokeAll(tasks)) {
                assertThat(task.get()).isTrue();
            }
        }
        assertThat(client.run("select n from counter")).containsExactly(String.valueOf(clients * updates));
    }

    @Test
    void aReaderCannotWriteLockOrAdvanceSequences() {
        client.run("create table t (id int primary key)");
        client.run("create sequence s");
        var reader = database.client(
                database.engine(), new SqlUser("reader", /* mayWrite= */ false, /* mayReadAll= */ false));
        for (String sql : List.of(
                "insert into t values (1)",
                "delete from t where false",
                "with x as (insert into t values (1) returning id) select * from x",
                "explain analyze insert into t values (1)",
                "select * from t for update",
                "select nextval('s')",
                "select setval('s', 5)",
                "select pg_advisory_lock(1)",
                "create temporary table scratch (id int)",
                "analyze t",
                "drop table t")) {
            assertThat(reader.failure(sql)).as(sql).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);
        }
        assertThatThrownBy(reader.session().prepare("copy t from stdin", List.of())::copyIn)
                .hasMessageStartingWith("permission denied");
        reader.run("begin");
        reader.run("lock t in access share mode");
        assertThat(reader.failure("lock t")).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);

        client.run("set default_transaction_read_only = on");
        assertThat(client.failure("insert into t values (1)")).isEqualTo(SqlState.READ_ONLY_SQL_TRANSACTION);
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void computationWithoutTablesIsBoundedInTimeAndSize() {
        client.run("set statement_timeout = 50");
        assertThat(client.failure("select sum(x) from generate_series(1, 1000000000000) as s(x)"))
                .isEqualTo(SqlState.QUERY_CANCELED);
        client.run("reset statement_timeout");
        assertThat(client.failure("set statement_timeout = '1000h'")).isEqualTo(SqlState.INVALID_PARAMETER_VALUE);
        assertThat(client.failure("select repeat('x', 2000000000)")).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
        assertThat(client.failure("select 1e600000000")).isEqualTo(SqlState.NUMERIC_VALUE_OUT_OF_RANGE);
    }
}
