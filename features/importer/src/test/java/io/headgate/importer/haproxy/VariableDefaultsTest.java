package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class VariableDefaultsTest {
    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"http-request deny if { src \"${A-192.0.2.1}\" }", "log \"${A-stdout}\" local0"})
    void reportsADefaultThatItUses(String line) throws IOException {
        assertThat(ImportedProxy.listen(directory, line).result().findings())
                .anyMatch(finding -> finding.verdict() == Verdict.DIFFERS
                        && finding.message().contains("$A is not set, so the output has its default."));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stats uri \"/$A\"",
                "http-request set-path \"/$A%[path]\"",
                "http-response del-header \"X-$A\"",
                "tcp-request content set-var(txn.a) \"str($A)\"",
                "global; setenv B \"$A\""
            })
    void rejectsARestrictionThatAnEmptyVariableWouldWeaken(String line) {
        assertThatThrownBy(() -> ImportedProxy.listen(directory, line)).hasMessageContaining("$A is not set");
    }
}
