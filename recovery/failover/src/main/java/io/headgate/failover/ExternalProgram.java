package io.headgate.failover;

import io.headgate.base.ErrorText;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An external program to run to completion, with its input and time limit. No shell interprets its arguments.
 *
 * @param what it does, for people: {@code east: stopping PostgreSQL}
 * @param environment variables besides those of this process
 * @param input what it reads, at most what a pipe holds, 64 KiB
 * @param heard told what it says on its second output, in pieces, on some thread
 */
public record ExternalProgram(
        String what,
        List<String> words,
        Map<String, String> environment,
        String input,
        Duration limit,
        Consumer<String> heard) {
    /** Answers are a few lines. What comes after that much is read and dropped. */
    private static final int MOST_OUTPUT = 1 << 18;

    /** The end of what it complains about: that is where it says what is wrong. */
    private static final int MOST_ERRORS = 4_000;

    /** A program that has ended may have left others that hold its outputs open. */
    private static final Duration LAST_WORDS = Duration.ofSeconds(1);

    ExternalProgram(String what, List<String> words, Duration limit) {
        this(what, words, Map.of(), "", limit, _ -> {});
    }

    /** How it ended. */
    public record Ended(int exitCode, String output, String errors) {
        /** What it said last, in one line. */
        public String said() {
            return ExternalProgram.line(errors.isBlank() ? output : errors);
        }
    }

    /**
     * Runs it.
     *
     * @throws DataStoreException if it cannot be started, or does not end in time: then it is ended, with whatever it
     *     has started
     */
    public Ended run() {
        ProcessFamily family = start();
        Process process = family.process();
        var output = new OutputReader(process.getInputStream(), MOST_OUTPUT, /* keepsEnd= */ false, _ -> {});
        OutputReader errors = errors(process);
        try {
            write(process);
            if (!process.waitFor(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                end(family);
                throw new DataStoreException(
                        Kind.TIME, what + " timed out after " + limit.toMillis() + " ms" + after(errors.text()));
            }
            return new Ended(process.exitValue(), output.lastWords(), errors.lastWords());
        } catch (InterruptedException _) {
            end(family);
            Thread.currentThread().interrupt();
            throw new DataStoreException(Kind.TIME, what + " was interrupted");
        }
    }

    /** Runs it, and takes any exit code but 0 for a failure. */
    public Ended succeed() {
        Ended ended = run();
        if (ended.exitCode() != 0) {
            throw new DataStoreException(
                    Kind.FAILED, what + " failed with exit code " + ended.exitCode() + after(ended.said()));
        }
        return ended;
    }

    /** Hears what a process complains about. */
    OutputReader errors(Process process) {
        return new OutputReader(process.getErrorStream(), MOST_ERRORS, /* keepsEnd= */ true, heard);
    }

    /** What was said, as the end of a sentence. */
    public static String after(String said) {
        return said.isBlank() ? "" : ": " + line(said);
    }

    private static String line(String said) {
        return said.strip().replaceAll("\\s*\\R\\s*", " / ");
    }

    ProcessFamily start() {
        var builder = new ProcessBuilder(words);
        builder.environment().putAll(environment);
        try {
            return ProcessFamily.startCommand(builder);
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, what + " could not be started: " + ErrorText.of(e), e);
        }
    }

    private void write(Process process) {
        try (OutputStream to = process.getOutputStream()) {
            to.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // It has ended, or does not want to know. Its exit code says what that means.
        }
    }

    /** Kills the program with its processes, and closes its pipes. */
    static void end(ProcessFamily family) {
        family.kill();
        family.process().destroyForcibly();
    }

    /** Reads an output, so that the program never waits for a reader. */
    static final class OutputReader {
        private final InputStream from;
        private final int most;
        private final boolean keepsEnd;
        private final Consumer<String> heard;
        private final Thread thread;

        /** Guarded by itself. */
        private final StringBuilder text = new StringBuilder();

        OutputReader(InputStream from, int most, boolean keepsEnd, Consumer<String> heard) {
            this.from = from;
            this.most = most;
            this.keepsEnd = keepsEnd;
            this.heard = heard;
            thread = Thread.ofVirtual().name("headgate-program").start(this::read);
        }

        private void read() {
            var buffer = new char[4_096];
            try (Reader reader = new InputStreamReader(from, StandardCharsets.UTF_8)) {
                for (int length = reader.read(buffer); length >= 0; length = reader.read(buffer)) {
                    add(buffer, length);
                    heard.accept(new String(buffer, 0, length));
                }
            } catch (IOException _) {
                // It was ended.
            }
        }

        private void add(char[] buffer, int length) {
            synchronized (text) {
                text.append(buffer, 0, keepsEnd ? length : Math.min(length, most - text.length()));
                text.delete(0, Math.max(0, text.length() - most));
            }
        }

        /** All that is kept, of a program that has ended. */
        String lastWords() throws InterruptedException {
            thread.join(LAST_WORDS);
            return text();
        }

        String text() {
            synchronized (text) {
                return text.toString();
            }
        }
    }
}
