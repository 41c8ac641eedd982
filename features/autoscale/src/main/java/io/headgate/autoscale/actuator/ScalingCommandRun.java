package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.base.ErrorText;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One execution of a user-defined scaling command, on its own thread. Any thread may poll its result. */
final class ScalingCommandRun implements AutoCloseable {
    /** The end of what it says: that is where it says what is wrong. */
    private static final int MOST_OUTPUT = 2_000;

    private static final Duration LAST_WORDS = Duration.ofSeconds(1);

    private final Duration timeout;
    private final Runnable ended;
    private final Thread thread;
    private volatile @Nullable ProcessFamily family;
    private volatile boolean isClosed;
    /** Null while it runs. */
    private volatile @Nullable Result result;

    private final StringBuilder output = new StringBuilder();

    /**
     * How it ended.
     *
     * @param problem with the end of what it has said; null: it has done what it was to do
     */
    record Result(@Nullable String problem) {}

    /**
     * Begins.
     *
     * @param ended told when there is a result; must not wait
     */
    ScalingCommandRun(
            List<String> command, Path folder, Map<String, String> environment, Duration timeout, Runnable ended) {
        this.timeout = timeout;
        this.ended = ended;
        var builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().putAll(environment);
        thread = Thread.ofVirtual().name("headgate-command").start(() -> run(builder));
    }

    @Nullable
    Result result() {
        return result;
    }

    private void run(ProcessBuilder builder) {
        String problem;
        try {
            ProcessFamily processes = ProcessFamily.startCommand(builder);
            Process started = processes.process();
            family = processes;
            if (isClosed) {
                processes.killIfUnfinished();
            }
            Thread reading = Thread.ofVirtual().start(() -> read(started.getInputStream()));
            if (started.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                reading.join(LAST_WORDS);
                problem = started.exitValue() == 0 ? null : "the command exited with code " + started.exitValue();
            } else {
                processes.kill();
                problem = "the command timed out after " + ScalingPlan.shown(timeout);
            }
        } catch (IOException e) {
            problem = ErrorText.of(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            problem = "the command was interrupted";
        }
        String said = said();
        result = new Result(problem == null || said.isEmpty() ? problem : problem + ": " + said);
        ended.run();
    }

    private void read(InputStream from) {
        var buffer = new byte[4_096];
        try (from) {
            for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
                synchronized (output) {
                    output.append(new String(buffer, 0, length, StandardCharsets.UTF_8));
                    output.delete(0, Math.max(0, output.length() - MOST_OUTPUT));
                }
            }
        } catch (IOException _) {
            // It was ended.
        }
    }

    private String said() {
        synchronized (output) {
            return output.toString().strip().replaceAll("\\s*\\R\\s*", " / ");
        }
    }

    /** Kills the command and its processes if it still runs. */
    @Override
    public void close() {
        isClosed = true;
        ProcessFamily processes = family;
        if (processes != null) {
            processes.killIfUnfinished();
        }
        thread.interrupt();
    }
}
