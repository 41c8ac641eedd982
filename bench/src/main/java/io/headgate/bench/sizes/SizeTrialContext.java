package io.headgate.bench.sizes;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Starts Headgate for the trials of the scalability benchmark and measures its resource use. Confined to one thread.
 *
 * @param headgate the launcher that is used; its arguments are for every process
 * @param folder for the files of all trials
 */
record SizeTrialContext(HeadgateBuild headgate, CpuClock clock, Path folder) {
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(5);

    /** A new folder, for what one size needs. */
    Path newFolder() throws IOException {
        return Files.createTempDirectory(folder, "size");
    }

    /**
     * Runs a command to its end and tells what it took, its start included.
     *
     * @throws BenchFailure with the end of its output, if it ends otherwise than with {@code exitCode}, or not within
     *     five minutes
     */
    SizeCost command(int exitCode, String... arguments) throws IOException, InterruptedException {
        var name = "headgate " + arguments[0];
        long self = ProcessHandle.current().pid();
        long before = clock.endedChildrenNanos(self);
        var log = Files.createTempFile(folder, "command", ".log");
        try (var process = ServerProcess.start(name, launch(/* options= */ "", arguments), log)) {
            var end = process.awaitEnd(COMMAND_LIMIT);
            if (end.exitCode() != exitCode) {
                throw new BenchFailure(name + ": ended with " + end.exitCode() + " (expected: " + exitCode + ")\n"
                        + process.logTail());
            }
            return SizeCost.of(
                    (clock.endedChildrenNanos(self) - before) / 1e9, end.residentBytes() / MeasuredServer.MEBIBYTE);
        }
    }

    /** Starts a command that serves until it is closed. */
    MeasuredServer start(String... arguments) throws IOException {
        return startWith(/* options= */ "", arguments);
    }

    /** The same with more arguments for java. */
    MeasuredServer startWith(String options, String... arguments) throws IOException {
        var own = newFolder();
        var launch = launch(options, arguments);
        return new MeasuredServer(ServerProcess.start("headgate " + arguments[0], launch, own.resolve("log")), clock);
    }

    private ServerLaunch launch(String options, String... arguments) {
        var command = new ArrayList<>(List.of(headgate.launcher().toString()));
        command.addAll(Arrays.asList(arguments));
        return new ServerLaunch(
                command,
                Map.of(
                        "HEADGATE_OPTS",
                        (headgate.arguments() + " " + options).strip(),
                        // What a node keeps is nobody else's.
                        "STATE_DIRECTORY",
                        folder.resolve("state").toString()));
    }
}
