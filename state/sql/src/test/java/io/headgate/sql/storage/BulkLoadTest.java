package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.TestDatabase;
import io.headgate.store.Bytes;
import io.headgate.store.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads of wide rows, so that few of them exceed one commit. */
class BulkLoadTest {
    private static final String PADDING = "x".repeat(10_000);
    private static final int ROWS = Limits.MAX_REQUEST_BYTES / PADDING.length() + 1;
    private static final Duration LONG = Duration.ofMinutes(2);

    private final TestDatabase database = new TestDatabase();
    private final TestNode node = new TestNode(database);
    private final TestDatabase.Client client = node.client();
    private final TestDatabase.Client other = database.clientWithOwnLocks();

    @AfterEach
    void close() {
        database.close();
    }

    /** Copies rows from the highest id down, which is against the order of their keys. */
    private void copy(String table, int first, int count) {
        try (CopyFromClient copy = client.session()
                .prepare("copy " + table + " from stdin", List.of())
                .copyIn()) {
            for (int id = first + count - 1; id >= first; id--) {
                copy.write(StandardCharsets.UTF_8.encode(id + "\t" + PADDING + id + "\n"));
            }
            copy.finish();
        }
    }

    private SqlState copyFailure(String table, int first, int count) {
        return catchThrowableOfType(SqlException.class, () -> copy(table, first, count))
                .state();
    }

    private void assertKeysAfterMaintenance(long count) {
        node.maintain(LONG);
        assertThat(TestNode.storageKeys(database.store())).isEqualTo(count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "read committed"})
    void loadBecomesVisibleInOneCommit(String level) {
        client.run("create table t (id int primary key, v text unique)");
        client.run("begin isolation level " + level);
        copy("t", 0, ROWS);
        client.run("update t set v = 'changed' where id = 1");
        client.run("delete from t where id = 2");

        assertThat(client.run("select count(*) from t")).containsExactly("" + (ROWS - 1));
        assertThat(other.run("select count(*) from t")).containsExactly("0");
        client.run("commit");
        assertThat(other.run("select id from t where v in ('changed', $1) order by id", PADDING + 7))
                .containsExactly("1", "7");
        assertKeysAfterMaintenance(2L * (ROWS - 1));
    }

    @Test
    void tableWithRowsKeepsTheLimitUntilAllNodesAreUpgraded() {
        client.run("create table t (id int, v text)");
        client.run("insert into t values (-1)");
        String insert = "insert into t select id, '" + PADDING + "' from generate_series(1, " + ROWS + ") id";
        assertThat(new TestNode(database, () -> false).client().failure(insert))
                .isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);

        copy("t", 0, ROWS);

        assertThat(other.run("select min(id), count(*) from t")).containsExactly("-1|" + (ROWS + 1));
        assertKeysAfterMaintenance(ROWS + 1);
    }

    @Test
    @Tag("exhaustive")
    void transactionTruncatesATableWithRowsAndLoadsItAgain() {
        client.run("create table t (id int, v text)");
        client.run("insert into t values (-1)");

        client.run("begin");
        client.run("truncate t");
        client.run("insert into t values (-2)");
        copy("t", 0, ROWS);
        copy("t", ROWS, ROWS);
        client.run("alter table t add primary key (id)");
        client.run("create index on t (v)");
        client.run("commit");

        assertThat(client.run("select min(id), count(*) from t")).containsExactly("-2|" + (2 * ROWS + 1));
        assertKeysAfterMaintenance(2L * (2 * ROWS + 1));
    }

    @Test
    @Tag("exhaustive")
    void rollbackToASavepointUndoesTheSecondLoadOnly() {
        client.run("begin");
        client.run("create table t (id int primary key, v text)");
        copy("t", 0, ROWS);
        client.run("savepoint s");
        copy("t", ROWS, ROWS);
        client.run("rollback to s");
        assertThat(copyFailure("t", ROWS - 1, ROWS)).isEqualTo(SqlState.UNIQUE_VIOLATION);
        client.run("rollback to s");
        client.run("commit");

        assertThat(client.run("select count(*) from t")).containsExactly("" + ROWS);
        assertKeysAfterMaintenance(ROWS);
    }

    @Test
    void foreignKeysHoldForAllRowsOfALoad() {
        client.run("create table parent as select generate_series(1, $1::int) as id", ROWS);
        client.run("alter table parent add primary key (id)");
        client.run("create table child (id int references parent, v text)");

        assertThat(copyFailure("child", 0, ROWS)).isEqualTo(SqlState.FOREIGN_KEY_VIOLATION);
        client.run("begin isolation level read committed");
        copy("child", 1, ROWS);
        other.run("delete from parent where id = 1");

        assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        assertKeysAfterMaintenance(ROWS - 1);
    }

    @Test
    void loadDoesNotLoseARowThatAnotherSessionInserted() {
        client.run("create table t (id int primary key, v text)");
        client.run("begin isolation level read committed");
        copy("t", 0, ROWS);
        other.run("insert into t values (-1)");

        assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        assertThat(client.run("select id from t")).containsExactly("-1");
    }

    @Test
    void anotherNodeLeavesARunningLoadAlone() {
        client.run("create table t (id int primary key, v text)");
        client.run("begin");
        copy("t", 0, ROWS);

        var second = new TestNode(database);
        second.client();
        second.maintain(Duration.ofSeconds(50));
        client.run("commit");

        assertKeysAfterMaintenance(ROWS);
    }

    @Test
    void loadOfASilentNodeIsRemovedAndCannotCommit() {
        client.run("create table t (id int primary key, v text)");
        client.run("begin");
        copy("t", 0, ROWS);

        var second = new TestNode(database);
        second.client();
        second.maintain(LONG);

        assertThat(TestNode.storageKeys(database.store())).isZero();
        assertThat(second.events()).contains("removing the rows of an abandoned bulk load or schema change");
        assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable read"})
    @Tag("exhaustive")
    void longLoadOutlivesACompactionUnlessWhatItReadHasChanged(String level) {
        client.run("create table seen (id int)");
        for (boolean isChanged : new boolean[] {true, false}) {
            client.run("begin isolation level " + level);
            client.run("select * from seen");
            client.run("create table t (id int primary key, v text)");
            if (isChanged) {
                other.run("insert into seen values (1)");
            }
            copy("t", 0, ROWS);
            long revision = database.store().put(Bytes.of("unrelated"), Bytes.EMPTY);
            node.pause(Duration.ofMinutes(1).toNanos());
            copy("t", ROWS, ROWS);
            database.store().compact(revision);
            if (isChanged) {
                assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
            } else {
                client.run("commit");
            }
        }

        assertThat(client.run("select count(*) from t")).containsExactly("" + 2 * ROWS);
    }

    @Test
    void committedLoadSurvivesItsNode() {
        client.run("create table t as select id, $1 as v from generate_series(1, $2::int) id", PADDING, ROWS);

        var second = new TestNode(database);
        TestDatabase.Client survivor = second.client();
        second.maintain(LONG);

        assertThat(survivor.run("select count(*) from t")).containsExactly("" + ROWS);
        assertThat(TestNode.storageKeys(database.store())).isEqualTo(ROWS);
    }

    @Test
    @Tag("exhaustive")
    void failedRewriteLeavesTheTableAsItWas() {
        client.run("create table t (id int, v text)");
        copy("t", 0, ROWS);

        assertThat(client.failure("alter table t alter id type bigint using 1 / id"))
                .isEqualTo(SqlState.DIVISION_BY_ZERO);
        client.run("alter table t alter id type numeric using id * 0.5, add n serial");

        assertThat(client.run("select min(id), max(n) from t")).containsExactly("0.0|" + ROWS);
        assertKeysAfterMaintenance(ROWS);
    }
}
