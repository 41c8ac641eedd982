package io.headgate.sql;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BadInputTest {
    private static final String[] TYPES = {
        "boolean", "smallint", "int", "bigint", "real", "double precision", "numeric(6,2)", "numeric", "varchar(3)",
        "char(2)", "bytea", "date", "time", "timestamp", "timestamptz", "uuid", "json", "text"
    };
    private static final String[] VALUES = {
        "''",
        "'abc'",
        "'\\xabc'",
        "'\\9'",
        "'{\"a\":'",
        "'2026-13-45'",
        "'99999999999999999999'",
        "'-1'",
        "'NaN'",
        "'['",
        "'%'",
        "null",
        "-1",
        "0",
        "1e300",
        "9223372036854775807",
        "true"
    };

    /** With as many places as they take. */
    private static final String[] CALLS = {
        "sqrt(%s)",
        "ln(%s)",
        "repeat('a', %s)",
        "lpad('a', %s)",
        "substring('abc' from %s for %s)",
        "chr(%s)",
        "to_char(%s, %s)",
        "to_date(%s, %s)",
        "date_trunc(%s, now())",
        "%s ~ %s",
        "%s like %s",
        "%s || %s",
        "%s + %s",
        "%s / %s",
        "round(%s, %s)",
        "regexp_replace(%s, %s, 'a')",
        "power(%s, %s)",
        "(select %s order by 7)",
        "x%s",
        "sum(%s)",
        "max(sum(%s))",
        "%s in (%s, 1)",
        "%s between %s and 4",
        "extract(year from %s)",
        "array[%s][%s]"
    };

    private final Database database = new Database();
    private final Database.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    @HegelTest(testCases = 200)
    void whateverIsWrittenIsNoErrorOfTheServer(TestCase tc) {
        String value = tc.draw(sampledFrom(VALUES), "value");
        String sql = switch (tc.draw(integers(0, 2), "kind")) {
            case 0 -> "select cast(" + value + " as " + tc.draw(sampledFrom(TYPES), "type") + ")";
            case 1 -> "select " + value + "::" + tc.draw(sampledFrom(TYPES), "type");
            default -> {
                String other = tc.draw(sampledFrom(VALUES), "other");
                yield "select " + String.format(tc.draw(sampledFrom(CALLS), "call"), value, other);
            }
        };
        try {
            client.run(sql);
        } catch (SqlRefused refused) {
            assertThat(refused.state())
                    .as("%s: %s", sql, refused.getMessage())
                    .isNotIn(SqlState.INTERNAL, SqlState.DATA_CORRUPTED);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "select 'abc'::int                     | 22P02 | 8",
                "select '\\xabc'::bytea                | 22P02 | 8",
                "select cast('\\xzz' as bytea)         | 22P02 | 13",
                "select '{\"a\":'::json                | 22P02 | 8",
                "select id from t where b = '\\xzz'   | 22P02 | 28",
                "select '2026-13-45'::date             | 22007 | 8",
                "insert into t (id, b) values (1, '\\xabc') | 22P02 | 0",
                "insert into t (id, j) values (1, '{')  | 22P02 | 0",
                "insert into t (id, n) values (1, 1234567) | 22003 | 0",
                "select * from t order by 9            | 42601 | 0",
                "select max(sum(id)) from t            | 42803 | 0",
            })
    void aMistakeHasPostgresqlsCodeAndItsPlace(String sql, String code, int position) {
        client.run("create table t (id int primary key, b bytea, j json, n numeric(6,2))");
        SqlRefused refused = catchThrowableOfType(SqlRefused.class, () -> client.run(sql));
        assertThat(refused.state().code()).as(refused.getMessage()).isEqualTo(code);
        assertThat(refused.position()).isEqualTo(position);
        assertThat(client.run("select count(*) from t")).containsExactly("0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set j = j || '[2]'",
                "update t set j = j || j",
                "select '[1]'::jsonb || '[2]'",
                "select v.x || '[2]' from (select j as x from t) v",
                "select v.x || 'a' from (select b as x from t) v",
                "select b || id::text from t",
                "select coalesce(v.x, '{}') from (select nullif(j, j) as x from t) v",
                "select string_agg(b, '') from t",
                "with recursive r (n) as (select 1 union all select n + 1 from r, generate_series(1, 1000)"
                        + " where n < 3) select n from r limit 3"
            })
    void statementThatWouldCorruptDataOrNotEndIsRejectedWithAHint(String sql) {
        client.run("create table t (id int primary key, b bytea, j json)");
        client.run("insert into t values (1, '\\xff', '[1]')");
        SqlRefused refused = catchThrowableOfType(SqlRefused.class, () -> client.run(sql));
        assertThat(refused.state()).as(refused.getMessage()).isEqualTo(SqlState.NOT_SUPPORTED);
        assertThat(refused.hint()).isNotEmpty();
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"union", "union all"})
    void endlessRecursionUnderALimitFails(String union) {
        String sql = "with recursive r (n) as (select 1 " + union + " select n + 1 from r%s) select max(n) from r";
        SqlRefused refused = catchThrowableOfType(SqlRefused.class, () -> client.run(sql.formatted("") + " limit 3"));
        assertThat(refused.state()).as(refused.getMessage()).isEqualTo(SqlState.NOT_SUPPORTED);
        assertThat(client.run(sql.formatted(" where n < 100002"))).containsExactly("100002");
    }

    @Test
    void textsStandForOctetsAndJsonAsInPostgresql() {
        client.run("create table t (id int primary key, b bytea, j json)");
        client.run("insert into t values (1, '\\x0aFF', '{\"a\": 1}'), (2, 'a\\\\\\001', '\"a\"')");
        client.run("update t set b = '\\x' where id = 1");
        client.run("insert into t values (3, '\\x0aff'::bytea, cast('[1, 2]' as jsonb))");
        assertThat(client.run("select id, length(b), j from t order by id"))
                .containsExactly("1|0|{\"a\":1}", "2|3|\"a\"", "3|2|[1,2]");
        SqlStatement copy = client.session().prepare("copy t from stdin", List.of());
        try (CopyIn in = copy.copyIn()) {
            in.row(List.of("4", "\\x00", "{}"));
            SqlRefused refused = catchThrowableOfType(SqlRefused.class, () -> in.row(List.of("5", "\\x0", "{}")));
            assertThat(refused.state()).isEqualTo(SqlState.INVALID_TEXT);
        }
        assertThat(client.run("select count(*) from t")).containsExactly("3");
    }
}
