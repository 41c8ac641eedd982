package io.headgate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminTokenTest {
    @Test
    void aByteOrderMarkAndCrlfAreIgnored(@TempDir Path directory) throws IOException {
        String saved = "\uFEFFhunter2\r\n";
        assertThat(AdminToken.read(Files.writeString(directory.resolve("token"), saved)))
                .isEqualTo("hunter2");
        assertThat(AdminToken.ofVariable(saved)).isEqualTo("hunter2");
    }

    @Test
    void aSecondLineIsRejectedWithoutQuotingTheToken(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("two"), "hunter2\n# ada\n");
        assertThatIOException()
                .isThrownBy(() -> AdminToken.read(file))
                .withMessage("--token-file: " + file + " must hold one token on one line, but has several lines");
        assertThatIOException()
                .isThrownBy(() -> AdminToken.ofVariable("hunter2\n# ada"))
                .withMessage("$HEADGATE_TOKEN must hold one token on one line, but has several lines");
    }
}
