package io.headgate.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SourceExpression;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.TableElement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits, positions and source text that a comparison with PostgreSQL does not show. */
final class SqlParserTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT       | (            | 1
            SELECT       | "NOT "       | true
            SELECT       | +-           | 1
            SELECT       | "CASE "      | 1
            SELECT       | "1 + "       | 1
            SELECT 1     | ::int        | ""
            SELECT ARRAY | [            | 1
            SELECT       | a[           | 1
            SELECT * FROM| "a JOIN "    | a
            SELECT * FROM| "a CROSS JOIN " | a
            SELECT * FROM| "a, "        | a
            """)
    void deepTreesAreRejected(String prefix, String repeated, String suffix) {
        assertFails(prefix + " " + repeated.repeat(20_000) + suffix, SqlState.STATEMENT_TOO_COMPLEX);
    }

    @Test
    void chainsInsideChainsAddUp() {
        assertFails(
                "SELECT " + "(".repeat(10) + "1" + (" + 1".repeat(SqlLimits.MAX_TREE_HEIGHT / 2) + ")").repeat(10),
                SqlState.STATEMENT_TOO_COMPLEX);
    }

    @Test
    void longListsAreFlat() {
        assertThat(((SqlExpression.Or) SqlParser.expression("a = 1" + " OR a = 1".repeat(5_000))).operands())
                .hasSize(5_001);
        assertThat(((SqlQuery.SetOperation) SqlParser.query("SELECT 1" + " UNION ALL SELECT 1".repeat(5_000)))
                        .branches())
                .hasSize(5_000);
    }

    @Test
    void parenthesesUpToTheLimitNeedNoBacktracking() {
        int depth = SqlLimits.MAX_DEPTH;
        assertThat(SqlParser.expression("1 + (".repeat(depth) + "1" + ")".repeat(depth)))
                .isInstanceOf(SqlExpression.Operator.class);
        assertThat(SqlParser.expression("(".repeat(depth) + "SELECT 1" + ") + 1".repeat(depth)))
                .isInstanceOf(SqlExpression.Operator.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SELECT 1 +         | 11
            SELECT 1; SELEC 2  | 11
            SELECT 'open       | 8
            SELECT 1 /* /* */  | 10
            SELECT a FROM FROM | 15
            """)
    void aSyntaxErrorHasItsPosition(String sql, int position) {
        assertThat(assertFails(sql, SqlState.SYNTAX_ERROR).position()).isEqualTo(position);
    }

    @Test
    void statementsAndStoredExpressionsKeepTheirText() {
        String script = "; SELECT ';' -- one\n;; CREATE TABLE t (a int DEFAULT 1 /* two */ + 2 NOT NULL) ";
        List<ScriptStatement> statements = SqlParser.statements(script);
        assertThat(statements)
                .map(each -> script.substring(each.start(), each.end()))
                .containsExactly("SELECT ';'", "CREATE TABLE t (a int DEFAULT 1 /* two */ + 2 NOT NULL)");
        var table = (SchemaStatement.CreateTable) statements.getLast().statement();
        assertThat(((TableElement.Column) table.elements().getFirst()).defaultValue())
                .extracting(SourceExpression::text)
                .isEqualTo("1 /* two */ + 2");
    }

    private static SqlException assertFails(String sql, SqlState state) {
        SqlException failure = assertThatExceptionOfType(SqlException.class)
                .isThrownBy(() -> SqlParser.statements(sql))
                .actual();
        assertThat(failure.state()).isEqualTo(state);
        return failure;
    }
}
