package io.headgate.drill.run;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the external commands that a drill plan specifies. Stateless. */
public final class PlanCommandRunner {
    /** Of what a program says its end is kept: that is where errors stand. */
    private static final int MOST_BYTES = 8 << 10;

    private static final long PATIENCE_MILLIS = 2_000;

    /** For whoever interrupts the thread that waits. */
    private static final Duration ENDLESS = Duration.ofDays(365);

    private PlanCommandRunner() {}

    /**
     * What came of one.
     *
     * @param said the end of what it wrote on both its outputs
     */
    public record Result(int exitCode, String said) {
        /** Its last line that is not empty, or the exit code if there is none. */
        public String words() {
            List<String> lines = said.lines().filter(line -> !line.isBlank()).toList();
            String last = lines.isEmpty() ? "" : lines.getLast().strip();
            return exitCode == 0 ? last : "exit code " + exitCode + (last.isEmpty() ? "" : ": " + last);
        }
    }

    /**
     * Runs one to its end. A thread that is interrupted ends it, and what it has started.
     *
     * @param environment besides this process's own
     */
    public static Result run(List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        return run(command, environment, ENDLESS);
    }

    /**
     * Runs a command and waits for it to exit.
     *
     * @throws IOException if it cannot be started, or has not ended within {@code limit}: then it is ended
     */
    public static Result run(List<String> command, Map<String, String> environment, Duration limit)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        ProcessFamily family = ProcessFamily.startCommand(builder);
        Process process = family.process();
        try {
            process.getOutputStream().close();
            var end = new StringBuilder();
            Thread reader = Thread.ofVirtual().start(() -> read(process.getInputStream(), end));
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(command.getFirst() + ": timed out after " + DurationBounds.format(limit));
            }
            int exitCode = process.exitValue();
            // What it has left in the background may hold the output open.
            boolean _ = reader.join(Duration.ofMillis(PATIENCE_MILLIS));
            synchronized (end) {
                return new Result(exitCode, end.toString());
            }
        } finally {
            if (process.isAlive()) {
                family.stop(Duration.ofMillis(PATIENCE_MILLIS));
            }
        }
    }

    /** @param end guarded by itself */
    private static void read(InputStream output, StringBuilder end) {
        var bytes = new byte[4 << 10];
        try {
            for (int count = output.read(bytes); count >= 0; count = output.read(bytes)) {
                synchronized (end) {
                    end.append(new String(bytes, 0, count, StandardCharsets.UTF_8));
                    if (end.length() > MOST_BYTES) {
                        end.delete(0, end.length() - MOST_BYTES);
                    }
                }
            }
        } catch (IOException _) {
            // The program has ended, or was.
        }
    }
}
