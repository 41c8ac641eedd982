package io.headgate.tools;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs commands in the root of a checkout. Their standard error is this process's. */
record Checkout(Path root) {
    /** The exit code and standard output of a command. */
    record Output(int exitCode, String text) {}

    /** Runs a command and captures its standard output. */
    Output capture(List<String> command) throws IOException, InterruptedException {
        Process process = builder(command).redirectOutput(Redirect.PIPE).start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Output(process.waitFor(), text);
    }

    /** Runs a command and returns its exit code. If this process is terminated meanwhile, so is the command. */
    int run(List<String> command, Map<String, String> environment) throws IOException, InterruptedException {
        ProcessBuilder builder = builder(command);
        builder.environment().putAll(environment);
        // The hook exists before the command does and waits for its start, so no signal can fall between the two.
        var starting = new Object();
        Process process;
        synchronized (starting) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                synchronized (starting) {
                    ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
                }
            }));
            process = builder.start();
        }
        return process.waitFor();
    }

    private ProcessBuilder builder(List<String> command) {
        return new ProcessBuilder(command).directory(root.toFile()).inheritIO();
    }

    /**
     * Returns the files that differ from the last commit that {@code base} and {@code HEAD} have in common, including
     * untracked files and both names of a renamed one.
     *
     * @throws UsageException if Git does not know {@code base}
     */
    List<String> changedSince(String base) throws IOException, InterruptedException {
        Output diff = capture(List.of("git", "diff", "-z", "--name-only", "--no-renames", "--merge-base", base, "--"));
        Output untracked = capture(List.of("git", "ls-files", "-z", "--others", "--exclude-standard"));
        if (diff.exitCode() != 0 || untracked.exitCode() != 0) {
            throw new UsageException("Git cannot compare with " + base + ". Name another base, such as --changed HEAD."
                    + " In a shallow clone, run git fetch --deepen 1 first.");
        }
        return Stream.of((diff.text() + untracked.text()).split("\0"))
                .filter(path -> !path.isEmpty())
                .toList();
    }
}
