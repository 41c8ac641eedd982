package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests libraries on top of node-postgres. The scripts in {@code resources/node} hold the assertions. */
@Tag("exhaustive")
final class NodeClientsTest {
    @ParameterizedTest
    @ValueSource(strings = {"knex", "sequelize"})
    void migratesWritesQueriesAndIntrospects(String library) throws IOException, InterruptedException, SQLException {
        try (var database = ScratchDatabase.create()) {
            String program = "node-" + library;
            ProgramResult result = ProgramResult.of(
                    program, database.environment(), "", program, "src/test/resources/node/" + library + ".cjs");

            assertThat(result.exit()).as(result.err()).isZero();
            assertThat(result.out()).endsWith("passed\n");
        }
    }
}
