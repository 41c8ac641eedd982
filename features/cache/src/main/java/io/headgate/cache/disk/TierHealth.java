package io.headgate.cache.disk;

import io.headgate.base.ErrorText;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The counters and problems of a tier. A problem that persists or keeps returning is reported once. Thread-safe. */
final class TierHealth {
    enum Problem {
        UNAVAILABLE,
        STUCK,
        LOW_SPACE,
        READ,
        WRITE
    }

    final LongAdder reads = new LongAdder();
    final LongAdder writes = new LongAdder();
    final LongAdder skippedWrites = new LongAdder();
    final LongAdder evictions = new LongAdder();
    final LongAdder damaged = new LongAdder();
    final LongAdder errors = new LongAdder();

    private final Path directory;
    private final Consumer<String> reporter;
    private final LongSupplier nanoClock;
    private final Map<Problem, String> current = new EnumMap<>(Problem.class);
    private final Map<Problem, Long> lastSeenNanos = new EnumMap<>(Problem.class);

    TierHealth(Path directory, Consumer<String> reporter, LongSupplier nanoClock) {
        this.directory = directory;
        this.reporter = reporter;
        this.nanoClock = nanoClock;
    }

    /** Counts a failed file operation, and raises its problem. */
    void fail(Problem problem, Throwable failure) {
        errors.increment();
        String reason = ErrorText.of(directory, failure);
        raise(
                problem,
                switch (problem) {
                    case WRITE -> "cannot be written: " + reason + ". Responses are cached in memory until it can.";
                    case READ -> "cannot be read: " + reason + ". Those requests go to the endpoints.";
                    case UNAVAILABLE, STUCK, LOW_SPACE ->
                        "cannot be used: " + reason + ". Responses are cached in memory until it can.";
                });
    }

    /** @param predicate continues a sentence that starts with the directory */
    void raise(Problem problem, String predicate) {
        String message = "The cache directory " + directory + " " + predicate;
        long now = nanoClock.getAsLong();
        boolean isNew;
        synchronized (this) {
            Long lastSeen = lastSeenNanos.put(problem, now);
            isNew = current.put(problem, message) == null
                    && (lastSeen == null || now - lastSeen > DiskLimits.QUIET_NANOS);
        }
        if (isNew) {
            reporter.accept(message);
        }
    }

    synchronized void clear(Problem problem) {
        current.remove(problem);
    }

    /** Returns the most serious current problem, or null. */
    synchronized @Nullable String problem() {
        return current.values().stream().findFirst().orElse(null);
    }
}
