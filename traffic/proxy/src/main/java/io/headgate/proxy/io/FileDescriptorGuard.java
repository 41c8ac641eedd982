package io.headgate.proxy.io;

import io.headgate.proxy.stats.ProxyEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients from using up the process's file descriptors. Without a reserve, an accepted client would find none
 * left for its upstream connection, and no client would be served. Thread-safe.
 */
public final class FileDescriptorGuard {
    /** Of few a part is kept for endpoints, of many this many: what serves requests is used again. */
    private static final int KEPT = 500;

    private static final int KEPT_PART = 8;
    private static final String LIMIT = "Max open files";
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int most;
    private final ProxyEvent.Sink events;
    private final AtomicLong toldNanos = new AtomicLong(System.nanoTime() - SILENCE_NANOS);

    /** @param most how many the process may have */
    public FileDescriptorGuard(int most, ProxyEvent.Sink events) {
        this.most = most;
        this.events = events;
    }

    /** How many this process may have open, as Linux has it now; elsewhere as many as there are numbers. */
    public static int allowed() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                if (line.startsWith(LIMIT)) {
                    String soft = line.substring(LIMIT.length()).strip().split(" ", 2)[0];
                    return soft.equals("unlimited")
                            ? Integer.MAX_VALUE
                            : (int) Math.min(Integer.MAX_VALUE, Long.parseLong(soft));
                }
            }
        } catch (IOException _) {
            // Not Linux.
        }
        return Integer.MAX_VALUE;
    }

    /**
     * Why listeners would leave nothing for clients; null if they do not.
     *
     * @param sockets that they have in all
     * @param most descriptors that the process may have
     */
    public static @Nullable String shortage(int listeners, int sockets, int most) {
        int room = most - kept(most);
        return sockets < room
                ? null
                : listeners + " listeners need " + sockets + " of " + most + " open files (expected: fewer than " + room
                        + "). Raise the limit with ulimit -n or LimitNOFILE.";
    }

    private static int kept(int most) {
        return Math.min(KEPT, most / KEPT_PART);
    }

    /** Whether a client may have this descriptor. It was the lowest that was free, so all below it are in use. */
    public boolean admits(int descriptor) {
        boolean admitted = descriptor < most - kept(most);
        if (!admitted) {
            tell();
        }
        return admitted;
    }

    /** Tells the operator that clients are refused, or wait, for want of descriptors; once a minute. */
    public void tell() {
        long nowNanos = System.nanoTime();
        long lastNanos = toldNanos.get();
        if (nowNanos - lastNanos >= SILENCE_NANOS && toldNanos.compareAndSet(lastNanos, nowNanos)) {
            events.accept(new ProxyEvent.DescriptorsLow(most));
        }
    }
}
