package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sizes are the bytes in the store, so they cannot be compared with PostgreSQL's. */
class SizeFunctionsTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client client = database.client();

    @BeforeEach
    void createTable() {
        client.run("create table t (id int primary key, code text unique, body text)");
        client.run("insert into t select n, 'c' || n, repeat('x', 1000) from generate_series(1, 100) n");
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void sizesCountTheBytesOfRowsAndIndexEntries() {
        long rows = size("pg_table_size('t')");
        long entries = size("pg_relation_size('t_code_key')");

        assertThat(rows).isBetween(100_000L, 110_000L).isEqualTo(size("pg_relation_size('t')"));
        assertThat(entries).isBetween(300L, 10_000L).isEqualTo(size("pg_indexes_size('t')"));
        assertThat(size("pg_total_relation_size('t')")).isEqualTo(rows + entries);
        assertThat(size("pg_database_size(current_database())")).isEqualTo(rows + entries);
    }

    @Test
    void sizesIncludeUncommittedChangesAndTemporaryTables() {
        client.run("begin");
        client.run("create temp table copied as table t");
        client.run("delete from t");

        assertThat(size("pg_total_relation_size('t')")).isZero();
        assertThat(size("pg_table_size('copied')")).isGreaterThan(100_000);
    }

    @Test
    void measuringATableDoesNotConflictWithItsWriters() {
        client.run("create table sizes (bytes bigint)");
        client.run("begin");
        client.run("insert into sizes values (pg_table_size('t'))");
        database.client().run("delete from t");
        client.run("commit");

        assertThat(client.run("select bytes > 0 from sizes")).containsExactly("t");
    }

    private long size(String call) {
        return Long.parseLong(client.run("select " + call).getFirst());
    }
}
