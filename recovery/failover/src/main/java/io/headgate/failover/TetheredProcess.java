package io.headgate.failover;

import io.headgate.failover.DataStoreException.Kind;
import io.headgate.subprocess.ProcessFamily;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A child process that runs as long as this process keeps its standard input open. When this process dies, for any
 * reason, the operating system closes the pipe, and the child cleans up and exits. Thread-safe.
 */
public final class TetheredProcess implements AutoCloseable {
    /** Of what a program says, this many lines wait to be read; it has a few to say at the beginning. */
    private static final int MOST_LINES = 1_000;

    private static final String END = "\n";

    private final String what;
    private final ProcessFamily family;
    private final Process process;
    private final OutputStream input;
    private final ExternalProgram.OutputReader errors;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>(MOST_LINES);

    /** Starts it. What the program is to read first is its input. */
    public TetheredProcess(ExternalProgram program) {
        what = program.what();
        family = program.start();
        process = family.process();
        input = process.getOutputStream();
        Thread.ofVirtual().name("headgate-kept").start(this::listen);
        errors = program.errors(process);
        try {
            input.write(program.input().getBytes(StandardCharsets.UTF_8));
            input.flush();
        } catch (IOException _) {
            // It has ended, which its lines will show.
        }
    }

    private void listen() {
        try (var reader = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                lines.offer(line);
            }
        } catch (IOException _) {
            // It was ended.
        }
        lines.offer(END);
    }

    /** The next line that begins so, without that. */
    public String answer(String prefix, Duration limit) {
        long begin = System.nanoTime();
        try {
            while (true) {
                long left = limit.toNanos() - (System.nanoTime() - begin);
                String line = lines.poll(Math.max(0, left), TimeUnit.NANOSECONDS);
                if (line == null) {
                    throw new DataStoreException(
                            Kind.TIME,
                            what + " did not print a line starting with " + prefix + " within " + limit.toSeconds()
                                    + " s");
                }
                if (line.equals(END)) {
                    throw new DataStoreException(
                            Kind.FAILED,
                            what + " exited before it was ready" + ExternalProgram.after(errors.lastWords()));
                }
                if (line.startsWith(prefix)) {
                    return line.substring(prefix.length());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new DataStoreException(Kind.TIME, what + " was interrupted");
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Whether one of its lines is this, or it has ended. Takes no line away. */
    public boolean hasSaid(String line) {
        return !process.isAlive() || lines.contains(line);
    }

    /** Has it end by itself; whatever is left after a while is killed. */
    void close(Duration patience) {
        try {
            input.close();
        } catch (IOException _) {
            // It has ended.
        }
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (!process.waitFor(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                ExternalProgram.end(family);
            }
        } catch (InterruptedException _) {
            wasInterrupted = true;
            ExternalProgram.end(family);
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        close(Duration.ofSeconds(30));
    }
}
