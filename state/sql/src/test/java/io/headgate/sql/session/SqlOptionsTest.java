package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SqlOptionsTest {
    private static final String LISTED =
            "SELECT setting, reset_val, source FROM pg_settings WHERE name = 'default_transaction_isolation'";

    @AutoClose
    private final TestDatabase database = new TestDatabase();

    @Test
    void theDefaultLevelAppliesToNewSessionsAndSurvivesResets() {
        TestDatabase.Client earlier = database.client();
        database.engine().configure(SqlOptions.DEFAULT.withDefaultIsolation("read committed"));
        assertThat(earlier.run(LISTED)).containsExactly("serializable|serializable|default");

        TestDatabase.Client client = database.client();
        for (String reset : new String[] {"RESET default_transaction_isolation", "RESET ALL", "DISCARD ALL"}) {
            client.run("SET default_transaction_isolation = serializable");
            assertThat(client.run(LISTED)).containsExactly("serializable|read committed|session");
            assertThat(client.run("SHOW transaction_isolation")).containsExactly("serializable");
            client.run(reset);
            assertThat(client.run(LISTED)).containsExactly("read committed|read committed|configuration file");
            assertThat(client.run("SHOW transaction_isolation")).containsExactly("read committed");
        }
    }

    @Test
    void aStartupOptionOverridesTheDefaultLevel() {
        database.engine().configure(SqlOptions.DEFAULT.withDefaultIsolation("read committed"));
        TestDatabase.Client client = database.client();
        client.session().configure("default_transaction_isolation", "serializable");
        client.run("DISCARD ALL");
        assertThat(client.run(LISTED)).containsExactly("serializable|serializable|client");
        assertThat(client.run("SHOW transaction_isolation")).containsExactly("serializable");
    }

    @ParameterizedTest
    @CsvSource({"read committed, false", "read committed, true", "read uncommitted, false", "read uncommitted, true"})
    void readCommittedCanBeMappedToRepeatableRead(String level, boolean isMapped) {
        database.engine().configure(SqlOptions.DEFAULT.withReadCommittedSnapshot(isMapped));
        TestDatabase.Client client = database.client();
        TestDatabase.Client other = database.client();
        other.run("CREATE TABLE t AS SELECT 0 AS v");
        client.run("BEGIN ISOLATION LEVEL " + level);
        client.run("SELECT v FROM t");
        other.run("UPDATE t SET v = 1");
        assertThat(client.run("SELECT v FROM t")).containsExactly(isMapped ? "0" : "1");
        client.run("COMMIT");

        other.run("BEGIN");
        other.run("UPDATE t SET v = 2");
        client.run("BEGIN ISOLATION LEVEL " + level);
        CompletableFuture<List<String>> update = database.start(client, "UPDATE t SET v = v + 1 RETURNING v");
        assertThat(update).isNotDone();
        other.run("COMMIT");
        if (isMapped) {
            assertThatThrownBy(update::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            error -> assertThat(error.state()).isEqualTo(SqlState.SERIALIZATION_FAILURE));
        } else {
            assertThat(update.join()).containsExactly("3");
        }
    }

    @Test
    void aSessionCannotChangeTheMeaningOfReadCommitted() {
        assertThat(database.client().run("SHOW headgate.read_committed")).containsExactly("statement-snapshots");
        database.engine().configure(SqlOptions.DEFAULT.withReadCommittedSnapshot(true));
        TestDatabase.Client client = database.client();
        assertThat(client.failure("SET headgate.read_committed = 'statement-snapshots'"))
                .isEqualTo(SqlState.CANT_CHANGE_RUNTIME_PARAM);
        client.run("RESET ALL");
        assertThat(client.run("SHOW headgate.read_committed")).containsExactly("repeatable-read");
    }
}
