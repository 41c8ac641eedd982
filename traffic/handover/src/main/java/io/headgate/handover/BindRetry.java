package io.headgate.handover;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Retries binding an address that may be held for a moment by a child process. Until a newly forked child has executed
 * its program, it holds copies of all this process's sockets, including those closed in the meantime.
 */
public final class BindRetry {
    /** Longer than a start takes on a busy machine, and short for whoever waits to hear that a port is taken. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long PAUSE_MILLIS = 10;

    private BindRetry() {}

    /** Takes it, and leaves nothing open if that fails. */
    @FunctionalInterface
    public interface Attempt<T> {
        T bind() throws IOException;
    }

    /**
     * Tries until it succeeds, for half a second at most. Not for event loops.
     *
     * @throws IOException of the last attempt
     */
    public static <T> T patiently(Attempt<T> attempt) throws IOException {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                return attempt.bind();
            } catch (IOException e) {
                if (System.nanoTime() - beganNanos >= PATIENCE_NANOS) {
                    throw e;
                }
                pause(e);
            }
        }
    }

    private static void pause(IOException refused) throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw refused;
        }
    }
}
