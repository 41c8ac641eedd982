package io.headgate.sql.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.SchemaJob;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.Store;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaJobsTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private final TestDatabase database = new TestDatabase();
    private final Store store = database.store();
    private final TestNode node = new TestNode(database);
    private final TestDatabase.Client client = node.client();

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void largeIndexIsBuiltInStepsAndDroppedDataGoesInSteps() {
        client.run("create table t as select id, id % 100 as v from generate_series(1, 2100) id");

        assertThat(client.failure("create unique index on t (v)")).isEqualTo(SqlState.UNIQUE_VIOLATION);
        assertThat(client.failure("create index on t ((1 / (id - 2100)))")).isEqualTo(SqlState.DIVISION_BY_ZERO);
        client.run("create index on t ((v + 1)) where id > 100");

        assertThat(client.run("select count(*) from t where v + 1 = 100 and id > 100"))
                .containsExactly("20");
        node.maintain(LONG);
        assertThat(TestNode.storageKeys(store)).isEqualTo(2_100 + 2_000);
        client.run("drop table t");
        node.maintain(LONG);
        assertThat(TestNode.storageKeys(store)).isZero();
    }

    /** Leaves the only secondary index as a node does that stops right after the commit of CREATE INDEX. */
    private void interruptBuild() {
        StoredCatalog catalog =
                CatalogCodec.decode(store.get(StoreKeys.CATALOG).orElseThrow().value());
        TableDefinition table = catalog.all(TableDefinition.class).getFirst();
        IndexDefinition index = table.indexes().getLast();
        store.delete(StorageId.of(index).range());
        store.put(StoreKeys.job(index.storageId()), new SchemaJob.Build(table.storageId(), Bytes.EMPTY).encode());
        TableDefinition building = table.with(index.withStorage(index.storageId(), index.keyFormat(), false));
        store.put(StoreKeys.CATALOG, CatalogCodec.encode(catalog.with(building), CatalogCodec.FORMAT));
    }

    private void createUniqueIndex(String key) {
        client.run("create table t (id int primary key, v int)");
        client.run("create unique index i on t (" + key + ")");
        client.run("insert into t values (1, 5)");
        interruptBuild();
    }

    @Test
    void deletionDuringABuildKeepsTheEntryOfAnotherRow() {
        createUniqueIndex("v");

        client.run("insert into t values (2, 5)");
        client.run("delete from t where id = 1");
        node.maintain(LONG);

        assertThat(client.run("select indisvalid from pg_index where indexrelid = 'i'::regclass"))
                .containsExactly("t");
        assertThat(client.failure("insert into t values (3, 5)")).isEqualTo(SqlState.UNIQUE_VIOLATION);
        assertThat(node.events())
                .containsExactly(
                        "resuming the interrupted build of index public.i",
                        "completed the interrupted build of index public.i");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "(v + id)"})
    void interruptedBuildThatCannotFinishLeavesNoIndex(String key) {
        createUniqueIndex(key);

        client.run("insert into t values (2, 5)");
        node.maintain(LONG);

        assertThat(client.run("select to_regclass('i')")).containsExactly("null");
        assertThat(TestNode.storageKeys(store)).isEqualTo(2);
        assertThat(node.events().getLast()).startsWith("gave up the interrupted build of index public.i");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create index on t (v)",
                "alter table t add check (v < 5)",
                "alter table t add primary key (id)",
                "alter table t add n int not null",
                "truncate t"
            })
    void changeOfATableMissesNoConcurrentRow(String change) {
        client.run("create table t (id int, v int)");
        client.run("begin isolation level repeatable read");
        client.run(change);
        database.clientWithOwnLocks().run("insert into t values (1, 5)");

        assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        assertThat(client.run("select id from t where v = 5")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({
        "serializable, create index on t (v), false",
        "read committed, create index on t (v), false",
        "read committed, create table c (id int references t), false",
        "repeatable read, alter table seen add n int, false",
        "read committed, alter table seen add n int, true",
        "serializable, with changed as (insert into seen values (1)) select into u, false",
        "serializable, create table u (id int), true",
        "read committed, analyze, true"
    })
    void writerConflictsOnlyWithChangesOfTheTablesThatItUsed(String level, String change, boolean commits) {
        client.run("create type mood as enum ('good')");
        client.run("create table t (id int primary key, v mood)");
        client.run("create table seen (id int)");
        client.run("begin isolation level " + level);
        client.run("select * from seen");
        client.run("insert into t values (1, 'good')");
        database.clientWithOwnLocks().run(change);

        if (commits) {
            client.run("commit");
        } else {
            assertThat(client.failure("commit")).isEqualTo(SqlState.SERIALIZATION_FAILURE);
        }
        assertThat(client.run("select from t")).hasSize(commits ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable read", "read committed"})
    void writerMaintainsAnIndexThatWasCreatedBeforeItsFirstUseOfTheTable(String level) {
        client.run("create table t (id int primary key, v int)");
        client.run("create table seen (id int)");
        client.run("begin isolation level " + level);
        client.run("select * from seen");
        node.client().run("create unique index on t (v)");
        client.run("insert into t values (1, 5)");
        client.run("commit");

        assertThat(client.failure("insert into t values (2, 5)")).isEqualTo(SqlState.UNIQUE_VIOLATION);
    }
}
