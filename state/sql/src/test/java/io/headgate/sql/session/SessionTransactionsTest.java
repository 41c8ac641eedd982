package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Limits;
import io.headgate.store.MemberStore;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Isolation and savepoints. Sessions that conflict share no lock table, so their commits must detect that. */
class SessionTransactionsTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    private static void assertFails(SqlState state, ThrowingCallable statement) {
        assertThatThrownBy(statement)
                .isInstanceOfSatisfying(
                        SqlException.class, error -> assertThat(error.state()).isEqualTo(state));
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable read"})
    void insertOfAChildConflictsWithDeleteOfItsParent(String level) {
        client.run("create table p (id int primary key)");
        client.run("create table c (id int primary key, p int references p)");
        client.run("insert into p values (1), (2)");
        for (boolean isParentFirst : new boolean[] {true, false}) {
            int id = isParentFirst ? 1 : 2;
            TestDatabase.Client one = database.clientWithOwnLocks();
            TestDatabase.Client other = database.clientWithOwnLocks();
            one.run("begin isolation level " + level);
            other.run("begin isolation level " + level);
            one.run("delete from p where id = " + id);
            other.run("insert into c values (" + id + ", " + id + ")");
            (isParentFirst ? one : other).run("commit");
            assertFails(SqlState.SERIALIZATION_FAILURE, () -> (isParentFirst ? other : one).run("commit"));
        }
        assertThat(client.run("select c.id, p.id from c left join p on p.id = c.p"))
                .containsExactly("2|2");
    }

    @ParameterizedTest
    @CsvSource({
        "serializable, for update skip locked, true",
        "read committed, for update, true",
        "repeatable read, for no key update nowait, true",
        "serializable, for share, false"
    })
    void onlyOneOfTwoTransactionsThatLockARowCommits(String level, String lock, boolean isExclusive) {
        client.run("create table jobs (id int primary key, name text)");
        client.run("insert into jobs values (1, 'a'), (2, 'b')");
        TestDatabase.Client other = database.clientWithOwnLocks();
        for (TestDatabase.Client each : List.of(client, other)) {
            each.run("begin isolation level " + level);
            assertThat(each.run("select id from jobs order by id limit 1 " + lock))
                    .containsExactly("1");
        }
        client.run("commit");
        if (isExclusive) {
            assertFails(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
        } else {
            other.run("commit");
        }
        assertThat(client.run("select * from jobs order by id")).containsExactly("1|a", "2|b");
    }

    @Test
    void locksOnDifferentRowsDoNotConflictAndKeepLaterChanges() {
        client.run("create table jobs (id int primary key, name text)");
        client.run("insert into jobs values (1, 'a'), (2, 'b'), (3, 'c')");
        TestDatabase.Client other = database.client();
        client.run("begin");
        other.run("begin");
        client.run("select * from jobs where id in (1, 2) for update");
        other.run("select * from jobs where id = 3 for update");
        client.run("delete from jobs where id = 1");
        client.run("update jobs set name = 'done' where id = 2");
        client.run("commit");
        other.run("commit");
        assertThat(client.run("select * from jobs order by id")).containsExactly("2|done", "3|c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"order by id", "where state = 0 order by state, id"})
    void limitInTheOrderOfAnIndexLocksOnlyTheReturnedRows(String clauses) {
        client.run("create table jobs (id int primary key, state int not null, name text)");
        client.run("create index on jobs (state, id)");
        client.run("insert into jobs values (3, 0, 'c'), (2, 0, 'b'), (1, 0, 'a')");
        client.run("begin isolation level read committed");
        assertThat(client.run("select id from jobs " + clauses + " limit 1 for update"))
                .containsExactly("1");
        TestDatabase.Client neighbour = database.client();
        neighbour.run("set lock_timeout = 1");
        neighbour.run("update jobs set name = 'changed' where id = 3");
        client.run("commit");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void locksOnMoreBytesThanACommitHoldsStillExcludeOthers(int deletedRows) {
        client.run("create table jobs (id int primary key, payload text)");
        for (int id = 0; id < 5; id++) {
            client.run("insert into jobs values ($1, $2)", id, "x".repeat(Limits.MAX_REQUEST_BYTES / 3));
        }
        TestDatabase.Client other = database.clientWithOwnLocks();
        client.run("begin");
        other.run("begin");
        client.run("select id from jobs for update");
        client.run("delete from jobs where id < " + deletedRows);
        other.run("select id from jobs where id = 4 for update");
        client.run("commit");
        assertFails(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
    }

    @ParameterizedTest
    @CsvSource({"serializable, 1", "serializable, 2", "read committed, 1", "read committed, 2"})
    void rollingBackToASavepointKeepsOnlyEarlierRowLocks(String level, int id) {
        client.run("create table jobs (id int primary key)");
        client.run("insert into jobs values (1), (2)");
        TestDatabase.Client other = database.clientWithOwnLocks();
        client.run("begin isolation level " + level);
        client.run("select id from jobs where id = 1 for update");
        client.run("savepoint s");
        client.run("select id from jobs for update");
        client.run("rollback to s");
        other.run("begin isolation level " + level);
        other.run("select id from jobs where id = $1 for update", id);
        client.run("commit");
        if (id == 1) {
            assertFails(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
        } else {
            other.run("commit");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "second"})
    void aSchemaChangeOfEitherOfTwoScannedTablesIsAConflict(String changed) {
        // Without indexes, the tables have consecutive storage ids, so their key ranges touch.
        for (String table : List.of("first", "second", "log")) {
            client.run("create table " + table + " (id int)");
        }
        client.run("begin");
        client.run("insert into log select (select count(*) from first) + (select count(*) from second)");
        database.clientWithOwnLocks().run("alter table " + changed + " add note text");
        assertFails(SqlState.SERIALIZATION_FAILURE, () -> client.run("commit"));
    }

    @Test
    void writeSkewIsAdmittedBelowSerializableOnlyAndForUpdateStopsIt() {
        client.run("create table doctors (name text primary key, on_call boolean)");
        for (String begin : new String[] {"begin", "begin isolation level repeatable read"}) {
            for (String lock : new String[] {"", " for update"}) {
                client.run("insert into doctors values ('a', true), ('b', true)"
                        + " on conflict (name) do update set on_call = true");
                TestDatabase.Client one = database.clientWithOwnLocks();
                TestDatabase.Client other = database.clientWithOwnLocks();
                one.run(begin);
                other.run(begin);
                one.run("select * from doctors where on_call" + lock);
                other.run("select * from doctors where on_call" + lock);
                one.run("update doctors set on_call = false where name = 'a'");
                other.run("update doctors set on_call = false where name = 'b'");
                one.run("commit");
                if (begin.equals("begin") || !lock.isEmpty()) {
                    assertFails(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
                } else {
                    other.run("commit");
                }
            }
        }
    }

    @Test
    void aFailedStatementLeavesNothingAndASavepointRestoresTheData() {
        client.run("create table t (id int primary key, v text)");
        client.run("begin");
        client.run("insert into t values (1, 'a')");
        client.run("savepoint s");
        assertFails(SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values (2, 'b'), (1, 'c')"));
        assertThat(client.session().status()).isEqualTo(SqlSession.Status.FAILED);
        assertFails(SqlState.IN_FAILED_SQL_TRANSACTION, () -> client.run("select 1"));
        client.run("rollback to s");
        assertThat(client.run("select * from t")).containsExactly("1|a");
        client.run("create table made_here (x int)");
        client.run("rollback to s");
        assertFails(SqlState.UNDEFINED_TABLE, () -> client.run("select * from made_here"));
        client.run("rollback");
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void aPastRevisionIsReadAsItWas() {
        client.run("create table t (id int primary key)");
        client.run("insert into t values (1)");
        long revision = database.store().put(Bytes.of("x"), Bytes.EMPTY);
        client.run("delete from t");
        client.run("alter table t add column v text");
        client.run("set headgate.revision = " + revision);
        assertThat(client.run("select * from t")).containsExactly("1");
        assertFails(SqlState.READ_ONLY_SQL_TRANSACTION, () -> client.run("insert into t values (2)"));
        client.run("reset headgate.revision");
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void aTransactionWhoseSnapshotIsCompactedMustBeRetried() {
        client.run("create table t (id int primary key)");
        client.run("begin");
        client.run("select * from t");
        database.store().compact(database.store().put(Bytes.of("x"), Bytes.EMPTY));
        assertFails(SqlState.SERIALIZATION_FAILURE, () -> client.run("select max(id) from t"));
    }

    @Test
    void aCommitWithoutAResponseIsUnknownAndNeverAConflict() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofMillis(20));
                var engine = new SqlEngine(store, List::of);
                SqlSession session = engine.open(new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            var writer = new TestDatabase.Client(session);
            writer.run("create table t (id int primary key)");
            writer.run("begin");
            writer.run("insert into t values (1)");
            member.cutOff();
            assertFails(SqlState.STATEMENT_COMPLETION_UNKNOWN, () -> writer.run("commit"));
            assertFails(SqlState.CANNOT_CONNECT_NOW, () -> writer.run("select * from t"));
            assertThat(session.status()).isEqualTo(SqlSession.Status.IDLE);
        }
    }

    @Test
    void aPreparedStatementDoesNotSeeRowsThatWereRolledBack() {
        client.run("create table t (id int primary key)");
        SqlStatement count = client.session().prepare("select count(*) from t", List.of());
        client.run("begin");
        client.run("savepoint s");
        client.run("insert into t values (1)");
        for (long expected : new long[] {1, 0}) {
            try (SqlResult result = count.execute(List.of())) {
                assertThat(result.next()).isTrue();
                assertThat(result.value(0)).isEqualTo(expected);
            }
            client.run("rollback to s");
        }
    }

    @Test
    void afterAnErrorOfAnyKindATransactionCanOnlyEnd() {
        client.run("create table t (id int primary key)");
        client.run("begin");
        client.run("insert into t values (1)");
        client.session().fail();
        assertFails(SqlState.IN_FAILED_SQL_TRANSACTION, () -> client.run("insert into t values (2)"));
        client.run("commit");
        assertThat(client.run("select * from t")).isEmpty();
    }
}
