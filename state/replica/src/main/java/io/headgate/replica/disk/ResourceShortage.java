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
 * <p>The JDK gives an error as the operating system's words in the user's language, and not its number. So the system
 * is asked for its words for each number, once, by the function that the JDK asks, in the locale that the JVM has set
 * for the process.
 */
public enum ResourceShortage {
    /** A disk without room, or a user's quota that is used up. */
    ROOM("the disk is full"),

    /** Of the process, or of the whole system. */
    DESCRIPTORS("too many open files. Raise the limit (ulimit -n).");

    /** What is wrong with a member that lacks it. */
    public final String complaint;

    ResourceShortage(String complaint) {
        this.complaint = complaint;
    }

    private List<Integer> errorNumbers() {
        return switch (this) {
            case ROOM -> List.of(/* ENOSPC */ 28, /* EFBIG */ 27, /* EDQUOT */ isMac() ? 69 : 122);
            case DESCRIPTORS -> List.of(/* EMFILE */ 24, /* ENFILE */ 23);
        };
    }

    /** As glibc, musl and macOS say it in English: for a process that may not ask the system. */
    private List<String> english() {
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

    /** What is lacking, if that is why the system refused something. */
    public static Optional<ResourceShortage> of(IOException failed) {
        String message = String.valueOf(failed.getMessage());
        return Arrays.stream(values())
                .filter(shortage ->
                        Words.ALL.getOrDefault(shortage, List.of()).stream().anyMatch(message::contains))
                .findFirst();
    }

    /**
     * Asks the system for its words in a moment, on a thread of its own: that takes some tens of milliseconds, which
     * whoever waits for a start would miss. Later it may be too late: to find a function takes a file descriptor.
     */
    static void learnWords() {
        CompletableFuture.delayedExecutor(
                        1,
                        TimeUnit.SECONDS,
                        due -> Thread.ofPlatform().name("system-words").daemon().start(due))
                .execute(Words::learn);
    }

    private static boolean isMac() {
        return System.getProperty("os.name", "").startsWith("Mac");
    }

    /** Whoever comes first asks for them, the others wait. */
    private static final class Words {
        static final Map<ResourceShortage, List<String>> ALL = ask();

        /** Whoever can call it has them. */
        static void learn() {}

        private static Map<ResourceShortage, List<String>> ask() {
            Map<ResourceShortage, List<String>> words = new EnumMap<>(ResourceShortage.class);
            for (ResourceShortage shortage : values()) {
                List<String> its = new ArrayList<>(shortage.english());
                shortage.errorNumbers().forEach(number -> Errno.message(number).ifPresent(its::add));
                its.removeIf(String::isBlank);
                words.put(shortage, List.copyOf(its));
            }
            return words;
        }
    }
}
