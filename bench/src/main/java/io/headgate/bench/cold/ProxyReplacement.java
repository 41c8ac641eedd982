package io.headgate.bench.cold;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A request to a running proxy to replace its process: {@code headgate handover}, or SIGHUP to nginx. */
final class ProxyReplacement implements AutoCloseable {
    private static final Pattern SUCCESSOR = Pattern.compile("process (\\d+) serves");

    private final ServerProcess server;
    private final List<Long> before;
    private final Path output;
    private final Process command;
    private final boolean isHandover;
    private final long startNanos = System.nanoTime();

    /** Sends the request, and does not wait. */
    ProxyReplacement(ProxyTestbed.Running running) throws IOException {
        server = running.server();
        before = server.pids();
        output = running.site().folder().resolve("replacement.log");
        String pid = before.getFirst().toString();
        isHandover = running.subject() instanceof HeadgateHttp;
        List<String> words = running.subject() instanceof HeadgateHttp(var headgate, var _, var _)
                ? List.of(headgate.launcher().toString(), "handover", pid)
                : List.of("sh", "-c", "kill -HUP " + pid);
        command = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /**
     * Returns whether the new process serves.
     *
     * @throws BenchFailure if the request has failed
     */
    boolean isDone() throws IOException {
        if (command.isAlive()) {
            return false;
        }
        String text = Files.readString(output);
        if (command.exitValue() != 0) {
            throw new BenchFailure("could not replace the process: " + text + server.logTail());
        }
        if (!isHandover) {
            return !before.containsAll(server.pids());
        }
        Matcher successor = SUCCESSOR.matcher(text);
        if (!successor.find()) {
            throw new BenchFailure("headgate handover: " + text + " (expected: " + SUCCESSOR + ")");
        }
        server.adopt(Long.parseLong(successor.group(1)));
        return true;
    }

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        command.destroy();
    }
}
