package io.headgate.cli;

import io.headgate.telemetry.DisplayText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/** Prints a command's progress to standard error every few seconds. Work that finishes quickly prints nothing. */
public final class ProgressReporter implements AutoCloseable {
    private static final Duration EVERY = Duration.ofSeconds(5);

    /** The delay before the first report on a terminal, where a longer silence looks like a hang. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private static final Duration NEVER = Duration.ofDays(36_500);

    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread teller;

    /** Written by the working thread, read by the reporting thread. Supplies "" until there is progress to report. */
    private volatile Supplier<String> at = () -> "";

    /** @param first when it is told for the first time */
    ProgressReporter(PrintWriter err, Duration first, Duration every) {
        teller = Thread.ofVirtual().name("progress").start(() -> tell(err, first, every));
    }

    /** That of a command. */
    public static ProgressReporter on(CommandSpec spec) {
        return new ProgressReporter(spec.commandLine().getErr(), isWatched() ? SOON : EVERY, EVERY);
    }

    /** That of a command which waits for others. In a script it says nothing: there the error stream is for errors. */
    static ProgressReporter watched(CommandSpec spec, Supplier<String> words) {
        var work = new ProgressReporter(spec.commandLine().getErr(), isWatched() ? SOON : NEVER, EVERY);
        work.isAt(words);
        return work;
    }

    /** Java 25 has no console where there is no terminal, as Java 21 had none; those between had one. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isWatched() {
        return System.console() != null && System.console().isTerminal();
    }

    /** From now on it is at this; asked for by another thread whenever it is said. */
    public void isAt(Supplier<String> words) {
        at = words;
    }

    private void tell(PrintWriter err, Duration first, Duration every) {
        try {
            for (Duration pause = first; !done.await(pause.toNanos(), TimeUnit.NANOSECONDS); pause = every) {
                String words = at.get();
                if (!words.isEmpty()) {
                    err.println(DisplayText.text(words));
                    err.flush();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Says nothing any more once this has returned. */
    @Override
    public void close() {
        done.countDown();
        boolean isInterrupted = false;
        while (teller.isAlive()) {
            try {
                teller.join();
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
