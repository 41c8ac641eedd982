package io.headgate.configuration.file;

import io.headgate.configuration.yaml.SourcePosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The directories of a node that must contain every file that a shared configuration names. Without this restriction,
 * the right to change the configuration would include reading, or appending to, any file that a node's process can
 * access.
 *
 * @param folders absolute; an entry that is not a directory allows only itself
 * @param own the node's own file, as a {@link SourcePosition} calls it: what that names is its owner's business
 */
public record AllowedDirectories(List<Path> folders, String own) {
    public AllowedDirectories {
        folders = List.copyOf(folders);
    }

    /** Whether a file is in one of them, wherever links lead; it need not be there yet. */
    public boolean hold(Path path, SourcePosition namedAt) {
        return hold(path, namedAt, /* orItself= */ false);
    }

    /** Like {@link #hold}, for a directory, which may also be one of them. */
    boolean holdDirectory(Path path, SourcePosition namedAt) {
        return hold(path, namedAt, /* orItself= */ true);
    }

    private boolean hold(Path path, SourcePosition namedAt, boolean orItself) {
        if (namedAt.file().equals(own)) {
            return true;
        }
        try {
            Path real = real(path);
            for (Path folder : folders) {
                Path bound = real(folder);
                if (real.startsWith(bound) && (orItself || !real.equals(bound) || !Files.isDirectory(bound))) {
                    return true;
                }
            }
            return false;
        } catch (IOException _) {
            // A link to what is not there, or a folder that may not be searched: it cannot be known.
            return false;
        }
    }

    /** Without links, as far as it is there. */
    static Path real(Path path) throws IOException {
        Path there = path;
        while (!Files.exists(there, LinkOption.NOFOLLOW_LINKS)) {
            Path parent = there.getParent();
            if (parent == null) {
                return path;
            }
            there = parent;
        }
        return there.toRealPath().resolve(there.relativize(path)).normalize();
    }

    /** {@code /etc/headgate/shared or /srv/zones}. */
    @Override
    public String toString() {
        return folders.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }
}
