package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The exit code and output of a local program that has exited. */
record ProgramResult(int exit, String out, String err) {
    private static final long PATIENCE_SECONDS = 60;

    /**
     * Runs it, or skips the test if {@code verify} could not install it.
     *
     * @param needed as {@code verify} has it
     */
    static ProgramResult of(String needed, Map<String, String> environment, String input, String... command)
            throws IOException, InterruptedException {
        Counterparts.require(needed);
        Path out = Files.createTempFile("ran", ".out");
        Path err = Files.createTempFile("ran", ".err");
        try {
            var builder =
                    new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
            builder.environment().putAll(environment);
            Process process = builder.start();
            try (var in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            assertThat(process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            return new ProgramResult(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            Files.delete(out);
            Files.delete(err);
        }
    }
}
