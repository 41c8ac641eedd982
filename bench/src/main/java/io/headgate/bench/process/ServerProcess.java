package io.headgate.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server that runs as a child process, in the foreground, with its output in a log file. {@link #close} stops it and
 * its children by process id, never by name; a shutdown hook does the same if the benchmark is interrupted.
 */
public final class ServerProcess implements AutoCloseable {
    public static final Duration START_LIMIT = Duration.ofSeconds(60);

    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
    private static final long LEAST_PAUSE_NANOS = 500_000;
    private static final long MOST_PAUSE_NANOS = 10_000_000;
    private static final long REST_NANOS = 100_000_000;
    private static final int MOST_LOOKS_FOR_REST = 50;
    private static final int LOG_TAIL_CHARACTERS = 4_000;
    private static final int LOOK_MILLIS = 10;

    private final String name;
    private final Process process;
    private final Path log;

    /** The process that has taken over from the one that was started; null before a handover. */
    private volatile @Nullable ProcessHandle successor;

    private volatile boolean isSuspended;

    private final Thread hook = new Thread(this::stop, "stop-server");

    private ServerProcess(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
    }

    public static ServerProcess start(String name, ServerLaunch launch, Path log) throws IOException {
        var builder = new ProcessBuilder(launch.command())
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(log.toFile());
        builder.environment().putAll(launch.environment());
        var server = new ServerProcess(name, builder.start(), log);
        Runtime.getRuntime().addShutdownHook(server.hook);
        return server;
    }

    /** The server's processes that live now: the one started and everything it started. */
    public List<Long> pids() {
        var pids = new ArrayList<Long>();
        pids.add(process.pid());
        process.descendants().map(ProcessHandle::pid).sorted().forEach(pids::add);
        ProcessHandle current = successor;
        return current == null ? pids : List.of(current.pid());
    }

    /** Treats the successor of a handover as the server from now on, and stops it too. */
    public void adopt(long pid) {
        successor =
                ProcessHandle.of(pid).orElseThrow(() -> new BenchFailure(name + ": process " + pid + " has exited"));
    }

    /**
     * Asks for {@code path} every half millisecond until it is answered with 200.
     *
     * @throws BenchFailure with the end of the log, when the server ends or has not answered within a minute
     */
    public void awaitAnswer(int port, String path) throws IOException, InterruptedException {
        await("200 for " + path + " on port " + port, START_LIMIT, () -> answers(port, path));
    }

    /**
     * Looks whether it does what is {@code expected}: again after a hundredth of the time that has passed, within
     * {@link #LEAST_PAUSE_NANOS} and {@link #MOST_PAUSE_NANOS}. To look more often takes from a server that starts.
     *
     * @throws BenchFailure with the end of the log, when the server ends or does not do it within {@code limit}
     */
    public void await(String expected, Duration limit, BooleanSupplier doesIt)
            throws IOException, InterruptedException {
        long beginNanos = System.nanoTime();
        long deadlineNanos = beginNanos + limit.toNanos();
        while (!doesIt.getAsBoolean()) {
            requireAlive(expected);
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new BenchFailure(name + ": not ready (expected: " + expected + " within " + limit.toSeconds()
                        + " s)\n" + logTail());
            }
            TimeUnit.NANOSECONDS.sleep(
                    Math.clamp((System.nanoTime() - beginNanos) / 100, LEAST_PAUSE_NANOS, MOST_PAUSE_NANOS));
        }
    }

    /**
     * Waits until it takes less than a tenth of a core, but not for long. A JVM whose one core was full has much left
     * to compile, and would do that during the rounds, those of others too.
     */
    public void awaitRest(CpuClock clock) throws IOException, InterruptedException {
        for (int look = 0; look < MOST_LOOKS_FOR_REST; look++) {
            var before = clock.sample(pids());
            TimeUnit.NANOSECONDS.sleep(REST_NANOS);
            if (before.until(clock.sample(pids())).nanos() < REST_NANOS / 10) {
                return;
            }
        }
    }

    /**
     * Waits until it has said something, without asking it.
     *
     * @throws BenchFailure as {@link #await}
     */
    public void awaitWords(String expected, Duration limit) throws IOException, InterruptedException {
        await(expected, limit, () -> {
            try {
                return logTail().contains(expected);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    /**
     * Checks that the server is still running.
     *
     * @throws BenchFailure with the end of the log, when the server has ended
     */
    public void requireAlive(String expected) throws IOException {
        if (!process.isAlive()) {
            throw new BenchFailure(
                    name + ": ended with " + process.exitValue() + " (expected: " + expected + ")\n" + logTail());
        }
    }

    /**
     * How it ended.
     *
     * @param residentBytes the greatest resident memory that was seen
     */
    public record End(int exitCode, long residentBytes) {}

    /**
     * Waits until it ends by itself.
     *
     * @throws BenchFailure with the end of the log, when it has not ended within {@code limit}
     */
    public End awaitEnd(Duration limit) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        long residentBytes = 0;
        while (!process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            // The kernel forgets the greatest with the process, and the last moments of one rarely have it.
            residentBytes = Math.max(residentBytes, KernelCounters.greatestResidentBytes(List.of(process.pid())));
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new BenchFailure(
                        name + ": still running (expected: its end within " + limit.toSeconds() + " s)\n" + logTail());
            }
        }
        return new End(process.exitValue(), residentBytes);
    }

    /** Whether {@code path} is answered with 200 there. */
    public static boolean answers(int port, String path) {
        try (var connection = new BlockingHttpConnection(port)) {
            return connection.get(path).status() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    /** The last lines that the server wrote. */
    public String logTail() throws IOException {
        var text = Files.readString(log);
        return text.substring(Math.max(0, text.length() - LOG_TAIL_CHARACTERS));
    }

    /** Stops all its processes with SIGSTOP, until {@link #resume} or {@link #close}. */
    public void suspend() throws IOException, InterruptedException {
        isSuspended = true;
        signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("CONT");
        isSuspended = false;
    }

    private void signal(String name) throws IOException, InterruptedException {
        String targets = pids().stream().map(String::valueOf).collect(Collectors.joining(" "));
        ExternalCommand.output("sh", "-c", "kill -" + name + " " + targets);
    }

    /** Ends it without a warning. It is still to be closed. */
    public void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() {
        stop();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The virtual machine is going down: the hook runs beside us and finds nothing left to stop.
        }
    }

    private void stop() {
        var family = new ArrayList<ProcessHandle>();
        family.add(process.toHandle());
        process.descendants().forEach(family::add);
        if (isSuspended) {
            family.forEach(ProcessHandle::destroyForcibly);
        }
        process.destroy();
        ProcessHandle current = successor;
        if (current != null) {
            family.add(current);
            current.destroy();
        }
        for (var member : family) {
            try {
                member.onExit().get(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException _) {
                member.destroyForcibly();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                member.destroyForcibly();
            }
        }
    }
}
