package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.syntax.SqlLexer;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.syntax.SqlToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the parser with PostgreSQL's on the statements of all scripts, and on copies with one token removed or
 * replaced. In an aborted transaction PostgreSQL parses a statement, but neither binds nor runs it. {@code
 * -Dheadgate.scripts=DIRECTORY} selects other scripts.
 */
@Tag("system-sql")
@Tag("exhaustive")
class GrammarTest {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("headgate.scripts", "src/test/resources/io/headgate/sql/differential"));
    private static final int VARIANTS = 6;

    private final List<String> differences = new ArrayList<>();

    @Test
    void bothParsersAcceptTheSameStatements() throws IOException {
        try (var postgres = new PostgresSocket("postgres");
                Stream<Path> files = Files.list(DIRECTORY)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".sql"))
                    .sorted()
                    .toList()) {
                for (ScriptStep step : PsqlScript.read(file)) {
                    for (String sql : variants(step.sql())) {
                        compare(postgres, sql);
                    }
                }
            }
        }
        assertThat(differences)
                .withFailMessage(() -> String.join("\n", differences))
                .isEmpty();
    }

    private void compare(PostgresSocket postgres, String sql) {
        if (sql.matches("(?is)\\s*(commit|end|rollback|abort)\\b.*") || sql.contains(";")) {
            return;
        }
        if (!postgres.isInTransaction()) {
            postgres.run(new ScriptStep("BEGIN; SELECT 1 / 0"));
        }
        StatementOutcome expected = postgres.run(new ScriptStep(sql));
        try {
            SqlParser.statements(sql);
            if (expected.failedWith("42601")) {
                differences.add("accepted: " + sql + " -> " + expected);
            }
        } catch (SqlException e) {
            // Other errors are those that PostgreSQL raises only when it binds or runs the statement.
            if (String.valueOf(e.getMessage()).startsWith("syntax error") && expected.failedWith("25P02")) {
                differences.add("rejected: " + sql + " -> " + e.getMessage());
            }
        }
    }

    private static List<String> variants(String sql) {
        List<SqlToken> tokens;
        try {
            tokens = SqlLexer.tokens(sql);
        } catch (SqlException _) {
            return List.of(sql);
        }
        // A seed per statement keeps its variants when other statements change.
        var random = new Random(sql.hashCode());
        var variants = new ArrayList<>(List.of(sql));
        for (int i = 0; i < VARIANTS; i++) {
            SqlToken removed = tokens.get(random.nextInt(tokens.size()));
            SqlToken other = tokens.get(random.nextInt(tokens.size()));
            String inserted = i % 2 == 0 ? "" : sql.substring(other.start(), other.end());
            variants.add(sql.substring(0, removed.start()) + " " + inserted + " " + sql.substring(removed.end()));
        }
        return Collections.unmodifiableList(variants);
    }
}
