package io.headgate.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Short input cannot make an array or a set of rows that exhausts the heap, or whose every use takes hours. */
final class ArrayHeapLimitTest {
    private static final TestDatabase DATABASE = new TestDatabase();

    @AfterAll
    static void close() {
        DATABASE.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cardinality(array_fill(ROW(array_fill(1, '{10000}')), '{10000}'))",
                "cardinality(array_replace(array_fill(''::text, '{10000}'), '', repeat('a', 100000)))",
                "cardinality(a || a) FROM array_fill(repeat('a', 100000), '{300}') a",
                "count(*) FROM json_to_recordset(('[' || repeat('{\"a\":1},', 100000) || '{}]')::json)"
                        + " AS r(a char(1000000))",
                "1 FROM json_to_record(json_build_object('a', '{' || repeat('a,', 100000) || 'a}'))"
                        + " AS r(a char(1000000)[])"
            })
    void aValueBeyondTheLimitIsRejected(String query) {
        assertThat(DATABASE.client().failure("SELECT " + query)).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED);
    }
}
