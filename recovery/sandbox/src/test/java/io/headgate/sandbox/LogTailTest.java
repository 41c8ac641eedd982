package io.headgate.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogTailTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
                    app.sh: line 3: DB_HOST: unbound variable                                  | DB_HOST
                    app.sh: 3: DB_HOST: parameter not set                                      | DB_HOST
                    KeyError: 'TOKEN'                                                          | TOKEN
                    Could not resolve placeholder 'payment.url' in value "${payment.url}"      | payment.url
                    Error: Missing required environment variable: API_KEY                      | API_KEY
                    environment variable "API_KEY" is not set                                  | API_KEY
                    DATABASE_URL must be set                                                   | DATABASE_URL
                    required environment variable 'DATABASE_URL' missing                       | DATABASE_URL
                    """)
    void whatAProgramMissesIsReadInItsLog(String line, String variable) {
        assertThat(new LogTail("started\n" + line + "\n").missingVariables()).containsExactly(variable);
    }

    @Test
    void otherComplaintsAreNone() {
        assertThat(new LogTail("GET /missing 404\nThe file is missing\nKeyError: 'user'\nHTTP is required\n")
                        .missingVariables())
                .isEmpty();
    }

    @Test
    void onlyTheEndOfALongLogIsRead(@TempDir Path folder) throws Exception {
        Path log = Files.writeString(folder.resolve("log"), "a line of a log\n".repeat(100_000) + "the last\n");
        LogTail end = LogTail.read(log);
        assertThat(end.text()).startsWith("a line").endsWith("the last\n").hasSizeLessThan(20_000);
        assertThat(end.lastLines().lines()).hasSize(20).last().isEqualTo("the last");
    }
}
