package io.headgate.configuration.file;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Guards against loading a half-written file: waits until a file has stopped changing, and checks afterwards that it is
 * still the same. Not thread-safe while files are added.
 *
 * <p>A truncated zone file can still be valid, so a file that is written in place, rather than renamed into place, must
 * not be loaded before it is complete. A file that replaces an earlier version must have been unchanged for a short
 * time, and no file may change while it is read.
 */
public final class StableFiles {
    /** Longer than a program that writes pauses on a busy machine. */
    private static final Duration STILL = Duration.ofSeconds(1);

    /** For a file that is written all the time: it will have changed when it has been read, and that is told. */
    private static final int MOST_WAITS = 10;

    private final Map<Path, Optional<FileStamp>> stamps = new HashMap<>();

    /** To be called before a file is looked at. */
    public void add(Path file, boolean isNewVersion) {
        if (isNewVersion) {
            awaitStill(file);
        }
        stamps.putIfAbsent(file, FileStamp.of(file));
    }

    private static void awaitStill(Path file) {
        for (int i = 0; i < MOST_WAITS; i++) {
            Duration age = FileStamp.of(file)
                    .map(stamp -> Duration.between(stamp.modified().toInstant(), Instant.now()))
                    .orElse(STILL);
            if (age.compareTo(STILL) >= 0) {
                return;
            }
            try {
                Thread.sleep(age.isNegative() ? STILL : STILL.minus(age));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Returns whether every file passes a test. */
    public boolean allMatch(Predicate<Path> test) {
        return stamps.keySet().stream().allMatch(test);
    }

    /** Whether no file has changed since; {@code opening} is told of each before it is looked at. */
    public boolean areSame(Consumer<Path> opening) {
        boolean areSame = true;
        for (var entry : stamps.entrySet()) {
            opening.accept(entry.getKey());
            areSame &= FileStamp.of(entry.getKey()).equals(entry.getValue());
        }
        return areSame;
    }
}
