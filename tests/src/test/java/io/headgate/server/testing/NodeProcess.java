package io.headgate.server.testing;

import io.headgate.server.Main;
import io.headgate.testkit.Await;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A {@code headgate} command that serves in its own process, and in that process's successors after a handover.
 * Confined to one thread, except for {@link #said}.
 */
public final class NodeProcess implements AutoCloseable {
    private final Path log;
    private final Process first;
    /** From the first to the one that serves now. */
    private final List<ProcessHandle> processes = new ArrayList<>();

    /** What a command said, and how it ended. */
    public record Answer(int exitCode, String out, String err) {}

    /**
     * Starts the first process.
     *
     * @param folder where it writes its log
     * @param more of the environment
     * @param arguments of {@code headgate}
     */
    public NodeProcess(Path folder, Map<String, String> more, List<String> arguments) throws IOException {
        log = folder.resolve("log");
        List<String> options = List.of("-XX:+UseSerialGC");
        String[] words = arguments.toArray(String[]::new);
        // Java loads all classes of an AOT cache, whether or not they are needed.
        boolean logsClasses = more.getOrDefault("JAVA_TOOL_OPTIONS", "").contains("-Xlog:class+load");
        List<String> command = logsClasses ? QuickJava.uncached(options, words) : QuickJava.headgate(options, words);
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("CLASSPATH", PackedClassPath.get());
        builder.environment().put("XDG_RUNTIME_DIR", folder.toString());
        builder.environment().remove("RUNTIME_DIRECTORY");
        builder.environment().putAll(more);
        first = builder.start();
        processes.add(first.toHandle());
    }

    /** What all of them said. */
    public String said() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Waits for a line of the log. A cold JVM on a busy machine can take over the usual limit to become ready. */
    public void await(String event) throws Exception {
        Await.until(Duration.ofMinutes(3), () -> event + " in " + said(), () -> said().contains(event));
    }

    /** Waits for the first process to end, and returns its exit code. */
    public int awaitExit() throws InterruptedException {
        return first.waitFor();
    }

    /** The one that serves. */
    public ProcessHandle now() {
        return processes.getLast();
    }

    /** Asks the one that serves to hand over, without the warm-up. */
    public Answer handOver() {
        return execute("handover", "--no-warm-up", Long.toString(now().pid()));
    }

    /** Like {@link #handOver}, with the warm-up that the node's options ask for. */
    public Answer handOverAfterWarmUp() {
        return execute("handover", Long.toString(now().pid()));
    }

    private Answer execute(String... handover) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(handover);
        if (out.toString().contains(" ends what is under way")) {
            processes.add(successor(out.toString()));
        }
        return new Answer(exitCode, out.toString(), err.toString());
    }

    /** The new process, by what {@code headgate handover} has printed. */
    public static ProcessHandle successor(String printed) {
        return printed.lines()
                .filter(line -> line.endsWith(" sockets over"))
                .map(line -> Long.parseLong(line.split(" ", 3)[1]))
                .flatMap(process -> ProcessHandle.of(process).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Waits until none but the one that serves is there. */
    public void awaitEndOfThoseBefore() throws Exception {
        for (ProcessHandle before : processes.subList(0, processes.size() - 1)) {
            Await.until(() -> "the end of process " + before.pid() + " in " + said(), () -> !before.isAlive());
        }
    }

    /** SIGTERM to the one that serves. */
    public void stop() {
        now().destroy();
    }

    @Override
    public void close() {
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(
                process -> process.onExit().orTimeout(20, TimeUnit.SECONDS).join());
    }
}
