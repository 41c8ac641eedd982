package io.headgate.sql.bind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The positions of errors and the limits, which the differential scripts do not compare. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BinderTest {
    private final TestDatabase database = new TestDatabase();
    private final TestDatabase.Client client = database.client();

    @AfterAll
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 1, ^missing",
                "select * from ^missing",
                "select 1::^missing",
                "select 1 + ^'x'",
                "select coalesce(1, 2, ^'x')",
                "select true ^+ 1",
                "select abs(^missing(1))",
                "select 1 where ^2",
                "select 1 order by 1, ^2",
                "select count(*), ^a from t",
                "select 1 union select ^true",
                "select ^$1 is null, $1::int",
                "insert into t values (1), (^true)",
                "update t set ^b = 1",
                "with ^w (a, b) as (select 1) select 1"
            })
    void anErrorPointsAtItsCause(String marked) {
        client.run("create table if not exists t (a int)");
        SqlException error = catchThrowableOfType(SqlException.class, () -> client.run(marked.replace("^", "")));
        assertThat(error.position()).isEqualTo(marked.indexOf('^') + 1);
    }

    @Test
    void longListsAreOrdinary() {
        assertThat(client.run("select 7 in (" + joined(50_000, "%d", ", ") + ")"))
                .containsExactly("t");
        assertThat(client.run("select count(*) from (values " + joined(10_000, "(%d, 'a')", ", ") + ") v"))
                .containsExactly("10000");
        assertThat(client.run("select count(*) from (" + joined(500, "select %d", " union ") + ") u"))
                .containsExactly("500");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(%s between false and true)",
                "(%s between symmetric true and false)",
                "(%s in (b, not b))",
                "nullif(%s, false)",
                "case %s when false then false when true then true end"
            })
    void anOperandThatIsUsedTwiceDoesNotDoubleTheStatement(String construct) {
        String nested = "b";
        for (int i = 0; i < 60; i++) {
            nested = construct.replace("%s", nested);
        }
        assertThat(client.run("select " + nested + " from unnest(array[true]) b"))
                .containsExactly("t");
    }

    @Test
    void aShortStatementCannotExpandWithoutBound() {
        client.run("create view wide as select " + joined(1_000, "1 as c%d", ", "));
        String wholeRows = ", wide".repeat(SqlLimits.MAX_BOUND_NODES / 1_000);
        assertThat(client.failure("select 1" + wholeRows + " from wide")).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
    }

    @Test
    void shapesThatWouldMakeADeepPlanAreRejected() {
        assertThat(List.of(
                        "select from " + joined(SqlLimits.MAX_FROM_ITEMS + 1, "abs(1) a%d", ", "),
                        joined(SqlLimits.MAX_DEPTH, "select %d union select 0", " except "),
                        "select " + joined(SqlLimits.MAX_DEPTH + 1, "rank() over (order by %d)", ", "),
                        "with recursive "
                                + IntStream.range(0, SqlLimits.MAX_DEPTH)
                                        .mapToObj(i -> "w%d as (table w%d), ".formatted(i, i + 1))
                                        .collect(Collectors.joining())
                                + "w" + SqlLimits.MAX_DEPTH + " as (select) select",
                        "with " + joined(SqlLimits.MAX_COMMON_TABLES + 1, "w%d as (select)", ", ") + " select",
                        "with w0 as (select)"
                                + IntStream.range(0, SqlLimits.MAX_DEPTH)
                                        .mapToObj(i -> ", w%d as (table w%d)".formatted(i + 1, i))
                                        .collect(Collectors.joining())
                                + " select",
                        "select " + "(select ".repeat(SqlLimits.MAX_DEPTH / 2) + "1"
                                + ")".repeat(SqlLimits.MAX_DEPTH / 2),
                        "select 1 group by " + joined(13, "rollup (1 + %d)", ", ")))
                .map(client::failure)
                .containsOnly(SqlState.STATEMENT_TOO_COMPLEX);
    }

    @Test
    void listsHavePostgresLimits() {
        assertThat(client.failure("select " + joined(SqlLimits.MAX_RESULT_COLUMNS + 1, "%d", ", ")))
                .isEqualTo(SqlState.TOO_MANY_COLUMNS);
        assertThat(client.failure("select concat(" + joined(SqlLimits.MAX_ARGUMENTS + 1, "%d", ", ") + ")"))
                .isEqualTo(SqlState.TOO_MANY_ARGUMENTS);
    }

    private static String joined(int count, String format, String separator) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(separator));
    }
}
