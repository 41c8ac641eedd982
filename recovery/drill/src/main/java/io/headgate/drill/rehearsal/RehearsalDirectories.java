package io.headgate.drill.rehearsal;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.headgate.drill.plan.DrillPlan;
import io.headgate.failover.DataStoreSpec;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Chooses the directory for a rehearsal's copies of data stores. Immutable.
 *
 * <p>A copy that runs as another user cannot reach root's home directory. Only the copies then move, because a
 * sandbox's logs and configuration rely on their private parent. The temporary directories are no alternative: any user
 * can create names there, and they are often in memory.
 *
 * @param standard the default of {@code --folder}
 * @param reachable replaces it for such copies; only root may be able to write to its parent
 */
public record RehearsalDirectories(Path standard, Path reachable) {
    /** Returns those of the current user. */
    public static RehearsalDirectories ofUser() {
        String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        Path home = state.isEmpty() ? Path.of(System.getProperty("user.home"), ".local", "state") : Path.of(state);
        // Not in /var/lib/headgate, which the nodes' user owns.
        return new RehearsalDirectories(
                home.resolve("headgate").resolve("drills"), Path.of("/var/lib/headgate-drills"));
    }

    /** Returns the directories in which rehearsals with this {@code --folder} may have left files. */
    public List<Path> toClean(Path folder) throws IOException {
        return folder.equals(standard) && isOwn(reachable) ? List.of(folder, reachable) : List.of(folder);
    }

    /** Creates and returns the directory for a plan's copies. */
    Path createForCopies(DrillPlan plan, Path folder) throws IOException {
        Path copies = Files.createDirectories(Rehearsal.copies(folder));
        boolean moves = folder.equals(standard)
                && plan.stores().values().stream().anyMatch(RehearsalDirectories::runsAsAnotherUser)
                && !isOpenToOthers(copies)
                && Files.isWritable(reachable.resolve("..").normalize());
        return moves ? createReachable() : copies;
    }

    Path createReachable() throws IOException {
        create(reachable);
        create(Rehearsal.copies(reachable));
        return Rehearsal.copies(reachable);
    }

    private static boolean runsAsAnotherUser(DataStoreSpec store) {
        return switch (store) {
            case DataStoreSpec.Postgres postgres ->
                !postgres.copies().machine().by().isEmpty();
            case DataStoreSpec.Patroni patroni ->
                !patroni.copies().machine().by().isEmpty();
            case DataStoreSpec.Headgate _, DataStoreSpec.Commands _ -> false;
        };
    }

    private static boolean isOpenToOthers(Path directory) throws IOException {
        for (Path each = directory.toRealPath(); each != null; each = each.getParent()) {
            if (!Files.getPosixFilePermissions(each).contains(OTHERS_EXECUTE)) {
                return false;
            }
        }
        return true;
    }

    /** Never changes the mode of an existing directory. */
    private static void create(Path directory) throws IOException {
        var mode = PosixFilePermissions.fromString("rwx--x--x");
        try {
            Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(mode));
            Files.setPosixFilePermissions(directory, mode); // regardless of the umask
        } catch (FileAlreadyExistsException e) {
            if (!isOwn(directory)) {
                throw new IOException(
                        "cannot keep copies in " + directory + " (expected: a directory, not a link, that only this"
                                + " user can write to). Remove it, or choose another directory with --folder.",
                        e);
            }
        }
    }

    private static boolean isOwn(Path directory) throws IOException {
        if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
            return false;
        }
        PosixFileAttributes found = Files.readAttributes(directory, PosixFileAttributes.class, NOFOLLOW_LINKS);
        return found.owner().equals(Files.getOwner(Path.of("/proc/self")))
                && !found.permissions().contains(GROUP_WRITE)
                && !found.permissions().contains(OTHERS_WRITE);
    }
}
