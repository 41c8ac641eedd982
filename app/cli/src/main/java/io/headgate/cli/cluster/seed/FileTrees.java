package io.headgate.cli.cluster.seed;

import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.stream.Stream;

/** Changes files and whole directories for a node, without following links inside them. */
public final class FileTrees {
    private FileTrees() {}

    /** Changes the owner of a tree, if it exists. Root runs commands for a service that has its own user. */
    public static void giveTo(UserPrincipal owner, Path root) throws IOException {
        // A directory follows its content, so that its new owner cannot plant links meanwhile.
        for (Path path : contentFirst(root)) {
            if (!Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
                Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setOwner(owner);
            }
        }
    }

    /** Deletes a tree, if it exists. */
    public static void delete(Path root) throws IOException {
        for (Path path : contentFirst(root)) {
            Files.delete(path);
        }
    }

    private static List<Path> contentFirst(Path root) throws IOException {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.toList().reversed();
        }
    }

    /** Renames a file or directory durably. The target must not exist. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.syncDirectory(to.resolveSibling("."));
    }

    /** Renames a file or directory to {@link #aside}, if it exists. */
    public static void moveAside(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            move(path, aside(path));
        }
    }

    /** Returns {@code NAME.before-init}, with a number if that is taken by another file. */
    public static Path aside(Path path) throws IOException {
        for (int number = 1; ; number++) {
            Path aside = path.resolveSibling(path.getFileName() + ".before-init" + (number == 1 ? "" : "-" + number));
            if (!Files.exists(aside, LinkOption.NOFOLLOW_LINKS)
                    || (Files.isRegularFile(aside, LinkOption.NOFOLLOW_LINKS) && Files.isSameFile(aside, path))) {
                return aside;
            }
        }
    }

    /** Replaces a file atomically, and keeps its owner, group and permissions, since it may contain secrets. */
    public static void replaceKeepingAccess(Path file, String text) throws IOException {
        Path next = PrivateFiles.writeBeside(file, text.getBytes(StandardCharsets.UTF_8));
        PosixFileAttributeView view =
                Files.getFileAttributeView(next, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            if (view != null) {
                PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
                view.setPermissions(before.permissions());
                view.setGroup(before.group());
                view.setOwner(before.owner());
            }
            move(next, file);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
