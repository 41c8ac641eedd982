package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.differential.StatementComparison.Agreement;
import io.headgate.sql.value.SqlLocale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each script of this package's resources in an empty database. Headgate must return what PostgreSQL returns, or
 * {@code 0A000} exactly for the statements with the comment {@code -- unsupported}. {@code -Dheadgate.script=PREFIX}
 * selects scripts by name.
 */
@Tag("system-sql")
class DifferentialScriptTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/io/headgate/sql/differential");

    static List<String> scripts() throws IOException {
        return selected(DIRECTORY, ".sql");
    }

    static List<String> selected(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix) && name.startsWith(System.getProperty("headgate.script", "")))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void headgateReturnsWhatPostgresReturns(String script) throws IOException {
        compare(script, SqlLocale.C);
    }

    @Test
    void lettersFollowTheLocaleAndTheCollation() throws IOException {
        compare("locale.sql", SqlLocale.C_UTF8);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("exhaustive")
    void headgateReturnsWhatPostgresReturnsWithUnicodeLetters(String script) throws IOException {
        compare(script, SqlLocale.C_UTF8);
    }

    private static void compare(String script, SqlLocale locale) throws IOException {
        var failures = new StringBuilder();
        try (var pair = new EnginePair(locale)) {
            for (ScriptStep step : PsqlScript.read(DIRECTORY.resolve(script))) {
                boolean isMarked = step.isMarkedUnsupported();
                StatementComparison comparison = isMarked ? pair.compareAndRecover(step) : pair.compare(step);
                if (isMarked ? !comparison.headgate().failedWith("0A000") : comparison.agreement() != Agreement.SAME) {
                    failures.append("\n%s:%d%s: %s"
                            .formatted(script, step.line(), isMarked ? " (marked unsupported)" : "", comparison));
                }
            }
        }
        assertThat(failures).withFailMessage(failures::toString).isEmpty();
    }
}
