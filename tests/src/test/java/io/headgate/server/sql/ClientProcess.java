package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.torture.SqlCluster;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A client program of a {@link SqlCluster}, with libpq's environment variables set for one node. */
final class ClientProcess implements AutoCloseable {
    /** Catches only hangs. */
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Process process;
    private final Path log;

    ClientProcess(Path directory, int port, List<String> command) throws IOException {
        log = Files.createTempFile(directory, "client", ".log");
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "PGHOST", "127.0.0.1",
                        "PGPORT", String.valueOf(port),
                        "PGUSER", SqlCluster.USER,
                        "PGPASSWORD", SqlCluster.PASSWORD,
                        "PGDATABASE", SqlCluster.DATABASE));
        process = builder.start();
    }

    /** Runs a program that must succeed, and returns its output. */
    static String run(Path directory, int port, List<String> command) throws Exception {
        try (var client = new ClientProcess(directory, port, command)) {
            return client.finish();
        }
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void awaitOutput(String text) throws Exception {
        Await.until(TIMEOUT, () -> "the client prints " + text, () -> !process.isAlive() || output().contains(text));
        assertThat(output()).contains(text);
    }

    void sendLine() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    /** Closes the program's input, asserts that it exits with 0, and returns its output. */
    String finish() throws Exception {
        process.getOutputStream().close();
        boolean hasExited = process.waitFor(TIMEOUT);
        assertThat(hasExited).as("the client exits: %s", output()).isTrue();
        assertThat(process.exitValue()).as(output()).isZero();
        return output();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
