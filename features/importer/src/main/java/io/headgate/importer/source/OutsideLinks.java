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

    /** Returns a message for the report that names the links, if the root exists and has any. */
    public static Optional<String> describe(Path root) {
        Optional<Path> real = realPath(root).filter(Files::isDirectory);
        if (real.isEmpty()) {
            return Optional.empty();
        }
        List<String> links = new ArrayList<>();
        Queue<Path> directories = new ArrayDeque<>(List.of(real.get()));
        int remaining = MAX_ENTRIES;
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
        if (links.isEmpty()) {
            return Optional.empty();
        }
        String named = String.join(", ", links.subList(0, Math.min(links.size(), MAX_NAMED)));
        return Optional.of("Links that lead out of " + root + " count as missing: " + named
                + (links.size() > MAX_NAMED ? " and " + (links.size() - MAX_NAMED) + " more" : "")
                + ". List the directories that they may reach in files.symlinks.");
    }

    /** Leaves out hidden names, which are not served either way, and what cannot be read. */
    private static List<Path> entries(Path directory, int limit) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.limit(limit)
                    .filter(entry -> !entry.getFileName().toString().matches("(?s)\\.(?!well-known$).*"))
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
