package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlColumn;
import io.headgate.sql.spi.SqlType;
import io.headgate.sql.spi.SystemTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** System tables, prepared statements and streaming, through the engine's public interface. */
class SqlEngineTest {
    private final List<List<Bound>> reads = new ArrayList<>();

    private final SystemTable nodes = new SystemTable() {
        @Override
        public String name() {
            return "nodes";
        }

        @Override
        public String comment() {
            return "The nodes.";
        }

        @Override
        public List<SqlColumn> columns() {
            return List.of(new SqlColumn("name", SqlType.TEXT), new SqlColumn("load", SqlType.DOUBLE));
        }

        @Override
        public List<String> searchableColumns() {
            return List.of("name");
        }

        @Override
        public Iterable<? extends List<@Nullable Object>> rowsWithin(Request request, List<Bound> bounds) {
            reads.add(bounds);
            request.remarks().accept("Read: " + request.tables());
            return rows(request);
        }

        @Override
        public Iterable<? extends List<@Nullable Object>> rows(Request request) {
            return List.of(List.of("east-1", 0.5), List.of(request.user(), 0.25));
        }
    };

    private final TestDatabase database = new TestDatabase(nodes);
    private final TestDatabase.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void systemTablesAreReadWithoutTheStore() {
        client.run("create table own (a int)");
        database.loseStore();
        for (TestDatabase.Client each : List.of(client, database.client())) {
            assertThat(each.run("select name from nodes where load = 0.5")).containsExactly("east-1");
            for (String sql : List.of("select * from own", "insert into own values (1)", "create table more (a int)")) {
                assertThat(each.failure(sql)).as(sql).isEqualTo(SqlState.CANNOT_CONNECT_NOW);
            }
        }
    }

    @Test
    void anUnknownTableIsNotReportedAsMissingWhileTheStoreIsUnavailable() {
        database.loseStore();
        assertThat(client.failure("select * from own")).isEqualTo(SqlState.CANNOT_CONNECT_NOW);
    }

    @Test
    void aQueryWithoutTablesDoesNotFixTheSnapshot() {
        client.run("create table t (id int)");
        client.run("begin");
        client.run("select 1 from nodes");
        database.client().run("insert into t values (1)");
        assertThat(client.run("select * from t")).containsExactly("1");
    }

    @Test
    void anApplicationDoesNotTakeASystemTableForItsOwn() {
        String isVisible = "select pg_table_is_visible(oid) from pg_class where relname = 'nodes'";

        assertThat(client.run(isVisible)).containsExactly("f");
        assertThat(client.run("select to_regclass('nodes'), to_regclass('headgate.nodes')"))
                .containsExactly("null|headgate.nodes");
        client.run("drop table if exists nodes");
        client.run("drop view if exists nodes");
        client.run("alter table if exists nodes rename to old_nodes");
        assertThat(client.failure("drop table headgate.nodes")).isEqualTo(SqlState.INSUFFICIENT_PRIVILEGE);

        client.run("set application_name = psql");
        assertThat(client.run(isVisible)).containsExactly("t");
    }

    @Test
    void systemTablesAreJoinedWithUserTablesAndHiddenByThem() {
        client.run("create table owners (node text primary key, mail text not null)");
        client.run("insert into owners values ('east-1', 'a@example.com')");
        assertThat(client.run("select n.name, n.load, o.mail from nodes n left join owners o on o.node = n.name"))
                .containsExactlyInAnyOrder("east-1|0.5|a@example.com", "admin|0.25|null");

        SqlStatement count = client.session().prepare("select count(*) from nodes", List.of());
        assertThat(client.run(count)).containsExactly("2");
        database.client().run("create table nodes (id int)");
        assertThat(client.run(count)).containsExactly("0");
    }

    @Test
    void aSystemTableGetsItsBoundsAndIsReadOncePerStatement() {
        client.run("select load from nodes where name = 'east-1'");
        assertThat(reads).containsExactly(List.of(new Bound("name", "east-1", "east-1")));

        reads.clear();
        assertThat(client.run(
                        "explain analyze select (select count(*) from nodes b where b.load < a.load) from nodes a"))
                .contains("Read: [nodes]");
        assertThat(reads).hasSize(1);
    }

    @Test
    void otherSessionsSeeATransactionOnceItCommits() {
        TestDatabase.Client reader = database.client();
        client.run("create table t (id serial primary key, v text)");
        client.run("begin");
        client.run("insert into t (v) values ('x')");
        assertThat(reader.run("select count(*) from t")).containsExactly("0");
        client.run("commit");
        assertThat(reader.run("select id, v from t")).containsExactly("1|x");
    }

    @Test
    void aPreparedStatementFollowsSchemaChangesThatKeepItsResultType() {
        client.run("create table t (id int)");
        SqlStatement all = client.session().prepare("select * from t", List.of());
        assertThat(client.run(all)).isEmpty();

        TestDatabase.Client other = database.client();
        other.run("drop table t");
        other.run("create table t as select 7 as id");
        assertThat(client.run(all)).containsExactly("7");

        other.run("alter table t add v text");
        assertThatThrownBy(() -> client.run(all)).hasMessage("cached plan must not change result type");
    }

    @Test
    void aPreparedStatementAcceptsANewEnumLabel() {
        client.run("create type mood as enum ('sad')");
        SqlStatement echo = client.session().prepare("select $1::mood", List.of());
        database.client().run("alter type mood add value 'glad'");
        assertThat(client.run(echo, "glad")).containsExactly("glad");
    }

    @Test
    void anUnreadResultIsNotComputedAndBlocksNoOtherSession() {
        String endless = "with recursive r (n) as (select 1 union all select n + 1 from r) select n from r";
        try (SqlResult result = client.session().prepare(endless, List.of()).execute(List.of())) {
            for (int expected = 1; expected <= 100; expected++) {
                assertThat(result.next()).isTrue();
                assertThat(result.value(0)).isEqualTo(expected);
            }
            assertThat(database.client().run("select 1")).containsExactly("1");
        }
        assertThat(client.run(endless + " limit 2")).containsExactly("1", "2");
    }

    @Test
    void aLargeCursorWithoutScrollDropsTheRowsBehindIt() {
        client.run("begin");
        client.run("declare c cursor for select n, repeat('x', 10000) from generate_series(1, 1000) as n");
        client.run("move 900 c");
        assertThat(client.run("fetch c").getFirst()).startsWith("901|");
        assertThat(client.failure("fetch first c")).isEqualTo(SqlState.FEATURE_NOT_SUPPORTED);
    }

    @Test
    void anAbandonedCopyStoresNothing() {
        client.run("create table t (id int primary key, v text)");
        SqlStatement copy = client.session().prepare("copy t from stdin with (format csv, header)", List.of());
        try (CopyFromClient in = copy.copyIn()) {
            in.write(StandardCharsets.UTF_8.encode("id,v\n1,a\n2,b\n"));
            assertThat(in.finish()).isEqualTo("COPY 2");
        }
        try (CopyFromClient in = copy.copyIn()) {
            in.write(StandardCharsets.UTF_8.encode("id,v\n3,c\n"));
        }
        try (CopyFromClient in = copy.copyIn()) {
            assertThatThrownBy(() -> in.write(StandardCharsets.UTF_8.encode("id,v\n4,d\nx,e\n")))
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            error -> assertThat(error.where()).isEqualTo("COPY t, line 3, column id"));
        }
        assertThat(client.run("select v from t order by id")).containsExactly("a", "b");
    }
}
