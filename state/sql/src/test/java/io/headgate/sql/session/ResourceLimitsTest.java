package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.spi.SqlEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Statements that would take unbounded stack, heap or time are rejected or can be cancelled, and harm no session. They
 * run on virtual threads, as they do behind the SQL port.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ResourceLimitsTest {
    /** Only ends a test that has failed by hanging. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final String SUCCESS = SqlState.SUCCESSFUL_COMPLETION.code();
    private static final String LIMIT = "5[34]...";
    private static final int FAR_TOO_DEEP = 2 * Math.max(SqlLimits.MAX_TREE_HEIGHT, SqlLimits.MAX_JSON_DEPTH);

    private final TestDatabase database = new TestDatabase();
    private final SqlEngine engine = new SqlEngine(database.store(), List::of, new SmallHeap(), _ -> true);

    /** The real environment, but with a heap that statements fill quickly. */
    private static final class SmallHeap extends ForwardingEnvironment {
        @Override
        public long heapBytes() {
            return 256 << 20;
        }
    }

    @AfterAll
    void close() {
        engine.close();
        database.close();
    }

    static Stream<Named<IntFunction<String>>> nestings() {
        return Stream.of(
                nesting("SELECT %s", "(", "1", ")"),
                expression("", "n", " + n"),
                expression("", "n::text", " || 'a'"),
                expression("", "n", "::int8::int4"),
                expression("- ", "n", ""),
                expression("NOT ", "n = 1", ""),
                expression("abs(", "n", ")"),
                expression("CASE WHEN n > 0 THEN ", "n", " END"),
                expression("(n > 0 AND (n < 0 OR ", "n = 1", "))"),
                expression("(", "(n = 1)", " BETWEEN false AND true)"),
                expression("(", "(n = 1)", " IN (n = 1, n = 2))"),
                expression("nullif(", "n", ", 0)"),
                expression("CASE ", "n", " WHEN 1 THEN 1 WHEN 2 THEN 2 END"),
                nesting("%s", "SELECT n | n AS n FROM (", "SELECT generate_series(1, 2) AS n", ") t"),
                nesting("%s", "SELECT n FROM (", "SELECT generate_series(1, 2) AS n", ") t WHERE n > 0"),
                numbered(
                        "WITH t0 AS (SELECT 1 AS n)",
                        ", t%2$d AS NOT MATERIALIZED (SELECT a.n FROM t%1$d a, t%1$d b)",
                        " TABLE t%d"),
                numbered("SELECT FROM generate_series(1, 2) n GROUP BY ()", ", ROLLUP (n + %d)", ""),
                expression("(SELECT ", "n", ")"),
                expression("EXISTS (SELECT WHERE ", "n = 1", ")"),
                expression("n IN (SELECT 1 WHERE ", "n = 1", ")"),
                nesting("%s", "SELECT n FROM (", "SELECT 1 AS n", " LIMIT 1) t"),
                nesting("%s", "WITH t AS (", "SELECT 1", ") TABLE t"),
                nesting("%s", "", "SELECT 1", " EXCEPT SELECT 2"),
                numbered("SELECT FROM (SELECT 1 AS n) t0", " JOIN generate_series(1, 1) t%2$d (n) USING (n)", ""),
                numbered("SELECT FROM (SELECT 1 AS n) t0", " LEFT JOIN (SELECT 1 AS n) t%2$d ON t%1$d.n = t%2$d.n", ""),
                numbered("SELECT FROM (SELECT 1 AS n) t0", ", generate_series(1, 1) t%2$d", ""),
                numbered("WITH t0 AS (SELECT 1)", ", t%2$d AS (TABLE t%1$d)", " TABLE t%d"),
                numbered("WITH t0 AS (SELECT 1)", ", t%2$d AS MATERIALIZED (TABLE t%1$d)", " TABLE t%d"),
                nesting("SELECT ARRAY%s", "[", "1", "]"),
                nesting("SELECT '%s'::int[]", "{", "1", "}"),
                nesting("SELECT to_jsonb(%s)", "ROW(", "1", ")"),
                nesting("SELECT json_strip_nulls('%s')", "{\"a\":", "1", "}"),
                nesting(
                        "SELECT j @> j, j = j, j @? '$.**.a', jsonb_pretty(j) FROM CAST('%s' AS jsonb) j",
                        "[", "1", "]"),
                nesting("SELECT jsonb_path_query('1', '$%s')", " ? (exists (@", "", "))"),
                nesting("SELECT jsonb_path_query('1', '$%s')", "", "", "[*]"),
                nesting("SELECT 'a' ~ '%s'", "(", "a", ")"),
                recursion("SELECT 0, ROW(1)", "ROW(v)", "v = v"),
                recursion("SELECT 0, ARRAY[ROW(1)]", "ARRAY[ROW(v)]", "to_json(v)"),
                recursion("SELECT 0, '1'::jsonb", "jsonb_build_array(v)", "v"));
    }

    /** Bisects to the greatest depth that is accepted, where the stack is fullest. */
    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("nestings")
    void nestingWorksUpToItsLimit(IntFunction<String> statement) throws Exception {
        try (SqlSession session = open()) {
            int accepted = 1;
            int rejected = FAR_TOO_DEEP;
            while (rejected - accepted > 1) {
                int depth = Math.min(2 * accepted, (accepted + rejected) / 2);
                String state = run(session, statement.apply(depth));
                assertThat(state).as("depth %d", depth).matches(SUCCESS + "|" + LIMIT);
                if (state.equals(SUCCESS)) {
                    accepted = depth;
                } else {
                    rejected = depth;
                }
            }
            assertThat(accepted).isGreaterThanOrEqualTo(SqlLimits.MAX_ARRAY_DIMENSIONS);
        }
    }

    @ParameterizedTest
    @MethodSource("nestings")
    void nestingBeyondItsLimitIsRejected(IntFunction<String> statement) throws Exception {
        assertRejected(statement.apply(FAR_TOO_DEEP));
    }

    @Tag("exhaustive")
    @Test
    void viewsCannotBeStackedWithoutEnd() throws Exception {
        try (SqlSession session = open()) {
            String state = run(session, "CREATE VIEW level0 AS SELECT 1 AS n");
            for (int i = 1; i <= 2 * SqlLimits.MAX_DEPTH && state.equals(SUCCESS); i++) {
                state = run(session, "CREATE VIEW level%d AS TABLE level%d; TABLE level%1$d".formatted(i, i - 1));
            }
            assertThat(state).matches(LIMIT);
        }
    }

    @Test
    void aStatementBeyondTheLengthLimitIsRejected() throws Exception {
        assertRejected("SELECT '" + "a".repeat(SqlLimits.MAX_STATEMENT_LENGTH) + "'");
    }

    static Stream<Named<IntFunction<String>>> lists() {
        return Stream.of(
                numbered("SELECT 0 IN (1", ", %2$d", ")"),
                numbered("SELECT FROM generate_series(1, 2) n WHERE n = 0", " OR n = %2$d", ""),
                numbered("SELECT CASE n", " WHEN %2$d THEN 0", " END FROM generate_series(1, 2) n"),
                numbered("SELECT 0", " UNION ALL SELECT %2$d", ""),
                numbered("VALUES (0)", ", (%2$d)", ""),
                numbered("SELECT ARRAY[0", ", %2$d", "]"),
                numbered("SELECT coalesce(0", ", %2$d", ")"));
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @MethodSource("lists")
    void aLongListIsNotNesting(IntFunction<String> statement) throws Exception {
        try (SqlSession session = open()) {
            assertThat(run(session, statement.apply(20_000))).isEqualTo(SUCCESS);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT repeat('a', 1000000000)",
                "SELECT lpad('a', 1000000000)",
                "SELECT format('%1000000000s', 'a')",
                "SELECT replace(repeat('a', 100000), 'a', repeat('b', 100000))",
                "SELECT array_fill(0, ARRAY[1000, 1000, 100])",
                "SELECT array_to_string(array_fill(repeat('a', 100000), ARRAY[100000]), '')",
                "SELECT array_fill(repeat('a', 100000), ARRAY[100000])",
                "SELECT cardinality(array_fill(1e100000, ARRAY[100000])::text[])",
                "SELECT to_jsonb(array_fill(repeat('a', 100000), ARRAY[100000]))",
                "SELECT 'a' ~ '((a{200}){200}){200}'",
                "WITH RECURSIVE t (v) AS (SELECT 'a' UNION ALL SELECT v || v FROM t) SELECT count(*) FROM t",
                "WITH RECURSIVE t (v) AS (SELECT ROW(1) UNION ALL SELECT ROW(v) FROM t) SELECT count(*) FROM t",
                "WITH RECURSIVE t (v) AS (SELECT '1'::jsonb UNION ALL SELECT jsonb_build_array(v, v) FROM t)"
                        + " SELECT count(*) FROM t"
            })
    void aHugeValueIsRejected(String sql) throws Exception {
        assertRejected(sql);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT v FROM endless ORDER BY v DESC",
                "SELECT DISTINCT v FROM endless",
                "SELECT v, count(*) FROM endless GROUP BY v",
                "SELECT count(DISTINCT v) FROM endless",
                "SELECT array_agg(v) FROM endless",
                "SELECT string_agg(v, '') FROM endless",
                "SELECT json_agg(v) FROM endless",
                "SELECT jsonb_object_agg(v, 0) FROM endless",
                "SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY v) FROM endless",
                "SELECT ARRAY(TABLE endless)",
                "SELECT max(v) OVER () FROM endless",
                "SELECT count(*) FROM endless a JOIN endless b USING (v)",
                "TABLE endless INTERSECT TABLE endless",
                "SELECT count(*) FROM (WITH RECURSIVE t AS (SELECT repeat('a', 1000) AS v"
                        + " UNION SELECT md5(v) || left(v, 968) FROM t) TABLE t) t"
            })
    void aStatementThatNeedsTooMuchMemoryIsRejected(String query) throws Exception {
        assertRejected("WITH endless AS NOT MATERIALIZED (SELECT n || repeat('a', 1000) AS v"
                + " FROM generate_series(1, 1000000000) n) " + query);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WITH RECURSIVE t (n) AS (SELECT 1 UNION ALL SELECT n FROM t) SELECT count(*) FROM t",
                "SELECT count(*) FROM generate_series(1, 1e15)",
                "SELECT count(*) FROM generate_series(1, 99999) a, generate_series(1, 99999) b WHERE a + b < 0",
                "SELECT repeat('a', 1000000) ~ '((a{1,200}){1,200})b'",
                "SELECT repeat('a', 3001) || 'b' ~ '^(a*)(a*)(a*)(a*)\\4\\3\\2\\1b'",
                "SELECT repeat('a', 2000000) LIKE '%' || repeat('a_', 500000) || 'b%'",
                "SELECT jsonb_path_exists('[0,0,0,0,0,0,0,0,0,0]', 'strict $[*] ? (exists ($[*] ? (exists ($[*] ?"
                        + " (exists ($[*] ? (exists ($[*] ? (exists ($[*] ? (exists ($[*] ? (exists ($[*] ?"
                        + " (exists ($[*] ? (exists ($[*] ? (exists ($[*]))))))))))))))))))))')",
                "SELECT pg_sleep(1000)"
            })
    void anEndlessStatementCanBeCancelledWhileOthersRun(String sql) throws Exception {
        try (SqlSession session = open()) {
            CompletableFuture<String> endless = start(session, sql);
            assertWorks();
            assertThat(endless).isNotDone();

            // A request that arrives before the statement has started has no effect.
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (!endless.isDone() && deadline - System.nanoTime() > 0) {
                session.cancel();
                SqlEnvironment.REAL.pause(TimeUnit.MILLISECONDS.toNanos(1));
            }
            assertThat(endless).isCompletedWithValue(SqlState.QUERY_CANCELED.code());
            assertThat(run(session, "SET statement_timeout = 50")).isEqualTo(SUCCESS);
            assertThat(run(session, sql)).isEqualTo(SqlState.QUERY_CANCELED.code());
        }
    }

    private void assertRejected(String sql) throws Exception {
        try (SqlSession session = open()) {
            CompletableFuture<String> state = start(session, sql);
            assertWorks();
            assertThat(await(state, session)).matches(LIMIT);
            assertThat(run(session, "SELECT 1")).isEqualTo(SUCCESS);
        }
    }

    private void assertWorks() throws Exception {
        try (SqlSession other = open()) {
            assertThat(run(other, "SELECT n FROM generate_series(1, 100) n ORDER BY -n"))
                    .isEqualTo(SUCCESS);
        }
    }

    private SqlSession open() {
        return engine.open(new SqlUser("test", /* mayWrite= */ true, /* mayReadAll= */ true));
    }

    private static String run(SqlSession session, String sql) throws Exception {
        return await(start(session, sql), session);
    }

    private static String await(CompletableFuture<String> state, SqlSession session) throws Exception {
        try {
            return state.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            session.cancel();
            throw e;
        }
    }

    /** Runs statements and formats their rows, and completes with the SQLSTATE. */
    private static CompletableFuture<String> start(SqlSession session, String sql) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        session.parse(sql).forEach(statement -> execute(statement, session));
                        return SUCCESS;
                    } catch (SqlException e) {
                        // A limit must apply before the JVM runs out of stack or heap, which the session also survives.
                        boolean isLastResort = "stack depth limit exceeded".equals(e.getMessage())
                                || "The heap is full.".equals(e.detail());
                        return isLastResort ? e.getMessage() : e.state().code();
                    }
                },
                Thread::startVirtualThread);
    }

    private static void execute(SqlStatement statement, SqlSession session) {
        try (SqlResult result = statement.execute(List.of())) {
            while (result.next()) {
                for (int i = 0; i < result.columns().size(); i++) {
                    Object value = result.value(i);
                    if (value != null) {
                        result.columns().get(i).type().codec().format(value, session.values());
                    }
                }
            }
        }
    }

    /** Returns a statement in which {@code core} is wrapped as often as the depth says. */
    private static Named<IntFunction<String>> nesting(String statement, String before, String core, String after) {
        IntFunction<String> build = depth -> statement.formatted(before.repeat(depth) + core + after.repeat(depth));
        return named(build.apply(2), build);
    }

    private static Named<IntFunction<String>> expression(String before, String core, String after) {
        return nesting("SELECT %s FROM generate_series(1, 2) n", before, core, after);
    }

    /** Returns a statement with repeated parts, each formatted with the number of the previous part and its own. */
    private static Named<IntFunction<String>> numbered(String head, String part, String tail) {
        IntFunction<String> build = count -> IntStream.range(0, count)
                .mapToObj(i -> part.formatted(i, i + 1))
                .collect(Collectors.joining("", head, tail.formatted(count)));
        return named(build.apply(2), build);
    }

    /** Returns a query that nests the value {@code v} at run time, and then uses it. */
    private static Named<IntFunction<String>> recursion(String first, String wrap, String use) {
        IntFunction<String> build = depth -> """
                WITH RECURSIVE t (n, v) AS (%s UNION ALL SELECT n + 1, %s FROM t WHERE n < %d)
                SELECT %s FROM t WHERE n = %3$d""".formatted(first, wrap, depth, use);
        return named(wrap, build);
    }
}
