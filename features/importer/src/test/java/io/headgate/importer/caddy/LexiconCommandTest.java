package io.headgate.importer.caddy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LexiconCommandTest {
    @ParameterizedTest
    @CsvSource({"present, create", "cleanup, delete"})
    void passesTheRecordToLexicon(String step, String action, @TempDir Path directory)
            throws IOException, InterruptedException {
        Path lexicon = Files.writeString(directory.resolve("lexicon"), "#!/bin/sh\nprintf '%s|' \"$@\"\nexit 3\n");
        Files.setPosixFilePermissions(lexicon, PosixFilePermissions.fromString("rwx------"));
        List<String> command = new ArrayList<>(
                LexiconCommand.of(LexiconCommand.provider("alidns").orElseThrow()));
        command.addAll(List.of(step, "_acme-challenge.a.com.", "-value"));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PATH", directory.toString());

        Process process = builder.start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .isEqualTo("--config-dir|/etc/lexicon|aliyun|" + action
                        + "|_acme-challenge.a.com.|TXT|--name=_acme-challenge.a.com.|--content=-value|");
        assertThat(process.waitFor()).isEqualTo(3);
    }
}
