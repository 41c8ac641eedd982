package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.store.LockService;
import io.headgate.store.Store;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** At {@code READ COMMITTED}, two transactions hold locks that exclude each other. The later commit must notice. */
final class LostLocksTest {
    private static final String SCHEMA = """
            create table log (name text primary key)
            create table t (id int primary key, v int, code int unique, rank int unique deferrable)
            create table heap (v int)
            create table indexed (id int primary key, t int references t)
            create index on indexed (t)
            create table unindexed (id int primary key, t int references t, code int references t (code))
            create table owned (id int primary key, t int references t on delete cascade on update set null)
            insert into t values (1, 0, 1, 1), (2, 0, 2, 2)
            insert into heap values (0)
            insert into owned values (1, 2)""";

    /**
     * Pairs of statements. With {@code <>} the later commit fails in both orders. With {@code <} it fails only if the
     * right one is the earlier, as the left one changes nothing that the right one depends on.
     */
    private static final String CONFLICTS = """
            update t set v = v + 1 where id = 1 <> update t set v = v + 2 where id = 1
            update t set v = v + 1 where id = 1 <> delete from t where id = 1
            update t set v = v + 1 where id = 1 <> update t set id = 3 where id = 1
            update heap set v = v + 1 <> update heap set v = v + 2
            lock table heap <> lock table heap in share row exclusive mode
            select from t where id = 1 for update <> select from t where id = 1 for update
            select from t order by id limit 1 for update skip locked <> select from t where id = 1 for no key update
            select from t where id = 1 for update <> update t set v = 1 where id = 1
            select from t where id = 1 for share < update t set v = 1 where id = 1
            select from t where id = 1 for share < select from t where id = 1 for update
            select from t where id = 1 for key share < delete from t where id = 1
            insert into t values (3, 1) <> insert into t values (3, 2)
            insert into t (id, code) values (3, 9) <> insert into t (id, code) values (4, 9)
            insert into t (id, code) values (3, 9) <> update t set code = 9 where id = 1
            insert into t (id, rank) values (3, 9) <> insert into t (id, rank) values (4, 9)
            update t set rank = 9 where id = 1 <> update t set rank = 9 where id = 2
            insert into t values (3, 1) on conflict (id) do update set v = t.v + 1 <> insert into t values (3, 2)
            insert into t values (1) on conflict (id) do update set v = t.v + 1 <> update t set v = 5 where id = 1
            insert into t values (3, 0, 9) on conflict (code) do nothing <> insert into t values (4, 0, 9)
            merge into t using heap on id = 1 when matched then update set v = 1 <> update t set v = 2 where id = 1
            insert into indexed values (1, 1) <> delete from t where id = 1
            insert into indexed values (1, 1) <> update t set id = 3 where id = 1
            insert into unindexed values (1, 1) <> delete from t where id = 1
            insert into unindexed (id, code) values (1, 1) <> update t set code = 9 where id = 1
            insert into owned values (2, 2) <> delete from t where id = 2
            insert into owned values (2, 2) <> update t set id = 3 where id = 2
            update owned set t = 1 <> delete from t where id = 2
            update owned set t = 1 <> delete from t where id = 1
            lock table t in share mode < insert into t values (3)
            lock table t in exclusive mode < update t set v = 1 where id = 1
            lock table heap; insert into heap values (1) <> lock table heap; insert into heap values (2)
            create index on t (v) <> insert into t values (3, 1)
            alter table t add check (v = 0) <> update t set v = 1 where id = 1
            alter table heap alter v type text <> insert into heap values (1)
            insert into heap values (1) < alter table heap add note text
            alter table heap add foreign key (v) references t not valid <> alter table heap add note text
            update heap set v = 1; alter table heap add foreign key (v) references t <> delete from t where id = 1
            truncate heap <> insert into heap values (1)
            drop table heap <> update heap set v = 1""";

    @AutoClose
    private final TestDatabase database = new TestDatabase();

    private final TestDatabase.Client observer = database.client();
    private volatile LockService table = new LockService(() -> 0);
    private final Store withReplaceableTable = InterceptedStore.withLocks(database.store(), call -> table.call(call));

    static Stream<Arguments> earlierAndLater() {
        return CONFLICTS.lines().flatMap(line -> {
            String[] pair = line.split(" <>? ", -1);
            Arguments backward = Arguments.of(pair[1], pair[0]);
            return line.contains(" <> ") && !pair[0].equals(pair[1])
                    ? Stream.of(Arguments.of(pair[0], pair[1]), backward)
                    : Stream.of(backward);
        });
    }

    @BeforeEach
    void createTables() {
        SCHEMA.lines().forEach(observer::run);
    }

    private static void begin(TestDatabase.Client client, String name, String statements) {
        client.run("begin isolation level read committed");
        client.run("select from log");
        client.run("insert into log values ($1)", name);
        Stream.of(statements.split("; ", -1)).forEach(client::run);
    }

    private void assertOnlyTheEarlierCommits(TestDatabase.Client earlier, TestDatabase.Client later) {
        earlier.run("commit");
        SqlException error = catchThrowableOfType(SqlException.class, () -> {
            // A snapshot that includes the other commit must not hide the conflict. This takes no new lock.
            later.run("select from log");
            later.run("commit");
        });

        assertThat(observer.run("select * from log")).containsExactly("earlier");
        assertThat(error.state()).isEqualTo(SqlState.SERIALIZATION_FAILURE);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("earlierAndLater")
    void theLaterCommitFailsOnNodesThatShareNoLockTable(String earlierStatements, String laterStatements) {
        TestDatabase.Client earlier = database.clientWithOwnLocks();
        TestDatabase.Client later = database.clientWithOwnLocks();
        begin(earlier, "earlier", earlierStatements);
        begin(later, "later", laterStatements);

        assertOnlyTheEarlierCommits(earlier, later);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("earlierAndLater")
    void aHolderFailsAfterTheCommitOfItsSuccessorInANewLockTable(String earlierStatements, String laterStatements) {
        TestDatabase.Client earlier = database.clientOn(withReplaceableTable);
        TestDatabase.Client later = database.clientOn(withReplaceableTable);
        begin(later, "later", laterStatements);
        changeLeader();
        begin(earlier, "earlier", earlierStatements);

        assertOnlyTheEarlierCommits(earlier, later);
    }

    private void changeLeader() {
        LockService previous = table;
        table = new LockService(() -> 0);
        previous.drop();
    }

    @Test
    void aSuccessorFailsIfTheHolderThatLostItsLockCommitsFirst() {
        TestDatabase.Client earlier = database.clientOn(withReplaceableTable);
        TestDatabase.Client later = database.clientOn(withReplaceableTable);
        begin(earlier, "earlier", "update t set v = v + 1 where id = 1");
        changeLeader();
        begin(later, "later", "update t set v = v + 2 where id = 1");

        assertOnlyTheEarlierCommits(earlier, later);
        assertThat(observer.run("select v from t where id = 1")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"false, SERIALIZATION_FAILURE", "true, UNIQUE_VIOLATION"})
    void aDeferredDuplicateIsAConflictUntilASnapshotHasIt(boolean seesIt, SqlState state) {
        TestDatabase.Client earlier = database.clientWithOwnLocks();
        TestDatabase.Client later = database.clientWithOwnLocks();
        begin(earlier, "earlier", "set constraints all deferred; insert into t (id, rank) values (3, 9)");
        begin(later, "later", "set constraints all deferred; update t set rank = 9 where id = 1");
        earlier.run("commit");
        if (seesIt) {
            later.run("select from log");
        }

        assertThat(later.failure("commit")).isEqualTo(state);
        assertThat(observer.run("select id from t where rank = 9")).containsExactly("3");
    }

    @Test
    void aHolderLearnsOfTheLossAtItsNextLockAndASavepointDoesNotUndoIt() {
        TestDatabase.Client client = database.clientOn(withReplaceableTable);
        begin(client, "lost", "select from t where id = 1 for update; savepoint s");
        changeLeader();

        for (String statement : List.of("update t set v = 1 where id = 2", "delete from heap")) {
            assertThat(client.failure(statement)).isEqualTo(SqlState.SERIALIZATION_FAILURE);
            client.run("rollback to s");
        }
        client.run("rollback");
        begin(client, "retried", "update t set v = 1 where id = 2");
        client.run("commit");
        assertThat(observer.run("select * from log")).containsExactly("retried");
    }

    @Test
    void aTransactionThatHasOnlyReadContinuesInTheNewLockTable() {
        TestDatabase.Client client = database.clientOn(withReplaceableTable);
        client.run("begin isolation level read committed");
        client.run("select from t");
        changeLeader();
        client.run("update t set v = 1 where id = 1");

        assertThat(database.clientOn(withReplaceableTable).failure("select from t where id = 1 for update nowait"))
                .isEqualTo(SqlState.LOCK_NOT_AVAILABLE);
        client.run("commit");
    }
}
