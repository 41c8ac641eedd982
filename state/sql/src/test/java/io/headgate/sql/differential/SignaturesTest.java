package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.differential.StatementOutcome.ResultColumn;
import io.headgate.sql.differential.StatementOutcome.Success;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the engine's tables of facts against PostgreSQL's catalogs. {@code -Dheadgate.rewrite=true} updates them. */
@Tag("system-sql")
class SignaturesTest {
    @ParameterizedTest
    @CsvSource({"type, types", "function, functions", "function, operators", "function, casts"})
    void aTableHasTheRowsOfItsQuery(String directory, String name) throws IOException {
        Path query = Path.of("src/test/resources/io/headgate/sql/signatures", name + ".sql");
        Path table = Path.of("src/main/resources/io/headgate/sql", directory, name + ".tsv");
        var lines = new ArrayList<String>();
        try (var postgres = new PostgresSocket("postgres")) {
            Success result = postgres.require(Files.readString(query));
            lines.add(result.columns().stream().map(ResultColumn::name).collect(Collectors.joining("\t")));
            result.rows().forEach(row -> lines.add(String.join("\t", row)));
        }
        if (Boolean.getBoolean("headgate.rewrite")) {
            Files.write(table, lines);
        }
        assertThat(Files.readAllLines(table)).containsExactlyElementsOf(lines);
    }
}
