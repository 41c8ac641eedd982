package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.subprocess.ProcessFamily;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a health check's program, without a shell. Confined to the virtual thread that {@link #send} starts. */
final class CommandProbe {
    /** The programs that may run at once, so that a large pool cannot exhaust the machine's processes. */
    private static final int MAX_RUNNING = 64;

    /** The part of the output that is kept: its end, where programs report what is wrong. */
    private static final int MAX_OUTPUT_BYTES = 256;

    /** The output is polled, because a blocking read would last as long as any child process keeps the pipe open. */
    private static final long POLL_NANOS = 10_000_000L;

    private static final Semaphore RUNNING = new Semaphore(MAX_RUNNING, /* fair= */ true);

    private final HealthCheck.Probe.Command command;
    private final String pool;
    private final SocketAddress address;
    private final long deadlineNanos;
    private byte[] output = new byte[0];

    CommandProbe(HealthCheck.Probe.Command command, String pool, SocketAddress address, Duration timeout) {
        this.command = command;
        this.pool = pool;
        this.address = address;
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Starts the probe, and does not wait.
     *
     * @param result gets null if the program exited with code 0, otherwise the reason; once, on {@code loop}
     */
    void send(Executor loop, Consumer<@Nullable String> result) {
        Thread.ofVirtual().name("headgate-health-command").start(() -> {
            try {
                String failure = runWithinLimit();
                loop.execute(() -> result.accept(failure));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (RejectedExecutionException _) {
                // The prober has closed.
            }
        });
    }

    private @Nullable String runWithinLimit() throws InterruptedException {
        if (!RUNNING.tryAcquire(leftNanos(), TimeUnit.NANOSECONDS)) {
            return "not started: " + MAX_RUNNING + " other commands were running";
        }
        try {
            return run();
        } catch (IOException e) {
            return ErrorText.of(e);
        } finally {
            RUNNING.release();
        }
    }

    private @Nullable String run() throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command.words())
                .directory(command.directory().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        setEnvironment(builder.environment());
        ProcessFamily family = ProcessFamily.startCommand(builder);
        Process process = family.process();
        try (InputStream from = process.getInputStream()) {
            boolean hasExited = false;
            while (!hasExited && leftNanos() > 0) {
                hasExited = process.waitFor(Math.min(POLL_NANOS, leftNanos()), TimeUnit.NANOSECONDS);
                keepEndOf(from.readNBytes(from.available()));
            }
            if (!hasExited) {
                return withLastLine("the command timed out");
            }
            return process.exitValue() == 0 ? null : withLastLine("exit code " + process.exitValue());
        } finally {
            family.killIfUnfinished();
        }
    }

    /** The node's own variables may hold credentials, so only PATH is passed on. */
    private void setEnvironment(Map<String, String> variables) {
        variables.keySet().retainAll(List.of("PATH"));
        String host = "";
        String port = "";
        if (address instanceof InetSocketAddress ip) {
            host = AddressText.of(ip.getAddress());
            port = Integer.toString(ip.getPort());
            variables.put("HEADGATE_ADDRESS", AddressText.withPort(host, ip.getPort()));
        } else {
            variables.put("HEADGATE_ADDRESS", "unix:" + address);
        }
        variables.put("HEADGATE_POOL", pool);
        variables.put("HEADGATE_HOST", host);
        variables.put("HEADGATE_PORT", port);
        variables.put("HAPROXY_SERVER_ADDR", host.isEmpty() ? address.toString() : host);
        variables.put("HAPROXY_SERVER_PORT", port);
    }

    private void keepEndOf(byte[] more) {
        byte[] all = Arrays.copyOf(output, output.length + more.length);
        System.arraycopy(more, 0, all, output.length, more.length);
        output = Arrays.copyOfRange(all, Math.max(0, all.length - MAX_OUTPUT_BYTES), all.length);
    }

    private String withLastLine(String failure) {
        String text = new String(output, UTF_8).strip();
        String line = text.substring(text.lastIndexOf('\n') + 1).replaceAll("\\p{Cc}", " ");
        return line.isEmpty() ? failure : failure + ": " + line;
    }

    private long leftNanos() {
        return deadlineNanos - System.nanoTime();
    }
}
