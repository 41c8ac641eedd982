package io.headgate.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs programs on the local machine. */
final class Shell {
    /** What a program said on both outputs. */
    record Said(int exitCode, String text) {
        /** The text, of a program that has done what it was to do. */
        String ok() {
            if (exitCode != 0) {
                throw new AssertionError("exit code " + exitCode + ": " + text);
            }
            return text;
        }
    }

    private Shell() {}

    static Said run(Path folder, Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(process.waitFor(), text);
    }

    static Said run(String... command) throws IOException, InterruptedException {
        return run(Path.of("").toAbsolutePath(), Map.of(), List.of(command));
    }
}
