package io.headgate.importer.source;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Finds the symbolic links that lead out of a document root on this machine. Other servers follow them, and Headgate
 * does not. Stateless.
 */
public final class OutsideLinks {
    /** Bounds the time for a huge root. The search is breadth-first, because such links are near the top. */
    private static final int MAX_ENTRIES = 50_000;

    private static final int MAX_NAMED = 10;

    private OutsideLinks() {}

    /** Returns a message for the report, if the root has such links or is too large to search completely. */
    public static Optional<String> describe(Path root) {
        return describe(root, MAX_ENTRIES);
    }

    static Optional<String> describe(Path root, int maxEntries) {
        Optional<Path> real = realPath(root).filter(Files::isDirectory);
        if (real.isEmpty()) {
            return Optional.empty();
        }
        List<String> links = new ArrayList<>();
        Queue<Path> directories = new ArrayDeque<>(List.of(real.get()));
        int remaining = maxEntries;
        while (!directories.isEmpty() && remaining > 0) {
            for (Path entry : entries(directories.remove(), remaining)) {
                remaining--;
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    directories.add(entry);
                } else if (Files.isSymbolicLink(entry)) {
                    realPath(entry)
                            .filter(target -> !target.startsWith(real.get()))
                            .ifPresent(target -> links.add(real.get().relativize(entry) + " -> " + target));
                }
            }
        }
        List<String> named = new ArrayList<>(links.subList(0, Math.min(links.size(), MAX_NAMED)));
        if (links.size() > MAX_NAMED) {
            named.add((links.size() - MAX_NAMED) + " more");
        }
        if (remaining == 0) {
            named.add("any beyond the first " + maxEntries + " files, which were not searched");
        }
        return named.isEmpty()
                ? Optional.empty()
                : Optional.of("Links that lead out of " + root + " count as missing: " + String.join(", ", named)
                        + ". List the directories that they may reach in files.symlinks.");
    }

    /** Leaves out hidden names, which are not served either way, and what cannot be read. */
    private static List<Path> entries(Path directory, int limit) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.getFileName().toString().matches("(?s)\\.(?!well-known$).*"))
                    .limit(limit)
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static Optional<Path> realPath(Path path) {
        try {
            return Optional.of(path.toRealPath());
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
