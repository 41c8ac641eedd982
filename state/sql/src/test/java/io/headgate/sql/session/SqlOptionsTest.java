package io.headgate.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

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
