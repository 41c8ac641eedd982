package io.headgate.sql.session;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** Expressions with one or two operands. */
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

    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client client = database.client();

    @AfterEach
    void close() {
        database.close();
    }

    @HegelTest(testCases = 200)
    void noInputCausesAnInternalError(TestCase tc) {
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
        } catch (SqlException error) {
            assertThat(error.state())
                    .as("%s: %s", sql, error.getMessage())
                    .isNotIn(SqlState.INTERNAL_ERROR, SqlState.DATA_CORRUPTED);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "select 'abc'::int                     | 22P02 | 8",
                "select '\\xabc'::bytea                | 22023 | 8",
                "select cast('\\xzz' as bytea)         | 22023 | 13",
                "select '{\"a\":'::json                | 22P02 | 8",
                "select id from t where b = '\\xzz'    | 22023 | 28",
                "select '2026-13-45'::date             | 22008 | 8",
                "insert into t (id, b) values (1, '\\xabc') | 22023 | 34",
                "insert into t (id, j) values (1, '{')  | 22P02 | 34",
                "insert into t (id, n) values (1, 1234567) | 22003 | 0",
                "select * from t order by 9            | 42P10 | 26",
                "select id, max(n) from t              | 42803 | 8",
            })
    void anErrorHasPostgresqlsCodeAndPosition(String sql, String code, int position) {
        client.run("create table t (id int primary key, b bytea, j json, n numeric(6,2))");
        SqlException error = catchThrowableOfType(SqlException.class, () -> client.run(sql));
        assertThat(error.state().code()).as(error.getMessage()).isEqualTo(code);
        assertThat(error.position()).isEqualTo(position);
        assertThat(client.run("select count(*) from t")).containsExactly("0");
    }
}
