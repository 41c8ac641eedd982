package io.headgate.demo;

import io.headgate.process.SelfCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Headgate command in a child process that can be killed and restarted. Guarded by itself. */
final class DemoProcess {
    private final List<String> arguments;
    private final Path log;
    private @Nullable Process process;

    /**
     * One that does not run yet.
     *
     * @param arguments of {@code headgate}; the command calls {@link #endWithInput}
     * @param log where all goes that it says
     */
    DemoProcess(List<String> arguments, Path log) {
        this.arguments = List.copyOf(arguments);
        this.log = log;
    }

    Path log() {
        return log;
    }

    synchronized boolean isRunning() {
        return process != null;
    }

    /** The words that start it, with the options that this process has, so that it starts as fast. */
    List<String> command() {
        List<String> command = new ArrayList<>(SelfCommand.words());
        command.addAll(arguments);
        return command;
    }

    synchronized void start() throws IOException {
        if (process == null) {
            process = new ProcessBuilder(command())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        }
    }

    /** Kills it, and waits until it is gone. */
    synchronized void stop() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
            process = null;
        }
    }

    /** Has this process end when the demo that has started it is gone. */
    static void endWithInput() {
        Thread.ofPlatform().daemon().name("demo-input").start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
                // An end as well.
            }
            Runtime.getRuntime().halt(0);
        });
    }
}
