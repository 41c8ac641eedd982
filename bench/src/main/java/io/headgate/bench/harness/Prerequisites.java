package io.headgate.bench.harness;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Installs the external programs that benchmarks run. {@code bench/run} puts the cache of {@code tools/counterparts} on
 * the PATH.
 */
public final class Prerequisites {
    private Prerequisites() {}

    /**
     * Fetches the current versions of the programs. A missing system package is named, not installed.
     *
     * @throws BenchFailure if one cannot be installed
     */
    public static void require(Set<String> programs) throws IOException, InterruptedException {
        if (programs.isEmpty()) {
            return;
        }
        var command = new ArrayList<>(
                List.of(BenchOutput.root().resolve("tools/counterparts").toString(), "fetch", "--unstable"));
        command.addAll(programs);
        Process install = new ProcessBuilder(command)
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (install.waitFor() != 0) {
            throw new BenchFailure("a program that this benchmark needs is missing");
        }
    }

    /** Returns the installed program, even if the benchmark was not started by {@code bench/run}. */
    public static Path locate(String program) throws IOException, InterruptedException {
        String counterparts = BenchOutput.root().resolve("tools/counterparts").toString();
        String path = ExternalCommand.output(counterparts, "path", "--unstable").strip();
        return Arrays.stream(path.split(":", -1))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new BenchFailure(program + ": not found (expected: a program in " + path + ")"));
    }
}
