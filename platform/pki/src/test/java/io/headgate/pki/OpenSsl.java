package io.headgate.pki;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the {@code openssl} command in a directory to generate keys and certificates. */
record OpenSsl(Path folder) {
    private static final long PATIENCE_SECONDS = 60;

    /** Runs a command whose words have no blanks in them, and gives what it printed. */
    String run(String command) throws IOException, InterruptedException {
        Counterparts.require("openssl");
        List<String> words = new ArrayList<>(List.of("openssl"));
        words.addAll(Arrays.asList(command.split(" ")));
        Path said = Files.createTempFile(folder, "said", ".txt");
        Path printed = Files.createTempFile(folder, "printed", ".txt");
        Process process = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectOutput(printed.toFile())
                .redirectError(said.toFile())
                .start();
        assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue())
                .as("openssl %s: %s", command, Files.readString(said))
                .isZero();
        return Files.readString(printed);
    }

    /** What it printed, in a file. */
    Path file(String name, String command) throws IOException, InterruptedException {
        return Files.writeString(folder.resolve(name), run(command));
    }

    /** A certificate that signs itself, for this key file. */
    Path certificate(String name, Path key) throws IOException, InterruptedException {
        return file(
                name + ".pem",
                "req -x509 -days 2 -key " + key + " -subj /CN=" + name + " -addext subjectAltName=DNS:" + name);
    }
}
