package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One session observes and ends the statements of another. */
class SessionActivityTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client admin = database.client();
    private final TestDatabase.Client ada = operator("ada");
    private final String pid = ada.run("select pg_backend_pid()").getFirst();

    private TestDatabase.Client operator(String name) {
        return database.client(database.engine(), new SqlUser(name, /* mayWrite= */ true, /* mayReadAll= */ false));
    }

    @AfterEach
    void close() {
        database.close();
    }

    private String row(TestDatabase.Client viewer, String columns) {
        return viewer.run("select " + columns + " from pg_stat_activity where pid = " + pid)
                .getFirst();
    }

    @Test
    void theStateFollowsTheTransaction() {
        String columns = "usename, application_name, state, xact_start <= query_start, query";
        ada.run("set application_name = shop");
        ada.run("begin");
        assertThat(row(admin, columns)).isEqualTo("ada|shop|idle in transaction|t|begin");
        assertThat(row(ada, "state")).isEqualTo("active");
        ada.failure("select 1 / 0");
        assertThat(row(admin, "state")).isEqualTo("idle in transaction (aborted)");
        ada.run("rollback");
        assertThat(row(admin, columns)).isEqualTo("ada|shop|idle|null|rollback");
        assertThat(admin.run("select * from pg_stat_activity")).hasSize(2);
        assertThat(database.engine().sessions().runningStatements()).isZero();
    }

    @Test
    void onlyTheSameUserAndAdminsReadOrEndAStatement() {
        ada.run("select 'secret'");
        assertThat(row(admin, "query")).isEqualTo("select 'secret'");
        assertThat(row(operator("ada"), "query")).isEqualTo("select 'secret'");

        TestDatabase.Client bob = operator("bob");
        assertThat(row(bob, "state, query")).isEqualTo("idle|<insufficient privilege>");
        assertThat(bob.failure("select pg_cancel_backend(" + pid + ")")).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);
        assertThat(bob.failure("select pg_terminate_backend(" + pid + ")")).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);
        assertThat(bob.run("select pg_cancel_backend(-1)")).containsExactly("f");
    }

    @Test
    void aWaitForALockIsShownAndCanBeCancelled() {
        admin.run("select pg_advisory_lock(1)");
        try (var threads = Executors.newSingleThreadExecutor()) {
            var waiting = CompletableFuture.supplyAsync(() -> ada.failure("select pg_advisory_lock(1)"), threads);
            while (!row(admin, "wait_event").equals("advisory")) {
                assertThat(waiting).isNotDone();
            }
            assertThat(admin.run("select pg_cancel_backend(" + pid + ")")).containsExactly("t");
            assertThat(waiting.join()).isEqualTo(SqlState.QUERY_CANCELED);
        }
    }

    @Test
    void aCopyShowsItsProgress() {
        String progress = "select relid::regclass, command, bytes_processed, tuples_processed, tuples_excluded"
                + " from pg_stat_progress_copy";
        ada.run("create table t (id int)");
        try (CopyFromClient copy = ada.session()
                .prepare("copy t from stdin where id > 1", List.of())
                .copyIn()) {
            copy.write(StandardCharsets.UTF_8.encode("1\n2\n3\n"));
            assertThat(admin.run(progress)).containsExactly("t|COPY FROM|6|2|1");
            copy.finish();
        }
        assertThat(admin.run(progress)).isEmpty();
    }
}
