package io.headgate.sql.logictest;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.session.TestDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a script in sqllogictest's format. {@code state/sql/logictest} runs any others. */
class LogicScriptTest {
    @Test
    void everyStatementReturnsTheExpectedResult() throws IOException {
        try (var database = new TestDatabase();
                InputStream script = LogicScriptTest.class.getResourceAsStream("tables.test")) {
            List<String> lines = new String(script.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            LogicScript.Outcome outcome = LogicScript.run(database.client(), lines);
            assertThat(outcome.failures()).isEmpty();
            assertThat(outcome.skipped()).isEmpty();
            assertThat(outcome.passed()).isGreaterThanOrEqualTo(40);
        }
    }
}
