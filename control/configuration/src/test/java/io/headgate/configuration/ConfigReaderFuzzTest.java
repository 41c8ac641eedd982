package io.headgate.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;

/**
 * Checks that the reader returns a result for any bytes, with no exception and no infinite loop. Normal runs replay the
 * seeds beside this class; {@code JAZZER_FUZZ=1} fuzzes for new inputs.
 */
final class ConfigReaderFuzzTest {

    @FuzzTest(maxDuration = "60s")
    void theReaderAnswersWhateverTheText(byte[] bytes) {
        ConfigResult result = TestConfigurations.read(new String(bytes, StandardCharsets.UTF_8));
        switch (result) {
            case ConfigResult.Valid(var configuration, var _) ->
                assertThat(configuration.summary()).isNotEmpty();
            case ConfigResult.Invalid(var problems) ->
                assertThat(problems)
                        .allSatisfy(problem -> assertThat(problem.toString()).startsWith("front.yaml"));
        }
    }
}
