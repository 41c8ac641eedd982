package io.headgate.specs;

import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reports the current run and its progress on standard error. On a terminal, which the command signals with {@code
 * -Dspecs.terminal=true}, it rewrites one line every second. Otherwise it prints one line at the start and one whenever
 * TLC reports progress: after a few seconds, then once a minute.
 */
final class Ticker implements AutoCloseable {
    private final String what;
    private final long startedNanos = System.nanoTime();
    private final boolean onTerminal = Boolean.getBoolean("specs.terminal");
    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    /** Written by the thread that reads TLC's output, read by the clock. */
    private volatile Progress progress = new Progress(0, 0, 0);

    Ticker(String what) {
        this.what = what;
        if (onTerminal) {
            var _ = clock.scheduleAtFixedRate(() -> System.err.print("\r\033[K" + line()), 0, 1, TimeUnit.SECONDS);
        } else {
            System.err.println(what);
        }
    }

    void show(Progress latest) {
        progress = latest;
        if (!onTerminal) {
            System.err.println("  " + line());
        }
    }

    private String line() {
        return String.format(
                Locale.ROOT,
                "%s: %d s, %,d distinct states, %,d still to look at",
                what,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos),
                progress.distinctStates(),
                progress.queuedStates());
    }

    @Override
    public void close() {
        clock.shutdownNow();
        if (onTerminal) {
            System.err.print("\r\033[K");
        }
    }
}
