package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordFileTest {
    @TempDir
    Path directory;

    private String read(String text) throws IOException {
        return PasswordFile.read(Files.writeString(directory.resolve("password"), text));
    }

    @ParameterizedTest
    @ValueSource(strings = {" pä ss ", " pä ss \n", " pä ss \r\n", "\uFEFF pä ss \r\n\r\n"})
    void lineBreaksAndAByteOrderMarkAreIgnoredButSpacesCount(String text) throws IOException {
        assertThat(read(text)).isEqualTo(" pä ss ");
    }

    @Test
    void anErrorNamesTheFileButNotItsContent() throws IOException {
        Path file = directory.resolve("password");
        assertThatIOException()
                .isThrownBy(() -> PasswordFile.read(file))
                .withMessage("password file " + file + " does not exist");
        assertThatIOException().isThrownBy(() -> PasswordFile.read(directory)).withMessageContaining(directory + ": ");
        assertThatIOException().isThrownBy(() -> read("\n")).withMessageContaining(file + " is empty");
        assertThatIOException()
                .isThrownBy(() -> read("secret\nsecret"))
                .withMessageContaining(file + " has several lines")
                .withMessageNotContaining("secret");
        assertThatIOException().isThrownBy(() -> read("x".repeat(1025))).withMessageContaining("larger than 1024");
        Files.writeString(file, "secret", StandardCharsets.UTF_16);
        assertThatIOException().isThrownBy(() -> PasswordFile.read(file)).withMessageContaining("not valid UTF-8");
    }
}
