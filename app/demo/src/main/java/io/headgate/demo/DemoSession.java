package io.headgate.demo;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.process.Signals;
import io.headgate.process.TemporaryDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * One run of a demo, which owns its directory and child processes and reports its outcome. Confined to the demo's main
 * thread, which SIGINT, SIGTERM and SIGHUP interrupt.
 */
final class DemoSession {
    /** The limit of every wait. It only catches hangs: cold JVMs on a busy machine can take minutes. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The course of a demo. It throws {@link DemoFailure} if an expectation is not met. */
    @FunctionalInterface
    interface Scenario {
        void play(DemoSession session) throws IOException, InterruptedException;
    }

    /** A condition to wait for. */
    @FunctionalInterface
    interface Condition {
        /** Returns an empty string if the condition holds, and otherwise the observation that contradicts it. */
        String violation() throws IOException;
    }

    private final CommandSpec spec;
    private final TemporaryDirectory directory;
    private final Thread thread = Thread.currentThread();
    private final List<DemoProcess> processes = new ArrayList<>();

    // Guarded by this, because signal handlers have their own threads.
    private boolean isInterrupted;
    private boolean isFinished;

    private DemoSession(CommandSpec spec, TemporaryDirectory directory) {
        this.spec = spec;
        this.directory = directory;
    }

    /** Plays a scenario and returns the exit code. The directory is kept only if it has the logs of a failure. */
    static int run(CommandSpec spec, String name, Scenario scenario) {
        try (var directory = TemporaryDirectory.create("headgate-" + spec.name() + "-")) {
            return new DemoSession(spec, directory).play(name, scenario);
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    private int play(String name, Scenario scenario) {
        Signals.on("INT", this::interrupt);
        Signals.on("TERM", this::interrupt);
        Signals.on("HUP", this::interrupt);
        String failure;
        try {
            scenario.play(this);
            return CommandLine.ExitCode.OK;
        } catch (IOException | InterruptedException | DemoFailure e) {
            failure = name + ": " + ErrorText.of(e);
        } finally {
            processes.forEach(DemoProcess::stop);
            finish();
        }
        // Ctrl-C also reaches the child processes, so it can surface as any failure.
        if (isInterrupted()) {
            return CommandError.say(spec, name + ": interrupted");
        }
        if (!processes.isEmpty()) {
            directory.keep();
            failure += "\nThe logs are in " + directory() + "/*.log";
        }
        return CommandError.say(spec, failure.lines().toArray(String[]::new));
    }

    private synchronized void interrupt() {
        if (!isInterrupted && !isFinished) {
            isInterrupted = true;
            thread.interrupt();
        }
    }

    private synchronized void finish() {
        isFinished = true;
        boolean _ = Thread.interrupted();
    }

    synchronized boolean isInterrupted() {
        return isInterrupted;
    }

    Path directory() {
        return directory.path();
    }

    /** Returns a process that is not started yet, logs to {@code NAME.log} and ends with the session. */
    DemoProcess process(String name, List<String> arguments) {
        var process = new DemoProcess(name, arguments, directory().resolve(name + ".log"));
        processes.add(process);
        return process;
    }

    /**
     * Polls a condition until it holds.
     *
     * @throws DemoFailure after {@link #TIMEOUT}, or as soon as a child process exits unexpectedly
     */
    void await(String expected, Condition condition) throws IOException, InterruptedException {
        await(expected, TIMEOUT, condition);
    }

    void await(String expected, Duration timeout, Condition condition) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (String observed = condition.violation(); !observed.isEmpty(); observed = condition.violation()) {
            if (isInterrupted()) {
                throw new InterruptedException();
            }
            processes.forEach(DemoProcess::checkAlive);
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new DemoFailure(expected + " within " + DurationBounds.format(timeout), observed);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    PrintWriter out() {
        return spec.commandLine().getOut();
    }

    void say(String text) {
        out().println(text);
        out().flush();
    }
}
