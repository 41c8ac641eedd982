package io.headgate.bench.store;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A process with many lightweight nodes, which takes the commands of {@code LightweightFleet}. Not thread-safe. */
final class FleetClientProcess implements AutoCloseable {
    private static final String MAIN = "io.headgate.server.fleet.LightweightFleet";
    private static final String DONE = "done ";
    private static final Pattern BYTES = Pattern.compile("bytes_(?:acked|received):(\\d+)");

    private final Process process;

    /** @param launcher takes JVM options and a main class, and must become the JVM by exec */
    FleetClientProcess(List<String> launcher, String prefix, Path directory, List<Integer> ports) throws IOException {
        var command = new ArrayList<>(launcher);
        // A collection pauses all nodes and their load at once, so the young generation is small.
        command.addAll(
                List.of("-XX:+UseParallelGC", "-Xmn384m", "-Xms2g", "-Xmx3g", MAIN, prefix, directory.toString()));
        ports.forEach(port -> command.add("http://127.0.0.1:" + port));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs a command to its end, and returns its result. */
    long execute(String command, int number) throws IOException {
        process.outputWriter().append(command + " " + number + "\n").flush();
        BufferedReader output = process.inputReader();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(DONE)) {
                return Long.parseLong(line.substring(DONE.length()));
            }
            BenchProgress.say(line);
        }
        throw new BenchFailure("the clients failed at " + command + " " + number + "; see their output above");
    }

    long pid() {
        return process.pid();
    }

    /** Returns the TCP payload that its open connections have sent and received. */
    long transferredBytes() throws IOException, InterruptedException {
        return ExternalCommand.output("ss", "--tcp", "--numeric", "--info", "--processes", "--oneline")
                .lines()
                .filter(socket -> socket.contains("pid=" + pid() + ","))
                .flatMap(socket -> BYTES.matcher(socket).results())
                .mapToLong(counter -> Long.parseLong(counter.group(1)))
                .sum();
    }

    /** Kills the process, so that its leases have to expire. */
    void kill() {
        var _ = process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
