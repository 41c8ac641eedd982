package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.differential.StatementComparison.Agreement;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Generated statements give the same outcome on Headgate and PostgreSQL. */
@Tag("system-sql")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GeneratedStatementsTest {
    private final EnginePair pair = new EnginePair();
    private final ExpressionGenerator expressions = new ExpressionGenerator(".*", pair);
    private final StoredValueGenerator storedValues = new StoredValueGenerator();

    GeneratedStatementsTest() throws IOException {
        QueryGenerator.SETUP.forEach(this::assertSame);
        storedValues.setup().forEach(this::assertSame);
    }

    @AfterAll
    void close() throws IOException {
        pair.close();
    }

    @HegelTest(testCases = 1_500, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void anExpressionHasTheSameValueOrIsUnsupported(TestCase tc) {
        StatementComparison comparison = pair.compare(new ScriptStep(expressions.query(Dice.of(tc))));
        assertThat(comparison.agreement()).as(comparison::toString).isNotEqualTo(Agreement.DIFFERENT);
    }

    @HegelTest(testCases = 400, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void aQueryReturnsTheSameRows(TestCase tc) {
        assertSame(new QueryGenerator(Dice.of(tc)).query());
    }

    @HegelTest(testCases = 400, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void storedValuesCompareAsInPostgres(TestCase tc) {
        assertSame(storedValues.query(Dice.of(tc)));
    }

    @HegelTest(testCases = 100, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void aChangeLeavesTheSameRows(TestCase tc) {
        List<String> block = new QueryGenerator(Dice.of(tc)).change();
        tc.note(String.join(";\n", block));
        // The whole block runs before any assertion, so that the next test case finds it rolled back.
        assertThat(block.stream().map(ScriptStep::new).map(pair::compare).toList())
                .filteredOn(comparison -> comparison.agreement() != Agreement.SAME)
                .isEmpty();
    }

    @Tag("exhaustive")
    @HegelTest(testCases = 30_000, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void manyExpressionsHaveTheSameValues(TestCase tc) {
        anExpressionHasTheSameValueOrIsUnsupported(tc);
    }

    @Tag("exhaustive")
    @HegelTest(testCases = 8_000, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void manyQueriesReturnTheSameRows(TestCase tc) {
        aQueryReturnsTheSameRows(tc);
        storedValuesCompareAsInPostgres(tc);
    }

    private void assertSame(String sql) {
        StatementComparison comparison = pair.compare(new ScriptStep(sql));
        assertThat(comparison.agreement()).as(comparison::toString).isEqualTo(Agreement.SAME);
    }
}
