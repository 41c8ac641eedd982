package io.headgate.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner can access, because they may contain secrets. On file systems
 * without owners and permissions, only the enclosing directory protects them.
 */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final Set<PosixFilePermission> OWNERS =
            EnumSet.range(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_EXECUTE);
    private static final String ROOT = "root";

    private PrivateFiles() {}

    /** Opens a file as {@link FileChannel#open} does. A new file gets mode 600. */
    public static FileChannel open(Path file, StandardOpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), attributes("rw-------"));
    }

    /** Creates an empty file with an unused name, so that it cannot be a link planted by another user. */
    public static Path create(Path directory, String prefix, String suffix) throws IOException {
        return Files.createTempFile(directory, prefix, suffix, attributes("rw-------"));
    }

    /** Creates a directory and its missing parents with mode 700. Existing directories keep their permissions. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, attributes("rwx------"));
    }

    /** Syncs a directory, so that its entries survive a power failure. */
    public static void syncDirectory(Path directory) throws IOException {
        if (POSIX) {
            try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
                names.force(true);
            }
        }
    }

    /** Atomically creates or replaces a file that only its owner can access. */
    public static void replace(Path file, byte[] content) throws IOException {
        DurableFiles.rename(writeBeside(file, content), file);
    }

    /** As {@link #replace}, in an existing directory in which a crash may leave only a file of a known name. */
    public static void replaceVia(Path temporary, Path file, byte[] content) throws IOException {
        DurableFiles.replace(file, temporary, content, attributes("rw-------"));
    }

    /**
     * Like {@link #replace}, but gives the file to the owner of {@code owned}, because a node rarely runs as the user
     * that administers it.
     */
    public static void replaceFor(Path owned, Path file, byte[] content) throws IOException {
        UserPrincipal owner = Files.getOwner(owned);
        Path beside = writeBeside(file, content);
        try {
            if (!Files.getOwner(beside).equals(owner)) {
                Files.setOwner(beside, owner);
            }
        } catch (IOException e) {
            Files.deleteIfExists(beside);
            throw new IOException(owned + ": " + ErrorText.of(e) + ". Run the command as the owner, " + owner + ".", e);
        }
        DurableFiles.rename(beside, file);
    }

    /** Writes and syncs a temporary file in the directory of {@code file}, and creates that directory if necessary. */
    public static Path writeBeside(Path file, byte[] content) throws IOException {
        Path directory = directory(file);
        createDirectories(directory);
        Path beside = create(directory, file.getFileName().toString(), ".new");
        DurableFiles.write(beside, content, StandardOpenOption.TRUNCATE_EXISTING);
        return beside;
    }

    private static Path directory(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        return directory == null ? Path.of("").toAbsolutePath() : directory;
    }

    /**
     * Restricts a directory and its files to their owner, if other users can access it, as earlier releases allowed.
     * Leaves it unchanged if it belongs to another user or the file system has no POSIX permissions.
     */
    public static void restrictToOwner(Path directory) {
        restrictToOwner(directory, /* isAllOurs= */ true);
    }

    /**
     * Like {@link #restrictToOwner(Path)}, for a directory that may contain unrelated files. Restricts it only if all
     * its entries are already private.
     */
    public static void restrictIfUnused(Path directory) {
        restrictToOwner(directory, /* isAllOurs= */ false);
    }

    private static void restrictToOwner(Path directory, boolean isAllOurs) {
        try {
            Set<PosixFilePermission> before = permissions(directory);
            if (OWNERS.containsAll(before) || !isOurs(directory)) {
                return;
            }
            List<Path> files = listEntries(directory);
            for (Path file : files) {
                if (isAllOurs && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    removeSharedPermissions(file);
                } else if (!isAllOurs && !isPrivate(file)) {
                    return;
                }
            }
            removeSharedPermissions(directory);
            if (!files.isEmpty() && !permissions(directory).equals(before)) {
                LOG.warn(
                        "{} was {}: other users could access it. It is now restricted to its owner.",
                        directory,
                        PosixFilePermissions.toString(before));
            }
        } catch (IOException e) {
            LOG.warn(
                    "Could not restrict {} to its owner: {}. Run chmod 700 on it.",
                    directory,
                    ErrorText.of(directory, e));
        }
    }

    /** Returns a file's permissions, or owner-only permissions on a file system that has none. */
    public static Set<PosixFilePermission> permissions(Path file) throws IOException {
        return POSIX ? Files.getPosixFilePermissions(file) : OWNERS;
    }

    /** Returns whether only the owner can access a file. */
    public static boolean isPrivate(Path file) throws IOException {
        return OWNERS.containsAll(permissions(file));
    }

    /** Ownership needs checking only for root, because no other user can change another user's directory. */
    private static boolean isOurs(Path directory) throws IOException {
        return !ROOT.equals(System.getProperty("user.name"))
                || ROOT.equals(Files.getOwner(directory).getName());
    }

    private static List<Path> listEntries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void removeSharedPermissions(Path file) throws IOException {
        Set<PosixFilePermission> left = EnumSet.copyOf(OWNERS);
        left.retainAll(permissions(file));
        Files.setPosixFilePermissions(file, left);
    }

    private static FileAttribute<?>[] attributes(String permissions) {
        return POSIX
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
