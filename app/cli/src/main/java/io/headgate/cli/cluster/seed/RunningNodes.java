package io.headgate.cli.cluster.seed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the processes that serve a file. A standalone node holds no lock, and stores its last counts after it has
 * closed its listeners, so only its process shows that it has not ended.
 */
public final class RunningNodes {
    private RunningNodes() {}

    /** Throws if a process runs {@code headgate run FILE}. It cannot see those of other containers. */
    public static void requireNone(Path file, String stopCommand) throws IOException {
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            if (serves(process, file)) {
                throw new IOException(
                        "the node of " + file + " is running as process " + process.pid() + ". Stop it with "
                                + stopCommand.replace("PID", Long.toString(process.pid()))
                                + ", wait until it has exited, and repeat this command.");
            }
        }
    }

    private static boolean serves(ProcessHandle process, Path file) {
        Path own = Path.of("/proc", Long.toString(process.pid()));
        List<String> arguments;
        try {
            // ProcessHandle truncates long command lines.
            arguments = List.of(
                    new String(Files.readAllBytes(own.resolve("cmdline")), StandardCharsets.UTF_8).split("\0", -1));
        } catch (IOException _) {
            arguments = process.info().arguments().map(List::of).orElse(List.of());
        }
        Path directory = Files.isDirectory(own) ? own.resolve("cwd") : file.resolveSibling("");
        return arguments.stream()
                .dropWhile(argument -> !argument.equals("run"))
                .anyMatch(argument -> names(directory, argument, file));
    }

    private static boolean names(Path directory, String argument, Path file) {
        try {
            return Files.isSameFile(directory.resolve(argument), file);
        } catch (IOException | InvalidPathException _) {
            return false;
        }
    }
}
