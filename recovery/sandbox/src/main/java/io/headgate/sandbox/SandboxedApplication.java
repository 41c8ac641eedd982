package io.headgate.sandbox;

import io.headgate.sandbox.egress.EgressControlClient;
import io.headgate.sandbox.model.ApplicationReadyCheck;
import io.headgate.sandbox.model.ApplicationSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An application that is running in a sandbox, or has exited there. Guarded by this object's lock. */
final class SandboxedApplication {
    private static final long PAUSE_MILLIS = 50;

    private final ApplicationSpec application;
    private final Process process;
    private final Path log;
    private final EgressControlClient way;
    private final SandboxLauncher inside;
    private final long startedNanos = System.nanoTime();
    private @Nullable ApplicationState state;

    SandboxedApplication(
            ApplicationSpec application, Process process, Path log, EgressControlClient way, SandboxLauncher inside) {
        this.application = application;
        this.process = process;
        this.log = log;
        this.way = way;
        this.inside = inside;
    }

    /** Waits until it is ready, has ended, or has used up its patience; the second time it knows. */
    synchronized ApplicationState await() throws InterruptedException, IOException {
        while (state == null) {
            boolean hasEnded = !process.isAlive();
            Duration after = Duration.ofNanos(System.nanoTime() - startedNanos);
            boolean isReady = isReady(hasEnded, application.patience().minus(after));
            if (isReady || (hasEnded && isOver()) || after.compareTo(application.patience()) >= 0) {
                state = state(isReady, after);
            } else {
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        return state;
    }

    private ApplicationState state(boolean isReady, Duration after) throws IOException {
        OptionalInt exitCode = process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
        return new ApplicationState(
                application.name(), isReady, after, exitCode, LogTail.read(log).lastLines());
    }

    /** Whether nothing more is to be expected of it: what ends well may have left something that still starts. */
    private boolean isOver() {
        return process.exitValue() != 0
                || application.ready() instanceof ApplicationReadyCheck.Runs
                || application.ready() instanceof ApplicationReadyCheck.Ends;
    }

    private boolean isReady(boolean hasEnded, Duration left) throws InterruptedException, IOException {
        boolean hasFailed = hasEnded && process.exitValue() != 0;
        return !hasFailed
                && switch (application.ready()) {
                    case ApplicationReadyCheck.Runs() -> !hasEnded;
                    case ApplicationReadyCheck.Ends() -> hasEnded;
                    case ApplicationReadyCheck.Connects(var address) -> way.reaches(address);
                    case ApplicationReadyCheck.Answers(var uri) -> {
                        int status = way.status(uri);
                        yield status >= 200 && status < 400;
                    }
                    case ApplicationReadyCheck.Succeeds(var command) -> succeeds(command, left);
                };
    }

    private boolean succeeds(List<String> command, Duration left) throws IOException, InterruptedException {
        Process check = inside.command(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return check.waitFor(Math.max(1, left.toMillis()), TimeUnit.MILLISECONDS) && check.exitValue() == 0;
        } finally {
            check.destroyForcibly();
        }
    }

    LogTail logEnd() throws IOException {
        return LogTail.read(log);
    }

    String name() {
        return application.name();
    }
}
