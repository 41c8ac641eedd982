package io.headgate.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TablesTest {
    private final Database database = new Database();
    private final Database.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    private static void assertRefused(SqlState state, ThrowingCallable statement) {
        assertThatThrownBy(statement)
                .isInstanceOfSatisfying(
                        SqlRefused.class, refused -> assertThat(refused.state()).isEqualTo(state));
    }

    @Test
    void aRowWhoseKeyIsThereIsChangedInstead() {
        client.run("create table hits (path text primary key, n int not null, last text)");
        for (int i = 0; i < 3; i++) {
            client.run(
                    "insert into hits as h (path, n) values ('/a', 1), ('/b', 10) on conflict (path) do update"
                            + " set n = h.n + excluded.n, last = $1 where h.n < 12",
                    "run" + i);
        }
        assertThat(client.run("select * from hits order by path")).containsExactly("/a|3|run2", "/b|20|run1");
        assertThat(client.run(
                        "insert into hits (path, n) values ('/a', 0), ('/c', 0) on conflict do nothing returning path"))
                .containsExactly("/c");
        assertRefused(
                SqlState.CARDINALITY_VIOLATION,
                () -> client.run("insert into hits (path, n) values ('/d', 1), ('/d', 2)"
                        + " on conflict (path) do update set n = 5"));
        assertThat(client.run("select count(*) from hits")).containsExactly("3");
    }

    @Test
    void onlySpacesAtTheEndOfAPaddedKeyDoNotCount() {
        client.run("create table t (code char(3) primary key, n int)");
        client.run("insert into t values ('a', 1), ($1, 2), ($2, 3)", "a\t", "a\u3000");
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values ('a ', 4)"));
        assertThat(client.run("select n from t where code = $1", "a\t")).containsExactly("2");
    }

    @Test
    void aConflictWithAnotherKeyThanTheNamedOneIsAnError() {
        client.run("create table t (a int primary key, b int unique)");
        client.run("insert into t values (1, 1)");
        assertRefused(
                SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values (2, 1) on conflict (a) do nothing"));
    }

    @Test
    void foreignKeysFollowTheirParents() {
        client.run("create table p (id int primary key, code text unique)");
        client.run("create table c (id int primary key, p int references p on delete cascade on update cascade,"
                + " code text references p (code) on delete set null)");
        client.run("create table g (c int references c)");
        client.run("insert into p values (1, 'a'), (2, 'b'), (3, 'c')");
        client.run("insert into c values (10, 1, 'b'), (20, 2, 'b'), (30, null, null)");
        client.run("insert into g values (20)");
        assertRefused(SqlState.FOREIGN_KEY_VIOLATION, () -> client.run("insert into c values (40, 9, null)"));
        assertRefused(SqlState.FOREIGN_KEY_VIOLATION, () -> client.run("delete from p where id = 2"));
        client.run("update p set id = 5 where id = 1");
        client.run("delete from g");
        client.run("delete from p where id = 2");
        assertThat(client.run("select * from c order by id")).containsExactly("10|5|null", "30|null|null");
    }

    @Test
    void childrenMayComeBeforeTheirParentsInOneStatement() {
        client.run("create table tree (id int primary key, parent int references tree)");
        client.run("insert into tree values (2, 1), (1, null)");
        client.run("update tree set id = id + 1, parent = parent + 1");
        assertThat(client.run("select * from tree order by id")).containsExactly("2|null", "3|2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"serializable", "repeatable read"})
    void aChildAndTheEndOfItsParentNeverCommitBoth(String level) {
        client.run("create table p (id int primary key)");
        client.run("create table c (id int primary key, p int references p)");
        client.run("insert into p values (1), (2)");
        for (boolean isParentFirst : new boolean[] {true, false}) {
            int id = isParentFirst ? 1 : 2;
            Database.Client one = database.client();
            Database.Client other = database.client();
            one.run("begin isolation level " + level);
            other.run("begin isolation level " + level);
            one.run("delete from p where id = " + id);
            other.run("insert into c values (" + id + ", " + id + ")");
            (isParentFirst ? one : other).run("commit");
            assertRefused(SqlState.SERIALIZATION_FAILURE, () -> (isParentFirst ? other : one).run("commit"));
        }
        assertThat(client.run("select c.id, p.id from c left join p on p.id = c.p"))
                .containsExactly("2|2");
    }

    @ParameterizedTest
    @CsvSource({
        "serializable, for update skip locked, true",
        "read committed, for update, true",
        "repeatable read, for no key update nowait, true",
        "serializable, for share, false",
        "serializable read only, for update, false"
    })
    void onlyOneOfTwoTransactionsThatLockARowCommits(String level, String lock, boolean isExclusive) {
        client.run("create table jobs (id int primary key, name text)");
        client.run("insert into jobs values (1, 'a'), (2, 'b')");
        Database.Client other = database.client();
        for (Database.Client each : List.of(client, other)) {
            each.run("begin isolation level " + level);
            assertThat(each.run("select id from jobs order by id limit 1 " + lock))
                    .containsExactly("1");
        }
        client.run("commit");
        if (isExclusive) {
            assertRefused(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
        } else {
            other.run("commit");
        }
        assertThat(client.run("select * from jobs order by id")).containsExactly("1|a", "2|b");
    }

    @Test
    void locksOnDifferentRowsDoNotConflictAndKeepLaterChanges() {
        client.run("create table jobs (id int primary key, name text)");
        client.run("insert into jobs values (1, 'a'), (2, 'b'), (3, 'c')");
        Database.Client other = database.client();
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
        database.client().run("update jobs set name = 'changed' where id = 3");
        client.run("commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'\\xff'", "$1"})
    void byteaComparisonUsesAnIndex(String value) {
        client.run("create table files (hash bytea primary key, name text)");
        Object[] parameters = value.equals("$1") ? new Object[] {new byte[] {-1}} : new Object[0];
        assertThat(client.run("explain select name from files where hash = " + value, parameters))
                .anyMatch(line -> line.contains("Index Cond"));
    }

    @Test
    void locksOnMoreBytesThanACommitHoldsStillExcludeOthers() {
        client.run("create table jobs (id int primary key, payload text)");
        for (int id = 0; id < 4; id++) {
            client.run("insert into jobs values ($1, $2)", id, "x".repeat(Workspace.MAX_CHANGED_BYTES / 3));
        }
        Database.Client other = database.client();
        client.run("begin");
        other.run("begin");
        client.run("select id from jobs for update");
        other.run("select id from jobs where id = 3 for update");
        client.run("commit");
        assertRefused(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
    }

    @Test
    void writeSkewIsAdmittedBelowSerializableOnlyAndForUpdateStopsIt() {
        client.run("create table doctors (name text primary key, on_call boolean)");
        for (String begin : new String[] {"begin", "begin isolation level repeatable read"}) {
            for (String lock : new String[] {"", " for update"}) {
                client.run("insert into doctors values ('a', true), ('b', true)"
                        + " on conflict (name) do update set on_call = true");
                Database.Client one = database.client();
                Database.Client other = database.client();
                one.run(begin);
                other.run(begin);
                one.run("select * from doctors where on_call" + lock);
                other.run("select * from doctors where on_call" + lock);
                one.run("update doctors set on_call = false where name = 'a'");
                other.run("update doctors set on_call = false where name = 'b'");
                one.run("commit");
                if (begin.equals("begin") || !lock.isEmpty()) {
                    assertRefused(SqlState.SERIALIZATION_FAILURE, () -> other.run("commit"));
                } else {
                    other.run("commit");
                }
            }
        }
    }

    @Test
    void aFailedStatementLeavesNothingAndASavepointBringsBackWhatWas() {
        client.run("create table t (id int primary key, v text)");
        client.run("begin");
        client.run("insert into t values (1, 'a')");
        client.run("savepoint s");
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values (2, 'b'), (1, 'c')"));
        assertThat(client.session().standing()).isEqualTo(SqlSession.Standing.FAILED);
        assertRefused(SqlState.FAILED_TRANSACTION, () -> client.run("select 1"));
        client.run("rollback to s");
        assertThat(client.run("select * from t")).containsExactly("1|a");
        client.run("create table made_here (x int)");
        client.run("rollback to s");
        assertRefused(SqlState.UNDEFINED_TABLE, () -> client.run("select * from made_here"));
        client.run("rollback");
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void tablesChangeWhileTheyHaveRows() {
        client.run("create table t (id int primary key, v text)");
        client.run("insert into t values (1, 'a'), (2, 'b')");
        client.run("alter table t add column n int not null default 7, add column m int");
        client.run("insert into t values (3, 'c', 8, 9)");
        assertThat(client.run("select * from t order by id")).containsExactly("1|a|7|null", "2|b|7|null", "3|c|8|9");
        client.run("alter table t drop column v");
        client.run("alter table t rename column n to number");
        client.run("alter table t add constraint small check (number < 9)");
        client.run("alter table t rename to u");
        client.run("create unique index on u (number, id)");
        client.run("alter index u_number_id_idx rename to by_number");
        client.run("alter table u rename constraint small to less");
        assertRefused(SqlState.DUPLICATE_TABLE, () -> client.run("alter index by_number rename to u"));
        assertRefused(SqlState.UNDEFINED_OBJECT, () -> client.run("alter table u drop constraint small"));
        assertThat(client.run("select number from u where number = 8")).containsExactly("8");
        assertRefused(SqlState.CHECK_VIOLATION, () -> client.run("insert into u values (4, 9, 0)"));
        assertRefused(SqlState.CHECK_VIOLATION, () -> client.run("alter table u add check (number <> 7)"));
        assertRefused(SqlState.NOT_NULL_VIOLATION, () -> client.run("alter table u alter m set not null"));
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("create unique index twice on u (number)"));
        client.run("alter table u drop constraint t_pkey");
        client.run("insert into u values (3, 1, 1)");
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("alter table u add primary key (id)"));
        client.run("truncate u");
        assertThat(client.run("select count(*) from u")).containsExactly("0");
    }

    @Test
    void anIndexOnManyRowsIsFilledInStepsAndWhatIsDroppedGoesInSteps() {
        client.run("create table t (id int primary key, v int)");
        for (int i = 0; i < 2; i++) {
            client.run(
                    "insert into t select x, mod(x, 100) from generate_series($1, $2) as s(x)",
                    i * 4_000,
                    i * 4_000 + 3_999);
        }
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("create unique index u on t (v)"));
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("alter table t add unique (v)"));
        client.run("create index i on t (v)");
        assertThat(client.run("select count(*) from t where v = 99")).containsExactly("80");
        assertRefused(SqlState.PROGRAM_LIMIT, () -> client.run("update t set v = v + 1"));
        assertThat(client.run("select sum(v) from t")).containsExactly("396000");
        client.run("drop table t");
        var chores = new Chores(database.store());
        chores.left().keySet().forEach(chores::finish);
        assertThat(database.store().range(io.headgate.store.KeyRange.ALL, 0)).hasSize(1);
    }

    @Test
    void aJoinWithoutAnIndexReadsEachTableOnce() {
        client.run("create table a (id int primary key, x int)");
        client.run("create table b (id int primary key, y bigint)");
        client.run("insert into a select x, mod(x, 50) from generate_series(1, 900) as s(x)");
        client.run("insert into b select x, x from generate_series(1, 900) as s(x)");
        String join = "select count(*), sum(b.id) from a join b on b.y = a.x and b.id > a.id";
        assertThat(client.run(join)).containsExactly("0|null");
        assertThat(client.run(join.replace(">", "<="))).containsExactly("882|22050");
        List<String> plan = client.run("explain analyze " + join);
        assertThat(plan).anyMatch(line -> line.contains("Hash Lookup on "));
        assertThat(plan).filteredOn(line -> line.contains("rows=900 loops=1")).hasSize(1);
    }

    @Test
    void theLastRowsAreFoundWithoutThoseBefore() {
        client.run("create table t (id int primary key, v int)");
        client.run("create index on t (v)");
        client.run("insert into t select x, 1000 - x from generate_series(1, 900) as s(x)");
        for (String query : List.of(
                "select id from t order by id desc limit 1",
                "select max(id) from t",
                "select 1000 - min(v) from t",
                "select id from t where id < 901 order by id desc limit 1")) {
            assertThat(client.run(query)).containsExactly("900");
            assertThat(client.run("explain analyze " + query))
                    .as(query)
                    .anyMatch(line -> line.contains("rows=1 loops=1"));
        }
        client.run("begin");
        client.run("delete from t where id > 895");
        client.run("insert into t values (897, 0)");
        assertThat(client.run("select id from t order by id desc limit 3")).containsExactly("897", "895", "894");
        assertThat(client.run("select max(id), min(v), max(v) from t")).containsExactly("897|0|999");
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
        assertRefused(SqlState.READ_ONLY, () -> client.run("insert into t values (2)"));
        client.run("reset headgate.revision");
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void aTransactionWhoseRowsAreForgottenMeanwhileIsToBeginAgain() {
        client.run("create table t (id int primary key)");
        client.run("begin");
        client.run("select * from t");
        database.store().compact(database.store().put(Bytes.of("x"), Bytes.EMPTY));
        assertRefused(SqlState.SERIALIZATION_FAILURE, () -> client.run("select max(id) from t"));
    }

    @Test
    void aCommitWithoutAnAnswerIsUnknownAndNeverAConflict() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofMillis(20));
                var engine = new SqlEngine(store, List::of);
                SqlSession session = engine.open(new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            var writer = new Database.Client(session);
            writer.run("create table t (id int primary key)");
            writer.run("begin");
            writer.run("insert into t values (1)");
            member.cutOff();
            assertRefused(SqlState.COMMIT_UNKNOWN, () -> writer.run("commit"));
            assertRefused(SqlState.CANNOT_CONNECT_NOW, () -> writer.run("select * from t"));
            assertThat(session.standing()).isEqualTo(SqlSession.Standing.IDLE);
        }
    }

    @Test
    void whatANodeLeftAnotherOneFinds() {
        client.run("create table t (id int primary key, v int)");
        client.run("insert into t select x, x from generate_series(1, 1500) as s(x)");
        client.run("drop table t");
        var chores = new Chores(database.store());
        Map<Bytes, Bytes> seen = chores.resume(Map.of());
        assertThat(seen).hasSize(1);
        assertThat(chores.resume(seen)).isEmpty();
        assertThat(database.store().range(Keys.rows(1), 0)).isEmpty();
    }

    @Test
    void whatASavepointTakesBackNoStatementSeesAgain() {
        client.run("create table t (id int primary key)");
        SqlStatement count = client.session().prepare("select count(*) from t", List.of());
        client.run("begin");
        client.run("savepoint s");
        client.run("insert into t values (1)");
        for (long expected : new long[] {1, 0}) {
            try (SqlAnswer answer = count.run(List.of())) {
                assertThat(answer.next()).isTrue();
                assertThat(answer.value(0)).isEqualTo(expected);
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
        assertRefused(SqlState.FAILED_TRANSACTION, () -> client.run("insert into t values (2)"));
        client.run("commit");
        assertThat(client.run("select * from t")).isEmpty();
    }

    @Test
    void aColumnGetsAnotherTypeAndKeepsItsRows() {
        client.run("create table t (gone int, id int primary key, v text default '0', n int not null)");
        client.run("create index i on t (v)");
        client.run("insert into t values (1, 1, '10', 1), (2, 2, '9', 2)");
        client.run("alter table t alter id type bigint, alter column v set data type int using v::int * 2,"
                + " alter n type text, drop gone");
        client.run("insert into t (id, n) values (5000000000, 'x')");
        assertThat(client.run("select id, v, n from t order by v"))
                .containsExactly("5000000000|0|x", "2|18|2", "1|20|1");
        assertThat(client.run("select id from t where v = 18")).containsExactly("2");
        assertRefused(SqlState.INVALID_TEXT, () -> client.run("alter table t alter n type int"));
        assertRefused(
                SqlState.NOT_NULL_VIOLATION, () -> client.run("alter table t alter n type int using nullif(v, 20)"));
        assertRefused(SqlState.STRING_TOO_LONG, () -> client.run("alter table t alter v type varchar(1)"));
        client.run("alter table t add check (v < 50)");
        assertRefused(SqlState.CHECK_VIOLATION, () -> client.run("alter table t alter v type int using v + 40"));
        assertThat(client.run("select sum(v) from t")).containsExactly("38");
    }

    @Test
    void aWiderTypeTakesAnyNumberOfRowsAndAnotherOneAsManyAsACommitHolds() {
        client.run("create table p (id int primary key, v varchar(9))");
        client.run("create table c (p int references p)");
        for (int i = 0; i < 2; i++) {
            client.run("insert into p select x, x from generate_series($1, $2) as s(x)", i * 4_000, i * 4_000 + 3_999);
        }
        client.run("insert into c values (7)");
        client.run("alter table p alter id type bigint, alter v type text");
        client.run("alter table c alter p type bigint");
        assertRefused(SqlState.FOREIGN_KEY_VIOLATION, () -> client.run("delete from p where id = 7"));
        assertRefused(SqlState.PROGRAM_LIMIT, () -> client.run("alter table p alter v type int"));
        assertRefused(SqlState.DEPENDENT_OBJECTS, () -> client.run("alter table p alter id type text"));
        assertThat(client.run("select v from p where id = 7999")).containsExactly("7999");
    }

    @Test
    void oneStatementMayAddAKeyAndAnIndexAndColumns() {
        client.run("create table t (gone text, id int, v int)");
        client.run("insert into t values ('a', 1, 5), ('b', 2, 6)");
        client.run("alter table t add primary key (id), add unique (v), add n int default 3, drop gone");
        assertThat(client.run("select id, v, n from t where v = 6")).containsExactly("2|6|3");
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values (3, 5, 0)"));
    }

    @Test
    void rowsAreChangedByWhatOtherTablesHave() {
        client.run("create table a (id int primary key, v int, w text)");
        client.run("create table b (id int, a int, v int)");
        client.run("insert into a values (1, 1, 'x'), (2, 2, 'y'), (3, 3, 'z')");
        client.run("insert into b values (1, 1, 10), (2, 1, 10), (3, 2, 20)");
        assertThat(client.run(
                        "update a t set v = b.v, w = w || b.v from b where b.a = t.id and b.id > $1 returning *", 0))
                .containsExactlyInAnyOrder("1|10|x10", "2|20|y20");
        client.run("update a set v = c.id from b join b c on b.id = c.id where b.a = a.id and b.a = 2");
        client.run("update a set v = 0 where v is distinct from 10 and id > 2");
        assertThat(client.run("select id, v from a order by id")).containsExactly("1|10", "2|3", "3|0");
        assertThat(client.run("delete from a using b, b c where a.id = b.a and b.v = c.v returning id"))
                .containsExactlyInAnyOrder("1", "2");
        assertThat(client.run("select id from a")).containsExactly("3");
    }

    @Test
    void whoeverCancelsAnIndexHasNone() {
        client.run("create table t (id int primary key, v int)");
        client.run("insert into t select x, x from generate_series(1, 4500) as s(x)");
        client.run("insert into t select x, x from generate_series(4501, 9000) as s(x)");
        client.run("set statement_timeout = 1");
        assertRefused(SqlState.QUERY_CANCELED, () -> client.run("create index i on t (v)"));
        client.run("reset statement_timeout");
        var chores = new Chores(database.store());
        chores.left().keySet().forEach(chores::finish);
        assertThat(database.store().range(io.headgate.store.KeyRange.ALL, 0)).hasSize(9_001);
        client.run("create index i on t (v)");
        assertThat(client.run("select id from t where v = 9000")).containsExactly("9000");
    }

    @Test
    void whatALaterReleaseCannotReadIsInTheWayOfWhoNeedsItOnly() {
        client.run("create table other (id int primary key)");
        client.run("create table t (id int primary key, v int default 1, w int default 2, check (v > 0))");
        client.run("insert into t values (1, 1, 1)");
        Catalog catalog = CatalogCodec.decode(
                database.store().get(Keys.CATALOG).orElseThrow().value());
        Catalog.Table table = Objects.requireNonNull(catalog.tables().get("t"));
        var unreadable = new Catalog.Table(
                table.id(),
                "t",
                table.columns().stream()
                        .map(column -> column.defaultSql() == null
                                ? column
                                : column.withDefault("of_old(" + column.name() + ")"))
                        .toList(),
                table.nextColumn(),
                table.primaryKey(),
                table.indexes(),
                List.of(new Catalog.Check("t_v_check", "was_fine(v)")),
                table.foreignKeys());
        database.store().put(Keys.CATALOG, CatalogCodec.encode(catalog.with(unreadable)));
        client.run("insert into other values (1)");
        assertThat(client.run("select * from t")).containsExactly("1|1|1");
        assertThatThrownBy(() -> client.run("insert into t values (2, 2, 2)"))
                .hasMessage("this release cannot read check constraint \"t_v_check\" of relation \"t\": was_fine(v)");
        client.run("alter table t drop constraint t_v_check");
        client.run("insert into t values (2, 2, 2)");
        assertThatThrownBy(() -> client.run("insert into t (id, w) values (3, 3)"))
                .hasMessage("this release cannot read the default of column \"v\" of relation \"t\": of_old(v)");
        client.run("alter table t alter v set default 5");
        client.run("insert into t (id, w) values (3, 3)");
        assertRefused(SqlState.UNDEFINED_FUNCTION, () -> client.run("alter table t alter w set default never_was()"));
        assertThat(client.run("select v from t where id = 3")).containsExactly("5");
    }

    @Test
    void rowsStayWhenATableLosesItsKeyAndItsNameAtOnce() {
        client.run("create table t (id int primary key)");
        client.run("insert into t values (1), (2)");
        client.run("alter table t drop constraint t_pkey, rename to u");
        assertThat(client.run("select id from u order by id")).containsExactly("1", "2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"create index on t (v)", "alter table t add check (v < 5)", "alter table t add primary key (id)"
            })
    void aChangeOfATableMissesNoRowThatCameMeanwhile(String change) {
        client.run("create table t (id int, v int)");
        client.run("begin isolation level repeatable read");
        client.run(change);
        database.client().run("insert into t values (1, 5)");
        assertRefused(SqlState.SERIALIZATION_FAILURE, () -> client.run("commit"));
        assertThat(client.run("select id from t where v = 5")).containsExactly("1");
    }

    /** A row whose entry was not written yet goes, after another one has taken its value. */
    @Test
    void anIndexThatIsBeingFilledKeepsTheEntriesOfOtherRows() {
        client.run("create table t (id int primary key, v int)");
        client.run("create unique index i on t (v)");
        client.run("insert into t values (1, 5)");
        Catalog catalog = CatalogCodec.decode(
                database.store().get(Keys.CATALOG).orElseThrow().value());
        Catalog.Table table = catalog.tables().values().iterator().next();
        Catalog.Index index = table.indexes().getFirst();
        database.store().delete(Keys.entries(index.id()));
        database.store().put(Keys.chore(index.id()), new Chore.Fill(table.id(), Bytes.EMPTY).encode());
        var unfilled = new Catalog.Index(index.id(), "i", index.parts(), true, false, /* isReady= */ false);
        database.store().put(Keys.CATALOG, CatalogCodec.encode(catalog.with(table.withIndexes(List.of(unfilled)))));
        client.run("insert into t values (2, 5)");
        client.run("delete from t where id = 1");
        new Chores(database.store()).finish(Keys.chore(index.id()));
        assertThat(client.run("select id from t where v = 5")).containsExactly("2");
        assertRefused(SqlState.UNIQUE_VIOLATION, () -> client.run("insert into t values (3, 5)"));
    }

    @Test
    void largeRowsAreIndexedInStepsThatFitIntoACommit() {
        client.run("create table t (id int primary key, v text)");
        for (int i = 0; i < 3; i++) {
            client.run(
                    "insert into t select x, repeat('x', 3000) || x from generate_series($1, $2) as s(x)",
                    i * 300,
                    i * 300 + 299);
        }
        client.run("create index on t (v)");
        assertThat(client.run("select id from t where v = repeat('x', 3000) || 7"))
                .containsExactly("7");
    }

    @Test
    void anIndexThatAForeignKeyNeedsStays() {
        client.run("create table p (code text)");
        client.run("create unique index i on p (code)");
        client.run("create table c (code text references p (code))");
        assertRefused(SqlState.DEPENDENT_OBJECTS, () -> client.run("drop index i"));
    }

    @Test
    void numbersOfATableThatNeverWasAreNotMissed() {
        client.run("begin");
        client.run("create table a (id serial)");
        assertThat(client.run("insert into a default values returning id")).containsExactly("1");
        client.run("rollback");
        client.run("create table b (id serial)");
        assertThat(client.run("insert into b default values returning id")).containsExactly("1");
    }

    @Test
    void aViewOfWhatIsGoneIsAnErrorForWhoReadsItOnly() {
        client.run("create table t (id int primary key)");
        Catalog catalog = CatalogCodec.decode(
                database.store().get(Keys.CATALOG).orElseThrow().value());
        var broken = new Catalog.View("v", List.of(), "select x from of_an_earlier_release");
        database.store().put(Keys.CATALOG, CatalogCodec.encode(catalog.withViews(List.of(broken))));
        assertThat(client.run("select count(*) from t")).containsExactly("0");
        assertRefused(SqlState.UNDEFINED_TABLE, () -> client.run("select * from v"));
        client.run("drop view v");
    }
}
