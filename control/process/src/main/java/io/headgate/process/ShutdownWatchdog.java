package io.headgate.process;

import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Halts a stopping process at a deadline, even if a disk, a child process or a thread hangs. All durable state is
 * written so that the process may be killed at any moment.
 */
public final class ShutdownWatchdog implements AutoCloseable {
    /** For the event that says why. */
    private static final long LAST_WORDS_MILLIS = 500;

    private final CountDownLatch ended = new CountDownLatch(1);

    /**
     * Starts the countdown.
     *
     * @param patience the shutdown timeout, measured from now
     * @param waiting the thread that is expected to finish shutting down
     * @param end halts the process regardless of the state of its threads
     */
    public ShutdownWatchdog(Duration patience, Thread waiting, EventLog events, Runnable end) {
        Thread.ofPlatform().daemon().name("headgate-deadline").start(() -> {
            try {
                if (ended.await(patience.toNanos(), TimeUnit.NANOSECONDS)) {
                    return;
                }
                events.publish(
                        NodeEvent.Kind.PROBLEM,
                        "forcing exit " + patience.toSeconds() + " s after the stop signal; shutdown was blocked at "
                                + place(waiting));
                var _ = ended.await(LAST_WORDS_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                haltUnlessClosed(end);
            }
        });
    }

    /** Halts under the lock: killing child processes can unblock the shutdown, which must not exit with 0 meanwhile. */
    private synchronized void haltUnlessClosed(Runnable halt) {
        if (ended.getCount() > 0) {
            halt.run();
        }
    }

    /** The first place in this program. */
    private static String place(Thread thread) {
        for (StackTraceElement each : thread.getStackTrace()) {
            if (each.getClassName().startsWith("io.headgate.")) {
                return each.toString();
            }
        }
        return "an unknown location";
    }

    /** Cancels the deadline. Blocks if a forced exit has already begun. */
    @Override
    public synchronized void close() {
        ended.countDown();
    }
}
