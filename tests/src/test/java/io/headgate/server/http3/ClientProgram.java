package io.headgate.server.http3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.ProcessTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A running client, whose standard output and standard error go to one file. */
final class ClientProgram implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;
    private static final int SHOWN_CHARACTERS = 4000;

    private final List<String> command;
    private final Path output;
    private final Process process;

    ClientProgram(Path directory, List<String> command) throws IOException {
        this.command = List.copyOf(command);
        output = Files.createTempFile(directory, command.getFirst(), ".out");
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Returns the output so far. */
    String output() {
        try {
            return Files.readString(output, ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isRunning() {
        return process.isAlive();
    }

    int awaitExit() throws InterruptedException {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            close();
            throw new AssertionError("timed out: " + this);
        }
        return process.exitValue();
    }

    /** Returns the whole output, after checking the exit code. */
    String awaitSuccess() throws InterruptedException {
        assertThat(awaitExit()).as(this::toString).isZero();
        return output();
    }

    @Override
    public void close() {
        ProcessTree.kill(process);
    }

    @Override
    public String toString() {
        String text = output();
        return String.join(" ", command) + "\n" + text.substring(Math.max(0, text.length() - SHOWN_CHARACTERS));
    }
}
