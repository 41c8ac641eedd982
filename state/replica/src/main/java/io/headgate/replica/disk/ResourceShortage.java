package io.headgate.replica.disk;

import io.headgate.libc.Errno;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A temporary lack of disk space or file descriptors. A member waits for these to pass; any other disk failure stops
 * it.
 *
 * <p>The JDK exposes an error's localized message, but not its errno. This class therefore looks up the message of each
 * relevant errno once, with the same C library function as the JDK, in the locale that the JVM has set for the process.
 */
public enum ResourceShortage {
    /** The disk is full, or the user's disk quota is exhausted. */
    ROOM("the disk is full"),

    /** The process or the system has run out of file descriptors. */
    DESCRIPTORS("too many open files. Raise the limit (ulimit -n).");

    /** The status error of a member with this shortage. */
    public final String statusError;

    ResourceShortage(String statusError) {
        this.statusError = statusError;
    }

    private List<Integer> errorNumbers() {
        return switch (this) {
            case ROOM -> List.of(/* ENOSPC */ 28, /* EFBIG */ 27, /* EDQUOT */ isMac() ? 69 : 122);
            case DESCRIPTORS -> List.of(/* EMFILE */ 24, /* ENFILE */ 23);
        };
    }

    /** Returns the English messages of glibc, musl and macOS, as a fallback for a process without native access. */
    private List<String> englishMessages() {
        return switch (this) {
            case ROOM ->
                List.of(
                        "No space left on device",
                        "File too large",
                        "Disk quota exceeded",
                        "Disc quota exceeded",
                        "Quota exceeded");
            case DESCRIPTORS -> List.of("Too many open files", "No file descriptors available");
        };
    }

    /** Returns the shortage that caused a failure, or empty if it has another cause. */
    public static Optional<ResourceShortage> of(IOException failed) {
        String message = String.valueOf(failed.getMessage());
        return Arrays.stream(values())
                .filter(shortage -> ErrorMessages.ALL.getOrDefault(shortage, List.of()).stream()
                        .anyMatch(message::contains))
                .findFirst();
    }

    /**
     * Loads the messages on a background thread after one second. Loading takes tens of milliseconds, which would delay
     * start-up. It cannot wait for the first failure, because looking up a native function needs a file descriptor.
     */
    static void preloadMessages() {
        CompletableFuture.delayedExecutor(
                        1,
                        TimeUnit.SECONDS,
                        due -> Thread.ofPlatform().name("system-words").daemon().start(due))
                .execute(ErrorMessages::initialize);
    }

    private static boolean isMac() {
        return System.getProperty("os.name", "").startsWith("Mac");
    }

    /** A lazy holder of the error messages. The first thread to use it loads them, and others wait. */
    private static final class ErrorMessages {
        static final Map<ResourceShortage, List<String>> ALL = loadMessages();

        /** Triggers class initialization. */
        static void initialize() {}

        private static Map<ResourceShortage, List<String>> loadMessages() {
            Map<ResourceShortage, List<String>> messages = new EnumMap<>(ResourceShortage.class);
            for (ResourceShortage shortage : values()) {
                List<String> variants = new ArrayList<>(shortage.englishMessages());
                shortage.errorNumbers().forEach(number -> Errno.message(number).ifPresent(variants::add));
                variants.removeIf(String::isBlank);
                messages.put(shortage, List.copyOf(variants));
            }
            return messages;
        }
    }
}
