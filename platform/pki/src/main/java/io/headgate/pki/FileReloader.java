package io.headgate.pki;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a value built from files, and rebuilds it when their contents change. A background thread polls the files, so
 * any thread can get the value without blocking.
 *
 * <p>A renewal writes one file after the other. What cannot be made of them in between leaves the last in force, and is
 * told only if the files stay like that until the next look.
 */
public final class FileReloader<T> implements Supplier<T>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileReloader.class);

    /** How soon a changed file is seen. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final List<Path> files;
    private final Loader<T> making;

    /** Written by whoever {@link #look looks}, read by any. */
    private volatile T newest;

    /** Likewise; null: nothing is wrong. */
    private volatile @Nullable String problem;

    // Confined to whoever looks.
    /** What was tried last; empty if a file could not be read. */
    private List<PemFile> seen;

    private boolean isTold;

    private final Thread thread;

    /** Makes it of the files as they are. */
    @FunctionalInterface
    public interface Loader<T> {
        /** Throws if something is wrong with them. */
        T make() throws IOException;
    }

    private FileReloader(List<Path> files, Loader<T> making) throws IOException {
        this.files = files;
        this.making = making;
        // Before it is used, so that a change meanwhile is seen as one.
        seen = contents();
        newest = making.make();
        thread = Thread.ofVirtual().name("headgate-renewal").unstarted(this::run);
    }

    /**
     * Makes it for the first time.
     *
     * @param files all that {@code making} reads; null where there is none
     * @throws IOException if one of them cannot be read, or nothing be made of them
     */
    public static <T> FileReloader<T> of(List<? extends @Nullable Path> files, Loader<T> making) throws IOException {
        var renewed = new FileReloader<>(
                files.stream()
                        .filter(Objects::nonNull)
                        .map(Path.class::cast)
                        .distinct()
                        .toList(),
                making);
        if (!renewed.files.isEmpty()) {
            renewed.thread.start();
        }
        return renewed;
    }

    @Override
    public T get() {
        return newest;
    }

    /** Why the files as they are now are not in force; null if they are. */
    public @Nullable String problem() {
        return problem;
    }

    private List<PemFile> contents() throws IOException {
        List<PemFile> contents = new ArrayList<>();
        for (Path file : files) {
            contents.add(PemFile.read(file));
        }
        return contents;
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                look();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes it anew if a file has changed. One that has gone has not changed yet: most likely it is being replaced. */
    void look() {
        if (!files.stream().allMatch(Files::exists)) {
            return;
        }
        List<PemFile> now = List.of();
        try {
            now = contents();
            if (now.equals(seen)) {
                tell();
                return;
            }
            T made = making.make();
            problem = null;
            newest = made;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            String why = ErrorText.of(e);
            if (why.equals(problem)) {
                tell();
            } else {
                problem = why;
                isTold = false;
            }
        }
        seen = now;
    }

    private void tell() {
        String wrong = problem;
        if (wrong != null && !isTold) {
            isTold = true;
            LOG.warn("Could not reload TLS files; the previous ones stay active: {}", wrong);
        }
    }

    /** It is not renewed any more. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
