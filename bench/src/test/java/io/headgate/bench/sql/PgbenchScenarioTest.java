package io.headgate.bench.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PgbenchScenarioTest {
    private static final String COMMITTED = "0 1 2500 0 1798956000 123456";
    private static final String FAILED = "1 1 failed 0 1798956000 123999";

    @Test
    void failedTransactionsAreNotOperations() {
        var load = PgbenchScenario.parseLog(List.of(FAILED, COMMITTED, FAILED), /* seconds= */ 2);

        assertThat(load.completed()).isEqualTo(1);
        assertThat(load.errors()).isEqualTo(2);
        assertThat(load.requestsPerSecond()).isEqualTo(0.5);
        assertThat(load.p99Micros()).isEqualTo(2500);
    }

    @Test
    void failedTransactionsLostCommitsAndLostUpdatesMakeARunVoid() throws SQLException {
        try (var connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                var statement = connection.createStatement()) {
            statement.execute("create table pgbench_history as select 7 as delta");
            statement.execute("create table pgbench_accounts as select 7 as abalance");
            statement.execute("create table pgbench_tellers as select 7 as tbalance");
            statement.execute("create table pgbench_branches as select 7 as bbalance");
            var one = PgbenchScenario.parseLog(List.of(COMMITTED), /* seconds= */ 1);
            assertThat(PgbenchScenario.verify(connection, one, /* committedBefore= */ 0))
                    .isEmpty();

            statement.execute("update pgbench_tellers set tbalance = 0");
            var three = PgbenchScenario.parseLog(List.of(COMMITTED, FAILED, COMMITTED), /* seconds= */ 1);
            assertThat(PgbenchScenario.verify(connection, three, /* committedBefore= */ 0))
                    .containsExactly(
                            "1 of 3 transactions failed",
                            "new history rows: 1 (expected: 2)",
                            "balance of all tellers: 0 (expected: 7)");
        }
    }
}
